/** How many nodes of a group meet a requirement, and how many of them are spare. Pure. */

import { nodeNamed } from "../../shared/cluster/cluster.ts";
import type { Definition, RequirementDefinition } from "../../shared/definition/schema.ts";
import type { QuorumInput } from "../../shared/wire/generated/muster/controller/v1/Quorum.ts";
import { describeSpare, nameQuorum } from "../../shared/wire/spare-nodes.ts";
import { evaluateRequirement, type RequirementResult } from "../cluster/plan/checks/requirement.ts";
import { takesDown } from "../cluster/plan/checks/stop-checks.ts";
import { evaluateTolerance } from "../cluster/plan/checks/tolerance.ts";
import { type ClusterSnapshot, evaluateState } from "../cluster/plan/node-states.ts";
import { bindingOf, select } from "../cluster/plan/phases/select.ts";
import type { ClusterRecord, PlannedNode } from "../cluster/plan/plan-types.ts";
import { listUnfinished } from "../cluster/plan/unfinished/unfinished.ts";
import { currentPhase, type Run } from "../cluster/run/model/run.ts";

export const listDrainedNodes = ({ cluster }: ClusterSnapshot, clusterRecord: ClusterRecord): string[] =>
  listUnfinished({ cluster, clusterRecord }, { kind: "drain" }).flatMap(({ nodes }) => nodes);

/** Lists the nodes whose stop command has begun in the current phase. Such a node may still be seen up. */
export function listStoppingNodes({
  run,
  definition,
}: {
  readonly run: Run;
  readonly definition: Definition;
}): string[] {
  const phase = currentPhase(run)?.phase;
  if (!phase || !takesDown(definition, phase.plan)) return [];
  return [...phase.steps].flatMap(([node, { is }]) => (is === "open" || is === "ended" ? node : []));
}

/** Describes each quorum for the status: "admins 3/3, 1 spare", "admins 1/3 of 2 needed", or "admins 1/3 ?" if a node is unknown. */
export function describeQuorums(snapshot: ClusterSnapshot, clusterRecord: ClusterRecord): string[] {
  return Object.values(snapshot.definition.requirements).flatMap((requirement) => {
    if (requirement.status === undefined) return [];
    const { showing, unseen, members, needed } = countNodes(
      snapshot,
      listDrainedNodes(snapshot, clusterRecord),
      requirement,
    );
    const count = `${requirement.status} ${showing.length}/${members}`;
    const spare = showing.length - (needed ?? 0);
    if (needed === null || spare >= 0) return [needed === null ? count : `${count}, ${spare} spare`];
    return [unseen.length > 0 ? `${count} ?` : `${count} of ${needed} needed`];
  });
}

/**
 * The majorities and parities that Muster keeps when it stops a node. A minimum such as "another leaf is online" is not among
 * them: it does not mean that all leaves but one may fail. `leaving`: nodes that count as down although they may still be up.
 */
export function listQuorums(snapshot: ClusterSnapshot, leaving: readonly string[]): QuorumInput[] {
  const { requirements, roles } = snapshot.definition;
  const present = new Set(snapshot.cluster.nodes.flatMap((node) => node.roles));
  return Object.values(requirements).flatMap((requirement) => {
    const { of, self, enough, lessBy = "" } = requirement;
    if (self !== "down" || bindingOf(of) !== null || (enough !== "majority" && lessBy === "")) return [];
    const { showing, unseen, members, needed } = countNodes(snapshot, leaving, requirement);
    if (members === 0 || needed === null) return [];
    const counted = of === "all" ? [] : (of.roles ?? []).filter((role) => present.has(role));
    const titles = counted.map((role) => roles[role]?.title ?? role);
    return { roles: titles, option: lessBy, members, healthy: showing.length, unknown: unseen.length, needed };
  });
}

/** Lists the definition's own counts of spare nodes, for what no majority or parity describes. `nodes` has each node's present state. */
export function listTolerances(
  snapshot: ClusterSnapshot,
  leaving: readonly string[],
  nodes: readonly PlannedNode[],
): QuorumInput[] {
  const states = new Map(nodes.map(({ node, isNow }) => [node, isNow]));
  for (const node of leaving) states.set(node, "moving");
  const down = [...states].flatMap(([node, state]) => (state === "up" ? [] : node));
  return Object.values(snapshot.definition.tolerances ?? {}).flatMap((tolerance) => {
    const members = select(snapshot.cluster, tolerance.of, {});
    if (members.length === 0) return [];
    const { up = [], unknown = [] } = Object.groupBy(members, ({ name }) => states.get(name) ?? "unknown");
    const { spare, whyUnknown } = {
      spare: -1,
      whyUnknown: "",
      ...evaluateTolerance({ ...snapshot, down }, tolerance, up),
    };
    const counts = { members: members.length, healthy: up.length, unknown: unknown.length, needed: up.length - spare };
    return { title: tolerance.title, note: tolerance.note ?? "", whyUnknown, ...counts };
  });
}

/** Describes, for a pause, how many more nodes the cluster can lose. Groups with a node to spare are named only if all groups have one. */
export function describeMargin(
  snapshot: ClusterSnapshot,
  leaving: readonly string[],
  nodes: readonly PlannedNode[],
): string {
  const up = nodes.filter(({ isNow }) => isNow === "up").length;
  const count = `${up} of ${nodes.length} nodes are seen up`;
  if (up === 0) return "No node is seen up";
  const groups = [...listQuorums(snapshot, leaving), ...listTolerances(snapshot, leaving, nodes)].map((quorum) => {
    const known = { title: "", roles: [], option: "", healthy: 0, unknown: 0, needed: 0, ...quorum };
    return { name: nameQuorum(known), ...describeSpare(known) };
  });
  const tight = groups.filter(({ tone }) => tone !== "good");
  const margins = [...Map.groupBy(tight.length > 0 ? tight : groups, ({ sentence }) => sentence)].map(
    ([sentence, same]) => `${sentence} (${[...new Set(same.map(({ name }) => name))].join(", ")})`,
  );
  return [count, ...margins].join(". ");
}

function countNodes(
  snapshot: ClusterSnapshot,
  down: readonly string[],
  requirement: RequirementDefinition,
): RequirementResult {
  const { cluster, definition } = snapshot;
  const question = {
    cluster,
    definition,
    self: null,
    without: [],
    down,
    relaxed: false,
    boundNodes: {},
    evaluate: (name: string, condition: string) => evaluateState(snapshot, nodeNamed(cluster, name), condition),
  };
  return evaluateRequirement(question, requirement);
}
