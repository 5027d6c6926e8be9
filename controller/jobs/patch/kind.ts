/** The kind of job that patches hosts: it takes their nodes down, runs the site's commands and a reboot, and brings the nodes back. */
import type { JobKind } from "../engine/kind.ts";
import { resolveHosts } from "../hosts/host-scope.ts";
import { explainUnplannedNode } from "../hosts/unplanned-nodes.ts";
import { continuePatch, previewPatchRun } from "./advice.ts";
import { listPatchChoices } from "./choices.ts";
import { attemptCommand } from "./command-step.ts";
import { followHostCommand } from "./follow-command.ts";
import { checkPatchBatch, reviewPatchRefusals } from "./patch-runs.ts";
import { selectPatchRunOptions } from "./patch-scope.ts";
import { planPatch } from "./plan-patch.ts";
import { countBatchesAtOnce, PATCH_POLICY } from "./policy.ts";

export const PATCH: JobKind = {
  takes: ({ verb }) => verb === "patch",
  resolveScope: resolveHosts,
  selectRunOptions: selectPatchRunOptions,
  plan: planPatch,
  selectPolicy: () => PATCH_POLICY,
  countBatchesAtOnce,
  runSteps: {
    checkBatch: checkPatchBatch,
    start: async (_, job, step, startRun) => reviewPatchRefusals(job, step, (await startRun()).refused),
  },
  hostSteps: {
    attempt: (context, job, step) => {
      if (step.kind !== "command") throw new TypeError(`${job.id} is a patch, and switches no power`);
      return attemptCommand(context, job, step);
    },
    follow: ({ clusters }, delivery, command, maySend) =>
      followHostCommand((name) => clusters.known.get(name)?.definition, delivery, command, maySend),
  },
  listChoices: listPatchChoices,
  previewRun: previewPatchRun,
  listResumes: (fleet, _, job) => continuePatch(fleet, job),
  explainOutdated: explainUnplannedNode,
  // Only the job's end is notified. With the ends of its runs, each host would be reported twice.
  selectNotices: () => "job",
};
