/** The kind of job that drains hosts, which stops the nodes of every cluster on them, or returns them. */

import { MusterError } from "../../../shared/errors.ts";
import type { PlanOptions } from "../../cluster/plan/plan-types.ts";
import { findHostDrain } from "../../cluster/plan/unfinished/unfinished.ts";
import type { ClusterNow, FleetState } from "../../health/advice/fleet-state.ts";
import type { Stage } from "../../health/advice/next-step.ts";
import { addStarts, readResumeBasis } from "../../health/advice/resume-job.ts";
import { type Job, listRuns } from "../../store/jobs/job.ts";
import { listNodesOn } from "../../store/jobs/scope.ts";
import type { JobKind } from "../engine/kind.ts";
import { BASE_POLICY, type Policy } from "../engine/policy.ts";
import { WINDOW_POLICY } from "../engine/windows.ts";
import { listHostChoices } from "../hosts/choices.ts";
import { resolveHosts } from "../hosts/host-scope.ts";
import { repeatUndoneDrains } from "../hosts/undone-drains.ts";
import { explainUnplannedNode, pauseForUnplannedNode } from "../hosts/unplanned-nodes.ts";
import { planDrain, selectDrainRunOptions } from "./plan-drain.ts";

const RETURN_POLICY: Policy = { ...BASE_POLICY, ...WINDOW_POLICY };

const DRAIN_POLICY: Policy = {
  ...RETURN_POLICY,
  decisions: [repeatUndoneDrains, ...RETURN_POLICY.decisions, pauseForUnplannedNode],
  // No step can be skipped: whoever waits for a drain takes its end as permission to reboot.
  skip: ({ id }) => {
    throw new MusterError("wrong-run-state", `a drain cannot leave a cluster running: resume or abort ${id}`);
  },
};

export const DRAIN: JobKind = {
  takes: ({ verb }) => verb === "drain" || verb === "return",
  resolveScope: resolveHosts,
  selectRunOptions: selectDrainRunOptions,
  plan: planDrain,
  selectPolicy: ({ verb }) => (verb === "drain" ? DRAIN_POLICY : RETURN_POLICY),
  listChoices: (job, pause) => listHostChoices(job, job.steps[pause.step ?? -1]),
  previewRun: (_, { cluster }, scope) => ({
    verb: scope.verb,
    options: selectDrainRunOptions(scope, cluster, listNodesOn(cluster, scope.options.hosts ?? [])),
  }),
  listResumes: (fleet, _, job) => continueDrain(fleet, job),
  explainSuperseded,
  explainOutdated: explainUnplannedNode,
  // If the journal has lost a run, the drain may have finished, and its hosts may be under maintenance already.
  mayHaveFinished: ({ verb }, clusters) =>
    verb === "drain" && clusters.some(({ clusterRecord }) => clusterRecord.lastLostRun),
};

function continueDrain(fleet: FleetState, job: Job): Stage[] {
  const { job: jobId, options, clusters } = readResumeBasis(fleet, job);
  if (clusters.length === 0) return [];
  if (job.verb === "drain") return addStarts({ verb: "drain", clusters: [], options }, clusters, jobId);
  const hosts = listDrained(options, clusters);
  return hosts.length > 0
    ? addStarts({ verb: "return", clusters: [], options: { ...options, hosts } }, clusters, jobId)
    : [];
}

function explainSuperseded(job: Job, clusters: readonly ClusterNow[]): string | undefined {
  const hasBegun = job.verb === "drain" && listRuns(job).length > 0;
  return hasBegun && listDrained(job.options, clusters).length === 0 ? "its hosts have returned since" : undefined;
}

const listDrained = ({ hosts = [] }: PlanOptions, clusters: readonly ClusterNow[]): string[] =>
  hosts.filter((host) => clusters.some((now) => findHostDrain(now, host)));
