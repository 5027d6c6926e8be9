/**
 * The database system identifier: 19 digits, generated when a database is initialised.
 */
import { chance } from "../../../world/chance.ts";
import { clusterHasFault, hasFault } from "./faults.ts";
import type { World } from "./state.ts";

/** The cluster's identifier. With the fault other-system-id, the database was initialised again and every copy recreated from it. */
export function systemIdOf(world: World): string {
  return clusterHasFault(world, "other-system-id") ? drawn(world, "anew") : world.store.systemId;
}

/** The identifier in the node's control file. */
export function systemIdOnDisk(world: World, node: string): string {
  return hasFault(world, node, "volume-foreign") ? drawn(world, `on ${node}`) : systemIdOf(world);
}

/** The identifier that postgres_nodes shows on the node. */
export function systemIdShownBy(world: World, node: string): string {
  return hasFault(world, node, "disagree-system-id") ? drawn(world, `of ${node}`) : systemIdOf(world);
}

/** Its first digits differ from those of the world's own id, so the two are never equal. */
const drawn = ({ setup }: World, key: string) =>
  `73355110${Math.floor(chance(setup.seed, "system id", key) * 9e10 + 1e10)}`;
