/**
 * Keeps this host's inventory: decides when each part is read, and forgets a part as soon as the packages have changed. The part about the
 * system needs no network. The part about updates asks the repositories, and therefore waits while Muster works on this host.
 */
import { type Clock, trySleep } from "../../shared/clock.ts";
import { describeError } from "../../shared/text.ts";
import type { InventoryInput } from "../../shared/wire/generated/muster/state/v1/Inventory.ts";
import { REASON_CHARACTERS, type SystemReading, type UpdatesReading } from "./inventory-types.ts";

/** How often the package database is checked for a change, which takes a few system calls. */
const TICK_MS = 10_000;
/** As parts of the interval: 5 minutes of 6 hours, over which hosts that start or change together spread their downloads. */
const SPREAD = 1 / 72;
/** As parts of the interval: a failed reading is repeated after 30 minutes of 6 hours. */
const RETRY = 1 / 12;
/** Each interval is shortened by up to this part, so that hosts do not read in step. */
const JITTER = 0.2;

export interface KeeperDependencies {
  readonly clock: Clock;
  readonly everyMs: number;
  /** From 0 up to, but not including, 1. */
  readonly random: () => number;
  readonly runningKernel: string;
  /** Each text changes whenever its part may have changed. */
  readonly readStamps: () => Readonly<Record<"system" | "updates", string>>;
  readonly readSystem: (signal: AbortSignal) => Promise<SystemReading>;
  readonly readUpdates: (signal: AbortSignal) => Promise<UpdatesReading>;
  /** Whether a run or a job is open on this host. */
  readonly isBusy: () => boolean;
  readonly onChange: () => void;
}

interface Part<Reading> {
  readonly name: "system" | "updates";
  readonly read: (signal: AbortSignal) => Promise<Reading>;
  /** The reading and when it began, or why there is none. */
  known: { readonly reading: Reading; readonly atMs: number } | string;
  stamp: string;
  dueMs: number;
}

export class InventoryKeeper {
  readonly #dependencies: KeeperDependencies;
  readonly #system: Part<SystemReading>;
  readonly #updates: Part<UpdatesReading>;
  #running: { readonly name: string; readonly stop: AbortController; readonly ended: Promise<void> } | null = null;
  #askedRepositoriesMs = Number.NEGATIVE_INFINITY;

  constructor(dependencies: KeeperDependencies) {
    const { clock, everyMs, random, readStamps, readSystem, readUpdates } = dependencies;
    const [stamps, now, known] = [readStamps(), clock.now(), "not read yet since the agent started"];
    const dueMs = now + random() * SPREAD * everyMs;
    this.#dependencies = dependencies;
    this.#system = { name: "system", read: readSystem, known, stamp: stamps.system, dueMs: now };
    this.#updates = { name: "updates", read: readUpdates, known, stamp: stamps.updates, dueMs };
  }

  /** Returns the inventory for a heartbeat. Its ages do not depend on the host's wall clock. */
  describe(): InventoryInput {
    const { clock, runningKernel } = this.#dependencies;
    const [system, updates] = [this.#system.known, this.#updates.known];
    const times = [system, updates].flatMap((known) => (typeof known === "string" ? [] : known.atMs));
    return {
      runningKernel,
      ageMs: times.length > 0 ? Math.round(clock.now() - Math.min(...times)) : 0,
      ...(typeof system === "string" ? { rebootReason: system } : describeSystem(system.reading)),
      ...(typeof updates === "string" ? { updatesReason: updates } : describeUpdates(updates.reading)),
    };
  }

  /** Keeps the inventory until the signal aborts. Never rejects. */
  async run(signal: AbortSignal): Promise<void> {
    while (await trySleep(this.#dependencies.clock, TICK_MS, signal)) this.#tick();
    this.#running?.stop.abort();
    await this.#running?.ended;
  }

  #tick(): void {
    const { clock, everyMs, random, readStamps, isBusy } = this.#dependencies;
    const [stamps, now] = [readStamps(), clock.now()];
    if (stamps.system !== this.#system.stamp) this.#forget(this.#system, stamps.system, now + TICK_MS);
    if (stamps.updates !== this.#updates.stamp) {
      const spreadMs = SPREAD * everyMs;
      // A host whose packages change all the time must not download its lists all the time.
      const dueMs = Math.max(now + TICK_MS + (random() * spreadMs) / 5, this.#askedRepositoriesMs + spreadMs);
      this.#forget(this.#updates, stamps.updates, dueMs);
    }
    if (this.#running) {
      if (this.#running.name === "updates" && isBusy()) this.#running.stop.abort();
    } else if (now >= this.#system.dueMs) this.#start(this.#system);
    else if (now >= this.#updates.dueMs && !isBusy()) {
      this.#askedRepositoriesMs = now;
      this.#start(this.#updates);
    }
  }

  #forget<Reading>(part: Part<Reading>, stamp: string, dueMs: number): void {
    if (this.#running?.name === part.name) this.#running.stop.abort();
    const wasKnown = typeof part.known !== "string";
    Object.assign(part, { stamp, dueMs, known: "not read yet since the packages changed" });
    if (wasKnown) this.#dependencies.onChange();
  }

  #start<Reading>(part: Part<Reading>): void {
    const stop = new AbortController();
    const ended = this.#read(part, stop.signal).finally(() => {
      this.#running = null;
    });
    this.#running = { name: part.name, stop, ended };
  }

  async #read<Reading>(part: Part<Reading>, signal: AbortSignal): Promise<void> {
    const { clock, everyMs, random, onChange } = this.#dependencies;
    const atMs = clock.now();
    const known = await part.read(signal).then(
      (reading) => ({ reading, atMs }),
      (error: unknown) => describeError(error).slice(0, REASON_CHARACTERS),
    );
    // A reading that was interrupted stays due.
    if (signal.aborted) return;
    part.known = known;
    part.dueMs = clock.now() + everyMs * (typeof known === "string" ? RETRY : 1) * (1 - JITTER * random());
    onChange();
  }
}

function describeSystem({ needsReboot, ...rest }: SystemReading): InventoryInput {
  return { ...rest, ...(needsReboot !== null && { reboot: needsReboot ? "NEEDED" : "NOT_NEEDED" }) };
}

function describeUpdates({ updates, securityUpdates, heldUpdates }: UpdatesReading): InventoryInput {
  return { updates: { all: updates, security: securityUpdates ?? -1, held: heldUpdates } };
}
