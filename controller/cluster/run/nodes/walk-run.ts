/** Finds the first remaining step of a run that cannot pass, starting from the present state of its nodes. Pure. */

import type { PlannedPhase } from "../../plan/plan-types.ts";
import { type Walk, walkPlan } from "../../plan/walk/walk-plan.ts";
import type { DecisionInput } from "../base/decision.ts";
import { currentPhase, isOver, type Run, type RunPhase } from "../model/run.ts";
import { skippedIn } from "../model/skipped-nodes.ts";
import { arrangeRun, readMembers } from "./run-members.ts";

/** Walks the unfinished phases of the run. `presumedDown` names nodes that are not seen, and must not be counted on. */
export function walkRun(run: Run, input: DecisionInput, presumedDown: readonly string[] = []): Walk {
  const current = currentPhase(run)?.phase;
  if (!current) return { verdicts: [], deadEnd: undefined };
  const start = {
    cluster: run.cluster,
    order: arrangeRun(run, input.definition),
    states: readMembers(run, input, current),
    presumedDown: new Set(presumedDown),
    drained: [],
    waived: [...run.plan.without, ...skippedIn(run)],
    isSettled: (requirement: string, { part, enough, waivable }: PlannedPhase): boolean =>
      part === "stop" ||
      (run.overrides.some(({ rule }) => rule === requirement) &&
        !(enough?.includes(requirement) && !waivable?.includes(requirement))),
  };
  return walkPlan(start, run.phases.filter(({ state }) => state !== "done").map(describeRest));
}

function describeRest({ state, plan, steps }: RunPhase): PlannedPhase {
  if (state === "ahead") return plan;
  return { ...plan, already: [], nodes: [...steps].flatMap(([node, step]) => (isOver(step) ? [] : node)) };
}
