/** Applies the requirements of a roll, which are written for one node, to several nodes that stop together. Pure. */
import { type ClusterNode, nodeNamed } from "../../../../shared/cluster/cluster.ts";
import { isEnabled } from "../../../../shared/definition/feature-flags.ts";
import type {
  Definition,
  PhaseDefinition,
  RequirementDefinition,
  SelectorDefinition,
} from "../../../../shared/definition/schema.ts";
import { listNames } from "../../../../shared/document/nearest.ts";
import type { ConditionOnNode } from "../../observations/node-evaluation.ts";
import {
  assume,
  evaluateRequirement,
  isReachedByRun,
  neverHolds,
  type RequirementResult,
} from "../checks/requirement.ts";
import { type ClusterSnapshot, evaluateState, goalOf } from "../node-states.ts";
import { type BoundNodes, select } from "../phases/select.ts";
import type { Refusal } from "../plan-types.ts";

export interface StoppingGroup {
  readonly snapshot: ClusterSnapshot;
  /** The nodes to stop, without those that were seen stopped. */
  readonly going: readonly ClusterNode[];
  /** The nodes on drained hosts. They count as down, whatever their probes show. */
  readonly drained: ReadonlySet<string>;
  /** The names of the nodes in `going` and in `drained`. */
  readonly down: readonly string[];
  readonly boundNodes: BoundNodes;
  /** True if each node has stopped before the next begins to stop. */
  readonly inTurn: boolean;
  /** Caches results by condition and by node that stays up. Several requirements read the same condition, perhaps on thousands of nodes. */
  readonly evaluated: Map<string, Map<string, ConditionOnNode>>;
}

/**
 * Returns a refusal for each requirement that stopping the group would break. If `leaderGoes`, what a phase needs `meanwhile`, such as
 * another leader, is not checked, because it becomes true only after the handover.
 */
export function checkGroupRequirements(
  group: StoppingGroup,
  phases: readonly PhaseDefinition[],
  leaderGoes: boolean,
): Refusal[] {
  const { cluster, definition } = group.snapshot;
  const listGuards = (phase: PhaseDefinition): string[] => [
    ...phase.requires,
    ...phase.enough,
    ...(leaderGoes ? [] : phase.meanwhile),
    ...[phase.before, phase.do].flatMap((name) => {
      const action = definition.actions[name ?? ""];
      return action && isEnabled(definition, action.when, cluster.options) ? action.requires : [];
    }),
  ];
  const refused: Refusal[] = [];
  const guarded = new Set<ClusterNode>();
  const floored = new Set<ClusterNode>();
  for (const [name, requirement] of Object.entries(definition.requirements)) {
    // A floor is a minimum of nodes that must stay up. It counts even if the roll, which stops only one node, does not use it.
    const isFloor = requirement.self === "down";
    const selectors = phases.filter((phase) => listGuards(phase).includes(name)).map(({ on }) => on);
    const nodes = [...selectors, ...(isFloor ? [requirement.of] : [])].flatMap((on) => selectGoing(group, on));
    if (nodes.length === 0 || isReachedByRun(definition, name)) continue;
    for (const node of nodes) (isFloor ? floored : guarded).add(node);
    const result = evaluateForGroup(group, requirement);
    if (result.holds !== "yes") refused.push(refuse(name, requirement, nodes, result));
  }
  const unfloored = group.going.filter((node) => !floored.has(node));
  return [...refused, ...checkMajorities(group, unfloored, guarded)];
}

/**
 * Checks the roles for which the definition declares no minimum of nodes that stay up. Its other requirements vouch for one missing node;
 * beyond that, each role must keep a majority.
 */
function checkMajorities(
  group: StoppingGroup,
  nodes: readonly ClusterNode[],
  guarded: ReadonlySet<ClusterNode>,
): Refusal[] {
  const { cluster, definition } = group.snapshot;
  return [...new Set(nodes.flatMap(({ roles }) => roles))].flatMap((role) => {
    const majority = defineMajority(definition, role);
    const own = selectGoing(group, majority.of);
    const result = evaluateForGroup(group, majority);
    const isVouched =
      cluster.nodes.length > group.down.length &&
      result.members - result.showing.length === 1 &&
      own.every((node) => guarded.has(node));
    return result.holds === "yes" || isVouched ? [] : [refuse("majority", majority, own, result)];
  });
}

const defineMajority = (definition: Definition, role: string): RequirementDefinition => ({
  of: { roles: [role] },
  show: goalOf(definition, "start") ?? "",
  enough: "majority",
  self: "down",
  overridable: true,
  says: `a majority of the ${role} nodes to stay up`,
  passesWhen: "fewer hosts go down, or more nodes are up",
});

/**
 * Returns a refusal for each minimum or majority of running nodes that the later drains of a patch would break. Each drain takes down one
 * node of `drained`, while the nodes in `absent` stay down.
 */
export function checkLaterDrains(
  { cluster, definition }: Pick<ClusterSnapshot, "cluster" | "definition">,
  drained: readonly ClusterNode[],
  absent: readonly ClusterNode[],
): Refusal[] {
  const floors = Object.entries(definition.requirements).filter(([, { self }]) => self === "down");
  const floored = new Set(floors.flatMap(([, { of }]) => select(cluster, of, {})));
  const roles = new Set(absent.flatMap((node) => (floored.has(node) ? [] : node.roles)));
  const majorities = [...roles].map((role) => ["majority", defineMajority(definition, role)] as const);
  return [...floors, ...majorities].flatMap(([rule, requirement]) => {
    const without = select({ ...cluster, nodes: absent }, requirement.of, {}).map(({ name }) => name);
    const own = select({ ...cluster, nodes: drained }, requirement.of, {});
    const question = { cluster, definition, boundNodes: {}, without, relaxed: false, self: own[0]?.name ?? null };
    if (without.length === 0 || own.length === 0 || neverHolds(question, requirement) === null) return [];
    const evidence = `the patch does not bring back ${listNames(without)}`;
    return own.map((node) => refuse(rule, requirement, [node], { evidence }));
  });
}

function evaluateForGroup(group: StoppingGroup, requirement: RequirementDefinition): RequirementResult {
  const { snapshot, drained, down, boundNodes, inTurn } = group;
  const { cluster, definition } = snapshot;
  const { enough, self, show } = requirement;
  const going = new Set(selectGoing(group, requirement.of).map(({ name }) => name));
  const [first = null] = self === "only" ? [] : going;
  const isCount = enough === "majority" || typeof enough === "number";
  const collides = enough === "none" && !inTurn && show === definition.standing?.goingDown;
  // "Every other node" means those outside the group. A count is still taken of all declared nodes.
  const isOut = self === "out" && !isCount && !collides;
  const known = group.evaluated.get(show) ?? new Map<string, ConditionOnNode>();
  group.evaluated.set(show, known);
  const evaluate = (name: string): ConditionOnNode => {
    const earlier = known.get(name);
    if (earlier) return earlier;
    const node = nodeNamed(cluster, name);
    if (!going.has(name)) {
      if (drained.has(name)) return assume(enough === "told" ? "unknown" : "no", `its host ${node.host} is drained`);
      const result = evaluateState(snapshot, node, show);
      known.set(name, result);
      return result;
    }
    if (name !== first && collides) return assume("yes", "goes down at the same time");
    if (name !== first && (isCount || self === "down")) return assume("no");
    return evaluateState({ ...snapshot, down }, node, show);
  };
  const among = self === "only" ? group.going : cluster.nodes;
  const counted = { ...cluster, nodes: isOut ? among.filter(({ name }) => !going.has(name)) : among };
  return evaluateRequirement(
    { cluster: counted, definition, self: first, without: [], relaxed: false, boundNodes, evaluate },
    requirement,
  );
}

const selectGoing = ({ snapshot, going, boundNodes }: StoppingGroup, on: SelectorDefinition): readonly ClusterNode[] =>
  select({ ...snapshot.cluster, nodes: going }, on, boundNodes);

function refuse(
  rule: string,
  { says, passesWhen, overridable }: RequirementDefinition,
  nodes: readonly ClusterNode[],
  { evidence }: Pick<RequirementResult, "evidence">,
): Refusal {
  const names = [...new Set(nodes.map(({ name }) => name))];
  const override = names.length === 1 ? `${rule}:${names[0]}` : rule;
  return {
    rule,
    message: `stopping ${listNames(names)} needs ${says}: ${evidence}`,
    passesWhen,
    override: overridable ? override : null,
  };
}
