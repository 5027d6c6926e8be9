/** Presents the members of a run's cluster in the form that the interlock and `walkPlan` need. Pure. */

import { findNode } from "../../../../shared/cluster/cluster.ts";
import type { Definition } from "../../../../shared/definition/schema.ts";
import { memoizeLast } from "../../../../shared/memoize-last.ts";
import { isVerified } from "../../../../shared/wire/step-states.ts";
import type { MemberState, MemberStates } from "../../interlock/interlock.ts";
import { type ClusterOrder, findTier, type Move } from "../../interlock/order.ts";
import { nodeStateNow } from "../../plan/node-states.ts";
import { arrangeCluster, readMemberState } from "../../plan/walk/members.ts";
import { currentObservations } from "../base/current-observations.ts";
import type { DecisionInput } from "../base/decision.ts";
import { isOnDeadHost } from "../model/evolve-host-dead.ts";
import { listBoundNodes, type Run, type RunPhase } from "../model/run.ts";
import { findTurn } from "../model/run-turns.ts";

export const arrangeRun = (run: Run, definition: Definition): ClusterOrder =>
  arrangeOnce(run.cluster, definition, run.bound, run.plan.undeclared);

const arrangeOnce = memoizeLast(
  (cluster: Run["cluster"], definition: Definition, bound: Run["bound"], undeclared: Run["plan"]["undeclared"]) =>
    arrangeCluster({ cluster, definition }, listBoundNodes({ bound }), undeclared),
);

/**
 * Whether a stop or start of the whole cluster has seen the node pass its gate, or a person has overruled that gate. The precondition
 * `achieved` checks that what was seen is still true.
 */
export function hasAchieved({ achieved, manual }: Run, order: ClusterOrder, node: string, move: Move): boolean {
  const gate = findTier(order, node, move)?.gate;
  if (manual?.disagreements.some((one) => one.node === node && one.condition === gate)) return true;
  const reached = achieved.get(node);
  return reached?.part === move && reached.condition === gate;
}

/** Returns the states of the members, read from any recent observation. `phase` is the phase whose command is next. */
export function readMembers(run: Run, input: DecisionInput, phase: RunPhase): MemberStates {
  const { cluster, plan } = run;
  const { definition } = input;
  const order = arrangeRun(run, definition);
  const snapshot = {
    cluster,
    definition,
    readObservation: currentObservations(run, input, 0),
    baseline: plan.baseline,
  };
  const { part } = phase.plan;
  function readState(name: string): MemberState {
    const node = findNode(cluster, name);
    if (!node) return "unknown";
    if (isOnDeadHost(run, name)) return "down";
    if (part !== "roll" && hasAchieved(run, order, name, part)) return part === "stop" ? "down" : "up";
    return readMemberState(snapshot, order, nodeStateNow(snapshot, node));
  }
  const hasHad = (name: string, action: string): boolean =>
    findTurn(run, phase)?.phases.some(
      ({ plan: own, steps }) => own.action === action && isVerified({ state: steps.get(name)?.is ?? "" }),
    ) ?? false;
  // The plan names the members that have left, so `hasLeft` reports none.
  return { readState, hasHad, hasLeft: () => false };
}
