/** What a person can do about a paused patch. Pure. */
import type { Choice } from "../../cluster/run/base/choice.ts";
import type { Job, JobPause, JobStep } from "../../store/jobs/job.ts";
import { hasOpenCommand, listHostChoices } from "../hosts/choices.ts";

export function listPatchChoices(job: Job, pause: JobPause): Choice[] {
  const step = job.steps[pause.step ?? -1];
  if (step?.verb === "patch" && step.state === "broken")
    return listHostChoices(job, step, {
      resume: `repair ${step.host}, then patch it again and continue`,
      skip: {
        risks: ["half-changed"],
        follows: "its nodes start on whatever the failed patch has left, so repair its packages by hand first",
      },
    });
  return listHostChoices(job, step, step && maySkip(step) ? { skip: { follows: describeSkip(step) } } : {});
}

/** Whether the step's host can be skipped. A host whose command still runs can be left drained only if it forms a batch by itself. */
function maySkip(step: JobStep): boolean {
  const blocksOtherHosts = hasOpenCommand(step) && !step.asks && step.batch !== step.host;
  return Boolean(step.host) && !blocksOtherHosts;
}

function describeSkip(step: JobStep): string {
  if (step.asks) return "it is not patched, and its nodes keep running";
  if (hasOpenCommand(step) || step.verb === "return") return "it stays drained, and counts as down";
  return "its nodes run again, without a further patch or reboot";
}
