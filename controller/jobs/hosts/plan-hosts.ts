/** What the plans of a drain and a patch have in common. Changes nothing. */
import { warnOfIgnoredOptions } from "../../../shared/verbs.ts";
import { encodeSteps } from "../../cluster/codec/stored-events.ts";
import type { PlanOptions, Refusal } from "../../cluster/plan/plan-types.ts";
import { listHostDrains } from "../../cluster/plan/unfinished/unfinished.ts";
import { unknownNeeds } from "../../cluster/related/needs.ts";
import { listed } from "../../cluster/run/model/truncate-evidence.ts";
import { refuseUnreadClusters } from "../../runtime/planning/reboot-check.ts";
import { needsAmong } from "../../runtime/planning/related-clusters.ts";
import { refuseMajorityLoss } from "../../runtime/replication/evaluate-redundancy.ts";
import { isSameHost } from "../../runtime/replication/local-nats.ts";
import { type JobScope, listNodesOn } from "../../store/jobs/scope.ts";
import { refuse } from "../engine/begin-step.ts";
import type { JobContext } from "../engine/kind.ts";
import { digestPlan, type PlannedJob } from "../engine/planned-job.ts";

/** Refuses a drain or a reboot of these hosts if Muster's own controllers would lose their majority. */
export function refuseOwnMajority(
  context: JobContext,
  hosts: readonly string[],
  { overrides }: PlanOptions,
): Refusal[] {
  const redundancy = context.redundancy?.();
  if (!redundancy?.controllers.some(({ name, votes }) => votes && hosts.some((host) => isSameHost(host, name))))
    return [];
  const drained = context.clusters
    .all()
    .flatMap(({ cluster }) => listHostDrains({ cluster, clusterRecord: context.readClusterRecord(cluster.name) }))
    .map(({ host }) => host);
  return refuseMajorityLoss(redundancy, hosts, drained, overrides);
}

/**
 * Refuses hosts on which an open run of a cluster outside the job has nodes. A run keeps the cluster file that it began with, so it may
 * still start a node that the present file lacks.
 */
function refuseOpenRuns({ clusters, runs }: JobContext, scope: JobScope): Refusal[] {
  return clusters.all().flatMap(({ cluster: { name } }) => {
    const run = scope.clusters.includes(name) ? undefined : runs.openOf(name);
    const nodes = run ? listNodesOn(run.cluster, scope.options.hosts ?? []) : [];
    const message = `${run?.id} is still open, and its cluster file has ${listed(nodes)} on these hosts`;
    return nodes.length > 0 ? refuse("run-open", message, `${run?.id} has ended`) : [];
  });
}

export type HostsDraft = Pick<PlannedJob, "steps" | "plans" | "warnings">;

/** Lists what forbids taking these hosts down, apart from their clusters' plans. `ofControlHosts` comes from `refuseOwnMajority`. */
export const refuseHostsDown = (
  context: JobContext,
  scope: JobScope,
  ofControlHosts: readonly Refusal[],
): Refusal[] => [
  ...refuseUnreadClusters(context.clusters, scope.options.overrides),
  ...ofControlHosts,
  ...refuseOpenRuns(context, scope),
];

/** Gives the draft its id and the common warnings. The refusals in `ofHosts` are added to the plan of every cluster. */
export function finishHostsPlan(
  { clusters }: JobContext,
  scope: JobScope,
  { steps, plans, warnings }: HostsDraft,
  ofHosts: readonly Refusal[],
): PlannedJob {
  const { verb, options } = scope;
  return {
    id: digestPlan(
      encodeSteps(steps),
      plans.map((plan) => plan.id),
      options.parallel,
    ),
    verb,
    steps,
    plans: plans.map((plan) => ({ ...plan, refused: [...ofHosts, ...plan.refused] })),
    warnings: [
      ...warnings,
      ...unknownNeeds(needsAmong(clusters.known), scope.clusters),
      ...warnOfIgnoredOptions(verb, options),
    ],
  };
}
