/**
 * Repeats the probes that a step waits for, each at a pace that fits its cost. A watch ends at its deadline unless the controller renews it.
 * Evaluates no condition: it only tells which results are worth a message.
 */
import type { Clock } from "../../shared/clock.ts";
import { LIMITS } from "../../shared/limits.ts";
import type { Yield } from "../../shared/state/observation.ts";
import { sameValue } from "../../shared/state/same-value.ts";
import type { WatchRequest } from "../api/api-types.ts";
import type { NodeRef } from "../node-ref.ts";
import { computeInterval, type ProbePace, SLOWEST_MS } from "../probes/probe-pace.ts";

/** Without a reason, each abort creates an exception with a stack trace. */
const CANCELLED = "cancelled";

/** The cost of a probe is the shortest of so many durations: one slow answer of a server that is starting says little. */
const COST_SAMPLES = 3;

interface Target {
  readonly node: NodeRef;
  readonly probe: string;
}

/** One execution of a probe, in monotonic milliseconds. */
interface Sample {
  readonly beganMs: number;
  readonly tookMs: number;
  readonly token: number;
  readonly yields: Yield;
}

interface History extends Sample {
  readonly durations: readonly number[];
  /** Its result differs from the one before. */
  readonly changed: boolean;
}

interface Watch extends Target {
  readonly pace: Exclude<ProbePace, "never">;
  readonly sinceMs: number;
  readonly untilMs: number;
  readonly atLeastMs: number;
  reported: Sample | null;
}

interface ProbeWatchesDependencies {
  /** Real time. */
  readonly clock: Clock;
  readonly paceOf: (node: NodeRef, probe: string) => ProbePace;
  /** Runs the probe, unless it is queued or running. Either way `record` follows. */
  readonly repeat: (target: Target) => void;
}

export class ProbeWatches {
  readonly #dependencies: ProbeWatchesDependencies;
  readonly #watches = new Map<string, Watch>();
  /** The last sample of each recent probe, oldest first: a new watch keeps its distance from it. */
  readonly #samples = new Map<string, History>();
  /** Cancels the next repetition. */
  readonly #timers = new Map<string, AbortController>();

  constructor(dependencies: ProbeWatchesDependencies) {
    this.#dependencies = dependencies;
  }

  /** Replaces the watches of one cluster. */
  replace({ cluster, looks, forMs, atLeastMs }: WatchRequest): void {
    const { clock, paceOf } = this.#dependencies;
    const now = clock.now();
    const untilMs = now + Math.min(forMs, LIMITS.watchMs);
    const before = new Map(this.#watches);
    for (const [key, { node }] of before) if (node.cluster === cluster) this.#end(key);
    for (const { node, probes } of looks)
      for (const probe of probes) {
        const pace = paceOf(node, probe);
        if (pace === "never" || node.cluster !== cluster) continue;
        const key = keyOf({ node, probe });
        const { sinceMs = now, reported = null } = before.get(key) ?? {};
        this.#watches.set(key, { node, probe, pace, sinceMs, untilMs, atLeastMs, reported });
      }
    for (const [key, watch] of this.#watches) if (watch.node.cluster === cluster) this.#schedule(key, watch);
  }

  endAll(): void {
    for (const key of this.#watches.keys()) this.#end(key);
  }

  /**
   * Call this after every probe. Returns whether to report it: always, unless it only repeats what its watch reported a moment ago. An
   * unchanged result is still reported, because messages get lost and silence proves nothing.
   */
  record(job: Target & { readonly repeated?: boolean }, sample: Sample): boolean {
    const key = keyOf(job);
    const before = this.#samples.get(key);
    this.#samples.delete(key);
    for (const [name, { beganMs }] of this.#samples) {
      if (sample.beganMs - beganMs <= LIMITS.watchMs) break;
      this.#samples.delete(name);
    }
    const watch = this.#watches.get(key);
    const changed = watch !== undefined && before !== undefined && !sameValue(before.yields, sample.yields);
    const durations = [...(before?.durations ?? []), sample.tookMs].slice(-COST_SAMPLES);
    this.#samples.set(key, { ...sample, durations, changed });
    if (!watch) return true;
    // The node's other probes are likely to change too. A value that changes every time, such as a counter, is no such sign.
    if (changed && !before.changed)
      for (const [name, other] of this.#watches) if (other.node === watch.node) this.#schedule(name, other, true);
    const nextMs = this.#schedule(key, watch);
    const { reported } = watch;
    const isKnown = reported?.token === sample.token && sameValue(reported.yields, sample.yields);
    if (job.repeated && isKnown && nextMs - reported.beganMs <= SLOWEST_MS) return false;
    watch.reported = sample;
    return true;
  }

  /** Returns when the next repetition is due. `urgent`: as soon as its own cost allows. */
  #schedule(key: string, watch: Watch, urgent = false): number {
    const { clock, repeat } = this.#dependencies;
    const now = clock.now();
    const last = this.#samples.get(key);
    const load = urgent ? { watched: 1, waitedMs: 0 } : { watched: this.#watches.size, waitedMs: now - watch.sinceMs };
    const dueMs = last ? last.beganMs + Math.max(watch.atLeastMs, computeInterval(watch.pace, last, load)) : now;
    const timer = new AbortController();
    this.#timers.get(key)?.abort(CANCELLED);
    this.#timers.set(key, timer);
    const fire = () => {
      if (timer.signal.aborted) return;
      this.#timers.delete(key);
      // A timer may fire a little early.
      if (Math.max(dueMs, clock.now()) >= watch.untilMs) this.#end(key);
      else repeat({ node: watch.node, probe: watch.probe });
    };
    clock.sleep(Math.max(0, Math.min(dueMs, watch.untilMs) - now), timer.signal).then(fire, () => {});
    return dueMs;
  }

  #end(key: string): void {
    this.#timers.get(key)?.abort(CANCELLED);
    this.#timers.delete(key);
    this.#watches.delete(key);
  }
}

const keyOf = ({ node, probe }: Target): string => `${node.cluster}/${node.node}/${probe}`;
