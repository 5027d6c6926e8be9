/** Finds what is left of a root job, from the runs and jobs that belong to it and from the present state. Pure. */

import { dropUnset } from "../../../shared/plan-options.ts";
import { hasTasks } from "../../../shared/tasks.ts";
import { changesHosts } from "../../../shared/verbs.ts";
import { startsLeaderFirst } from "../../cluster/plan/drain/drained-nodes.ts";
import type { PlanOptions } from "../../cluster/plan/plan-types.ts";
import { listUndoRequests } from "../../cluster/plan/tasks/choose-undo.ts";
import { listUndoable } from "../../cluster/plan/unfinished/changes.ts";
import { findStartBlocker, listUnfinished } from "../../cluster/plan/unfinished/unfinished.ts";
import { readIntent } from "../../store/desired-state/desired-state.ts";
import { listRuns } from "../../store/jobs/job.ts";
import { findKind } from "../../store/jobs/scope.ts";
import { addLeaderlessSuggestions, keepRestrictions, listStarts } from "./bring-back.ts";
import {
  type ClusterNow,
  type FleetState,
  findRootJobId,
  isDone,
  isJob,
  listWork,
  NO_OPTIONS,
  readState,
  type Work,
} from "./fleet-state.ts";
import type { Stage } from "./next-step.ts";
import { wasStartedSince } from "./resume-job.ts";
import { addAfterwards, continueRun, listRepairStarts } from "./resume-run.ts";

export const isUndo = (work: Work): boolean => Boolean(isJob(work) ? work.options.undo : work.isUndo);

/**
 * Finds the last run or job of the root job `jobId` in this cluster, apart from the starts that only brought nodes back for it, and the new
 * trials of a restart.
 */
export function findLastWork(fleet: FleetState, now: ClusterNow, jobId: string): Work | undefined {
  const own = listWork(fleet, now).filter((work) => findRootJobId(work) === jobId);
  const isOfRestart = own.some((work) => work.verb === "restart" && !isUndo(work));
  const isTrial = (work: Work): boolean => isOfRestart && work.verb === "roll" && !isUndo(work);
  return own.find((work) => work.verb !== "start" && !isTrial(work)) ?? own[0];
}

/**
 * Lists the requests that could continue the root job `jobId` now, best first, or none if nothing is left. `now` is any of its clusters.
 */
export function listResumeStages(fleet: FleetState, now: ClusterNow, jobId: string): Stage[] {
  const last = findLastWork(fleet, now, jobId);
  if (last && isUndo(last)) return continueUndo(now, last);
  const job = fleet.jobs.findLast((one) => findRootJobId(one) === jobId);
  const stages =
    (job && findKind(fleet.kinds, job)?.listResumesByCluster?.(fleet, job)) ??
    addLeaderlessSuggestions(fleet, continueWork(fleet, now, last));
  if (stages.some((stage) => revivesUndoneTasks(fleet, stage, jobId))) return listUndos(now, jobId);
  const current = stages.flatMap((stage) => fitToFiles(fleet, includeReturned(fleet, stage, last)));
  if (current.length > 0) return [...current, ...current.flatMap((stage) => includeCopies(fleet, stage))];
  // A node that was skipped at its task is all that a finished job has left.
  return listRepairStarts(now, NO_OPTIONS, jobId);
}

/** Removes from a request the nodes and hosts that have left the cluster files since. Returns nothing if the request was only for those. */
function fitToFiles(fleet: FleetState, stage: Stage): Stage[] {
  const declared = fleet.clusters.flatMap(({ cluster }) =>
    stage.clusters.includes(cluster.name) ? cluster.nodes : [],
  );
  if (declared.length === 0) return [stage];
  const [names, knownHosts] = [new Set(declared.map(({ name }) => name)), new Set(declared.map(({ host }) => host))];
  const { nodes = [], hosts = [], without } = stage.options;
  const kept = { nodes: nodes.filter((node) => names.has(node)), hosts: hosts.filter((host) => knownHosts.has(host)) };
  if (kept.nodes.length + kept.hosts.length === 0 && nodes.length + hosts.length > 0) return [];
  return [
    {
      ...stage,
      options: {
        ...stage.options,
        ...(dropUnset(kept) as Partial<PlanOptions>),
        without: without.filter((node) => names.has(node)),
      },
    },
  ];
}

/** Whether this request of several clusters would run the root job's tasks in one where a person has undone them. */
function revivesUndoneTasks(fleet: FleetState, { clusters, options }: Stage, jobId: string): boolean {
  if (options.undo || !hasTasks(options)) return false;
  return (options.taskClusters ?? clusters).some((name) => {
    const other = clusters.includes(name) ? fleet.readCluster(name) : undefined;
    const last = other && findLastWork(fleet, other, jobId);
    return last !== undefined && isUndo(last);
  });
}

/**
 * Lists the requests that undo the root job in this cluster. Once a root job was undone in one cluster, it continues with its undo in the
 * others.
 */
function listUndos(now: ClusterNow, jobId: string): Stage[] {
  if (listUndoable(now.clusterRecord.changes, jobId).length === 0) return [];
  return listUndoRequests(now, jobId).map((undo) => ({ ...undo, clusters: [now.cluster.name] }));
}

/**
 * Includes again the left-out nodes that somebody, or a boot, has brought back since. They would otherwise run on while the others stop.
 */
function includeReturned(fleet: FleetState, stage: Stage, last: Work | undefined): Stage {
  if (!last) return stage;
  // The stop of an outage deals with a booted node itself, and then leaves it down.
  const runs = changesHosts(stage.verb) ? [] : isJob(last) ? listRuns(last) : [last];
  const unfinished = runs.flatMap(({ left }) => left ?? []);
  const clusters = stage.clusters.flatMap((name) => fleet.readCluster(name) ?? []);
  const isReturned = (node: string): boolean =>
    clusters.some((now) => {
      const intent = readIntent(now.desiredState, node);
      const state = readState(now, node);
      const isDesiredUp = state === "up" && intent.desired === "up" && intent.sinceMs > last.startedAtMs;
      // Merely seeing an excluded, running node again changes nothing.
      if (unfinished.some(({ spared }) => spared?.includes(node))) return isDesiredUp && intent.who !== "";
      return unfinished.length > 0 ? state === "up" : isDesiredUp;
    });
  if (stage.verb !== "stop" && stage.verb !== "restart" && !stage.options.outage?.length) return stage;
  return {
    ...stage,
    options: { ...stage.options, without: stage.options.without.filter((node) => !isReturned(node)) },
  };
}

/**
 * Returns the request with its stopped, left-out nodes included, as a last resort where the newest copy starts first. The copy of a
 * left-out node is not read, so the other nodes may not show which copy is the newest.
 */
function includeCopies(fleet: FleetState, stage: Stage): Stage[] {
  const { without } = stage.options;
  const includes = stage.clusters.flatMap((name) => {
    const now = fleet.readCluster(name);
    const isDown = now && startsLeaderFirst(now.definition) && now.nodes.every(({ isNow }) => isNow === "stopped");
    return isDown ? without.filter((node) => readState(now, node) === "stopped" && !findStartBlocker(now, node)) : [];
  });
  const options = { ...stage.options, without: without.filter((node) => !includes.includes(node)) };
  return includes.length > 0 && stage.verb !== "stop" ? [{ ...stage, options, includes }] : [];
}

export function continueWork(fleet: FleetState, now: ClusterNow, work: Work | undefined): Stage[] {
  if (work?.status.is !== "ended" || isDone(work)) return [];
  if (isJob(work)) return findKind(fleet.kinds, work)?.listResumes(fleet, now, work) ?? [];
  const { verb, left } = work;
  return left
    ? continueRun(now, { job: findRootJobId(work), verb, left, wasStartedSince: wasStartedSince(now, work) })
    : [];
}

export function continueUndo(now: ClusterNow, work: Work): Stage[] {
  const jobId = findRootJobId(work);
  // A node that the undo has left out cannot start before it is undone too.
  const isHalfChanged = listUnfinished(now, { kind: "half-changed" }).some((one) => one.job === jobId);
  const unfinished = isJob(work) ? work.options : work.left?.options;
  const given = isDone(work) ? isHalfChanged && NO_OPTIONS : unfinished;
  if (!given) return [];
  const { without: _, ...attendance } = keepRestrictions(given);
  const options = { ...keepRestrictions(given), resumes: jobId };
  const isStartDue = !wasStartedSince(now, work);
  const starts = isStartDue ? listStarts(now, options) : [];
  const undoable = listUndoable(now.clusterRecord.changes, jobId);
  if (undoable.length === 0) {
    // A node that nobody sees may still be down from the undo, and an outage ends only with the last checks of a start.
    const isInDoubt = now.clusterRecord.isStoppedOnPurpose || now.nodes.some(({ isNow }) => isNow === "unknown");
    const isOpen = isStartDue && starts.length === 0 && isInDoubt;
    return isOpen ? [{ verb: "start", clusters: [now.cluster.name], options }] : starts;
  }
  const requests = listUndoRequests(now, jobId);
  // A cluster that can spare no node has begun its undo by a restart, and only a restart can finish it.
  const isRestartMissing = work.verb === "restart" && requests.every(({ verb }) => verb !== "restart");
  const ofRestart = isRestartMissing ? [{ verb: "restart", options: requests[0].options } as const] : [];
  const undos = [...requests, ...ofRestart].map((undo) => ({
    verb: undo.verb,
    clusters: [now.cluster.name],
    options: { ...undo.options, ...attendance, ...(given.noCanary && { noCanary: true }) },
  }));
  // The next turn needs what is left to restore, such as a rebalancing, and the nodes that the undo itself will not bring back.
  const isLeftAlone = (node: string): boolean => work.verb === "roll" && !undoable.some((one) => one.node === node);
  const beginsWithStart = now.nodes.every(({ node, isNow }) => isNow === "up" || isLeftAlone(node));
  const firstStarts = beginsWithStart ? listStarts(now, options) : [];
  return [...addAfterwards(firstStarts, "the undo"), ...undos, ...addAfterwards(starts, "the undo")];
}
