/** What a person can do about a paused patch. Pure. */

import { VERSION_RULE } from "../../cluster/plan/unfinished/job-fit.ts";
import { askFor, type Choice } from "../../cluster/run/base/choice.ts";
import { listed } from "../../cluster/run/model/truncate-evidence.ts";
import type { Job, JobPause, JobStep } from "../../store/jobs/job.ts";
import { hasOpenCommand, listHostChoices } from "../hosts/choices.ts";
import { isPausedForRelease, listNewReleases } from "./downloads.ts";

export function listPatchChoices(job: Job, pause: JobPause): Choice[] {
  if (isPausedForRelease(job)) return listReleaseChoices(job);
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

function listReleaseChoices(job: Job): Choice[] {
  const { id: target } = job;
  const releases = listNewReleases(job);
  const names = listed([...new Set(releases.map(({ name }) => name))]);
  // A site's own download may ignore what it is told to leave out.
  const wasTried = releases.some(({ name, step }) => step.work?.withoutPackages?.includes(name));
  const without: Choice = {
    does: `continue without ${names}`,
    ...askFor({ do: "resume", target }),
    follows: "the other updates are installed, except those that need these packages",
  };
  const abort: Choice = {
    does: wasTried ? `end the job, because its download does not leave out ${names}` : "end the job here",
    ...askFor({ do: "abort", target }),
    follows: "no further package is installed",
  };
  const install: Choice = {
    does: `install ${names} too`,
    ...askFor({ do: "resume", target, overrides: [VERSION_RULE] }),
    follows:
      "this upgrades the database, and Muster cannot undo that. Follow the vendor's upgrade notes, and have a backup",
  };
  return wasTried ? [abort, install] : [without, install, abort];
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
