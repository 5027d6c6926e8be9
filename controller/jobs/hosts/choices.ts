/** Lists what a person can do when a job pauses at a step on a host. Each kind of job supplies its own wording. Pure. */
import { askFor, type Choice } from "../../cluster/run/base/choice.ts";
import { findCommand, type Job, type JobStep } from "../../store/jobs/job.ts";

interface HostChoiceTexts {
  /** What a resume does if no command is running. */
  readonly resume?: string;
  /** Missing if the host cannot be skipped. */
  readonly skip?: Pick<Choice, "follows" | "risks">;
  readonly afterAbort?: string;
}

export const hasOpenCommand = (step: JobStep | undefined): boolean =>
  step !== undefined && findCommand(step)?.status.is === "running";

export function listHostChoices({ id }: Job, step: JobStep | undefined, texts: HostChoiceTexts = {}): Choice[] {
  const {
    resume = "continue; a failed step is repeated",
    afterAbort = "what is down stays down until you resume, or return its host",
    skip,
  } = texts;
  const host = step?.host ?? "";
  return [
    { does: "see what ran, and its output", command: `muster log ${id}`, follows: "" },
    {
      does: hasOpenCommand(step) ? "wait again, with the same timeout" : resume,
      ...askFor({ do: "resume", target: id }),
      follows: "",
    },
    ...(skip ? [{ does: `continue without ${host}`, ...askFor({ do: "skip", target: id, node: host }), ...skip }] : []),
    { does: "end the job here", ...askFor({ do: "abort", target: id }), follows: afterAbort },
  ];
}
