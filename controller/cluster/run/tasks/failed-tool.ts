/** The first choice to offer after the failure of a tool, which is a task that restarts the nodes itself. Pure. */

import { nameTask } from "../../../../shared/tasks.ts";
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
  const task = findTask(phase?.plan);
  const [node] = [...(phase?.steps ?? [])].flatMap(([name, step]) =>
    step.is === "ended" && evaluateEnding(step.ended) !== "never-began" ? name : [],
  );
  if (task?.moment !== "byTask" || node === undefined || !mayCloseByHand(run)) return [];
  // If the run was paused before the tool ended, the reason for the pause says nothing of that end.
  const isExplained = run.status.is === "paused" && run.status.rule === "command-failed";
  const cause = isExplained ? "" : `the ${nameTask(task)} was not seen to succeed on ${node}. With this command `;
  return [
    {
      does: "finish the change by the vendor's instructions, and then close the job",
      ...askFor({ do: "accept-change", target: run.cluster.name, job: nameRootJob(run) }),
      follows: `${cause}the run ends, and Muster may then start the nodes on whatever was left; recorded with your name`,
      risks: ["half-changed"],
    },
  ];
}
