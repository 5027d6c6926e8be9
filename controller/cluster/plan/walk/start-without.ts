/** Lists the interlock's objections to a start that leaves some nodes out, for callers that need them before there is a plan. Pure. */

import type { Definition } from "../../../../shared/definition/schema.ts";
import { evaluateMove, type MemberState, type Verdict } from "../../interlock/interlock.ts";
import type { PlannedNode } from "../plan-types.ts";
import type { RecordedCluster } from "../unfinished/unfinished.ts";
import { arrangeCluster, hasLeftCluster } from "./members.ts";

interface KnownCluster extends RecordedCluster {
  readonly definition: Definition;
  readonly nodes: readonly PlannedNode[];
}

export function evaluateStartWithout(known: KnownCluster, without: readonly string[]): Verdict[] {
  if (without.length === 0) return [];
  const order = arrangeCluster(known);
  const up = new Set(known.nodes.flatMap(({ node, isNow }) => (isNow === "up" ? node : [])));
  const states = {
    readState: (name: string): MemberState => (up.has(name) ? "up" : "down"),
    hasLeft: (name: string): boolean => hasLeftCluster(known, order, name),
    hasHad: (): boolean => false,
  };
  const due = order.tiers.start
    .flatMap(({ members }) => members)
    .filter(({ name }) => !without.includes(name) && !up.has(name));
  return due.flatMap(({ name }) => {
    const verdicts = evaluateMove(order, states, name, "start");
    up.add(name);
    return verdicts;
  });
}
