/**
 * The walk of a plan: simulates its phases on the states of the members, asks the interlock before each stop or start of a node, and finds
 * the first step that cannot pass. Pure.
 */

import type { Cluster } from "../../../../shared/cluster/cluster.ts";
import { goalOf } from "../../../../shared/definition/goals.ts";
import { evaluateMove, type MemberState, type MemberStates, type Verdict } from "../../interlock/interlock.ts";
import { type ClusterOrder, findMove } from "../../interlock/order.ts";
import type { PlannedPhase } from "../plan-types.ts";
import { bringsUp, type DeadEnd, findUnmetNeed, findUnmetRequirement, type Scene } from "./dead-ends.ts";

export interface WalkStart {
  readonly cluster: Cluster;
  readonly order: ClusterOrder;
  readonly states: MemberStates;
  /** Nodes that will not help a gate to open, although they are not seen down. */
  readonly presumedDown: ReadonlySet<string>;
  /** Drained nodes. A requirement for a minimum of nodes counts them as down even while they run. */
  readonly drained: readonly string[];
  /** Nodes that are left out or skipped. */
  readonly waived: readonly string[];
  /** The nodes of a drain or a return. None of them waits for another. */
  readonly together?: ReadonlySet<string>;
  /** Lists the nodes that come back together with this one because they share its host, whenever their own turns are. */
  readonly listHostmates?: (node: string) => readonly string[];
  /** Whether the requirement is evaluated elsewhere, or a person has waived it. */
  readonly isSettled: (requirement: string, phase: PlannedPhase) => boolean;
}

export interface Walk {
  /** The interlock's objections: only the first one for each kind of move, risk and member that is in the way. */
  readonly verdicts: readonly Verdict[];
  readonly deadEnd: DeadEnd | undefined;
}

export function walkPlan(start: WalkStart, phases: readonly PlannedPhase[]): Walk {
  const { cluster, order } = start;
  const { definition } = order;
  const played = new Map<string, MemberState>();
  const had = new Map<string, readonly string[]>();
  const down = new Set(
    cluster.nodes.flatMap(({ name }) =>
      start.presumedDown.has(name) || start.states.readState(name) === "down" ? name : [],
    ),
  );
  const states: MemberStates = {
    readState: (name) => played.get(name) ?? start.states.readState(name),
    hasLeft: (name) => !played.has(name) && start.states.hasLeft(name),
    hasHad: (name, action) => had.get(name)?.includes(action) ?? start.states.hasHad(name, action),
  };
  const verdicts = new Map<string, Verdict>();

  function playCommand(node: string, phase: PlannedPhase): void {
    const move = findMove(order, node, phase.action, phase.until);
    for (const verdict of move && phase.nodes.includes(node) ? evaluateMove(order, states, node, move) : []) {
      const key = `${verdict.move} ${verdict.risk.name} ${verdict.by}`;
      if (!verdicts.has(key)) verdicts.set(key, verdict);
    }
    const isBack = bringsUp(definition, phase);
    had.set(node, isBack ? [] : [...(had.get(node) ?? []), phase.action]);
    // A server may run before it joins its cluster.
    if (isBack) bringUp(node, move === "start" || phase.until === goalOf(definition, "start") ? "up" : "running");
    else if (move === "stop") {
      played.set(node, "down");
      down.add(node);
    }
  }

  function bringUp(node: string, state: MemberState): void {
    played.set(node, state);
    for (const name of [node, ...(start.listHostmates?.(node) ?? [])]) down.delete(name);
  }

  const describeScene = (): Scene => ({
    ...start,
    down: start.together?.size ? new Set([...down].filter((name) => !start.together?.has(name))) : down,
  });
  let deadEnd: DeadEnd | undefined;
  for (const phase of phases) {
    deadEnd ??= findUnmetRequirement(describeScene(), phase, phase.requires ?? []);
    if (phase.kind === "action") for (const node of [...phase.already, ...phase.nodes]) playCommand(node, phase);
    deadEnd ??=
      findUnmetNeed(describeScene(), phase) ?? findUnmetRequirement(describeScene(), phase, phase.enough ?? []);
  }
  return { verdicts: [...verdicts.values()], deadEnd };
}
