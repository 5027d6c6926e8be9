/** Issues the command of a step, with its values, what to record right before it, and what it will owe. Pure. */

import { findNode } from "../../../../shared/cluster/cluster.ts";
import { findActingNode } from "../../../../shared/definition/coordinator.ts";
import { commandId, currentPhase, type Run, type RunPhase } from "../../model/run.ts";
import type { DecisionInput, Effect, UnstampedEvent } from "../decision.ts";
import { evaluateNode, observedValue, readExpression } from "./evaluate-node.ts";
import { holdersNow } from "./holders.ts";

export type Issue =
  | { readonly is: "issues"; readonly says: string; readonly events: readonly UnstampedEvent[] }
  /** Needs an observation first. */
  | { readonly is: "waits"; readonly says: string; readonly probeRequests: readonly Effect[] }
  /** There are no values to run it for. */
  | { readonly is: "nothing"; readonly says: string };

export interface Attempt {
  readonly index: number;
  readonly node: string;
  readonly attempt: number;
  readonly item: number;
}

export function issueCommand(run: Run, input: DecisionInput, phase: RunPhase, at: Attempt): Issue {
  const { node, index, attempt, item } = at;
  const { action } = phase.plan;
  const values = phase.values[node];
  const each = input.definition.actions[action]?.each;
  const value = values?.[item];
  if (each && value === undefined) return { is: "nothing", says: `no ${each.parameter} to ${action}` };
  // Since the phase began the node may have gone down: a database there takes no snapshot, however often it is retried.
  const still = each ? readExpression(run, input, node, each.of) : null;
  if (each && still && !still.known)
    return {
      is: "waits",
      says: `reading each ${each.parameter} on ${node}: ${still.reason}`,
      probeRequests: still.probeRequest ? [still.probeRequest] : [],
    };
  if (each && still?.known && Array.isArray(still.value) && still.value.length === 0)
    return { is: "nothing", says: `no ${each.parameter} to ${action} any more` };
  const { marks: marked = {}, given: wanted = {} } = input.definition.actions[action] ?? {};
  const marks = readAll(run, input, node, action, marked);
  if (marks.is === "waits") return marks;
  const bound = findNode(run.cluster, Object.values(run.bound)[0]?.node ?? "");
  const given = readAll(run, input, node, action, wanted, bound ? { bearer: { node: bound } } : {});
  if (given.is === "waits") return given;
  const holders = phase.plan.held ? holdersNow(run, input, phase, node) : null;
  if (holders?.is === "waiting")
    return {
      is: "waits",
      says: `what runs and may hold ${node} is listed first`,
      probeRequests: holders.probeRequests,
    };
  const held = holders?.is === "known" ? holders.holders : [];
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
  };
  const listing: UnstampedEvent[] = phase.plan.held ? [{ type: "held-listed", phase: index, node, held }] : [];
  const about = value === undefined ? "" : ` ${value}`;
  return {
    is: "issues",
    says: `Running ${action}${about} on ${acting}${acting === node ? "" : ` for ${node}`}.`,
    events: [...owing(run, input, node, action), ...listing, issued],
  };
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
): ReadAll {
  const values: Record<string, unknown> = {};
  const probeRequests: Effect[] = [];
  const reasons: string[] = [];
  for (const [name, expression] of Object.entries(expressions)) {
    const read = readExpression(run, input, node, expression, run.floor, about);
    if (read.known) values[name] = read.value;
    else {
      reasons.push(read.reason);
      if (read.probeRequest) probeRequests.push(read.probeRequest);
    }
  }
  if (reasons.length === 0) return { is: "read", values };
  return { is: "waits", says: `recording the state of ${node} before ${action}: ${reasons[0]}`, probeRequests };
}

/** Records what the action switches off before it runs. Once, however often it is retried. */
function owing(run: Run, input: DecisionInput, node: string, action: string): UnstampedEvent[] {
  const owes = unrecorded(run, input, node, action);
  if (!owes) return [];
  const was = owes.was === undefined ? "" : observedValue(run, input, node, owes.was);
  return [{ type: "debt-owed", node, what: owes.what, was, paidBy: owes.paidBy }];
}

/**
 * Planned as on, observed as off, and no command in the journal: the journal may have lost its end, and the debt with
 * it.
 */
export function owedAlready(run: Run, input: DecisionInput, phase: RunPhase, node: string): UnstampedEvent[] {
  const owes = unrecorded(run, input, node, phase.plan.action);
  const was = phase.plan.wasOn?.[node];
  return owes && was !== undefined ? [{ type: "debt-owed", node, what: owes.what, was, paidBy: owes.paidBy }] : [];
}

/** A debt of a step that has not begun according to the journal, although its host reports having started the command. */
export function findLostDebt(run: Run, input: DecisionInput): UnstampedEvent | undefined {
  for (const phase of run.phases) {
    for (const node of Object.keys(phase.plan.wasOn ?? {})) {
      if ((phase.steps.get(node)?.is ?? "ahead") !== "ahead") continue;
      const acting = findActingNode({ ...input, cluster: run.cluster }, node, phase.plan.action);
      if (acting.name !== node && !mayHaveActedFor(run, input, phase, node)) continue;
      const wasStarted = hostHasStarted(run, input, acting.name, phase.plan.action);
      const [debt] = wasStarted ? owedAlready(run, input, phase, node) : [];
      if (debt) return debt;
    }
  }
  return undefined;
}

/** By its agent's heartbeat, which lists what the ledger holds of open runs. */
export function hostHasStarted(run: Run, { observations }: DecisionInput, node: string, action: string): boolean {
  const runs = observations.agents.get(findNode(run.cluster, node)?.host ?? "")?.heartbeat.runs ?? [];
  return runs.some(({ cluster, started }) =>
    started.some((one) => `${cluster}.${one.run}` === run.id && one.node === node && one.action === action),
  );
}

/** A host does not report for whom it acted. It may be the node whose turn it is, or the first one. */
function mayHaveActedFor(run: Run, input: DecisionInput, phase: RunPhase, node: string): boolean {
  const first = run.phases.find(({ plan }) => plan.action === phase.plan.action);
  const { holds } = evaluateNode(run, input, node, phase.plan.until, 0).verdict;
  return phase === first || (holds === "unknown" ? phase === currentPhase(run)?.phase : holds === "yes");
}

function unrecorded({ debts }: Run, { definition }: DecisionInput, node: string, action: string) {
  const owes = definition.actions[action]?.owes;
  return owes && debts.some((debt) => debt.node === node && debt.what === owes.what) ? undefined : owes;
}
