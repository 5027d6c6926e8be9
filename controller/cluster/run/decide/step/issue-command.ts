/** Issues the command of a step, with its values, what to record right before it, and what it will owe. Pure. */

import { findNode } from "../../../../../shared/cluster/cluster.ts";
import { findActingNode } from "../../../../../shared/definition/coordinator.ts";
import type { ActionDefinition } from "../../../../../shared/definition/schema.ts";
import { takesDown } from "../../../plan/checks/stop-checks.ts";
import { isStartAction } from "../../../plan/phases/turns.ts";
import type { DecisionInput, Effect, UnstampedEvent } from "../../base/decision.ts";
import { itemOf } from "../../model/evolve-command.ts";
import { commandId, currentPhase, type Run, type RunPhase } from "../../model/run.ts";
import type { IssuedCommand } from "../../model/run-events.ts";
import { evaluateNode, observedValue, readExpression } from "../../nodes/evaluate-node.ts";
import { listBlockingWork } from "./blocking-work.ts";

export type Issue =
  | { readonly is: "issues"; readonly says: string; readonly events: readonly UnstampedEvent[] }
  /** The command needs an observation first. */
  | { readonly is: "waits"; readonly says: string; readonly probeRequests: readonly Effect[] }
  /** There are no values to run the action for. `events` records the debts that the journal lacks. */
  | { readonly is: "nothing"; readonly says: string; readonly events: readonly UnstampedEvent[] };

export interface Attempt {
  readonly index: number;
  readonly node: string;
  readonly attempt: number;
  readonly item: number;
}

export function issueCommand(run: Run, input: DecisionInput, phase: RunPhase, at: Attempt): Issue {
  const { node, index, attempt } = at;
  const { action } = phase.plan;
  const each = input.definition.actions[action]?.each;
  const next = each ? findNextValue(run, input, phase, at, each) : null;
  if (next && next.is !== "value") return next;
  const value = next?.value;
  const { marks: marked = {}, given: wanted = {} } = input.definition.actions[action] ?? {};
  const marks = readAll(run, input, node, action, marked);
  if (marks.is === "waits") return marks;
  const bound = findNode(run.cluster, Object.values(run.bound)[0]?.node ?? "");
  const given = readAll(run, input, node, action, wanted, bound ? { bearer: { node: bound } } : {}, value);
  if (given.is === "waits") return given;
  const blockingWork = phase.plan.held ? listBlockingWork(run, input, phase, node) : null;
  if (blockingWork?.is === "waiting")
    return {
      is: "waits",
      says: `what runs and may block ${node} is listed first`,
      probeRequests: blockingWork.probeRequests,
    };
  const listedWork = blockingWork?.is === "known" ? blockingWork.holders : [];
  const acting = findActingNode({ ...input, cluster: run.cluster }, node, action).name;
  const issued: UnstampedEvent = {
    type: "command-issued",
    // One node may act for several in a phase.
    id: commandId(run.id, index, acting, action, attempt) + (acting === node ? "" : `-${node}`),
    phase: index,
    node,
    action,
    attempt,
    ...parametersOf(given.values, each && value !== undefined ? { [each.parameter]: value } : {}),
    ...(Object.keys(marks.values).length > 0 ? { marks: marks.values } : {}),
    ...findRestorable(run, input, phase, node),
  };
  const listing: UnstampedEvent[] = phase.plan.held
    ? [{ type: "held-listed", phase: index, node, held: listedWork }]
    : [];
  const about = value === undefined ? "" : ` for ${value}`;
  return {
    is: "issues",
    says: `Running the command${about} on ${acting}${acting === node ? "" : ` for ${node}`}.`,
    events: [...(next?.lost ?? []), ...owing(run, input, node, action, value), ...listing, issued],
  };
}

/**
 * Lists the node's debts that this command may restore as a side effect. A detached node that runs again may rejoin its cluster by itself,
 * and one that a stop finds running may have done so.
 */
function findRestorable(
  { debts }: Run,
  { definition }: DecisionInput,
  { plan }: RunPhase,
  node: string,
): Pick<IssuedCommand, "mayRestore"> {
  const { roll } = definition.procedures;
  const mayRejoin =
    isStartAction(definition, plan.action, plan.until) || (plan.part === "stop" && takesDown(definition, plan));
  if (!roll || !("phases" in roll) || !mayRejoin) return {};
  const causes = roll.phases.flatMap(({ do: action }) => {
    const what = definition.actions[action]?.owes?.what;
    return debts.some((debt) => debt.node === node && debt.what === what && !debt.unconfirmed) ? [[what, action]] : [];
  });
  return causes.length > 0 ? { mayRestore: Object.fromEntries(causes) } : {};
}

interface NextValue {
  readonly is: "value";
  readonly value: string;
  /** Debts that the journal lacks. */
  readonly lost: readonly UnstampedEvent[];
}

/** The first of the step's remaining values that the node still lists. */
function findNextValue(
  run: Run,
  input: DecisionInput,
  phase: RunPhase,
  { node, item }: Attempt,
  { parameter, of }: NonNullable<ActionDefinition["each"]>,
): NextValue | Issue {
  const ahead = phase.values[node]?.slice(item) ?? [];
  const { action, each: planned } = phase.plan;
  const { host } = findActingNode({ ...input, cluster: run.cluster }, node, action);
  const isShort = planned?.[node]?.some((one) => !phase.values[node]?.includes(one));
  // Only the host's heartbeat tells whether this run has switched off what is missing.
  if (isShort && input.definition.actions[action]?.owes && !input.observations.agents.has(host))
    return { is: "waits", says: `waiting for a heartbeat of ${host}`, probeRequests: [] };
  const none = `no ${parameter} to ${action}`;
  if (ahead.length === 0) return { is: "nothing", says: none, events: findLostItems(run, input, phase, node, []) };
  // Since the phase began the node may have gone down: a database there takes no snapshot, however often it is retried.
  const still = readExpression(run, input, node, of);
  if (!still.known)
    return {
      is: "waits",
      says: `reading each ${parameter} on ${node}: ${still.reason}`,
      probeRequests: still.probeRequest ? [still.probeRequest] : [],
    };
  const listed = Array.isArray(still.value) ? still.value.map(String) : ahead;
  const value = ahead.find((one) => listed.includes(one));
  const lost = findLostItems(run, input, phase, node, listed);
  return value === undefined ? { is: "nothing", says: `${none} any more`, events: lost } : { is: "value", value, lost };
}

function parametersOf(given: Readonly<Record<string, unknown>>, each: Readonly<Record<string, string>>) {
  const texts = Object.entries(given).map(([name, value]) => [name, String(value)]);
  const parameters: Record<string, string> = { ...Object.fromEntries(texts), ...each };
  return Object.keys(parameters).length > 0 ? { parameters } : {};
}

type ReadAll =
  | { readonly is: "read"; readonly values: Readonly<Record<string, unknown>> }
  | (Issue & { readonly is: "waits" });

function readAll(
  run: Run,
  input: DecisionInput,
  node: string,
  action: string,
  expressions: Readonly<Record<string, string>>,
  about: Readonly<Record<string, unknown>> = {},
  each?: string,
): ReadAll {
  const values: Record<string, unknown> = {};
  const probeRequests: Effect[] = [];
  const reasons: string[] = [];
  for (const [name, expression] of Object.entries(expressions)) {
    const read = readExpression(run, input, node, expression, run.watermark, about, each);
    if (read.known) values[name] = read.value;
    else {
      reasons.push(read.reason);
      if (read.probeRequest) probeRequests.push(read.probeRequest);
    }
  }
  if (reasons.length === 0) return { is: "read", values };
  return { is: "waits", says: `recording the state of ${node} before ${action}: ${reasons[0]}`, probeRequests };
}

/** Records as a debt what the action will switch off, before it runs. The debt is recorded once, however often the action is retried. */
function owing(run: Run, input: DecisionInput, node: string, action: string, value?: string): UnstampedEvent[] {
  const owes = unrecorded(run, input, node, action, value);
  if (!owes) return [];
  const was = owes.was === undefined ? "" : observedValue(run, input, node, owes.was);
  return [{ type: "debt-owed", node, what: owes.what, was, paidBy: owes.paidBy, unconfirmed: action }];
}

/**
 * Records a debt for something that the plan saw on and that is now off, without a command in the journal. The journal may have lost its
 * end, and the debt with it.
 */
export function owedAlready(run: Run, input: DecisionInput, phase: RunPhase, node: string): UnstampedEvent[] {
  const owes = unrecorded(run, input, node, phase.plan.action);
  const was = phase.plan.wasOn?.[node];
  if (!owes || was === undefined) return [];
  return [{ type: "debt-owed", node, what: owes.what, was, paidBy: owes.paidBy, unconfirmed: phase.plan.action }];
}

/** A debt of a step that has not begun according to the journal, although its host reports having started the command. */
export function findLostDebt(run: Run, input: DecisionInput): UnstampedEvent | undefined {
  return run.phases.flatMap((phase) => [
    // Without a new reading, only a step of which the journal has no command at all is known to lack its debts.
    ...Object.keys(phase.plan.each ?? {}).flatMap((node) =>
      hasCommand(run, phase, node) ? [] : findLostItems(run, input, phase, node, []),
    ),
    ...Object.keys(phase.plan.wasOn ?? {}).flatMap((node) => {
      if ((phase.steps.get(node)?.is ?? "ahead") !== "ahead") return [];
      const acting = findActingNode({ ...input, cluster: run.cluster }, node, phase.plan.action);
      if (acting.name !== node && !mayHaveActedFor(run, input, phase, node)) return [];
      const mayBeOff = () => evaluateNode(run, input, node, phase.plan.until, 0).verdict.holds !== "no";
      const isOwed = wasStarted(run, input, phase, node) || (hostHasClosed(run, input, acting.host) && mayBeOff());
      return isOwed ? owedAlready(run, input, phase, node) : [];
    }),
  ])[0];
}

/**
 * The debts of an action with `each` for values that are no longer `listed`, and of which the journal has no command.
 * A host reports only that it has started the action, so each of them may be its work.
 */
function findLostItems(
  run: Run,
  input: DecisionInput,
  phase: RunPhase,
  node: string,
  listed: readonly string[],
): UnstampedEvent[] {
  const { action, each } = phase.plan;
  if (!input.definition.actions[action]?.owes || (phase.steps.get(node)?.is ?? "ahead") !== "ahead") return [];
  const { host } = findActingNode({ ...input, cluster: run.cluster }, node, action);
  if (!wasStarted(run, input, phase, node) && !hostHasClosed(run, input, host)) return [];
  const values = hasCommand(run, phase, node)
    ? phase.values[node]?.slice(itemOf(phase.steps.get(node)).item)
    : each?.[node];
  return (values ?? []).flatMap((value) => (listed.includes(value) ? [] : owing(run, input, node, action, value)));
}

const hasCommand = ({ issued }: Run, { plan }: RunPhase, node: string): boolean =>
  issued.get(node)?.action === plan.action;

/** Whether the host reports having started the phase's action in this run. */
function wasStarted(run: Run, input: DecisionInput, { plan: { action } }: RunPhase, node: string): boolean {
  return hostHasStarted(run, input, findActingNode({ ...input, cluster: run.cluster }, node, action).name, action);
}

/**
 * Whether the node's host has started the action in this run, according to its agent's heartbeat, which lists the ledger's entries for open
 * runs.
 */
export function hostHasStarted(run: Run, { observations }: DecisionInput, node: string, action: string): boolean {
  const runs = observations.agents.get(findNode(run.cluster, node)?.host ?? "")?.heartbeat.runs ?? [];
  return runs.some(({ cluster, started }) =>
    started.some((one) => `${cluster}.${one.run}` === run.id && one.node === node && one.action === action),
  );
}

/**
 * Whether the host's agent knows the run as ended and has deleted its records. That happens if the run had ended before the journal lost
 * its end.
 */
export function hostHasClosed({ id }: Run, { observations }: DecisionInput, host: string): boolean {
  const runs = observations.agents.get(host)?.heartbeat.runs ?? [];
  return runs.some(
    ({ cluster, newest, started }) => `${cluster}.${newest}` === id && started.every(({ run }) => run !== newest),
  );
}

/**
 * Whether another node's command may have been for this node. A host does not report for which node it acted: it may be the one whose turn
 * it is, or the first one.
 */
function mayHaveActedFor(run: Run, input: DecisionInput, phase: RunPhase, node: string): boolean {
  const first = run.phases.find(({ plan }) => plan.action === phase.plan.action);
  const { holds } = evaluateNode(run, input, node, phase.plan.until, 0).verdict;
  return phase === first || (holds === "unknown" ? phase === currentPhase(run)?.phase : holds === "yes");
}

function unrecorded({ debts }: Run, { definition }: DecisionInput, node: string, action: string, value?: string) {
  const owes = definition.actions[action]?.owes;
  if (!owes) return undefined;
  const what = value === undefined ? owes.what : `${owes.what}: ${value}`;
  return debts.some((debt) => debt.node === node && debt.what === what) ? undefined : { ...owes, what };
}
