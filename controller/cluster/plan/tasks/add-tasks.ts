/** Adds a request's tasks to its plan, based on what the hosts report about those tasks. Pure. */

import { hash } from "node:crypto";
import type { ClusterNode } from "../../../../shared/cluster/cluster.ts";
import { listNames } from "../../../../shared/document/nearest.ts";
import { formatTaskAction, nameTask } from "../../../../shared/tasks.ts";
import { formatArgv, maskName } from "../../../../shared/text.ts";
import { applyOverrides, overridesOf } from "../checks/overrides.ts";
import { readStepOrigin } from "../origin.ts";
import { findTask } from "../phase-kinds.ts";
import type { Plan, PlannedPhase, Refusal } from "../plan-types.ts";
import {
  findLastAttempts,
  hasHadTask,
  isApplied,
  listApplied,
  listUndoable,
  type NodeChange,
  type TaskChanges,
} from "../unfinished/changes.ts";
import { refuseChangedUndos, UNDO_CHANGED } from "../unfinished/job-fit.ts";
import { describeOverlap, overlapTasks } from "./parallel-tasks.ts";
import {
  findRequestedJob,
  findRequestedTool,
  findTaskCommand,
  isTaskNode,
  listRequestedTasks,
  listTaskNodes,
  type TaskRequest,
} from "./requested-tasks.ts";
import { findHookPoint, insertTasks, isOfVerb, listPhaseNodes, replaceByTask } from "./task-phases.ts";
import type { AskHost, PlannedTask, RequestedTask, TaskCommand } from "./task-types.ts";
import { describeHolds, markHeldNodes } from "./unit-holds.ts";

export const FOR_OTHER_CLUSTERS = "task-of-other-cluster";
export const NOTHING_TO_UNDO = "nothing-to-undo";

const refuse = (rule: string, message: string, passesWhen: string): Refusal => ({
  rule,
  message,
  passesWhen,
  override: null,
});

/**
 * Lists the nodes whose hosts are asked about a task; one that runs once may be on any host. A step of a job is limited to the nodes
 * approved for the task, and an undo to those that have had it.
 */
export function listCandidates({ cluster, options, clusterRecord }: TaskRequest, task: RequestedTask): ClusterNode[] {
  const approved = readStepOrigin(options)?.taskJob?.approved.find(({ name }) => name === task.name);
  const job = findRequestedJob(options);
  return cluster.nodes
    .filter(({ name }) => !options.without.includes(name) && (!approved || findTaskCommand(approved, name)))
    .filter(({ name }) => !hasHadTask(clusterRecord.changes, job, task, name));
}

export function addTasks(
  request: TaskRequest,
  plan: Plan,
  ask: AskHost,
  findUsualMs: (phase: PlannedPhase) => number | null = () => null,
): Plan {
  const { definition, verb, options } = request;
  const resolved = listRequestedTasks(request).map((requested) => resolveTask(request, plan, requested, ask));
  const tasks = resolved.flatMap(({ task }) => task ?? []);
  const tool = tasks.find(({ moment, commands }) => moment === "byTask" && commands.length > 0);
  const isDue = (task: PlannedTask): boolean =>
    isOfVerb(task, verb, Boolean(options.resumes)) &&
    (!task.isOnce || findHookPoint(task) !== "after" || (readStepOrigin(options)?.taskJob?.isLast ?? true));
  const inserted = insertTasks(
    definition,
    verb,
    tool ? replaceByTask(definition, plan.phases, tool) : plan.phases,
    tasks.filter(isDue),
  );
  const phases = markHeldNodes(request, inserted, ask);
  const ofTool =
    tool &&
    `The ${nameTask(tool)} stops and starts the nodes itself. It chooses the sequence, and Muster cannot pause it. Expect an outage unless the tool avoids one.`;
  const unplaced = plan.refused.length > 0 ? [] : refuseUnplaced({ ...plan, phases }, tasks.filter(isDue), tool);
  const isEmptyUndo = resolved.length === 0 && !readStepOrigin(options)?.taskJob;
  const nothing = refuse(
    NOTHING_TO_UNDO,
    `${options.undo} has left no task on ${plan.cluster} that can be undone`,
    "--undo names the last run that ran a task with an undo",
  );
  const ofHolds = describeHolds(request, tasks.filter(isDue), ask);
  // The plan has evaluated the undos by heartbeats, which may be missing or late.
  const isEvaluated =
    plan.refused.some(({ rule }) => rule === UNDO_CHANGED) ||
    overridesOf(plan).some(({ rule, wasNeeded }) => wasNeeded && rule === UNDO_CHANGED);
  const findDigest = ({ change, node }: NodeChange): string | undefined =>
    findTaskCommand(
      tasks.find(({ name }) => name === change.task),
      node,
    )?.digest;
  const ofUndo = applyOverrides(isEvaluated ? [] : refuseChangedUndos(request, findDigest), options.overrides);
  return {
    ...plan,
    ...(ofTool && { outageWarning: ofTool, proxies: [], rollCall: [] }),
    id: hash("sha256", JSON.stringify([plan.id, tasks, ...(options.parallel ? [options.parallel] : [])])).slice(0, 8),
    phases: overlapTasks(request, phases),
    tasks,
    changes: selectChanges(request, tasks),
    overridden: [...plan.overridden, ...ofUndo.overridden],
    refused: [
      ...(isEmptyUndo ? [nothing] : []),
      ...resolved.flatMap(({ refused }) => refused),
      ...unplaced,
      ...ofUndo.refused,
      ...plan.refused,
    ],
    warnings: [
      ...(ofTool ? [ofTool, ...plan.warnings.filter((text) => text !== plan.outageWarning)] : plan.warnings),
      ...warnOfEarlierRuns(request, tasks),
      ...ofHolds.warnings,
      ...warnOfCanary(plan, tasks),
    ],
    notes: [
      ...tasks.flatMap(describeCommands),
      ...describeOverlap(request, phases, findUsualMs),
      ...ofHolds.notes,
      ...(tool ? [] : plan.notes),
    ],
  };
}

/** Selects the recorded changes that a run needs: those of its own job, and the last time that each node had one of its tasks. */
function selectChanges(
  { options, clusterRecord: { changes = [] } }: TaskRequest,
  tasks: readonly PlannedTask[],
): TaskChanges {
  const last = new Set(
    tasks.flatMap(({ name }) => [...findLastAttempts(changes, name).values()].map(({ change }) => change)),
  );
  return changes.filter((change) => last.has(change) || change.job === findRequestedJob(options));
}

function resolveTask(
  request: TaskRequest,
  plan: Plan,
  requested: RequestedTask,
  ask: AskHost,
): { task?: PlannedTask; refused: Refusal[] } {
  const { name, moment, isUndo } = requested;
  const answers = listCandidates(request, requested).map((node) => ({
    node,
    ...ask(node.host, formatTaskAction(requested)),
    undoDigest: ask(node.host, formatTaskAction({ name, isUndo: true })).digest ?? "",
  }));
  const having = answers.filter(({ argv }) => argv?.length);
  const approved = readStepOrigin(request.options)?.taskJob?.approved.find((one) => one.name === name);
  // Once a task that runs once has run, no host is asked about it any more, so only the cluster record shows its scope.
  const job = findRequestedJob(request.options);
  const hasRunOnce = request.clusterRecord.changes?.some(
    (one) => one.job === job && one.task === name && one.scope === "cluster",
  );
  const isOnce =
    approved?.isOnce ??
    (moment === "byTask" || (answers.length === 0 && hasRunOnce) || having.some(({ once }) => once));
  const acted = listPhaseNodes(plan.phases);
  const chosen =
    isOnce && having.length > 0
      ? having.slice(0, 1)
      : answers.filter(
          ({ node }) => isOnce || approved || (acted.has(node.name) && isTaskNode(request.options, node.name)),
        );
  const findProblem = ({ node, problem, digest }: (typeof answers)[number]): string => {
    if (problem) return problem;
    if (approved && findTaskCommand(approved, node.name)?.digest !== digest)
      return "its command has changed since the job was planned";
    return moment !== "byTask" && having.some(({ once = false }) => once !== isOnce)
      ? "only some hosts give it once: true"
      : "";
  };
  const isForOthers = having.length === 0 && answers.some((one) => one.isForOthers);
  const refused = [...Map.groupBy(chosen, findProblem)]
    .filter(([problem]) => problem !== "")
    .map(([problem, same]) =>
      refuse(
        isForOthers ? FOR_OTHER_CLUSTERS : "task-unusable",
        `the ${nameTask(requested)} cannot run on ${listNames([...new Set(same.map(({ node }) => node.host))])}: ${problem}`,
        `${having.length === 0 && isOnce ? "the host of one of its nodes has the task" : "that is corrected"}. After a change of agent.yaml or agent.d, reload that agent; see muster docs tasks`,
      ),
    );
  if (refused.length > 0) return { refused };
  const commands = [
    ...Map.groupBy(chosen, ({ digest, withinMs, undoDigest }) => `${digest} ${withinMs} ${undoDigest}`).values(),
  ].map((same): TaskCommand => {
    const { argv = [], user = "", digest = "", withinMs = 0, hasUndo = false, undoDigest = "" } = same[0] ?? {};
    const traits = {
      ...(same[0]?.startsServer && { startsServer: true as const }),
      ...(same[0]?.login && { login: true as const }),
    };
    return { nodes: same.map(({ node }) => node.name), argv, user, digest, withinMs, hasUndo, undoDigest, ...traits };
  });
  const precedesTool = isUndo && findRequestedTool(request) !== undefined;
  return { task: { name, moment, isUndo, isOnce, commands, ...(precedesTool && { precedesTool }) }, refused };
}

export const refuseCanary = (task: string): Refusal =>
  refuse("no-canary", `the ${task} changes all nodes at once, so no canary can try it`, "--no-canary accepts that");

/** Refuses a plan that has no place for one of its tasks, or whose canary cannot try a task. Neither is ever silently left out. */
function refuseUnplaced(
  { phases, rollout, verb }: Plan,
  tasks: readonly PlannedTask[],
  tool: PlannedTask | undefined,
): Refusal[] {
  if (listPhaseNodes(phases).size === 0) return [];
  return tasks.flatMap((task) => {
    const placed = listPhaseNodes(phases.filter((phase) => findTask(phase)?.name === task.name));
    const isForOutage = task === tool || (task.isOnce && findHookPoint(task) === "whileDown");
    if (isForOutage && rollout?.canary) return refuseCanary(nameTask(task));
    const hasNoStop = tool && (verb !== "restart" || findHookPoint(task) === "whileDown");
    if (!hasNoStop && listTaskNodes(task).every((node) => placed.has(node))) return [];
    const lacks = task.isOnce ? "all nodes are stopped" : "Muster keeps each node stopped";
    return refuse(
      "task-unplaced",
      `the ${nameTask(task)} needs a moment at which ${lacks}, and this ${verb} has none`,
      "a restart without a canary runs it",
    );
  });
}

/** Warns if a canary will serve alone with a change for the whole cluster. Some settings, such as a time zone, must match on all nodes. */
function warnOfCanary({ rollout }: Plan, tasks: readonly PlannedTask[]): string[] {
  return tasks
    .filter((task) => rollout?.canary && task.isOnce && findHookPoint(task) === "before")
    .map(
      (task) =>
        `The ${nameTask(task)} is for the whole cluster, but ${rollout?.canary} restarts first and serves beside nodes without the change. If all must load it together, add --no-canary.`,
    );
}

/** Commands that differ only in the name of their node share a sentence, with NODE for that name. */
function describeCommands(task: PlannedTask): string[] {
  const title = `The ${nameTask(task)}`;
  const mask = ({ nodes: [node = ""], argv }: PlannedTask["commands"][number]): string =>
    maskName(formatArgv(argv), node, "NODE");
  const alike = Map.groupBy(task.commands, (one) =>
    one.nodes.length === 1 ? JSON.stringify([mask(one), one.user, one.login, one.hasUndo, one.digest === ""]) : one,
  );
  return [...alike.values()].flatMap(([first, ...others]) => {
    if (!first) return [];
    const { argv, user, hasUndo, digest, login } = first;
    if (digest === "")
      return `Only the hosts know the command of the ${nameTask(task)}, and whether it runs once or for each node.`;
    const command = others.length > 0 ? mask(first) : formatArgv(argv);
    const nodes = listNames([first, ...others].flatMap((one) => one.nodes));
    const how = `as ${user || "the agent's user (normally root)"}${login ? " in a login shell" : ""}`;
    const undo = hasUndo || task.isUndo ? "" : " It has no undo.";
    return `${title} runs \`${command}\` ${task.isOnce ? "once on" : "for"} ${nodes}, ${how}.${undo}`;
  });
}

function warnOfEarlierRuns({ options, clusterRecord }: TaskRequest, tasks: readonly PlannedTask[]): string[] {
  if (options.undo) {
    const lasting = listApplied(clusterRecord.changes, options.undo).filter(({ attempt }) => !attempt.hasUndo);
    const leftOut = listUndoable(clusterRecord.changes, options.undo).filter(({ node }) =>
      options.without.includes(node),
    );
    const warn = (attempts: typeof lasting, why: string): string[] =>
      [...Map.groupBy(attempts, ({ change }) => change.task)].map(
        ([name, same]) => `The task ${name} ${why}, and stays on ${listNames(same.map(({ node }) => node))}.`,
      );
    return [...warn(lasting, "has no undo"), ...warn(leftOut, "is not undone on nodes that are left out")];
  }
  return tasks.flatMap((task) => {
    const again = [...findLastAttempts(clusterRecord.changes, task.name).values()].filter(
      ({ node, attempt }) => isApplied(attempt) && findTaskCommand(task, node),
    );
    return [...Map.groupBy(again, ({ change }) => change.job)].flatMap(([job, ofJob]) =>
      [
        ...Map.groupBy(ofJob, ({ attempt }) => (attempt.result === "done" ? "already ran" : "was not seen to succeed")),
      ].map(
        ([how, same]) =>
          `The task ${task.name} ${how} for ${listNames(same.map(({ node }) => node))} in ${job}, and runs there again.`,
      ),
    );
  });
}
