/** The first choice to offer after the failure of a tool, which is a task that restarts the nodes itself. Pure. */

import { findTask } from "../../plan/phase-kinds.ts";
import { askFor, type Choice } from "../base/choice.ts";
import { evaluateEnding, nameRootJob } from "../model/evolve-changes.ts";
import { currentPhase, type Run } from "../model/run.ts";
import { mayCloseByHand } from "../model/run-tasks.ts";

/**
 * Offers to finish the change by hand and close the job. Only its vendor knows whether such a tool may run again on a half upgraded
 * cluster.
 */
export function offerClosing(run: Run): Choice[] {
  const phase = currentPhase(run)?.phase;
  const hasBegun = phase?.steps
    .values()
    .some((step) => step.is === "ended" && evaluateEnding(step.ended) !== "never-began");
  if (findTask(phase?.plan)?.moment !== "byTask" || !hasBegun || !mayCloseByHand(run)) return [];
  return [
    {
      does: "finish the change by the vendor's instructions, and then close the job",
      ...askFor({ do: "accept-change", target: run.cluster.name, job: nameRootJob(run) }),
      follows: "the run ends, and Muster may then start the nodes on whatever was left; recorded with your name",
      risks: ["half-changed"],
    },
  ];
}
