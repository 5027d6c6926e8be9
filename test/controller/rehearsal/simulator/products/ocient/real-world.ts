/**
 * A simulated system with real processes and ports on its own loopback addresses, and functions to run its commands.
 */
import type { WorldConfig } from "../../../../../../controller/rehearsal/simulator/products/ocient/config.ts";
import {
  type CommandName,
  commandPath,
} from "../../../../../../controller/rehearsal/simulator/products/ocient/paths.ts";
import { startWorld } from "../../../../../../controller/rehearsal/simulator/products/ocient/start.ts";
import { beginFile, inText } from "../../../../../support/simulated.ts";
import { begunWorld, freePlace } from "../../real-world.ts";

export async function makeConfig(more: Partial<WorldConfig> = {}): Promise<WorldConfig> {
  const { dir, net } = await freePlace();
  return {
    cluster: "dw",
    dir,
    speed: 200,
    seed: 3,
    nodes: {
      sql1: { roles: ["sql", "administrator"], address: `${net}.11` },
      fnd1: { roles: ["foundation"], address: `${net}.12`, host: "fnd1.example.com" },
      ldr1: { roles: ["loader"], address: `${net}.13` },
    },
    ...more,
  };
}

/** With a function that runs a command to its end. */
export async function realWorld(more: Partial<WorldConfig> = {}) {
  const world = await begunWorld(await makeConfig(more), startWorld);
  const { dir } = world.config;
  const run = async (node: string, command: CommandName, ...argv: string[]) =>
    inText(await beginFile(commandPath(dir, node, command), ...argv).ended);
  return { ...world, dir, run };
}

export type RealWorld = Awaited<ReturnType<typeof realWorld>>;
