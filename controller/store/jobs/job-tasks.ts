/** Carries the tasks of a job from its plan to its runs, so that each runs the command that was approved. Pure. */

import { type Cluster, findNode, listNodesOn } from "../../../shared/cluster/cluster.ts";
import { extendStepOrigin } from "../../cluster/plan/origin.ts";
import type { PlanOptions } from "../../cluster/plan/plan-types.ts";
import { listTaskNodes, narrowTask } from "../../cluster/plan/tasks/requested-tasks.ts";
import type { LeftOutNode } from "../../cluster/run/model/run-tasks.ts";
import { isRun, type Job, listRuns, type RunStep } from "./job.ts";
import { listInState } from "./steps.ts";

export function addTaskJob(
  options: PlanOptions,
  job: Job,
  { tasks, cluster, index, nodes: turn }: RunStep,
  declared: Cluster,
): PlanOptions {
  if (!tasks) return options;
  const own = job.steps.filter(isRun).filter((step) => step.cluster === cluster);
  const isLast = !own.some((step) => step.index > index && step.state === "ahead");
  const perNode = own.flatMap((step) => step.tasks ?? []).filter(({ isOnce }) => !isOnce);
  const skippedSteps = listInState(job, "skipped");
  const leftOut = listLeftOut(job, cluster);
  const isLeftOut = (node: string): boolean => leftOut.some((one) => one.node === node);
  const skipped = declared.nodes.filter(
    ({ name, host }) => isLeftOut(name) || skippedSteps.some((step) => step.host === host),
  );
  const taskJob = {
    job: job.id,
    approved: tasks.map((task) => narrowTask(task, (node) => task.isOnce || !isLeftOut(node))),
    isLast,
    nodes: [...new Set(perNode.flatMap(listTaskNodes))].flatMap((node) => listPresentNames(own, declared, node)),
    skipped: skipped.map(({ name }) => name),
  };
  const withTasks = extendStepOrigin(options, { taskJob });
  if (!options.nodes?.length)
    return { ...withTasks, without: [...options.without, ...leftOut.map(({ node }) => node)] };
  // A left-out node that still runs stays in the list: it is returned, which takes no command.
  return {
    ...withTasks,
    // A node that has been stopped or restarted since the plan needs no restart, and still lacks the task.
    ...(options.ifNeeded && turn && { ifNeeded: false }),
    nodes: options.nodes.filter((node) => !leftOut.some((one) => one.node === node && one.isDown)),
  };
}

/**
 * Returns the names that a planned node may have now. The record of a task has followed its servers through renames since the plan, and the
 * next run writes that record anew.
 */
function listPresentNames(steps: readonly RunStep[], declared: Cluster, node: string): string[] {
  if (findNode(declared, node)) return [node];
  const { host = "", nodes = [] } = steps.find((step) => step.nodes?.includes(node)) ?? {};
  const unplanned = host
    .split(", ")
    .flatMap((one) => listNodesOn(declared, one))
    .flatMap(({ name }) => (nodes.includes(name) ? [] : name));
  return unplanned.length > 0 ? unplanned : [node];
}

/** The nodes that a person has skipped at a task, in any run of the job. */
export function listLeftOut(job: Job, cluster?: string): LeftOutNode[] {
  return listRuns(job).flatMap((run) => ((cluster ?? run.cluster) === run.cluster && run.leftOut) || []);
}
