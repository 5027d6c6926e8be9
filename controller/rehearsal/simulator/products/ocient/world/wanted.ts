/**
 * Derives from the world's state which processes and ports must exist. The shell creates them.
 */
import type { Wanted } from "../../../hosts.ts";
import type { AnyPort } from "../../../ports.ts";
import type { AnyProcess } from "../../../processes.ts";
import { hasFault, isDead } from "./faults.ts";
import { hasRole, isAlive } from "./scene.ts";
import type { World } from "./state.ts";

export interface WantedProcess extends AnyProcess {
  readonly program: "rolehostd" | "java";
}

/** A SQL node's port, which only accepts connections, or the HTTP port of LAT or of a node. */
export interface WantedPort extends AnyPort {
  readonly serves: "sql" | "lat" | "stats";
}

export function wanted(world: World): Wanted<WantedProcess, WantedPort> {
  const nodes = Object.keys(world.setup.nodes).filter((node) => !isDead(world, node));
  return {
    processes: nodes.flatMap((node) => processesOf(world, node)),
    ports: nodes.flatMap((node) => portsOf(world, node)),
  };
}

export function processesOf(world: World, node: string): WantedProcess[] {
  const host = world.hosts[node];
  if (!host) return [];
  const { rolehostd, lat } = host.units;
  const found: WantedProcess[] = [];
  if (isAlive(world, node))
    found.push({
      key: `${node}/rolehostd/${rolehostd.run}`,
      node,
      program: "rolehostd",
      service: { name: "rolehostd", run: rolehostd.run },
    });
  if (hasFault(world, node, "outside-unit"))
    found.push({ key: `${node}/rolehostd/stray`, node, program: "rolehostd", service: null });
  const run = lat?.run ?? 0;
  if (isAlive(world, node, "lat"))
    found.push({ key: `${node}/lat/${run}`, node, program: "java", service: { name: "lat", run } });
  else if (host.latLingers) found.push({ key: `${node}/lat/${run}/lingers`, node, program: "java", service: null });
  return found;
}

export function portsOf(world: World, node: string): WantedPort[] {
  const { ports } = world.setup;
  const found: WantedPort[] = [];
  if (hasRole(world, node, "sql") && isAlive(world, node)) found.push({ node, port: ports.sql, serves: "sql" });
  if (isAlive(world, node) && !hasFault(world, node, "stats-missing"))
    found.push({ node, port: ports.stats, serves: "stats" });
  if (isAlive(world, node, "lat")) found.push({ node, port: ports.lat, serves: "lat" });
  return found;
}
