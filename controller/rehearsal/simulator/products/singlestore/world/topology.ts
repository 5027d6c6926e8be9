/**
 * Roles of the nodes, and pairs of leaves.
 */
import { memoizeLast } from "../../../../../../shared/memoize-last.ts";
import type { Role, Setup, World } from "./state.ts";

export const nodesWith = (setup: Setup, ...roles: readonly Role[]): string[] =>
  Object.keys(setup.nodes).filter((node) => roles.some((role) => role === setup.nodes[node]?.role));

export const leavesOf = (setup: Setup) => nodesWith(setup, "leaf");
export const aggregatorsOf = (setup: Setup) => nodesWith(setup, "master-aggregator", "child-aggregator");
export const isLeaf = (setup: Setup, node: string) => setup.nodes[node]?.role === "leaf";
export const nodesOn = (setup: Setup, host: string) =>
  Object.keys(setup.nodes).filter((node) => setup.nodes[node]?.host === host);

/** The role in the metadata; the declaration may be outdated. */
export function roleNow(world: World, node: string): "Master" | "Aggregator" | "Leaf" {
  if (isLeaf(world.setup, node)) return "Leaf";
  return world.metadata.master === node ? "Master" : "Aggregator";
}

/** Leaves pair by their position in the two groups; null with a single copy, without a partner, or with spread replicas. */
export function pairOf(setup: Setup, leaf: string): string | null {
  if (setup.fanout === "load_balanced") return null;
  const [first, second] = listGroups(setup);
  return second[first.indexOf(leaf)] ?? first[second.indexOf(leaf)] ?? null;
}

/** The leaves that hold the replicas of this leaf's partitions. */
export function listBackups(setup: Setup, leaf: string): string[] {
  if (setup.fanout === "load_balanced") return listGroups(setup).find((group) => !group.includes(leaf)) ?? [];
  const pair = pairOf(setup, leaf);
  return pair === null ? [] : [pair];
}

export const groupOf = (setup: Setup, leaf: string): number => (listGroups(setup)[0].includes(leaf) ? 1 : 2);

/** The leaves of a host share an availability group, unless there is only one host. Larger hosts are placed first. */
const listGroups = memoizeLast((setup: Setup): [string[], string[]] => {
  const leaves = leavesOf(setup);
  if (setup.redundancy === 1) return [leaves, []];
  const byHost = [...Map.groupBy(leaves, (leaf) => setup.nodes[leaf]?.host).values()];
  const units = byHost.length > 1 ? byHost.toSorted((a, b) => b.length - a.length) : leaves.map((leaf) => [leaf]);
  const groups: [string[], string[]] = [[], []];
  for (const unit of units) groups[groups[0].length <= groups[1].length ? 0 : 1].push(...unit);
  return groups;
});

export const nodeIds = (setup: Setup) => Object.keys(setup.nodes);
/** The small number that SHOW LEAVES and MV_CLUSTER_STATUS print. */
export const numberOf = (setup: Setup, node: string) => nodeIds(setup).indexOf(node) + 1;

export const findLeaf = (setup: Setup, address = "", port = ""): string | null =>
  leavesOf(setup).find((leaf) => setup.nodes[leaf]?.address === address && setup.nodes[leaf].port === Number(port)) ??
  null;
