/** Advice for a patch: what the planner would say of one, and how an unfinished one continues. Pure. */

import { hasTasks } from "../../../shared/tasks.ts";
import { canDrain, refuseUnacceptedOutage } from "../../cluster/plan/drain/roll-halves.ts";
import { clusterState } from "../../cluster/plan/node-states.ts";
import type { PlanOptions } from "../../cluster/plan/plan-types.ts";
import { refuseTrialsInOutage } from "../../cluster/plan/rollout/trials.ts";
import { findHostDrain, listUnfinished } from "../../cluster/plan/unfinished/unfinished.ts";
import { type ClusterNow, type FleetState, findRootJobId, type RunPreview } from "../../health/advice/fleet-state.ts";
import type { Stage } from "../../health/advice/next-step.ts";
import {
  addStarts,
  listLastStarts,
  listSteps,
  listUnstarted,
  readResumeBasis,
} from "../../health/advice/resume-job.ts";
import { addAfterwards, listHalfDoneTasks, listRepairStarts } from "../../health/advice/resume-run.ts";
import type { Job } from "../../store/jobs/job.ts";
import { type JobScope, listNodesOn } from "../../store/jobs/scope.ts";
import { isResolved } from "../../store/jobs/steps.ts";
import { listFinishedCommands } from "./patch-progress.ts";
import { listHandledClusters, listOutageHosts, selectPatchRunOptions } from "./patch-scope.ts";

export function previewPatchRun(fleet: FleetState, now: ClusterNow, scope: JobScope): RunPreview {
  const { cluster, definition, nodes } = now;
  const handled = listHandledClusters(scope);
  const isAccepted = scope.options.outage?.includes(cluster.name) === true;
  if (!isAccepted && canDrain(definition)) {
    const options = selectPatchRunOptions(scope, cluster, listNodesOn(cluster, scope.options.hosts ?? []));
    const refusedLater = refuseTrialsInOutage(
      { ...now, verb: "roll", options },
      listOutageHosts(scope, fleet.clusters),
    );
    return { verb: "roll", options, handled, refusedLater };
  }
  const isRunning = ["up", "partial"].includes(clusterState(nodes));
  const refusedFirst = !isAccepted && isRunning ? [refuseUnacceptedOutage(definition, cluster.name)] : [];
  return { verb: "restart", options: selectPatchRunOptions(scope, cluster, []), handled, refusedFirst };
}

export function continuePatch(fleet: FleetState, job: Job): Stage[] {
  const { job: jobId, options, clusters: all } = readResumeBasis(fleet, job);
  const jobs = fleet.jobs.filter((one) => findRootJobId(one) === jobId);
  const finished = listFinishedCommands(jobs, all);
  const hasCommandsLeft = (host: string): boolean =>
    job.steps.some(
      (step) =>
        step.kind === "command" &&
        step.host === host &&
        !step.asks &&
        !isResolved(step) &&
        !finished.get(host)?.has(step.verb),
    );
  const isHeld = (host: string): boolean =>
    all.some((now) => {
      const isRolled = listSteps(job, now, "drain").length > 0;
      const lacksTask = listUnfinished(now, { host, effect: "raisesAlarm" }).some(
        (one) => one.job === jobId && (one.kind === "incomplete" || one.kind === "half-changed"),
      );
      return isRolled && (lacksTask || jobs.some(({ id }) => id === findHostDrain(now, host)?.by));
    });
  const hosts = (job.options.hosts ?? []).filter((host) => hasCommandsLeft(host) || isHeld(host));
  const clusters = all.filter(({ cluster }) => listNodesOn(cluster, hosts).length > 0);
  const names = clusters.map(({ cluster }) => cluster.name);
  const unstarted = listUnstarted(job, all).filter((now) => !clusters.includes(now));
  if (unstarted.length > 0) {
    const starts = listLastStarts(job, unstarted, options);
    return hosts.length > 0 ? addAfterwards(starts, "the patch") : starts;
  }
  if (clusters.length === 0) return [];
  const isKnown = (name: string): boolean => clusters.some(({ nodes }) => nodes.some(({ node }) => node === name));
  const stopped = clusters.filter((now) => isLeftStopped(job, now));
  const isOutage = (name: string): boolean =>
    names.includes(name) && !stopped.some(({ cluster }) => cluster.name === name);
  const patch: Stage = {
    verb: "patch",
    clusters: names,
    options: {
      ...options,
      hosts,
      outage: options.outage?.filter(isOutage) ?? [],
      without: options.without.filter(isKnown),
      leader: null,
    },
  };
  // These clusters may need a start first, because a patch leaves a stopped cluster stopped.
  const rolling = clusters.filter(
    (now) => !stopped.includes(now) && listSteps(job, now, "drain").some(({ work }) => !work?.foundStopped),
  );
  const isUnexpectedlyDown = rolling.some(
    (now) =>
      now.nodes.every(({ isNow }) => isNow !== "up") &&
      !listSteps(job, now, "drain").some(({ work }) => work?.foundStopped),
  );
  return [
    ...addStarts(patch, rolling, jobId, isUnexpectedlyDown),
    ...rolling.flatMap((now) => listRepairs(now, options, jobId)),
    // The hosts of a stopped cluster may not reboot without a start or an override.
    ...(stopped.length > 0 && options.reboot !== "never" ? addStarts(patch, stopped, jobId, true) : []),
  ];
}

/**
 * Whether somebody has stopped the cluster, and the patch has never found it running. False if the patch has tasks, which run only on a
 * running cluster.
 */
function isLeftStopped(job: Job, now: ClusterNow): boolean {
  const drains = listSteps(job, now, "drain");
  if (drains.length === 0 || !now.clusterRecord.isStoppedOnPurpose || hasTasks(job.options)) return false;
  const isDown = now.nodes.every(({ isNow }) => isNow === "stopped" || isNow === "unknown");
  return isDown && drains.every(({ work }) => !work || work.foundStopped);
}

/**
 * Lists the starts that repair half-changed nodes, if another node runs on one of their hosts. This is the last resort: without the
 * half-changed node, that host may be impossible to drain.
 */
function listRepairs(now: ClusterNow, options: PlanOptions, jobId: string): Stage[] {
  const tasks = listHalfDoneTasks(now, jobId);
  const hosts = now.nodes.flatMap(({ node, host }) => (tasks.taskNodes?.includes(node) ? host : []));
  if (!now.nodes.some(({ host, isNow }) => hosts.includes(host) && (isNow === "up" || isNow === "partial"))) return [];
  return addAfterwards(listRepairStarts(now, options, jobId), "the patch");
}
