/** The offers that mend what is wrong now: a start, a return, a new trial, or the resume of the job that an alarm is about. Pure. */

import { listNames } from "../../../shared/document/nearest.ts";
import { hasTasks } from "../../../shared/tasks.ts";
import { leavesUp } from "../../../shared/verbs.ts";
import { PATCH_JOB } from "../../cluster/plan/drain/drained-nodes.ts";
import { canDrain } from "../../cluster/plan/drain/roll-halves.ts";
import { partsOf } from "../../cluster/plan/phases/phases.ts";
import type { DrainedHost } from "../../cluster/plan/plan-types.ts";
import { isKnownOnlyToHost } from "../../cluster/plan/unfinished/changes.ts";
import {
  findHostDrain,
  isUnfinishedChange,
  listHostDrains,
  listTrials,
  listUnfinished,
  type Unfinished,
} from "../../cluster/plan/unfinished/unfinished.ts";
import { addLeaderlessSuggestions, isDesiredDown, keepRestrictions, listMissing, listStarts } from "./bring-back.ts";
import { describeStage } from "./evaluate-offers.ts";
import {
  type ClusterNow,
  type FleetState,
  findLastDecisiveRun,
  findRootJobId,
  findRootJobIdOf,
  listWork,
  NO_OPTIONS,
  readOptions,
  type Work,
} from "./fleet-state.ts";
import { listResumeStages } from "./list-resumes.ts";
import type { Offer, Stage } from "./next-step.ts";
import { listFailedTasks } from "./resume-run.ts";

export function offerResume(fleet: FleetState, now: ClusterNow, jobId: string): Offer {
  const describe = (stage: Stage): string => {
    const isRepeating = stage.verb !== "start" || stage.options.whileDown || stage.options.after;
    const failed = isRepeating && !stage.options.undo ? listFailedTasks(now, jobId) : [];
    const again = failed.length > 0 ? `. It runs ${failed.join(" and ")} again, so remove the cause first` : "";
    return `Continues ${jobId} with ${describeStage(stage)}${again}`;
  };
  const [latest] = listWork(fleet, now);
  const isLatest = latest !== undefined && findRootJobId(latest) === jobId;
  const last = findLastDecisiveRun(now.runs);
  const isOfOther = !isLatest && last !== undefined && findRootJobIdOf(fleet, findRootJobId(last)) !== jobId;
  const wasStopped = isOfOther && now.nodes.every(({ node }) => isDesiredDown(now, node));
  return {
    requests: listResumeStages(fleet, now, jobId),
    describe,
    steering: { do: "resume", target: isLatest ? now.cluster.name : jobId },
    ...(wasStopped && { risk: `This starts ${now.cluster.name}, which was stopped on purpose since` }),
  };
}

/**
 * Whether the resume is to be advised. It is only if it does no more than bring nodes back, or if an alarm is about that very root job: the
 * job has left a change or a trial unfinished, or a cluster down in the middle of its patch.
 */
export function mendsAlarm(fleet: FleetState, now: ClusterNow, jobId: string, stages: readonly Stage[]): boolean {
  const onlyStarts = ({ verb, options, afterwards }: Stage): boolean =>
    leavesUp(verb) && !hasTasks(options) && afterwards === undefined;
  const clusters = [now, ...(stages[0]?.clusters ?? []).flatMap((name) => fleet.readCluster(name) ?? [])];
  const hasPatched = fleet.jobs.some(
    (job) => findRootJobId(job) === jobId && job.steps.some((step) => step.verb === "patch" && step.work),
  );
  const hasNoChange = ({ clusterRecord }: ClusterNow): boolean =>
    !clusterRecord.changes?.some((change) => findRootJobIdOf(fleet, change.job) === jobId);
  const hasOnlyUnbegunTasks =
    !hasPatched && stages.some(({ options }) => hasTasks(options)) && clusters.every(hasNoChange);
  // A new trial also mends the alarm of a failed trial, without the tasks of a job that was given up before any of them began.
  const isGivenUp = hasOnlyUnbegunTasks && offerNewTrial(now).requests.length > 0;
  const isOfJob = (one: Unfinished): boolean =>
    one.kind === "trial"
      ? one.trial.is === "failed" && !isGivenUp
      : isUnfinishedChange(one) && findRootJobIdOf(fleet, one.job) === jobId;
  const isLeftDown = ({ cluster, clusterRecord, nodes }: ClusterNow): boolean =>
    clusterRecord.isStoppedOnPurpose &&
    nodes.every(({ isNow }) => isNow !== "up") &&
    stages.some(({ options }) => options.outage?.includes(cluster.name));
  // A person checks such a task instead of repeating it: it may well have succeeded, or only its vendor knows whether it may run again.
  const forPerson = listUnfinished(now, { kind: "half-changed" }).filter(
    ({ attempt, change }) => isKnownOnlyToHost(attempt) || (change.moment === "byTask" && !change.isUndo),
  );
  if (forPerson.some(isOfJob)) return false;
  const hasAlarmOfJob = (one: ClusterNow): boolean =>
    listUnfinished(one).some(isOfJob) || (hasPatched && isLeftDown(one));
  return stages.every(onlyStarts) || clusters.some(hasAlarmOfJob);
}

export function offerNewTrial(now: ClusterNow): Offer {
  const nodes = Object.keys(listTrials(now));
  const isWanted =
    nodes.length > 0 &&
    partsOf(now.definition, "roll")[0] === "roll" &&
    !nodes.every((node) => isDesiredDown(now, node));
  const options = { ...NO_OPTIONS, nodes };
  return {
    requests: isWanted ? [{ verb: "roll", clusters: [now.cluster.name], options }] : [],
    describe: () => `Once any cause of a failure is removed, gives ${listNames(nodes)} a new trial`,
  };
}

/** Offers a start of the missing nodes. With `isOwed`, it does so even if every node is stopped and its desired state is down. */
export function offerStart(fleet: FleetState, now: ClusterNow, latest: Work | undefined, isOwed = false): Offer {
  const missing = listMissing(now);
  const isStopped = !isOwed && now.nodes.every(({ node, isNow }) => isNow === "stopped" && isDesiredDown(now, node));
  // An unfinished change on a stopped cluster still needs a next step.
  const isWanted =
    missing.some(({ isNow }) => isNow !== "unknown") &&
    (!isStopped || listUnfinished(now, { effect: "raisesAlarm" }).some(({ kind }) => kind !== "debt"));
  const options = {
    ...keepRestrictions(readOptions(latest)),
    without: [],
    ...(latest && "isManual" in latest && { manual: true }),
  };
  return {
    requests: isWanted ? addLeaderlessSuggestions(fleet, listStarts(now, options)) : [],
    describe: (request) => {
      const nodes = missing.filter(({ node }) => !request.options.without.includes(node));
      const names = listNames(nodes.map(({ node }) => node));
      if (request.verb !== "start") return `Stops the nodes that run without a leader, and brings back ${names}`;
      return nodes.every(({ isNow }) => isNow === "up")
        ? `Restores what Muster has switched off for ${names}`
        : `Brings back ${names}`;
    },
  };
}

/**
 * Offers a start of the stopped nodes on drained hosts. A product without a roll has no return for a single node, and the returns of
 * several hosts may each need the other first. The hosts then return once a start has brought their nodes back.
 */
export function offerStartBeforeReturn(now: ClusterNow): Offer {
  const down = now.nodes.filter(({ host, isNow }) => isNow === "stopped" && findHostDrain(now, host));
  const mayNeedStart = !canDrain(now.definition) || new Set(down.map(({ host }) => host)).size > 1;
  const wasRunning = listHostDrains(now).some(({ clusters }) => clusters[now.cluster.name]?.stopped === false);
  // With every host drained, no node counts as missing.
  const isUnexpectedlyDown = wasRunning && canDrain(now.definition) && listMissing(now).length === 0;
  const isMeantToRun = (): boolean => isUnexpectedlyDown || now.nodes.some(({ isNow }) => isNow === "up");
  const isWanted = down.length > 0 && mayNeedStart && isMeantToRun();
  return {
    requests: isWanted ? listStarts(now).slice(0, 1) : [],
    describe: () => `Brings back ${listNames(down.map(({ node }) => node))}, so that the host can return`,
  };
}

/** Offers the return of a drained host. A return may leave a stopped cluster as it is, so nodes are promised only to clusters that run. */
export const offerReturn = (
  { host, job: jobId }: Pick<DrainedHost, "host" | "job">,
  clusters: readonly ClusterNow[],
): Offer => ({
  requests: [
    {
      verb: "return",
      clusters: [],
      options: { ...NO_OPTIONS, hosts: [host], ...(jobId && jobId !== PATCH_JOB && { job: jobId }) },
    },
  ],
  describe: () => {
    const areRunning = clusters.every(({ nodes }) => nodes.some(({ isNow }) => isNow === "up"));
    return `Once all work on ${host} has ended, ${areRunning ? "brings its nodes back" : "ends its drain"}`;
  },
});
