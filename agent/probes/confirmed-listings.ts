/**
 * Spares a probe's command while its server, asked at its own socket, confirms the command's last listing. The command alone reports
 * a failure.
 */
import type { Clock } from "../../shared/clock.ts";
import { startTicksOf } from "../../shared/proc-stat.ts";
import type { ServerSocket } from "./listing-servers.ts";
import { type ProbeAnswer, seen } from "./probe-answer.ts";

/** After this long the command runs again, so that it is noticed if the command itself has stopped working. */
export const CONFIRMED_FOR_MS = 10 * 60_000;
/** Of the probe's deadline. */
const SERVER_SHARE = 0.1;

export interface ListingProbe {
  /** Of the node, the probe and its command line. */
  readonly key: string;
  /** The name of its program. */
  readonly server: string;
  readonly format: string;
  readonly withinMs: number;
  listOwnPids(): Promise<readonly number[]>;
  runCommand(withinMs: number): Promise<ProbeAnswer>;
}

interface Listing {
  readonly value: unknown;
  readonly atMs: number;
  /** An unusable one, such as one that wants TLS or a login, is not asked again: it would log each attempt. */
  socket?: (ServerSocket & { readonly isUsable: boolean }) | undefined;
}

export class ConfirmedListings {
  readonly #clock: Pick<Clock, "now">;
  readonly #listings = new Map<string, Listing>();

  constructor(clock: Pick<Clock, "now">) {
    this.#clock = clock;
  }

  async read(probe: ListingProbe, signal: AbortSignal): Promise<ProbeAnswer> {
    const atMs = this.#clock.now();
    for (const [key, old] of this.#listings) if (atMs - old.atMs >= CONFIRMED_FOR_MS) this.#listings.delete(key);
    const last = this.#listings.get(probe.key);
    const shareMs = Math.ceil(probe.withinMs * SERVER_SHARE);
    const late = new AbortController();
    if (last) {
      using _timer = setTimeout(() => late.abort(), shareMs);
      const value = await confirm(last, probe, AbortSignal.any([signal, late.signal])).catch(() => null);
      if (value !== null) return { yields: seen(value) };
    }
    const answer = await probe.runCommand(probe.withinMs - (late.signal.aborted ? shareMs : 0));
    if (answer.yields.result === "seen")
      this.#listings.set(probe.key, { value: answer.yields.value, atMs, socket: last?.socket });
    else this.#listings.delete(probe.key);
    return answer;
  }
}

async function confirm(last: Listing, probe: ListingProbe, signal: AbortSignal): Promise<object | null> {
  const { findServerSocket, PROTOCOLS } = await import("./listing-servers.ts");
  const protocol = PROTOCOLS[probe.format];
  if (!protocol) return null;
  if (!last.socket || startTicksOf(last.socket.pid) !== last.socket.startTicks) {
    const found = await findServerSocket(probe.server, await probe.listOwnPids());
    if (!found) return null;
    const isUsable = await protocol.isUsable(found, signal).catch(() => false);
    // A server that was only slow gets another chance.
    signal.throwIfAborted();
    last.socket = { ...found, isUsable };
  }
  return last.socket.isUsable ? await protocol.confirm(last.value, last.socket, signal) : null;
}
