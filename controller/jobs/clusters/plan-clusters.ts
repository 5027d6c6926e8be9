/** Plans a stop, start, restart or roll of several clusters, in the order of their needs. Changes nothing. */
import { MusterError } from "../../../shared/errors.ts";
import type { Verb } from "../../../shared/verbs.ts";
import { encodeSteps } from "../../cluster/codec/stored-events.ts";
import type { Plan, PlanOptions } from "../../cluster/plan/plan-types.ts";
import { unknownNeeds } from "../../cluster/related/needs.ts";
import { needsAmong } from "../../runtime/planning/related-clusters.ts";
import type { ClusterVerb } from "../../store/jobs/job-events.ts";
import type { JobScope } from "../../store/jobs/scope.ts";
import type { JobContext } from "../engine/kind.ts";
import { digestPlan, type PlannedJob } from "../engine/planned-job.ts";
import { addCanarySteps, sequenceClusters, sequenceRolls } from "./sequence-clusters.ts";

/** Plans the run of one cluster. The present state of the `handled` clusters refuses nothing, as the job stops or starts them first. */
export type PlanCluster = (
  cluster: string,
  verb: Verb,
  options: PlanOptions,
  handled: ReadonlySet<string>,
) => Promise<Plan>;

export type PlanSteps = (context: JobContext, scope: JobScope, planCluster: PlanCluster) => Promise<PlannedJob>;

/** Puts the clusters in sequence, and plans each with `planCluster`. Throws needs-cycle, bad-input, and planning errors. */
export async function planClusterSteps(
  context: JobContext,
  scope: JobScope,
  planCluster: PlanCluster,
): Promise<PlannedJob> {
  const { clusters: names, options } = scope;
  const verb = scope.verb as ClusterVerb;
  if (names.length === 0) throw new MusterError("bad-input", "no cluster to act on: name one, or apply its file first");
  const needs = needsAmong(context.clusters.known);
  if (verb === "roll" && names.length > 1 && (options.nodes?.length || options.set?.withReboot))
    throw new MusterError(
      "bad-input",
      "--nodes and --with reboot are for the roll of one cluster; to reboot hosts: muster patch --reboot always",
    );
  const sequenced = sequenceClusters(verb, names, needs);
  const clusters = [...new Set(sequenced.map(({ cluster }) => cluster))];
  const plans = await Promise.all(clusters.map((cluster) => planCluster(cluster, verb, options, new Set(clusters))));
  const isByNode = verb === "roll" && options.inWindow;
  const steps = isByNode ? sequenceRolls(plans) : addCanarySteps(sequenced, plans);
  if (isByNode && plans.length === 1) return { id: plans[0]?.id ?? "", verb, steps, plans, warnings: [] };
  const id = digestPlan(
    encodeSteps(steps),
    plans.map((plan) => plan.id),
  );
  return { id, verb, steps, plans, warnings: unknownNeeds(needs, clusters) };
}
