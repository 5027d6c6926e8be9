/**
 * Shares probes that other probes of the same node depend on. Several start together at each interval, and listing a host's processes is
 * expensive, so one that is running or has just ended serves all of them.
 */
import type { Clock } from "../../shared/clock.ts";
import type { UnitProperties } from "../systemd/read-units.ts";
import type { ProbeAnswer } from "./probe-answer.ts";
import { intervalByCost } from "./probe-pace.ts";

/** Real milliseconds: all periodic probes of one interval start well within this. */
export const CACHE_FOR_MS = 1_000;
/** Shorter than the interval of a repeated check, so that each repetition reads its unit again. */
const UNITS_FOR_MS = 500;

interface CachedAnswer {
  readonly answer: Promise<ProbeAnswer>;
  readonly beganMs: number;
  /** Null while it is running. */
  endedMs: number | null;
}

export class ProbeCache {
  readonly #clock: Pick<Clock, "now">;
  readonly #known = new Map<string, CachedAnswer>();
  readonly #units = new Map<string, Promise<UnitProperties[]>>();
  #unitsSinceMs = 0;

  constructor(clock: Pick<Clock, "now">) {
    this.#clock = clock;
  }

  /** Returns the running or just ended probe of this name, or starts a new one. `awaited`: a cheap result then expires sooner. */
  recent(name: string, probe: () => Promise<ProbeAnswer>, awaited = false): Promise<ProbeAnswer> {
    const known = this.#known.get(name);
    if (!known) return this.keep(name, probe());
    if (known.endedMs === null) return known.answer;
    const forMs = awaited ? intervalByCost(known.endedMs - known.beganMs) : CACHE_FOR_MS;
    return this.#clock.now() - known.endedMs < forMs ? known.answer : this.keep(name, probe());
  }

  /** The next probes whose names begin so run again, whatever is known or running. */
  forget(prefix: string): void {
    for (const name of this.#known.keys()) if (name.startsWith(prefix)) this.#known.delete(name);
  }

  /** The checks before a stop all describe the same unit, and one read of its thirty properties serves them. */
  shareUnits(names: readonly string[], read: () => Promise<UnitProperties[]>): Promise<UnitProperties[]> {
    if (this.#clock.now() - this.#unitsSinceMs >= UNITS_FOR_MS) this.forgetUnits();
    const key = names.join(" ");
    const units = this.#units.get(key) ?? read();
    this.#units.set(key, units);
    return units;
  }

  forgetUnits(): void {
    this.#units.clear();
    this.#unitsSinceMs = this.#clock.now();
  }

  /** A probe that ran for its own sake can be shared too. */
  keep(name: string, answer: Promise<ProbeAnswer>): Promise<ProbeAnswer> {
    const prior: CachedAnswer = { answer, beganMs: this.#clock.now(), endedMs: null };
    this.#known.set(name, prior);
    const ended = () => {
      prior.endedMs = this.#clock.now();
    };
    answer.then(ended, ended);
    return answer;
  }
}
