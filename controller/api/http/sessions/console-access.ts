/**
 * Who may use the console: a link, which works once, becomes a session. `muster console` makes links for people who have proved who they are;
 * nobody else gets one.
 */
import { randomBytes } from "node:crypto";
import { closeSync, mkdirSync, openSync, readdirSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import type { Clock } from "../../../../shared/clock.ts";
import { MusterError } from "../../../../shared/errors.ts";
import { type Caller, LOCAL } from "../../../../shared/identity/caller.ts";
import { parseIdentity } from "../../../../shared/identity/identity.ts";
import { OneTimeSecrets } from "../../../access/one-time-secrets.ts";
import { type Person, personShape, readSigned, signText } from "./signed-text.ts";
import type { Signer } from "./signer.ts";

/** Time to walk to the other screen. */
const LINK_MS = 10 * 60_000;
/** People and scripts do not need more at once. */
const MAX_LINKS = 1_000;
/** A browser follows it at once; the clocks of two controllers may differ by some minutes. */
const HANDOVER_MS = 5 * 60_000;
/** A night shift. */
export const SESSION_MS = 12 * 60 * 60_000;

export interface ConsoleAccessOptions {
  readonly signer: Signer;
  /** The controller's state folder. */
  readonly state: string;
  readonly clock: Pick<Clock, "wall">;
}

/** Somebody who has proved who they are. */
export interface Asker {
  readonly caller: Caller;
  /** As runs record it. */
  readonly who: string;
}

const linkSchema = z.object({ ...personShape, untilMs: z.number() });

export class ConsoleAccess {
  readonly #options: ConsoleAccessOptions;
  readonly #links: OneTimeSecrets<z.infer<typeof linkSchema>>;
  readonly #handovers: string;

  constructor(options: ConsoleAccessOptions) {
    this.#options = options;
    const folder = join(options.state, "console-links");
    this.#links = new OneTimeSecrets({
      ...{ folder, schema: linkSchema, goodForMs: LINK_MS, max: MAX_LINKS },
      refused: (why) => new MusterError("no-session", `this link ${why}`),
    });
    this.#handovers = join(options.state, "console-handovers");
    mkdirSync(this.#handovers, { recursive: true, mode: 0o700 });
  }

  /** The secret of a link that works here. */
  link(person: Person): { readonly secret: string; readonly untilMs: number } {
    return this.#links.create((untilMs) => ({ ...person, untilMs }), this.#options.clock.wall());
  }

  /** The same for the controller at this address, which need not know of it before. */
  handOver(person: Person, to: string): string {
    const { signer, clock } = this.#options;
    const untilMs = clock.wall() + HANDOVER_MS;
    return signText(signer, { is: "handover", ...person, untilMs, to, once: randomBytes(16).toString("hex") });
  }

  /** Uses the link up. `at`: this controller's address. Throws MusterError("no-session"). */
  login(link: string, at: string): Asker & { readonly session: string } {
    const { signer, clock } = this.#options;
    const person = link.includes(".") ? this.#handedOver(link, at) : this.#links.redeem(link, clock.wall());
    const { who, identity, key } = person;
    const untilMs = clock.wall() + SESSION_MS;
    return { session: signText(signer, { is: "session", who, identity, key, untilMs }), ...askerOf(person) };
  }

  /** Null if the text is no session, or an old one. */
  read(text: string): (Asker & { readonly person: Person }) | null {
    const session = readSigned(this.#options.signer, text, "session", this.#options.clock.wall());
    if (!session) return null;
    const { who, identity, key } = session;
    return { ...askerOf(session), person: { who, identity, key } };
  }

  #handedOver(text: string, at: string): Person {
    const now = this.#options.clock.wall();
    const handover = readSigned(this.#options.signer, text, "handover", now);
    // Not good for longer than its note is kept.
    if (!handover || handover.to !== at || handover.untilMs > now + 2 * HANDOVER_MS)
      throw new MusterError("no-session", "this link is unknown here, or too old");
    if (!this.#note(handover.once)) throw new MusterError("no-session", "this link was used already");
    return handover;
  }

  /** False if it was there before, also before a restart. */
  #note(once: string): boolean {
    this.#sweep();
    try {
      // Only one of several callers can create it.
      closeSync(openSync(join(this.#handovers, once), "wx", 0o600));
      return true;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "EEXIST") return false;
      throw error;
    }
  }

  #sweep(): void {
    const now = Date.now();
    for (const name of readdirSync(this.#handovers)) {
      const file = join(this.#handovers, name);
      const { mtimeMs = 0 } = statSync(file, { throwIfNoEntry: false }) ?? {};
      if (Math.abs(now - mtimeMs) > 3 * HANDOVER_MS) rmSync(file, { force: true });
    }
  }
}

function askerOf({ who, identity, key }: Person): Asker {
  if (identity === "") return { caller: LOCAL, who };
  const known = parseIdentity(identity);
  return { caller: known ? { is: "certified", identity: known, key } : { is: "stranger" }, who };
}
