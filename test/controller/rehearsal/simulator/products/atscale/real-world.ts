/**
 * A simulated cluster with real processes and ports on its own loopback addresses, and functions to run its vendor commands.
 */
import { join } from "node:path";
import type { WorldConfig } from "../../../../../../controller/rehearsal/simulator/products/atscale/config.ts";
import {
  COMMANDS,
  type CommandName,
  installRoot,
} from "../../../../../../controller/rehearsal/simulator/products/atscale/paths.ts";
import { startWorld } from "../../../../../../controller/rehearsal/simulator/products/atscale/start.ts";
import { beginFile, type Started } from "../../../../../support/simulated.ts";
import { begunWorld, freePlace } from "../../real-world.ts";

export { accepts, beginFile, processesUnder, until } from "../../../../../support/simulated.ts";

export async function makeConfig(more: Partial<WorldConfig> = {}): Promise<WorldConfig> {
  const { dir, net } = await freePlace();
  return {
    cluster: "bi",
    dir,
    speed: 200,
    seed: 3,
    nodes: {
      c1: { roles: ["coordinator"], address: `${net}.11` },
      e1: { roles: ["engine"], address: `${net}.12`, member: "e1.example.com" },
      e2: { roles: ["engine"], address: `${net}.13`, member: "e2.example.com" },
      q1: { roles: ["query-engine"], address: `${net}.14` },
    },
    leader: "e1",
    ...more,
  };
}

export const realWorld = async (more: Partial<WorldConfig> = {}) =>
  await begunWorld(await makeConfig(more), startWorld);

/** Starts a vendor command on a node. */
export function begin(dir: string, node: string, command: CommandName, ...argv: string[]): Started {
  return beginFile(join(installRoot(dir, node), COMMANDS[command]), ...argv);
}

export const run = (dir: string, node: string, command: CommandName, ...argv: string[]) =>
  begin(dir, node, command, ...argv).ended;
