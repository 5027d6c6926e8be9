/**
 * The commands that continue an interrupted run or reverse it, with the options that it was given: a graceful stop must
 * never continue by force. Overrides are omitted, because their reason may be gone; the next plan refuses again if
 * needed. Pure.
 */

import { formatChange } from "../../shared/advice/format-request.ts";
import type { Definition } from "../../shared/definition/schema.ts";
import { omitTasks } from "../../shared/tasks.ts";
import { isBrokenByStop } from "../plan/checks/requirement.ts";
import { returnCommand } from "../plan/drain/drained-nodes.ts";
import { halfOf } from "../plan/drain/roll-halves.ts";
import { goalOf } from "../plan/node-states.ts";
import type { PlanOptions } from "../plan/plan-types.ts";
import { repeatHostRequest, repeatRunRequest } from "../plan/repeat-request.ts";
import { ROLL_CALL_ACTION } from "../plan/roll-call.ts";
import { isUnresolved, listApplied, listUndoable } from "../plan/unfinished/changes.ts";
import { nameJob } from "./model/evolve-changes.ts";
import { CANARY, isInCanary } from "./model/evolve-rollout.ts";
import { listLastingTrials } from "./model/evolve-trials.ts";
import { isCausedBy } from "./model/pause-reasons.ts";
import { currentPhase, type Run, type RunPhase } from "./model/run.ts";
import { isTaskOver } from "./model/run-tasks.ts";
import { listRunTurns } from "./model/run-turns.ts";
import { skippedIn } from "./model/skipped-nodes.ts";
import { listed } from "./model/truncate-evidence.ts";

/** What comes after an abort: what a new plan needs first, if anything, and the commands in their order. */
export function describeNextSteps(run: Run, definition: Definition): string {
  const repairs = listRepairs(run, definition);
  const overridden = listOverridden(run, definition);
  const first = [...repairs, ...(overridden.length > 0 ? [`resolve or again override ${listed(overridden)}`] : [])];
  const commands = `Continue with: ${listNextCommands(run, definition, repairs.length > 0).join(", then ")}`;
  return first.length === 0 ? commands : `First ${first.join(", and ")}. ${commands}`;
}

/** What is left of a run that autostart has ended, once that has started the cluster. */
export function describeWorkLeft(run: Run, definition: Definition): string {
  const { verb, cluster } = run.plan;
  if (run.order && verb !== "roll") return `When ${cluster} is up, continue with: muster resume ${run.order.id}`;
  const turns = listTurns(run, definition);
  const left = turns.flatMap(({ node, isFinished, wasStopped }) => (isFinished || wasStopped ? [] : node));
  const given = { ...optionsOf(run), overrides: [], leader: null };
  if (left.length > 0) {
    const command = typedCommand(verb, cluster, {
      ...given,
      nodes: left.length < turns.length ? left : (given.nodes ?? []),
    });
    const onTrial = listLastingTrials(run);
    const groups = Map.groupBy(left, (node) => (onTrial[node] ? "Trial not passed" : "Not restarted by this roll"));
    const lists = [...groups].map(([title, nodes]) => `${title}: ${listed(nodes)}.`);
    return `${lists.join(" ")} When ${cluster} is up, continue with: ${command}`;
  }
  if (currentPhase(run)?.phase.plan.part !== "stop" && !isInCanary(run))
    return `That start completes this ${verb}; follow it with: muster status ${cluster}`;
  return `Not every node was stopped by this restart. If one still needs a restart when ${cluster} is up: ${typedCommand(verb, cluster, given)}`;
}

const isExpected = (run: Run, definition: Definition, rule: string): boolean =>
  !isCausedBy({ rule }, "node", "cluster") ||
  (currentPhase(run)?.phase.plan.part === "stop" && isBrokenByStop(definition, rule));

/** A server must not start on what such a task has left. */
const listHalfDoneTasks = (run: Run): string[] =>
  listApplied(run.changes, nameJob(run)).flatMap(({ change, attempt, node }) =>
    attempt.wasDown && isUnresolved(attempt) && !run.options?.undo
      ? `finish or undo the task ${change.task} on ${node}`
      : [],
  );

function listRepairs(run: Run, definition: Definition): string[] {
  const { life } = run;
  const pause = life.is === "paused" ? life : life.is === "aborting" ? life.pause : undefined;
  const skipped = skippedIn(run);
  // A limit that a healthy cluster crosses by itself pauses the run only for a cause.
  const hasCause = (rule: string): boolean =>
    !isExpected(run, definition, rule) || definition.requirements[rule]?.crossedIf !== undefined;
  const hasFault = pause !== undefined && hasCause(pause.rule) && !skipped.includes(pause.node ?? "");
  // A host that was silent at the roll call may have rebooted, and a product may refuse to stop with a node missing.
  const rollCall = run.phases.find(({ plan }) => plan.action === ROLL_CALL_ACTION && plan.part === "stop");
  const wasSilent = rollCall?.skips !== undefined || (hasFault && rollCall?.state === "begun");
  const hasStopped = [...run.achieved.values()].some(({ hook }) => !hook);
  const mayNeedStart = wasSilent && !hasStopped && "start" in definition.procedures;
  return [
    ...(hasFault ? ["remove the cause of the pause"] : []),
    ...(!hasFault && run.overrides.some(({ rule }) => rule === CANARY) ? ["remove what made the canary fail"] : []),
    ...listFailedStops(run, definition).map((node) => `finish the stop of ${node} by hand if it is half stopped`),
    ...listHalfDoneTasks(run),
    ...(skipped.length > 0 ? [`repair ${listed(skipped)}`] : []),
    ...(mayNeedStart ? [`run ${typeStart(run)} if a node is down then`] : []),
  ];
}

/** The rules that this run got past by a person's word, and that may refuse the next plan. */
function listOverridden(run: Run, definition: Definition): string[] {
  const needed = run.overrides.filter(
    ({ rule, node, wasNeeded }) =>
      wasNeeded && !isExpected(run, definition, rule) && !skippedIn(run).includes(node ?? ""),
  );
  return [...new Set(needed.map(({ rule }) => rule))];
}

/** A new plan may be able neither to start such a node, nor to read its role. */
function listFailedStops(run: Run, definition: Definition): string[] {
  const phase = currentPhase(run)?.phase;
  if (phase?.plan.part !== "stop" || phase.plan.mode !== "serial" || phase.plan.until !== goalOf(definition, "stop"))
    return [];
  return [...phase.steps].flatMap(([node, step]) =>
    step.is === "ended" && step.ended.outcome === "exited" && step.ended.code !== 0 ? [node] : [],
  );
}

/** A start that paused because another copy leads or is ahead: a new plan would begin with the recorded one again. */
const findNewLeader = (run: Run): string | null =>
  currentPhase(run)?.phase.plan.part === "start" ? (run.seenInstead?.node ?? null) : null;

const typeStart = (run: Run): string =>
  typedCommand("start", run.plan.cluster, {
    overrides: [],
    without: optionsOf(run).without,
    leader: findNewLeader(run),
    ...keepAttendance(run),
  });

function listNextCommands(run: Run, definition: Definition, followsRepair: boolean): string[] {
  const { verb, cluster } = run.plan;
  const given = { ...optionsOf(run), overrides: [], leader: findNewLeader(run) ?? optionsOf(run).leader };
  if (given.undo && listUndoable(run.changes, given.undo).length > 0) return [`muster abort ${run.id} --undo`];
  if (halfOf(run)) return [repeatHalfCommand(run)];
  const start = typeStart(run);
  // Another restart would stop what has just come back.
  if (verb === "restart" && currentPhase(run)?.phase.plan.part === "start") return [start];
  if (given.undo) return [start];
  const turns = listTurns(run, definition);
  if (isInCanary(run) && (followsRepair || run.issued.size > 0)) return [start, typedCommand(verb, cluster, given)];
  if (turns.length === 0) return [typedCommand(verb, cluster, given)];
  // A roll takes a node down only while all the others are up, so a node that is left halfway, or was repaired, comes back first.
  const mayBeDown = followsRepair || turns.some(({ isHalfway }) => isHalfway);
  const needsStart = verb === "roll" && "start" in definition.procedures && mayBeDown;
  const left = turns.filter(({ isFinished, wasStopped }) => !isFinished && !(needsStart && wasStopped));
  if (left.length === 0) return [needsStart ? start : `muster status ${cluster}`];
  // A node that has had its tasks gets only a new trial.
  const tasks = run.plan.tasks?.filter(({ isOnce }) => !isOnce) ?? [];
  const { changed, unchanged } = Object.groupBy(
    left.map(({ node }) => node),
    (node) => (tasks.length > 0 && tasks.every((task) => isTaskOver(run, task, node)) ? "changed" : "unchanged"),
  );
  const nodes = unchanged?.length === turns.length ? (given.nodes ?? []) : unchanged;
  return [
    ...(needsStart ? [start] : []),
    ...(changed ? [typedCommand(verb, cluster, { ...omitTasks(given), nodes: changed })] : []),
    ...(nodes ? [typedCommand(verb, cluster, { ...given, nodes })] : []),
  ];
}

interface Turn {
  readonly node: string;
  readonly isFinished: boolean;
  /** It got a command, and was not verified afterwards. */
  readonly isHalfway: boolean;
  /** A start completes its restart: it was seen stopped, and is not still to be rebooted. */
  readonly wasStopped: boolean;
}

/** How far each node has come in a procedure that goes node by node. Empty for any other. */
function listTurns(run: Run, definition: Definition): Turn[] {
  if (run.plan.rollout?.canary) return [];
  const members = listRunTurns(run).flatMap(({ nodes, phases }) => nodes.map((node) => ({ node, own: phases })));
  const stopped = goalOf(definition, "stop");
  const takesDown = ({ plan }: RunPhase): boolean =>
    [plan.until, definition.actions[plan.action]?.goal].includes(stopped ?? "") ||
    definition.actions[plan.action]?.ends === "reboot";
  return members.map(({ node, own }) => {
    const isDone = ({ state, skips }: RunPhase): boolean => state === "done" && !skips?.has(node);
    // Only a whole turn ends an open trial.
    const needsTurn = Object.hasOwn(listLastingTrials(run), node);
    const isFinished = !needsTurn && own.every(isDone);
    const isBack = own.every((phase) => isDone(phase) || phase.plan.soakMs !== undefined);
    const hasHadTasks = own.every((phase) => !phase.plan.task || isDone(phase));
    const wasStopped = !needsTurn && hasHadTasks && own.some(takesDown) && own.filter(takesDown).every(isDone);
    return { node, isFinished, isHalfway: run.issued.has(node) && !isBack, wasStopped };
  });
}

/** The drain or return of this run, once more. */
export const repeatHalfCommand = (run: Run): string =>
  formatChange(repeatHostRequest(run.plan.verb, hostsOfHalf(run), { ...optionsOf(run), overrides: [] }));

/** Null if nothing reverses it. Nodes that were left out stay left out. */
export function turnBackCommand(run: Run): string | null {
  if (halfOf(run) === "drain") return returnCommand({ host: hostsOfHalf(run).join(" "), job: run.options?.job ?? "" });
  const back = BACK[run.plan.verb];
  if (back === undefined) return null;
  return typedCommand(back, run.plan.cluster, {
    overrides: [],
    without: optionsOf(run).without,
    leader: null,
    ...keepAttendance(run),
  });
}

/** Somebody who has not let Muster act alone is never given a command that does. */
const keepAttendance = ({ options }: Run): Pick<PlanOptions, "manual" | "step"> => ({
  manual: options?.manual ?? false,
  step: options?.step ?? false,
});

/** The hosts of a drain or a return. */
export const hostsOfHalf = ({ cluster, options }: Pick<Run, "cluster" | "options">): string[] => [
  ...new Set(cluster.nodes.flatMap(({ name, host }) => (options?.nodes?.includes(name) ? host : []))),
];

const BACK: Readonly<Record<string, string>> = { stop: "start", start: "stop" };

/** Older logs only say which nodes were left out. */
const optionsOf = ({ options, plan }: Run): PlanOptions =>
  options ?? { overrides: [], without: plan.without, leader: null };

const typedCommand = (verb: string, cluster: string, options: PlanOptions): string =>
  formatChange(repeatRunRequest(verb, cluster, options));
