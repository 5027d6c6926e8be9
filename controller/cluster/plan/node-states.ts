/**
 * Determines each node's state from the goals of the definition's own actions: up, stopped, moving, partial or unknown.
 */
import { type Cluster, type ClusterNode, findNode } from "../../../shared/cluster/cluster.ts";
import { evaluate } from "../../../shared/definition/conditions/expression.ts";
import { findProbedNode } from "../../../shared/definition/coordinator.ts";
import { findFirstAction, goalOf } from "../../../shared/definition/goals.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import type { Baseline } from "../observations/condition-input.ts";
import { type ConditionOnNode, evaluateOnNode, nodeScope } from "../observations/node-evaluation.ts";
import type { ObservationReader } from "../observations/observation-reader.ts";
import type { Debt } from "./debt.ts";
import type { Part, PlannedNode } from "./plan-types.ts";
import { listReadableProbes, probesOn } from "./required-probes.ts";

export { goalOf };

export interface ClusterSnapshot {
  /** A canary that is not up now, but will be running again when the phases begin. Copied from the plan's request. */
  readonly restartedFirst?: string | undefined;
  readonly cluster: Cluster;
  readonly definition: Definition;
  readonly readObservation: ObservationReader;
  /** For captures: a probe that was not recorded drops its clauses instead of making everything unknown. */
  readonly forgiving?: boolean;
  /** The names of the nodes that count as down. Expressions read this as `node.down`. */
  readonly down?: readonly string[];
  /** Baselines by node. */
  readonly baseline: Readonly<Record<string, Baseline>>;
}

export const nodeStateNow = (snapshot: ClusterSnapshot, node: ClusterNode): PlannedNode =>
  checkNode(snapshot, node).state;

/** A node's state for the purpose of stopping it. A node that is seen not to be stopped is `partial`, even if its health is unknown. */
export function readStateForStop(snapshot: ClusterSnapshot, node: ClusterNode): PlannedNode["isNow"] {
  const { isNow } = nodeStateNow(snapshot, node);
  if (isNow !== "unknown") return isNow;
  return isSeenFalse(evaluateState(snapshot, node, goalOf(snapshot.definition, "stop"))) ? "partial" : "unknown";
}

/** Determines a node's state. `by` names the condition from which the state's evidence and age come. */
export function checkNode(
  snapshot: ClusterSnapshot,
  node: ClusterNode,
): { readonly state: PlannedNode; readonly by: string | null } {
  const goals = { up: goalOf(snapshot.definition, "start"), stopped: goalOf(snapshot.definition, "stop") };
  const about = (isNow: PlannedNode["isNow"], goal: keyof typeof goals, { verdict, ageMs }: ConditionOnNode) => {
    const evidence = verdict.evidence.join(", ");
    return { state: { node: node.name, host: node.host, roles: node.roles, isNow, evidence, ageMs }, by: goals[goal] };
  };
  const up = evaluateState(snapshot, node, goals.up);
  if (up.verdict.holds === "yes") return about("up", "up", up);
  const stopped = evaluateState(snapshot, node, goals.stopped);
  if (stopped.verdict.holds === "yes") return about("stopped", "stopped", stopped);
  if (movingDown(snapshot, node)) return about("moving", "stopped", stopped);
  if (movingUp(snapshot, node)) return about("moving", "up", up);
  // "partial" needs both to be false. If either is unknown, so is the state.
  if (up.verdict.holds === "unknown") return about("unknown", "up", up);
  if (stopped.verdict.holds === "unknown") return about("unknown", "stopped", stopped);
  return about("partial", "up", up);
}

export function evaluateState(snapshot: ClusterSnapshot, node: ClusterNode, condition: string | null): ConditionOnNode {
  const definition = condition === null ? null : snapshot.definition.conditions[condition];
  if (!definition) return noCondition;
  const probes = probesOn(snapshot.definition, node, definition);
  const { cluster, readObservation, forgiving = false, down } = snapshot;
  const baseline = snapshot.baseline[node.name] ?? NO_BASELINE;
  // Runs for thousands of nodes, where a spread is slow.
  const input = { cluster, definition: snapshot.definition, readObservation, forgiving, down, node, baseline };
  return evaluateOnNode(input, definition, probes);
}

/** Whether the condition was evaluated and found false, for now or for good. */
export const isSeenFalse = ({ verdict }: ConditionOnNode): boolean =>
  verdict.holds === "no" || verdict.holds === "hopeless";

const NO_BASELINE: Baseline = {};

const noCondition: ConditionOnNode = {
  verdict: { holds: "unknown", evidence: ["there is no condition for it"] },
  movement: { progress: null, untold: null, still: [], flap: null },
  readingIds: "",
  ageMs: null,
};

/** Evaluates an expression on a node's current readings. Null if the result is unknown. */
export function readNow(snapshot: ClusterSnapshot, name: string, expression: string): unknown {
  const node = findNode(snapshot.cluster, name);
  if (!node) return null;
  const readings = listReadableProbes(snapshot.definition, node).map((probe) => ({
    probe,
    reading: snapshot.readObservation(findProbedNode(snapshot, name, probe), probe),
  }));
  const result = evaluate(
    expression,
    nodeScope({ ...snapshot, node, baseline: snapshot.baseline[name] ?? {} }, readings),
  );
  return result.known ? result.value : null;
}

const movingUp = (snapshot: ClusterSnapshot, node: ClusterNode) => moving(snapshot, node, "start");
const movingDown = (snapshot: ClusterSnapshot, node: ClusterNode) => moving(snapshot, node, "stop");

/** Whether the node is observed moving towards the goal of that part. */
export function moving(snapshot: ClusterSnapshot, node: ClusterNode, part: Part): boolean {
  const { standing: shown } = snapshot.definition;
  const underway = shown
    ? part === "stop"
      ? shown.goingDown
      : shown.goingUp
    : findFirstAction(snapshot.definition, part)?.underway;
  return underway !== undefined && evaluateState(snapshot, node, underway).verdict.holds === "yes";
}

// One word for the state of a whole cluster.

export type ClusterState = "up" | "stopped" | "partial" | "starting" | "stopping" | "rolling" | "unknown";

/**
 * Sums up the nodes' states, claiming only what is true whatever state the unknown nodes are in. `up` and `stopped` need every node
 * observed so; `partial` needs one node observed as not up and one as not stopped. Everything else is unknown.
 */
export function clusterState(nodes: readonly Pick<PlannedNode, "isNow">[]): ClusterState {
  const seen = nodes.filter((node) => node.isNow !== "unknown");
  const notUp = seen.some((node) => node.isNow !== "up");
  const notStopped = seen.some((node) => node.isNow !== "stopped");
  if (notUp && notStopped) return "partial";
  if (seen.length < nodes.length || seen.length === 0) return "unknown";
  return notUp ? "stopped" : "up";
}

// Names a condition for people, such as "LAT on l-1" and "stopped". The condition's own name is only for definitions and journals.

interface SpokenState {
  readonly what: string;
  readonly state: string;
}

export function spokenState(definition: Definition, node: string, condition: string | null): SpokenState {
  if (condition === null) return { what: node, state: "ready" };
  const { of, state = condition } = definition.conditions[condition] ?? {};
  return { what: of === undefined ? node : `${of} on ${node}`, state };
}

/** Whether what a run has switched off is seen on again, as after a person's command. The record of the debt stays until a run pays it. */
export function isSeenRestored(snapshot: ClusterSnapshot, debt: Debt): boolean {
  const node = findNode(snapshot.cluster, debt.node);
  const goal = findOwedGoal(snapshot.definition, debt.what);
  if (!node || !goal || !isSeenFalse(evaluateState(snapshot, node, goal))) return false;
  return evaluateState(snapshot, node, debt.paidBy).verdict.holds === "yes";
}

/** Finds the goal of the action that causes the debt `what`. Undefined for a debt of one value of `each`, which only a run can evaluate. */
const findOwedGoal = (definition: Definition, what: string): string | undefined =>
  Object.values(definition.actions).find(({ owes }) => owes?.what === what)?.goal;

type OwedState = Pick<Debt, "what" | "proxy">;

/** Names the state that the action behind a debt has brought about, such as "detached" or "autostart off". */
export function nameOwedState(definition: Definition, { what, proxy }: OwedState): string {
  if (proxy) return `drained in ${proxy.name} (${proxy.server})`;
  const goal = findOwedGoal(definition, what);
  if (!goal) return `${what.replace(": ", " ")} switched off`;
  const { of, state = goal } = definition.conditions[goal] ?? {};
  return of === undefined ? state : `${of} ${state}`;
}

/** The same, to follow "leaves the node": "detached", or "with LAT stopped". */
export function describeOwedState(definition: Definition, debt: OwedState): string {
  const goal = findOwedGoal(definition, debt.what);
  const isOfNode = debt.proxy || (goal && definition.conditions[goal]?.of === undefined);
  return `${isOfNode ? "" : "with "}${nameOwedState(definition, debt)}`;
}
