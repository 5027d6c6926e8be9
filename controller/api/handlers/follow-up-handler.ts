/** Finds the request that undoes a run or a job. Changes nothing. */

import { MusterError } from "../../../shared/errors.ts";
import { hasTasks } from "../../../shared/tasks.ts";
import { takesHosts, type Verb } from "../../../shared/verbs.ts";
import type { FollowUpInput } from "../../../shared/wire/generated/muster/controller/v1/FollowUp.ts";
import { CANNOT_ROLL } from "../../cluster/plan/drain/roll-halves.ts";
import { NOTHING_TO_UNDO } from "../../cluster/plan/tasks/add-tasks.ts";
import { listUndoRequests, type PresentCluster, type UndoRequest } from "../../cluster/plan/tasks/choose-undo.ts";
import { listUndoable } from "../../cluster/plan/unfinished/changes.ts";
import { listUnfinished } from "../../cluster/plan/unfinished/unfinished.ts";
import { needsOf, sortDependentsFirst } from "../../cluster/related/needs.ts";
import { nameRootJob } from "../../cluster/run/model/evolve-changes.ts";
import type { Run } from "../../cluster/run/model/run.ts";
import { isJobId } from "../../store/jobs/job-events.ts";
import { type Answers, type ApiContext, leading, requireFields } from "../context.ts";
import { currentCluster } from "../messages/cluster-state.ts";
import { encodePlanOptions } from "../messages/plan-options.ts";
import type { OrchestratorApi } from "../orchestrator-api.ts";

export function followUpCalls({ orchestrator }: ApiContext): Pick<Answers, "GetUndo"> {
  return {
    GetUndo: ({ run }) => leading(orchestrator, () => findUndo(orchestrator, run)),
  };
}

async function findUndo(orchestrator: OrchestratorApi, name: string): Promise<FollowUpInput> {
  requireFields({ run: name });
  const work = isJobId(name) ? await orchestrator.jobs.read(name) : (await orchestrator.run(name)).run;
  if (!hasTasks(work.options))
    throw new MusterError(
      "bad-input",
      `${work.id} has no task to undo; name the run that had one, or leave out --undo`,
    );
  const jobId = nameRootJob({ parentJob: null, ...work });
  const names = "clusters" in work ? work.clusters : [work.cluster.name];
  const needs = needsOf(orchestrator.clusters().map(({ cluster }) => cluster));
  const [cluster, ...later] = sortDependentsFirst(names, needs)
    .toReversed()
    .filter((one) => listUndoable(orchestrator.readClusterRecord(one).changes, jobId).length > 0);
  if (cluster === undefined)
    throw new MusterError(
      "wrong-run-state",
      `${NOTHING_TO_UNDO}: ${jobId} has left no task that has an undo. Nothing was aborted`,
    );
  const nodes = await orchestrator.observeNodes(cluster);
  const present = { ...orchestrator.cluster(cluster), clusterRecord: orchestrator.readClusterRecord(cluster), nodes };
  const { verb, options } = await chooseAccepted(orchestrator, cluster, listUndoRequests(present, jobId));
  const open = listUnfinished(present, { kind: "open-work" }).filter((one) => one.job === jobId);
  const run = orchestrator.openRuns(cluster).find((record) => nameRootJob(record.run) === jobId)?.run;
  return {
    verb,
    clusters: [cluster],
    options: encodePlanOptions({
      ...options,
      manual: work.options?.manual ?? false,
      step: work.options?.step ?? false,
    }),
    ticket: work.ticket,
    // A job goes first, so that it begins no other run.
    open: open.map((one) => one.work.id).reverse(),
    isMoving: run ? run.status.is !== "paused" || run.open.size > 0 : open.some((one) => !one.work.isIdle),
    stopsService: verb === "restart" && nodes.some(({ isNow }) => isNow === "up") && isServing(present),
    hasMore: later.length > 0 && !takesHosts(verb),
  };
}

/** The first nodes of an unfinished start, such as a coordinator, serve nobody yet. */
function isServing({ cluster, definition, nodes }: PresentCluster): boolean {
  const running = cluster.nodes.filter(({ name }) =>
    nodes.some(({ node, isNow }) => node === name && isNow !== "stopped"),
  );
  return Object.entries(definition.roles).every(
    ([role, { min = 0 }]) => min === 0 || running.some(({ roles }) => roles.includes(role)),
  );
}

/** If none is accepted, the caller shows the plan of the one returned, with its refusals. */
async function chooseAccepted(
  orchestrator: OrchestratorApi,
  cluster: string,
  [first, second]: readonly [UndoRequest, ...UndoRequest[]],
): Promise<UndoRequest> {
  if (!second) return first;
  const listRefusingRules = async ({ verb, options }: UndoRequest): Promise<string[]> => {
    const { plans } = await orchestrator.jobs.plan([cluster], verb, options);
    return plans.flatMap(({ refused }) => refused.map(({ rule }) => rule));
  };
  const rules = await listRefusingRules(first);
  if (rules.length === 0) return first;
  if (second.verb !== "roll" || rules.includes(CANNOT_ROLL)) return second;
  // A refusal of both may yet be overridden.
  return (await listRefusingRules(second)).length === 0 ? second : first;
}

/** For the message of a run: by the newest observations, without a plan. */
export function describeUndo(orchestrator: OrchestratorApi, run: Run): { verb: Verb; job: string } | null {
  const known =
    run.plan.tasks?.length && orchestrator.clusters().find(({ cluster }) => cluster.name === run.cluster.name);
  if (!known) return null;
  const present = {
    ...known,
    clusterRecord: orchestrator.readClusterRecord(run.cluster.name),
    nodes: currentCluster(orchestrator, known).nodes,
  };
  const [first, second] = listUndoRequests(present, nameRootJob(run));
  return { verb: second?.verb === "restart" ? second.verb : first.verb, job: nameRootJob(run) };
}
