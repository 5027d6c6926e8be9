/** The commands of a phase on one node, and what to note or do before them. Pure. */

import type { ClusterNode } from "../../../../shared/cluster/cluster.ts";
import { findActingNode } from "../../../../shared/definition/coordinator.ts";
import { describeOwedState } from "../node-states.ts";
import type { PlannedPhase } from "../plan-types.ts";
import { probesReadBy } from "../required-probes.ts";
import { readNodeDetails } from "../tasks/node-details.ts";
import { listConditionChecks, toLines } from "./check-lines.ts";
import { askProbe } from "./probe-lines.ts";
import { type HandLine, moveTo, type RunbookInput, say } from "./runbook-steps.ts";
import { typedCommand, typeTask } from "./typed-command.ts";

export function commandLines(input: RunbookInput, phase: PlannedPhase, node: ClusterNode): HandLine[] {
  const acting = findActingNode(input.snapshot, node.name, phase.action);
  const byHand = input.definition.actions[phase.action]?.byHand;
  const lines = [...listCommands(input, phase, node), ...(byHand ? [say(byHand)] : [])];
  return acting.name === node.name ? lines : moveTo(acting.name, lines);
}

function listCommands(input: RunbookInput, phase: PlannedPhase, node: ClusterNode): HandLine[] {
  const task = typeTask(input.snapshot.cluster, phase, node, "by-hand", readNodeDetails(input.snapshot, node));
  if (task) return [{ kind: "do", text: task.line }];
  const action = input.definition.actions[phase.action];
  if (!action) return [];
  const { each } = action;
  const command = { ...action, argv: action.run, acts: true };
  const findGiven = (value?: string) =>
    phase.given?.[node.name]?.find((one) => one.each === undefined || one.each === value)?.values;
  if (!each) return typedCommand(input, node, command, findGiven());
  const values = phase.each?.[node.name];
  if (!values)
    return [
      say(`Once for each ${each.parameter}, one after the other:`),
      ...typedCommand(input, node, command, findGiven()),
    ];
  if (values.length === 0) return [say(`Nothing to do: no ${each.parameter} was seen.`)];
  return values.flatMap((value) =>
    typedCommand(input, node, command, { ...findGiven(value), [each.parameter]: value }),
  );
}

/** What to note (the leader, and values about to be switched off), then actions that only some nodes need. */
export function firstLines(input: RunbookInput, phase: PlannedPhase, node: ClusterNode): HandLine[] {
  const { definition, plan } = input;
  const bound = phase.remembers === null ? undefined : plan.bindings[phase.remembers];
  const title = definition.bindings[phase.remembers ?? ""]?.title ?? phase.remembers;
  const remembers = bound ? [say(`Write down: ${bound.node} is ${title}. The next start needs it.`)] : [];
  const owing =
    phase.owing === undefined ? [] : [say(`Only where this was switched off, and still is: ${phase.owing}.`)];
  return [...remembers, ...owing, ...oweLines(input, phase, node), ...ifNeededLines(input, phase, node)];
}

function oweLines(input: RunbookInput, phase: PlannedPhase, node: ClusterNode): HandLine[] {
  const owes = input.definition.actions[phase.action]?.owes;
  if (!owes) return [];
  const asks = probesReadBy(
    input.definition,
    node,
    [owes.was ?? ""].filter((source) => source !== ""),
  ).flatMap((probe) => askProbe(input, node, probe));
  const later = input.plan.phases.slice(input.plan.phases.indexOf(phase) + 1);
  const pays = later.find(({ until, nodes }) => until === owes.paidBy && nodes.includes(node.name));
  const end = pays ? `until the step "${pays.name}"` : "until the next start restores it; tell whoever runs that";
  const intro = `This leaves the node ${describeOwedState(input.definition, owes)} ${end}. Write that down. Where that is so already, leave the command out.`;
  return [say(asks.length > 0 ? `${intro} This shows it:` : intro), ...asks];
}

/** Finds the earlier phase, such as one of a canary's turn, that has already restored all that this phase would restore on the node. */
export function findRestoringPhase(input: RunbookInput, phase: PlannedPhase, node: string): PlannedPhase | undefined {
  const { definition, plan } = input;
  if (phase.owing === undefined) return undefined;
  const earlier = plan.phases.slice(0, plan.phases.indexOf(phase)).filter(({ nodes }) => nodes.includes(node));
  const owing = earlier.findLastIndex(({ action }) => definition.actions[action]?.owes?.what === phase.owing);
  const paidBy = definition.actions[earlier[owing]?.action ?? ""]?.owes?.paidBy;
  return earlier.slice(owing + 1).find(({ until, part }) => until === paidBy && part !== phase.part);
}

/** The lines for a hook that only some nodes need: a check, then the command. The cluster file alone does not show which nodes need it. */
function ifNeededLines(input: RunbookInput, phase: PlannedPhase, node: ClusterNode): HandLine[] {
  const action = input.definition.actions[phase.ifNeeded ?? ""];
  if (!action) return [];
  const check = action.goal === undefined ? [] : toLines(listConditionChecks(input, node, action.goal));
  return [
    say("First check:"),
    ...check,
    say("Only where it shows anything else:"),
    ...typedCommand(input, node, { ...action, argv: action.run, acts: true }),
    say("Then, in either case:"),
  ];
}
