/** Finds the request that continues a run or a job that has ended unfinished. Changes nothing. */

import { MusterError } from "../../../shared/errors.ts";
import type { FollowUpInput } from "../../../shared/wire/generated/muster/controller/v1/FollowUp.ts";
import type { PlannedNode, Refusal } from "../../cluster/plan/plan-types.ts";
import { waiveOutdated } from "../../cluster/plan/unfinished/outdated-tasks.ts";
import { describeStage } from "../../health/advice/evaluate-offers.ts";
import { type FleetState, findRootJobId, isJob, listWork, type Work } from "../../health/advice/fleet-state.ts";
import { listResumeStages } from "../../health/advice/list-resumes.ts";
import type { Stage } from "../../health/advice/next-step.ts";
import { listOwnClusters } from "../../health/advice/resume-job.ts";
import { isJobId } from "../../store/jobs/job-events.ts";
import { needsJob, resolveScope } from "../../store/jobs/scope.ts";
import { type Answers, type ApiContext, leading, requireFields } from "../context.ts";
import { adviseOn, readFleetState } from "../messages/next-steps.ts";
import { encodePlanOptions } from "../messages/plan-options.ts";
import type { OrchestratorApi } from "../orchestrator-api.ts";

export function resumeCalls(context: ApiContext): Pick<Answers, "GetResume"> {
  return {
    GetResume: ({ run, overrides }) => leading(context.orchestrator, () => findResume(context, run, overrides)),
  };
}

async function findResume(context: ApiContext, name: string, overrides: readonly string[]): Promise<FollowUpInput> {
  const { orchestrator, clock } = context;
  requireFields({ run: name });
  const { id, job: jobId, clusters, work } = await findWork(orchestrator, name);
  const open = [
    ...orchestrator.jobs.all().filter((job) => job.status.is !== "ended" && findRootJobId(job) === jobId),
    ...clusters
      .flatMap((cluster) => orchestrator.runs(cluster))
      .filter((run) => run.status.is !== "ended" && findRootJobId(run) === jobId),
  ];
  if (open.length > 0) return { job: jobId, open: open.map(({ id }) => id) };
  const addOverrides = (stage: Stage): Stage => ({ ...stage, options: { ...stage.options, overrides } });
  const stages = listStages(await observeFleet(orchestrator, clusters, overrides), clusters, jobId);
  const [first, ...others] = stages.map(addOverrides);
  if (!first) {
    const [next] = adviseOn(orchestrator, clusters[0] ?? "", clock.wall());
    const subject = isJobId(name) || name === id ? jobId : `${jobId}, the latest work on ${name},`;
    const why = work ? "has nothing left to resume" : "is too old to be resumed; type its command again";
    throw new MusterError("wrong-run-state", `${subject} ${why}${next ? `. Next: ${next.command}` : ""}`);
  }
  const stage = await chooseStage(orchestrator, first, others);
  return {
    job: jobId,
    verb: stage.verb,
    clusters: [...stage.clusters],
    options: encodePlanOptions(stage.options),
    ticket: work?.ticket ?? "",
    reason: work?.reason ?? "",
    says: describeStage(stage),
    hasMore: stage.afterwards !== undefined,
  };
}

const listStages = (fleet: FleetState, clusters: readonly string[], jobId: string): readonly Stage[] =>
  clusters
    .flatMap((cluster) => fleet.readCluster(cluster) ?? [])
    .map((now) => listResumeStages(fleet, now, jobId))
    .find((stages) => stages.length > 0) ?? [];

interface NamedWork {
  readonly id: string;
  readonly job: string;
  readonly clusters: readonly string[];
  /** Missing if it is no longer remembered. The records of its clusters may still say what is left of it. */
  readonly work?: Work;
}

/** A cluster's name means the latest work that a person has asked of it. Throws not-found. */
async function findWork(orchestrator: OrchestratorApi, name: string): Promise<NamedWork> {
  const fleet = readFleetState(orchestrator);
  const id = isJobId(name) ? name : await findRunOrLatest(orchestrator, fleet, name);
  const work = isJobId(id)
    ? orchestrator.jobs.find(id)
    : orchestrator.runs(orchestrator.clusterOf(id)).find((run) => run.id === id);
  if (work)
    return { id, job: findRootJobId(work), clusters: isJob(work) ? listOwnClusters(work) : [work.cluster], work };
  if (!isJobId(id)) return { id, job: id, clusters: [(await orchestrator.run(id)).run.cluster.name] };
  const old = await orchestrator.jobs.read(id);
  return { id, job: findRootJobId(old), clusters: listOwnClusters(old) };
}

async function findRunOrLatest(orchestrator: OrchestratorApi, fleet: FleetState, name: string): Promise<string> {
  const now = fleet.readCluster(name);
  const [latest] = now ? listWork(fleet, now) : [];
  if (latest) return latest.id;
  const { run } = await orchestrator.run(name);
  return run.parentJob?.id ?? run.id;
}

/** What is left depends on which nodes run, so they are probed first. */
async function observeFleet(
  orchestrator: OrchestratorApi,
  clusters: readonly string[],
  overrides: readonly string[],
): Promise<FleetState> {
  const usable = clusters.filter((name) => orchestrator.clusters().some(({ cluster }) => cluster.name === name));
  const observe = async (name: string): Promise<[string, readonly PlannedNode[]]> => [
    name,
    await orchestrator.observeNodes(name),
  ];
  const observed = new Map(await Promise.all(usable.map(observe)));
  const fleet = readFleetState(orchestrator);
  const readCluster: FleetState["readCluster"] = (name) => {
    const now = fleet.readCluster(name);
    return (
      now && {
        ...now,
        clusterRecord: waiveOutdated(now.clusterRecord, overrides),
        nodes: observed.get(name) ?? now.nodes,
      }
    );
  };
  return { ...fleet, readCluster };
}

/** The first whose plan is accepted, otherwise the first that overrides would let pass. The caller shows its plan. */
async function chooseStage(orchestrator: OrchestratorApi, first: Stage, others: readonly Stage[]): Promise<Stage> {
  let overridable: Stage | undefined;
  for (const stage of others.length > 0 ? [first, ...others] : []) {
    const refused = await listRefusals(orchestrator, stage);
    if (refused.length === 0) return stage;
    if (refused.every(({ override }) => override !== null)) overridable ??= stage;
  }
  return overridable ?? first;
}

async function listRefusals(orchestrator: OrchestratorApi, stage: Stage): Promise<readonly Refusal[]> {
  if (!needsJob(stage)) return (await orchestrator.plan(stage.clusters[0] ?? "", stage.verb, stage.options)).refused;
  const { clusters, verb, options } = resolveScope(orchestrator.kinds, stage, orchestrator.clusters());
  return (await orchestrator.jobs.plan(clusters, verb, options)).plans.flatMap(({ refused }) => refused);
}
