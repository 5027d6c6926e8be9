/** What a person can do about a paused job of several clusters. Pure. */
import { formatPreview } from "../../../shared/advice/format-request.ts";
import { selectRunFlags } from "../../cluster/plan/repeat-request.ts";
import { askFor, type Choice } from "../../cluster/run/base/choice.ts";
import { isRun, type Job, type JobPause } from "../../store/jobs/job.ts";

export function listClusterChoices({ id, options, steps }: Job, pause: JobPause): Choice[] {
  const step = steps.filter(isRun).find(({ index }) => index === pause.step);
  const about = step
    ? [
        {
          does: `see why, and fix ${step.cluster} by hand`,
          command: formatPreview({
            verb: step.verb,
            clusters: [step.cluster],
            options: selectRunFlags({ ...options, ...(step.nodes && { nodes: step.nodes }), overrides: [] }),
          }),
          follows: "then resume",
        },
      ]
    : [];
  const skip = step
    ? [
        {
          does: `leave the ${step.verb} of ${step.cluster} out`,
          ...askFor({ do: "skip", target: id, node: step.cluster }),
          follows: `${step.cluster} stays as it is now, and later steps check it like any other cluster`,
        },
      ]
    : [];
  return [
    ...about,
    { does: "continue; a failed step is planned again", ...askFor({ do: "resume", target: id }), follows: "" },
    ...skip,
    {
      does: "end the job here",
      ...askFor({ do: "abort", target: id }),
      follows: "open runs continue; nothing is undone",
    },
  ];
}
