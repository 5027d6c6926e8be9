/** Finds the nodes that have left the state in which a paused run needs them, and that the run will not return to it by itself. Pure. */

import { isVerified } from "../../../shared/wire/step-states.ts";
import { takesDown } from "../plan/checks/stop-checks.ts";
import { goalOf, isSeenFalse } from "../plan/node-states.ts";
import { isAuxiliary, issuesCommands } from "../plan/phase-kinds.ts";
import { isStartAction } from "../plan/phases/turns.ts";
import { isNeededAtStart } from "../plan/walk/members.ts";
import type { DecisionInput } from "./base/decision.ts";
import { hasRebooted } from "./decide/phase/rebooted-hosts.ts";
import { hasBegunOutage } from "./model/evolve-trials.ts";
import { createOutageFilter } from "./model/expected-outage.ts";
import { currentPhase, type Run, type RunPhase } from "./model/run.ts";
import { findTurn } from "./model/run-turns.ts";
import { skippedIn } from "./model/skipped-nodes.ts";
import { evaluateNode } from "./nodes/evaluate-node.ts";
import { arrangeRun } from "./nodes/run-members.ts";
import { walkRun } from "./nodes/walk-run.ts";
import { mustLast } from "./preconditions/achieved-precondition.ts";
import { blocksRun } from "./preconditions/order-precondition.ts";
import { readNodeState } from "./turns/replan-turns.ts";

export interface UnexpectedNodes {
  readonly nodes: readonly string[];
  readonly need: "start" | "stop";
}

export function findUnexpectedNodes(run: Run, input: DecisionInput): UnexpectedNodes {
  const current = currentPhase(run)?.phase;
  if (!current) return { nodes: [], need: "start" };
  const { verdicts, deadEnd } = walkRun(run, input);
  const overtaken = verdicts.filter(
    (one) => one.move === "stop" && run.plan.without.includes(one.by) && blocksRun(run, input, one),
  );
  const unexpectedlyUp = [...new Set([...listUnexpectedlyUp(run, input, current), ...overtaken.map(({ by }) => by)])];
  if (unexpectedlyUp.length > 0) return { nodes: unexpectedlyUp, need: "stop" };
  if (current.plan.part === "stop") return { nodes: listMissedNodes(run, input), need: "start" };
  const unexpectedlyDown = listUnexpectedlyDown(run, input, current);
  return { nodes: unexpectedlyDown.length > 0 ? unexpectedlyDown : (deadEnd?.missing ?? []), need: "start" };
}

/** Lists the stopped nodes that a start leaves out, although the definition names that as a risk. */
export function listNeededLeftOut(run: Run, input: DecisionInput): string[] {
  if (currentPhase(run)?.phase.plan.part !== "start") return [];
  const order = arrangeRun(run, input.definition);
  const leftOut = [...run.plan.without, ...skippedIn(run)];
  return order.members
    .filter(({ name }) => leftOut.includes(name) && readNodeState(run, input, name, 0) === "stopped")
    .filter((member) => isNeededAtStart(order, member))
    .map(({ name }) => name);
}

/** Lists the nodes that run again although the run needs them down: after their stop was verified, or after a reboot during their stop. */
function listUnexpectedlyUp(run: Run, input: DecisionInput, current: RunPhase): string[] {
  const { definition } = input;
  const { plan, steps } = current;
  const stopped = goalOf(definition, "stop");
  const isStopping = plan.part === "stop" || takesDown(definition, plan);
  if (stopped === null) return [];
  if (!isStopping) return listEarlyNodes(run, input, stopped);
  const stops = run.phases.filter((one) => one.plan.part === "stop" && one.plan.kind === "action");
  const lastStops = new Map(
    stops.flatMap((one) => [...one.plan.nodes, ...one.plan.already].map((node) => [node, one])),
  );
  return run.plan.nodes.flatMap(({ node }) => {
    const wasStopped = isVerified({ state: lastStops.get(node)?.steps.get(node)?.is ?? "" });
    const wasInterrupted = steps.get(node)?.is === "ended" && hasRebooted(run, input, node);
    if ((!wasStopped && !wasInterrupted) || skippedIn(run).includes(node)) return [];
    return isSeenFalse(evaluateNode(run, input, node, stopped, 0)) ? node : [];
  });
}

/** Lists the nodes that have gone down by themselves before a stop's outage. They matter only if a rule refuses to let the stop go on. */
function listMissedNodes(run: Run, input: DecisionInput): string[] {
  if (run.status.is !== "paused" || !run.status.refusal || hasBegunOutage(run)) return [];
  return run.plan.nodes.flatMap(({ node, isNow: was }) =>
    was === "up" && readNodeState(run, input, node, 0) === "stopped" ? node : [],
  );
}

/** Lists the stopped nodes that have started before the run starts them, for example with their host. */
function listEarlyNodes(run: Run, input: DecisionInput, stopped: string): string[] {
  return [...run.achieved].flatMap(([node, achieved]) => {
    const mustStayDown = achieved.condition === stopped && mustLast(run, input.definition, achieved);
    return mustStayDown && isSeenFalse(evaluateNode(run, input, node, stopped, 0)) ? node : [];
  });
}

function listUnexpectedlyDown(run: Run, input: DecisionInput, current: RunPhase): string[] {
  const { definition } = input;
  const isExpected = createOutageFilter(run, definition);
  const leftOut = new Set([...run.plan.without, ...(run.plan.drained ?? []), ...skippedIn(run)]);
  const turn = findTurn(run, current);
  const wasStartedInTurn = (node: string): boolean =>
    (turn ?? (run.plan.verb === "return" ? run : undefined))?.phases.some(
      ({ state, plan }) =>
        state === "done" &&
        !isAuxiliary(plan) &&
        plan.nodes.includes(node) &&
        isStartAction(definition, plan.action, plan.until),
    ) ?? false;
  const isStarting = !isAuxiliary(current.plan) && isStartAction(definition, current.plan.action, current.plan.until);
  const hasLostStart = (node: string): boolean =>
    isStarting && current.steps.get(node)?.is === "ended" && hasRebooted(run, input, node);
  // The last checks of a restart start nothing, also where a task was to do that.
  const awaitsUp = (node: string): boolean =>
    run.plan.verb === "restart" &&
    !turn &&
    !issuesCommands(current.plan) &&
    current.plan.until === goalOf(definition, "start") &&
    current.plan.nodes.includes(node);
  const awaitsOwnStart = (node: string): boolean =>
    turn?.nodes.includes(node) === true && !wasStartedInTurn(node) && !hasLostStart(node);
  return run.plan.nodes.flatMap((planned) => {
    const { node, isNow: was } = planned;
    if (leftOut.has(node) || awaitsOwnStart(node) || readNodeState(run, input, node, 0) !== "stopped") return [];
    const hasChanged = run.status.is === "paused" && run.status.rule === "changed" && run.status.node === node;
    if (wasStartedInTurn(node) || hasLostStart(node) || hasChanged) return node;
    if (awaitsUp(node)) return node;
    // A roll or a drain that was planned while this node was not up can do without the node.
    const wasDownBefore = current.plan.part === "roll" && was !== "up" && !run.issued.has(node);
    return wasDownBefore || isExpected({ ...planned, isNow: "stopped" }) ? [] : node;
  });
}
