/**
 * How long the run has waited for something, and how long each node has met its goal. Pure values, kept between
 * decisions.
 */
import type { ConditionDefinition } from "../../../../shared/definition/schema.ts";
import type { ConditionOnNode } from "../../observations/node-evaluation.ts";
import { copyAlways, type EditMap } from "../model/edit-maps.ts";
import type { PauseRule } from "../model/pause-reasons.ts";

/** The time between the observations of `steady.looks`, unless the definition says otherwise. It lets a process die or come back. */
const LOOKS_APART_MS = 1_000;

export interface Timers {
  /** What is waited for. A different key restarts the wait. */
  readonly key: string;
  /** Monotonic milliseconds at which the wait began. */
  readonly sinceMs: number;
  readonly steady: ReadonlyMap<string, Steady>;
  /** By node: what its step waits for, and since when. */
  readonly steps: ReadonlyMap<string, StepWait>;
  /** By node: its progress towards its goal. */
  readonly movements: ReadonlyMap<string, Movement>;
  /** By node: the pause that follows once its last error is read. */
  readonly errorsAwaited: ReadonlyMap<string, AwaitedPause>;
  /** By node: the observations that first showed it blocked, and when. */
  readonly blocks: ReadonlyMap<string, { readonly readingIds: string; readonly sinceMs: number }>;
  /** When the phase issued its last command, in monotonic milliseconds. The delay between staggered commands counts from here. */
  readonly issuedMs: number | null;
  /** How long each precondition has blocked the next command. */
  readonly waits?: Waits | undefined;
  /** By requirement and node: since when the requirement has not been met while a step waits. */
  readonly missing: ReadonlyMap<string, number>;
  /** By check and node: since when the check blocks the next command. */
  readonly checks: ReadonlyMap<string, number>;
  readonly checked?: CheckedNodes | undefined;
  /** In a manual run: since when a shown command would not be sent, and since when something speaks against it. */
  readonly objection?: { readonly sinceMs: number; readonly objectedMs: number | undefined } | undefined;
  /** In a soak: the healthy time up to `atMs`, and since when something has failed or is unknown. */
  readonly soak?: {
    readonly healthyMs: number;
    readonly atMs: number;
    readonly troubledSinceMs: ReadonlyMap<string, number>;
  };
  /** Since when two nodes have been seen to take writes independently of each other. */
  readonly rivalsSinceMs?: number | undefined;
  /** Since when each wait for a proxy has lasted, by the key of that wait. */
  readonly proxies?: ReadonlyMap<string, number>;
}

/** How far the checks before a stop have come in a large cluster. */
interface CheckedNodes {
  /** The run's watermark when the nodes passed their checks. */
  readonly watermark: number;
  readonly count: number;
  /** Running work on a later node has delayed the stop since these nodes passed. */
  readonly isOutdated: boolean;
}

export interface AwaitedPause {
  readonly rule: PauseRule;
  readonly reason: string;
  /** A CEL expression that yields the text of the advice. */
  readonly advice?: string | undefined;
  /** Monotonic milliseconds. */
  readonly sinceMs: number;
}

interface StepWait {
  readonly wait: string;
  /** Monotonic milliseconds. */
  readonly sinceMs: number;
}

export interface Movement {
  /** One entry per progress sign, unchanged while there is no progress. Null if it was never known. */
  readonly still: readonly (string | null)[];
  /** The monotonic time of the last progress, in milliseconds. */
  readonly sinceMs: number;
  readonly flap: string | null;
  /** How often the node has restarted. */
  readonly flaps: number;
}

interface Steady {
  /** Number of consecutive different observations that met the goal. */
  readonly observations: number;
  readonly lastReadings: string;
  readonly firstMs: number;
  /** Readings that arrive before this time do not count as another observation. */
  readonly nextMs: number;
  /** What must stay the same meanwhile, for example the PIDs. */
  readonly same: string;
}

export const freshTimers: Timers = {
  key: "",
  sinceMs: 0,
  steady: new Map(),
  steps: new Map(),
  movements: new Map(),
  errorsAwaited: new Map(),
  blocks: new Map(),
  issuedMs: null,
  missing: new Map(),
  checks: new Map(),
};

/** The timers for this wait: continues if the key is the same, otherwise starts now. */
export function watching(timers: Timers, key: string, now: number): Timers {
  return timers.key === key ? timers : { ...freshTimers, key, sinceMs: now, issuedMs: timers.issuedMs };
}

/**
 * Sets what the step of each node waits for. A step's timer restarts only when that step waits for something else, whatever the others do.
 */
export function waitingEach(timers: Timers, waits: ReadonlyMap<string, string>, now: number): Timers {
  const steps = new Map<string, StepWait>();
  for (const [node, wait] of waits) {
    const known = timers.steps.get(node);
    steps.set(node, known?.wait === wait ? known : { wait, sinceMs: now });
  }
  return { ...timers, steps };
}

/**
 * Adds one evaluation of a node's goal. `open` says whether the goal has been met long enough and in enough different observations, and
 * `confirmAtMs` says when to probe again to confirm that.
 */
export function steadily(
  timers: Timers,
  node: string,
  evaluation: ConditionOnNode,
  condition: ConditionDefinition,
  now: number,
  edit: EditMap = copyAlways,
): { readonly watch: Timers; readonly open: boolean; readonly confirmAtMs?: number } {
  const before = timers.steady.get(node);
  if (evaluation.verdict.holds !== "yes") {
    if (!before) return { watch: timers, open: false };
    const steady = edit(timers.steady);
    steady.delete(node);
    return { watch: { ...timers, steady }, open: false };
  }
  const same = evaluation.verdict.same;
  const counted = { lastReadings: evaluation.readingIds, nextMs: now + (condition.steady.apart ?? LOOKS_APART_MS) };
  const kept: Steady =
    before === undefined || before.same !== same
      ? { observations: 1, ...counted, firstMs: now, same }
      : (evaluation.ageMs ?? 0) <= now - before.nextMs && allRepeated(before.lastReadings, evaluation.readingIds)
        ? { ...before, observations: before.observations + 1, ...counted }
        : before;
  const open = kept.observations >= condition.steady.looks && now - kept.firstMs >= evaluation.verdict.forMs;
  const confirmAtMs =
    kept.observations < condition.steady.looks ? kept.nextMs : kept.firstMs + evaluation.verdict.forMs;
  return {
    watch: kept === before ? timers : { ...timers, steady: edit(timers.steady).set(node, kept) },
    open,
    confirmAtMs,
  };
}

/** Whether every probe has run again. Only then do a node's readings count as another observation. */
export function allRepeated(before: string, now: string): boolean {
  const old = new Set(before.split(" "));
  return now.split(" ").every((look) => !old.has(look));
}

export type PreconditionName =
  | "turn"
  | "rivals"
  | "trials"
  | "starting"
  | "site"
  | "neighbours"
  | "checks"
  | "change"
  | "layout"
  | "roles"
  | "rules"
  | "requirements"
  | "cluster-runs"
  | "spared"
  | "stopping"
  | "achieved"
  | "order"
  | "copies"
  | "leader";

export interface Waits {
  readonly running: PreconditionName | null;
  /** Monotonic milliseconds up to which `waitedMs` has counted. */
  readonly atMs: number;
  /** By precondition, and by what it waits for. */
  readonly waitedMs: { readonly [Name in PreconditionName]?: ReadonlyMap<string, number> };
}
