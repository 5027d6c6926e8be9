/**
 * Delays a plan that follows an abort until the nodes have come to rest. An abort waits for commands, but not for their effect, so a plan
 * right after it would stop a node again that is only slow to end.
 */

import type { Clock } from "../../../shared/clock.ts";
import { isHurried } from "../../cluster/plan/origin.ts";
import type { PlannedNode, PlanOptions } from "../../cluster/plan/plan-types.ts";
import type { RunSummary } from "../../cluster/run/earlier/summarize-run.ts";

/** The longest wait, counted from the abort. Most servers end sooner, and a client waits much longer for a plan. */
const RESTS_WITHIN_MS = 12_000;
const AGAIN_MS = 1_000;

/** Returns once no node is between up and stopped, or RESTS_WITHIN_MS have passed since the abort. Never delays a stop with a deadline. */
export async function awaitRest(
  clock: Clock,
  last: RunSummary | undefined,
  options: PlanOptions,
  observeNodes: () => Promise<readonly PlannedNode[]>,
): Promise<void> {
  if (isHurried(options) || last?.status.is !== "ended" || last.status.how !== "aborted") return;
  const sinceMs = Math.abs(clock.wall() - last.status.atMs);
  const untilMs = clock.now() + RESTS_WITHIN_MS - sinceMs;
  while (clock.now() < untilMs && (await observeNodes()).some(({ isNow }) => isNow === "partial"))
    await clock.sleep(AGAIN_MS);
}
