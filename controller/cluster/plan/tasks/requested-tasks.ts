/** Which tasks a request asks for, and on which nodes. Pure. */
import { findNode } from "../../../../shared/cluster/cluster.ts";
import { MusterError } from "../../../../shared/errors.ts";
import { nameFlag, PLAN_OPTIONS } from "../../../../shared/plan-options.ts";
import { HOOK_POINTS, hasTasks, TASK_NAME, TASK_NAME_FIX, TASK_OPTIONS } from "../../../../shared/tasks.ts";
import { isHonoured, type Verb } from "../../../../shared/verbs.ts";
import { readStepOrigin } from "../origin.ts";
import type { PlanOptions, PlanRequest } from "../plan-types.ts";
import { listUndoable } from "../unfinished/changes.ts";
import { listTrials } from "../unfinished/unfinished.ts";
import type { PlannedTask, RequestedTask, TaskCommand } from "./task-types.ts";

export type TaskRequest = Pick<PlanRequest, "cluster" | "definition" | "verb" | "options" | "clusterRecord">;

const JOB_NAME = /^[\w.-]{1,200}\.\d+$/;

/** The earlier job that a request works on. Undefined if the request begins a new job. */
export const findRequestedJob = (options: PlanOptions): string | undefined =>
  options.undo || options.resumes || readStepOrigin(options)?.taskJob?.job;

/** Whether the request is a start that finishes a change, as a resume does. Windows and approvals apply to it as to the change itself. */
export const isStartWithTasks = (verb: Verb, options: PlanOptions): boolean =>
  verb === "start" && !readStepOrigin(options)?.taskJob && hasTasks(options);

export const isTaskNode = ({ taskNodes = [] }: PlanOptions, node: string): boolean =>
  taskNodes.length === 0 || taskNodes.includes(node);

/** Checks that the options for tasks fit the verb and each other. Throws MusterError("bad-input"). */
export function validateTaskOptions(verb: Verb, options: PlanOptions): void {
  const problem = readStepOrigin(options)?.taskJob ? null : findProblem(verb, options);
  if (problem) throw new MusterError("bad-input", problem);
}

function findProblem(verb: Verb, options: PlanOptions): string | null {
  const isFinishing = (name: string): boolean =>
    verb === "start" && Boolean(options.resumes) && ["whileDown", "after"].includes(name);
  const unfit = TASK_OPTIONS.find((name) => options[name] && !isHonoured(name, verb) && !isFinishing(name));
  const names = HOOK_POINTS.flatMap((hookPoint) => options[hookPoint] || []);
  if (unfit) return `a ${verb} takes no --${nameFlag(PLAN_OPTIONS[unfit])}`;
  if (!names.every((name) => TASK_NAME.test(name))) return `${TASK_NAME_FIX}, as agent.yaml does`;
  if (new Set(names).size < names.length) return "a task runs at most once in a run: name it for one moment only";
  if (options.byTask && options.whileDown) return "with --by-task Muster stops no node, so leave out --while-down";
  if (options.resumes && (!JOB_NAME.test(options.resumes) || options.undo))
    return "resumes takes a job, such as bi-prod.7, and no undo";
  if (!options.undo) return null;
  if (!JOB_NAME.test(options.undo)) return "--undo takes a job, such as bi-prod.7";
  const isCombined = names.length > 0 || options.ifNeeded || (options.reboot ?? "never") !== "never";
  return isCombined ? "--undo takes no other task, no --if-needed and no reboot" : null;
}

/** Lists the request's tasks in the order in which they run. An undo reverses that order. */
export function listRequestedTasks({ options, clusterRecord }: TaskRequest): readonly RequestedTask[] {
  const approved = readStepOrigin(options)?.taskJob?.approved;
  if (approved) return approved;
  if (!options.undo)
    return HOOK_POINTS.flatMap((hookPoint) =>
      options[hookPoint] ? { name: options[hookPoint], moment: hookPoint, isUndo: false } : [],
    );
  const undoable = listUndoable(clusterRecord.changes, options.undo);
  return HOOK_POINTS.toReversed().flatMap((hookPoint) => {
    const found = undoable.find(({ change }) => change.moment === hookPoint);
    return found ? { name: found.change.task, moment: hookPoint, isUndo: true } : [];
  });
}

/** The task, or the undo of one, that restarts the nodes itself. */
export const findRequestedTool = (request: TaskRequest): RequestedTask | undefined =>
  listRequestedTasks(request).find(({ moment }) => moment === "byTask");

/**
 * Adjusts the options of an undo, which restarts only the nodes that got a task, and has no canary. The nodes are not narrowed if a task
 * ran once for the cluster, because it may have changed them all.
 */
export function narrowToUndo({ cluster, verb, options, clusterRecord }: TaskRequest): PlanOptions {
  if (!options.undo || readStepOrigin(options)?.taskJob) return options;
  if (verb !== "roll") return { ...options, noCanary: !options.canary };
  const changes = listUndoable(clusterRecord.changes, options.undo);
  const isNamed = (node: string): boolean => !options.nodes?.length || options.nodes.includes(node);
  const nodes = [
    ...new Set([...changes.map(({ node }) => node), ...Object.keys(listTrials({ cluster, clusterRecord }))]),
  ].filter((node) => findNode(cluster, node) && isNamed(node) && !options.without.includes(node));
  return nodes.length === 0 || changes.some(({ change }) => change.scope === "cluster")
    ? options
    : { ...options, nodes };
}

export const listTaskNodes = ({ commands }: PlannedTask): string[] => commands.flatMap(({ nodes }) => nodes);

export const findTaskCommand = (task: PlannedTask | undefined, node: string): TaskCommand | undefined =>
  task?.commands.find(({ nodes }) => nodes.includes(node));

export function narrowTask(task: PlannedTask, isKept: (node: string) => boolean): PlannedTask {
  const commands = task.commands.map((command) => ({ ...command, nodes: command.nodes.filter(isKept) }));
  return { ...task, commands: commands.filter(({ nodes }) => nodes.length > 0) };
}
