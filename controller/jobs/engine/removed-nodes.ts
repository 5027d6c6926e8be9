/** Blocks a job if nodes that it has taken down, or has planned a task for, have left their cluster file since. */

import { findNode } from "../../../shared/cluster/cluster.ts";
import type { Refusal } from "../../cluster/plan/plan-types.ts";
import { listTaskNodes } from "../../cluster/plan/tasks/requested-tasks.ts";
import { listed } from "../../cluster/run/model/truncate-evidence.ts";
import { type CommandStep, isRun, type Job, type RunStep } from "../../store/jobs/job.ts";
import { listLeftOut } from "../../store/jobs/job-tasks.ts";
import { refuse } from "./begin-step.ts";
import type { JobContext } from "./kind.ts";

/** Refuses a command on a host if a node of its batch has left the cluster file. No probe reaches such a node, and it may run again. */
export function refuseUncheckedHost(context: JobContext, job: Job, step: CommandStep): Refusal[] {
  const runs = job.steps.filter(isRun).filter(({ batch }) => batch === step.batch);
  const removed = new Set(runs.flatMap((run) => listRemovedNodes(context, job, run)));
  // A resumed job may have stopped no node itself, so a host that has no declared node left is refused too.
  if (removed.size === 0 && runs.length > 0 && context.clusters.listOn(step.host).length === 0) removed.add(step.host);
  return refuseRemoved([...removed], "Muster cannot check what runs there");
}

/** Refuses a start if a node that the job stopped has left the file. Nobody agreed to start without it, which may cause a failover. */
export const refusePartialStart = (context: JobContext, job: Job, step: RunStep): Refusal[] =>
  refuseRemoved(listRemovedNodes(context, job, step), "the start would not bring back all that was stopped");

/**
 * Refuses a run if a node that one of its tasks was planned for has left the cluster file. The other nodes would be changed, and a later
 * start would bring that node back without the change.
 */
export function refusePartialChange({ clusters }: JobContext, job: Job, step: RunStep): Refusal[] {
  // A return is never refused for this, so that the nodes that are down come back.
  if (step.verb === "return") return [];
  const { cluster } = clusters.get(step.cluster);
  const leftOut = listLeftOut(job, cluster.name).map(({ node }) => node);
  const planned = new Set(step.tasks?.flatMap(listTaskNodes));
  const removed = [...planned].filter((node) => !findNode(cluster, node) && !leftOut.includes(node));
  return refuseRemoved(
    removed.map((node) => `${node} of ${cluster.name}`),
    "a task would not reach all nodes of its plan",
  );
}

function listRemovedNodes({ clusters, jobRegistry }: JobContext, job: Job, step: RunStep): string[] {
  const cluster = clusters.known.get(step.cluster)?.cluster;
  const nodes = step.nodes ?? jobRegistry.listStoppedNodes(job.id, step.cluster);
  return nodes.flatMap((node) => (cluster && !findNode(cluster, node) ? `${node} of ${cluster.name}` : []));
}

function refuseRemoved(names: readonly string[], consequence: string): Refusal[] {
  if (names.length === 0) return [];
  const message = `the cluster file no longer has ${listed(names)}, so ${consequence}`;
  return [refuse("cluster-changed", message, "the earlier file is applied again: muster apply -f FILE")];
}
