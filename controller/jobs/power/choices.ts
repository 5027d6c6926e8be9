/** What a person can do about a paused job that switches power. Pure. */
import { askFor, type Choice } from "../../cluster/run/base/choice.ts";
import { isPower, type Job, type JobPause, type PowerStep } from "../../store/jobs/job.ts";
import { mayCutPower } from "../../store/jobs/steps.ts";
import { listClusterChoices } from "../clusters/choices.ts";
import { listHostChoices } from "../hosts/choices.ts";

const listHardOffChoices = (job: Job, { rule, step }: JobPause): Choice[] =>
  job.steps
    .filter(isPower)
    .filter((one) => mayCutPower(job, one) && (rule === "still-on" || step === one.index))
    .map(({ host }) => ({
      does: `retry the power-off of ${host} by cutting its power`,
      ...askFor({ do: "hard-off", target: job.id, node: host }),
      follows: "its nodes were seen stopped, but whatever its disks have not written yet is lost",
    }));

export function listPowerChoices(job: Job, pause: JobPause): Choice[] {
  const step = job.steps[pause.step ?? -1];
  const usual = step?.kind === "power" ? listSwitchChoices(job, step) : listClusterChoices(job, pause);
  return pause.rule === "asked" ? usual : [...usual, ...listHardOffChoices(job, pause)];
}

function listSwitchChoices(job: Job, step: PowerStep): Choice[] {
  const follows =
    step.verb === "power-off"
      ? "it may stay on, and whatever runs there crashes if its power is cut"
      : "it may stay off, and then its nodes cannot be started";
  return listHostChoices(job, step, {
    skip: { follows },
    afterAbort: "no further host is switched; nothing is undone",
  });
}
