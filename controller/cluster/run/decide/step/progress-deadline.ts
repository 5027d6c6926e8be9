/**
 * Detects nodes that will not reach their goal: no progress for too long, or too many restarts. Kept between decisions
 * but not in the journal: after a crash it counts from zero, which only ever waits longer. Pure.
 */

import { timeMs } from "../../../../../shared/definition/duration.ts";
import { formatDuration } from "../../../../../shared/duration-text.ts";
import { formatCount } from "../../../../../shared/text.ts";
import { realDeadline, scaledDeadline } from "../../base/deadlines.ts";
import type { Movement, Timers } from "../../base/timers.ts";
import { copyAlways, type EditMap } from "../../model/edit-maps.ts";
import type { Run } from "../../model/run.ts";
import type { NodeEvaluation } from "../../nodes/evaluate-node.ts";

export interface ProgressCheck {
  readonly timers: Timers;
  /** Why to ask a person. Null while waiting is fine. */
  readonly pauses: { readonly rule: "stalled" | "hopeless"; readonly says: string } | null;
}

export function checkProgress(
  run: Run,
  timers: Timers,
  node: string,
  evaluation: NodeEvaluation,
  now: number,
  speed: number,
  edit: EditMap = copyAlways,
): ProgressCheck {
  const { stalls, flaps } = evaluation.condition;
  if (!stalls && !flaps) return { timers, pauses: null };
  const known = timers.movements.get(node);
  const fresh = next(known, evaluation, now);
  const kept = { ...timers, movements: edit(timers.movements).set(node, fresh) };
  if (flaps && fresh.flaps > flaps.most)
    return { timers: kept, pauses: { rule: "hopeless", says: `it restarted ${formatCount(fresh.flaps, "time")}` } };
  const applies = stalls?.while === undefined || evaluation.movement.still.at(-1) === "true";
  const afterMs = stalls && applies ? timeMs(stalls.after, run.cluster.options) : null;
  if (afterMs !== null && now - fresh.sinceMs > scaledDeadline(afterMs, speed))
    return {
      timers: kept,
      pauses: { rule: "stalled", says: `${stillness(fresh)} for ${formatDuration(realDeadline(afterMs, speed))}` },
    };
  return { timers: kept, pauses: null };
}

/** Updates the record of a node's progress and restarts. An unknown value does not count as progress. */
function next(known: Movement | undefined, { movement }: NodeEvaluation, now: number): Movement {
  const still = movement.still.map((sign, i) => sign ?? known?.still[i] ?? null);
  const flap = movement.flap ?? known?.flap ?? null;
  const changed = known?.flap != null && flap !== known.flap;
  return {
    still,
    flap,
    flaps: (known?.flaps ?? 0) + (changed ? 1 : 0),
    sinceMs: known && still.every((sign, i) => sign === known.still[i]) ? known.sinceMs : now,
  };
}

/** Words the lack of progress. A recovery that cannot be observed may still be progressing. */
const stillness = ({ still }: Movement) =>
  still.every((sign) => sign === null) ? "no progress could be checked" : "no progress";
