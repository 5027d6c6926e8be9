/** Pauses a run that waits for a gate which cannot open while other nodes stay down, long before the gate's deadline. Pure. */

import { isLarge } from "../../../../../shared/cluster/cluster.ts";
import { CANNOT_FINISH } from "../../../plan/walk/dead-ends.ts";
import { scaledDeadline } from "../../base/deadlines.ts";
import type { Decision, DecisionInput } from "../../base/decision.ts";
import { pause } from "../../base/pause-run.ts";
import { isOverridden } from "../../model/is-overridden.ts";
import type { Run, RunPhase } from "../../model/run.ts";
import { listed } from "../../model/truncate-evidence.ts";
import { readMembers } from "../../nodes/run-members.ts";
import { walkRun } from "../../nodes/walk-run.ts";

/**
 * How long the run waits for the gate before it looks for a dead end. A silent left-out node may still run, and then the gate has usually
 * opened by this time.
 */
const DOUBT_MS = 45_000;

export function pauseAtDeadEnd(run: Run, input: DecisionInput, phase: RunPhase): Decision | null {
  const isDue = input.now - input.timers.sinceMs > scaledDeadline(DOUBT_MS, input.speed);
  // A person who has overridden `cannot-finish` means to start the missing nodes by hand.
  if (!isDue || run.open.size > 0 || isLarge(run.cluster) || isOverridden(run, CANNOT_FINISH, null)) return null;
  const { readState } = readMembers(run, input, phase);
  const silent = run.plan.without.filter((node) => readState(node) === "unknown");
  const { deadEnd } = walkRun(run, input, silent);
  if (deadEnd?.phase.name !== phase.plan.name || deadEnd.phase.turn !== phase.plan.turn) return null;
  const passesWhen = `${listed(deadEnd.missing)} ${deadEnd.missing.length === 1 ? "is" : "are"} seen running`;
  return pause(input, "blocked", `${phase.plan.name} has not ended: ${deadEnd.says}`, null, null, {
    passesWhen,
    override: null,
  });
}
