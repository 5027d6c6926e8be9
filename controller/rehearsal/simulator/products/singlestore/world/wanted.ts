/**
 * Derives from the world's state which processes and ports must exist. The shell creates them.
 */
import type { Wanted } from "../../../hosts.ts";
import type { AnyPort } from "../../../ports.ts";
import type { AnyProcess } from "../../../processes.ts";
import { hasFault } from "./faults.ts";
import { nodeOf } from "./scene.ts";
import type { World } from "./state.ts";
import type { Program } from "./step.ts";
import { nodeIds } from "./topology.ts";

export interface WantedProcess extends AnyProcess {
  readonly program: Program;
  readonly service: { readonly name: Program; readonly run: number };
}

/** `sql` speaks the MySQL protocol; `silent` accepts connections but sends nothing. */
export interface WantedPort extends AnyPort {
  readonly serves: "sql" | "silent";
}

export function wanted(world: World): Wanted<WantedProcess, WantedPort> {
  const nodes = nodeIds(world.setup);
  return {
    processes: nodes.flatMap((node) => processesOf(world, node)),
    ports: nodes.flatMap((node) => portsOf(world, node)),
  };
}

export function processesOf(world: World, name: string): WantedProcess[] {
  const { phase, run, safeRun, supervised } = nodeOf(world, name);
  const one = (program: Program, run: number): WantedProcess => ({
    key: `${name}/${program}/${run}`,
    node: name,
    program,
    service: { name: program, run },
  });
  return [...(supervised ? [one("memsqld_safe", safeRun)] : []), ...(phase === "off" ? [] : [one("memsqld", run)])];
}

export function portsOf(world: World, name: string): WantedPort[] {
  const { phase, connectable } = nodeOf(world, name);
  const port = world.setup.nodes[name]?.port ?? 0;
  if (phase === "lingering") return [{ node: name, port, serves: "silent" }];
  if (!connectable) return [];
  return [{ node: name, port, serves: hasFault(world, name, "sql-silent") ? "silent" : "sql" }];
}
