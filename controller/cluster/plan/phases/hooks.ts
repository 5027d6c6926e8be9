/**
 * Adds the hooks of an action before and after its phase. All phases of a definition go through here, so no procedure
 * can miss them. In a serial phase, one node completes all steps before the next. In a parallel phase, each hook is a
 * phase of its own over all nodes.
 */
import { isEnabled } from "../../../../shared/definition/feature-flags.ts";
import type { PhaseDefinition } from "../../../../shared/definition/schema.ts";
import type { ClusterSnapshot } from "../node-states.ts";
import type { Part, PlannedPhase, PlanRequest } from "../plan-types.ts";
import { buildPhase, goalOf, showsGoal } from "./build-phase.ts";
import { findHookKind } from "./written-kind.ts";

/** The nodes of a phase. */
export interface Over {
  readonly part: Part;
  readonly nodes: readonly string[];
  /** Nodes that already meet its goal. */
  readonly already: readonly string[];
}

/** Builds a phase and the phases of its hooks. `first` is true if the phase starts from the current state. */
export function phasesWithHooks(
  snapshot: ClusterSnapshot,
  probing: PlanRequest["probing"],
  phase: PhaseDefinition,
  over: Over,
  first: boolean,
): PlannedPhase[] {
  const whole = wholePhase(snapshot, phase, over);
  const before = enabled(snapshot, phase.before);
  const after = enabled(snapshot, phase.after);
  if (before === null && after === null) return [whole];
  if (whole.mode === "serial") return nodeByNode(snapshot, phase, whole, before, after);
  const needed = before !== null && probing === "none" && isForSome(snapshot.definition, before) ? null : before;
  const last = together(snapshot, afterwards(phase), whole, after, [...whole.nodes, ...whole.already], false);
  if (needed !== null && snapshot.definition.actions[needed]?.alone)
    return [...oneByOne(snapshot, phase, whole, needed, first), ...last];
  const acting = before !== null && needed === null ? { ...whole, ifNeeded: before } : whole;
  const following = last.map((hook) => ({ ...hook, follows: true }));
  return [...together(snapshot, phase, whole, needed, whole.nodes, first), acting, ...following];
}

/** The steps of one node, for procedures that go node by node. */
export function phasesOn(snapshot: ClusterSnapshot, phase: PhaseDefinition, over: Over): PlannedPhase[] {
  const whole = wholePhase(snapshot, { ...phase, mode: "serial" }, over);
  return nodeByNode(snapshot, phase, whole, enabled(snapshot, phase.before), enabled(snapshot, phase.after));
}

/**
 * Whether only some nodes need the hook. Files alone do not show which, so a plan made from them names the hook in a warning. An action
 * that switches something off is needed on every node that is up, and one without a goal always runs.
 */
const isForSome = ({ actions }: ClusterSnapshot["definition"], action: string) =>
  actions[action]?.goal !== undefined && actions[action].owes === undefined;

/** The phase as its `after` hook sees it. By then the debt that selected the phase's nodes is paid, but the hook applies to all of them. */
const afterwards = (phase: PhaseDefinition): PhaseDefinition => ({ ...phase, owing: undefined });

const wholePhase = (snapshot: ClusterSnapshot, phase: PhaseDefinition, { part, nodes, already }: Over) =>
  buildPhase(snapshot, phase, part, nodes, already, goalOf(snapshot.definition, phase));

/**
 * Builds a parallel phase whose `before` hook must not run on two nodes at once. Nodes that already meet the hook's goal go in parallel,
 * and the others one by one.
 */
function oneByOne(
  snapshot: ClusterSnapshot,
  phase: PhaseDefinition,
  whole: PlannedPhase,
  before: string,
  first: boolean,
): PlannedPhase[] {
  const goal = snapshot.definition.actions[before]?.goal ?? null;
  const needing = whole.nodes.filter((name) => !first || !showsGoal(snapshot, name, goal));
  const rest = { ...whole, nodes: whole.nodes.filter((name) => !needing.includes(name)) };
  const alone = { ...whole, mode: "serial", staggerMs: 0, nodes: needing, already: [] } as const;
  return [
    ...(rest.nodes.length + rest.already.length > 0 ? [rest] : []),
    ...nodeByNode(snapshot, phase, alone, before, null),
  ];
}

function nodeByNode(
  snapshot: ClusterSnapshot,
  phase: PhaseDefinition,
  whole: PlannedPhase,
  before: string | null,
  after: string | null,
): PlannedPhase[] {
  const nodes = [...whole.nodes, ...whole.already];
  return nodes.flatMap((node) => [
    // A node that already meets the goal needs no hook before it. What comes after may still be owed.
    ...(before !== null && whole.nodes.includes(node) ? [hookPhase(snapshot, phase, whole, before, [node], [])] : []),
    {
      ...whole,
      name: `${whole.name}, ${node}`,
      nodes: whole.nodes.filter((name) => name === node),
      already: whole.already.filter((name) => name === node),
    },
    ...(after === null ? [] : [hookPhase(snapshot, afterwards(phase), whole, after, [node], [])]),
  ]);
}

/** Builds one phase of a hook for all nodes. Empty if there is no hook, or if `seen` is true and every node already meets its goal. */
function together(
  snapshot: ClusterSnapshot,
  phase: PhaseDefinition,
  whole: PlannedPhase,
  action: string | null,
  nodes: readonly string[],
  seen: boolean,
): PlannedPhase[] {
  if (action === null) return [];
  const goal = snapshot.definition.actions[action]?.goal ?? null;
  const already = seen ? nodes.filter((name) => showsGoal(snapshot, name, goal)) : [];
  const acting = nodes.filter((name) => !already.includes(name));
  return acting.length === 0 ? [] : [hookPhase(snapshot, phase, whole, action, acting, already)];
}

function hookPhase(
  snapshot: ClusterSnapshot,
  phase: PhaseDefinition,
  whole: PlannedPhase,
  action: string,
  nodes: readonly string[],
  already: readonly string[],
): PlannedPhase {
  const own: PhaseDefinition = {
    ...phase,
    do: action,
    until: undefined,
    remembers: undefined,
    enough: [],
    withinSeconds: undefined,
    held: undefined,
    mode: snapshot.definition.actions[action]?.alone ? "serial" : whole.mode,
  };
  const goal = snapshot.definition.actions[action]?.goal ?? null;
  const { kind, ...hook } = buildPhase(snapshot, own, whole.part, nodes, already, goal);
  const alone = whole.mode === "serial" && nodes[0] !== undefined ? `, ${nodes[0]}` : "";
  return {
    ...hook,
    name: `${whole.name}${alone}: ${snapshot.definition.actions[action]?.title ?? action}`,
    kind: findHookKind(kind),
  };
}

/** Returns the action's name, or null if there is no action or its option is off. */
function enabled({ definition, cluster }: ClusterSnapshot, action: string | undefined): string | null {
  if (action === undefined) return null;
  return isEnabled(definition, definition.actions[action]?.when, cluster.options) ? action : null;
}
