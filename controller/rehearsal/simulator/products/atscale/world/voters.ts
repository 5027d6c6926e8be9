/**
 * Consul's voters, on a site where they change. Consul 1.8.7 behaves like this in the lab. Every change needs a majority of the voters so
 * far, and they are kept on disk: the next start needs those that remained last.
 */
import { clusterHasFault, hasFault } from "./faults.ts";
import { isRunning } from "./scene.ts";
import type { World } from "./state.ts";
import { nodesWith, postgresNodes } from "./topology.ts";

export const listServers = (world: World): string[] => [
  ...new Set([...nodesWith(world, "coordinator", "engine"), ...postgresNodes(world)]),
];

/** Whether the node's own part of Consul runs; without it, Patroni and its tools there reach nothing. */
export function reachesStore(world: World, node: string): boolean {
  return isRunning(world, node, "service_registry") && !hasFault(world, node, "store-down");
}

export const hasMajority = (world: World, voters: readonly string[]): boolean =>
  voters.filter((node) => reachesStore(world, node)).length * 2 > voters.length;

/** Follows the faults that make voters change. A cluster that is down already was stopped in the vendor's order. */
export function trackVoters(world: World): void {
  const { store } = world;
  const leaves = clusterHasFault(world, "consul-leaves");
  if (!leaves && !clusterHasFault(world, "consul-drops-voters")) store.voters = null;
  else if (store.quorumLostMs === null) store.voters ??= listServers(world);
  else store.voters ??= [...new Set([...nodesWith(world, "coordinator"), ...(leaves ? [] : [store.lastLeader])])];
}

/** Autopilot removes the servers that have failed, and gives a vote to those that have returned. */
export function reviewVoters(world: World): void {
  const { store } = world;
  if (store.voters && hasMajority(world, store.voters))
    store.voters = listServers(world).filter((node) => reachesStore(world, node));
}

/** Call this while the server still runs. The last voter keeps its vote. */
export function leaveVoters(world: World, node: string): void {
  const { store } = world;
  if (
    hasFault(world, node, "consul-leaves") &&
    store.voters &&
    store.voters.length > 1 &&
    hasMajority(world, store.voters)
  )
    store.voters = store.voters.filter((voter) => voter !== node);
}
