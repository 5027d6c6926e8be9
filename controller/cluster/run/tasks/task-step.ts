/** Decides one node's step in the phase of a task. No probe shows a task's effect, so only a person repeats it. Pure. */

import { listNodesOn, nodeNamed } from "../../../../shared/cluster/cluster.ts";
import { listNames } from "../../../../shared/document/nearest.ts";
import { nameTask } from "../../../../shared/tasks.ts";
import { goalOf } from "../../plan/node-states.ts";
import { readStepOrigin } from "../../plan/origin.ts";
import { findTaskCommand } from "../../plan/tasks/requested-tasks.ts";
import { findHookPoint } from "../../plan/tasks/task-phases.ts";
import type { PlannedTask } from "../../plan/tasks/task-types.ts";
import { mayStartServer, TASK_STARTED_NODE } from "../../plan/tasks/unit-holds.ts";
import { scaledDeadline } from "../base/deadlines.ts";
import type { Effect, StepDecision, UnstampedEvent } from "../base/decision.ts";
import { pause } from "../base/pause-run.ts";
import type { Context } from "../base/step-context.ts";
import { outcomeOf } from "../log/command-entry.ts";
import { isOverridden } from "../model/is-overridden.ts";
import { commandId, type Run, type Step } from "../model/run.ts";
import { isTaskOver, NODES_SKIPPED } from "../model/run-tasks.ts";
import { skippedIn } from "../model/skipped-nodes.ts";
import { truncateEvidence } from "../model/truncate-evidence.ts";
import { evaluateNode } from "../nodes/evaluate-node.ts";
import { overdue, waited, waitedOf } from "../nodes/step-deadline.ts";
import { describeToolProgress, readServers } from "./follow-tool.ts";
import { listMissingHolds, NOT_HELD } from "./shared-holds.ts";

const HELD_WITHIN_MS = 30_000;

export function decideTaskStep(context: Context, task: PlannedTask): StepDecision {
  const step = context.phase.steps.get(context.node);
  switch (step?.is) {
    case "ahead":
      return beginTask(context, task, step.attempt);
    case "open":
      return awaitTask(context, task, step.command);
    case "ended":
      return endTask(context, task, step);
    default:
      return wait(context, `${context.node} is done.`);
  }
}

function beginTask(context: Context, task: PlannedTask, attempt: number): StepDecision {
  const { run, view, index, node } = context;
  const { action } = context.phase.plan;
  if (isTaskOver(run, task, node)) {
    const evidence = `no command needed: the ${nameTask(task)} has already run`;
    return append(context, `${node}: ${evidence}.`, { type: "step-already", phase: index, node, evidence });
  }
  const blocked = askIfSkipped(context, task) ?? checkStopped(context, task, false) ?? awaitHolds(context, task);
  if (blocked) return blocked;
  const servers = task.moment === "byTask" ? readServers(run, view) : null;
  if (servers?.awaited.length) return waitUntilSeen(context, "which server runs on each node", servers.awaited);
  const event: UnstampedEvent = {
    ...{
      type: "command-issued",
      id: commandId(run.id, index, node, action, attempt),
      phase: index,
      node,
      action,
      attempt,
    },
    parameters: {
      digest: findTaskCommand(task, node)?.digest ?? "",
      ...chooseHold(context, task),
      ...run.plan.nodeDetails?.[node],
    },
    ...(servers && attempt === 1 && { marks: { servers: servers.instances } }),
  };
  return { ...append(context, `Running the ${nameTask(task)} on ${node}.`, event), issues: true };
}

/**
 * Waits for the holds that the task needs, and pauses if they take too long. Returns null if none is missing. The controller asks for the
 * holds by itself, within seconds.
 */
function awaitHolds(context: Context, task: PlannedTask): StepDecision | null {
  const { run, view } = context;
  const missing = listNames(listMissingHolds(run, view.observations).map(({ node }) => node));
  if (missing === "") return null;
  if (waitedOf(context) <= scaledDeadline(HELD_WITHIN_MS, view.speed))
    return wait(context, `Holding the units of ${missing}.`);
  const refusal = {
    passesWhen: `${missing} is stopped, and its agent answers and can reload systemd (journalctl -u muster-agent says why not)`,
    override: NOT_HELD,
    risk: `a package or a boot may start ${missing} while the task changes the cluster`,
  };
  return toStep(
    pause(view, NOT_HELD, `the unit of ${missing} is not held for the ${nameTask(task)}`, null, null, refusal),
  );
}

/** Chooses whether the task's command holds the node's unit. A task that starts the server must not find the hold of an earlier task. */
function chooseHold({ run, node }: Context, task: PlannedTask): { readonly hold?: "yes" | "no" } {
  if (task.moment === "byTask") return { hold: "no" };
  if (findHookPoint(task) !== "whileDown") return {};
  return { hold: mayStartServer(task, node, run.overrides) ? "no" : "yes" };
}

/** Pauses before a last task for the whole cluster if nodes were skipped, because the task may finalize an upgrade that they lack. */
function askIfSkipped({ run, view, node }: Context, task: PlannedTask): StepDecision | null {
  const skipped = [...skippedIn(run), ...(readStepOrigin(run.options)?.taskJob?.skipped ?? [])];
  if (!task.isOnce || findHookPoint(task) !== "after" || skipped.length === 0 || isOverridden(run, NODES_SKIPPED, node))
    return null;
  const refusal = {
    passesWhen: `${listNames(skipped)} has had the change too`,
    override: NODES_SKIPPED,
    risk: `if the task finalizes an upgrade, ${listNames(skipped)} may be unable to stay in the cluster`,
  };
  const reason = `the ${nameTask(task)} is for the whole cluster, but the change has skipped ${listNames(skipped)}`;
  return toStep(pause(view, NODES_SKIPPED, reason, null, null, refusal));
}

function awaitTask(context: Context, task: PlannedTask, id: string): StepDecision {
  const { run, view, node } = context;
  if (overdue(context)) {
    const remedy = describeKill(run, task, node, id);
    return toStep(
      pause(
        view,
        "deadline",
        `the ${nameTask(task)} is still running on ${node} after ${waited(context)}. ${remedy}`,
        node,
      ),
    );
  }
  const progress = task.moment === "byTask" ? describeToolProgress(run, view, node) : { says: "", requests: [] };
  return wait(
    context,
    `Running the ${nameTask(task)} on ${node} for ${waited(context)}.${progress.says}${warnOfServer(context, task)}`,
    progress.requests,
  );
}

/** Tells a person how to kill an overdue task, and at what risk. The signal reaches every process in the command's unit. */
function describeKill({ cluster, overrides }: Run, task: PlannedTask, node: string, id: string): string {
  const { host } = nodeNamed(cluster, node);
  const unit = `muster-${id.replaceAll("/", ":")}`;
  const local = listNames(listNodesOn(cluster, host).map(({ name }) => name));
  const half = task.moment === "byTask" ? "can break off an upgrade halfway" : "can leave its change half done";
  const servers =
    task.moment === "byTask" || mayStartServer(task, node, overrides)
      ? `, and also ends the server of ${local} if the task has started it there (systemctl status ${unit} lists its processes)`
      : "";
  return `Muster does not end it, because that ${half}${servers}. To do so anyway, on ${host}: systemctl kill ${unit}`;
}

/**
 * Warns if heartbeats show a server running during a task that needs it down. The run does not pause yet, because an installer may run the
 * server's program for a moment.
 */
function warnOfServer({ run, view, node }: Context, task: PlannedTask): string {
  const stopped = goalOf(view.definition, "stop");
  if (stopped === null || findHookPoint(task) !== "whileDown" || mayStartServer(task, node, run.overrides)) return "";
  const { holds, evidence } = evaluateNode(run, view, node, stopped).verdict;
  return holds === "no" ? ` Meanwhile ${node} is NOT STOPPED: ${truncateEvidence(evidence)}.` : "";
}

function endTask(context: Context, task: PlannedTask, step: Step & { is: "ended" }): StepDecision {
  const { run, view, index, node } = context;
  const { outcome } = step.ended;
  if (!isTaskOver(run, task, node)) {
    const rule =
      outcome === "unknown" ? "command-unknown" : outcome === "refused" ? "command-refused" : "command-failed";
    const result =
      outcome === "unknown" ? "may still run" : outcome === "interrupted" ? "was not seen to succeed" : "failed";
    const reason = `the ${nameTask(task)} ${result} on ${node}: ${outcomeOf(step)}${nameOtherFailures(context, task)}`;
    return toStep(pause(view, rule, reason, node));
  }
  const evidence = `the ${nameTask(task)} ended without an error`;
  const blocked = findHookPoint(task) === "whileDown" ? checkStopped(context, task, true) : null;
  return blocked ?? append(context, `${node}: ${evidence}.`, { type: "step-seen", phase: index, node, evidence });
}

/**
 * Names the other nodes where the task has not succeeded. With `--parallel`, a retry leads to the next pause until each failure is
 * answered.
 */
function nameOtherFailures({ run, phase, node }: Context, task: PlannedTask): string {
  const others = [...phase.steps].flatMap(([name, { is }]) =>
    name !== node && is === "ended" && !isTaskOver(run, task, name) ? name : [],
  );
  if (others.length === 0) return "";
  return `. Nor has it succeeded on ${listNames(others)}: retry or skip each, and only then does the run continue`;
}

/**
 * Waits while the node's state is unknown, which every task needs to know, and pauses if the node runs although it must be down. Otherwise
 * returns null.
 */
function checkStopped(context: Context, task: PlannedTask, hasRun: boolean): StepDecision | null {
  const { run, view, phase, node } = context;
  const stopped = goalOf(view.definition, "stop");
  if (stopped === null) return null;
  const { verdict, probeRequest } = evaluateNode(run, view, node, stopped);
  const evidence = truncateEvidence(verdict.evidence);
  if (verdict.holds === "unknown") return waitUntilSeen(context, `the state of ${node} (${evidence})`, [probeRequest]);
  // In a turn, the node's start would follow anyway. In an outage, the order of the starts protects the data.
  const mayAccept = hasRun && phase.plan.part === "roll";
  if (
    verdict.holds === "yes" ||
    findHookPoint(task) !== "whileDown" ||
    (mayAccept && mayStartServer(task, node, run.overrides))
  )
    return null;
  const refusal = {
    passesWhen: `${node} is stopped again`,
    override: mayAccept ? `${TASK_STARTED_NODE}:${node}` : null,
    risk: "its server may have started before the task was finished",
  };
  const reason = `${node} is not stopped ${hasRun ? "after" : "before"} the ${nameTask(task)}: ${evidence}`;
  return toStep(pause(view, hasRun ? TASK_STARTED_NODE : "changed", reason, node, null, refusal));
}

const waitUntilSeen = (context: Context, what: string, requests: readonly Effect[]): StepDecision =>
  overdue(context)
    ? toStep(pause(context.view, "unseen", `${what} is unknown`, context.node))
    : wait(context, `Checking ${what}.`, requests);

const toStep = (paused: ReturnType<typeof pause>): StepDecision => ({ ...paused, issues: false, pauses: true });

const append = (context: Context, sentence: string, event: UnstampedEvent): StepDecision =>
  wait(context, sentence, [{ do: "append", event }]);

function wait({ view: { timers } }: Context, sentence: string, effects: readonly Effect[] = []): StepDecision {
  return { sentence, effects, timers, issues: false, pauses: false };
}
