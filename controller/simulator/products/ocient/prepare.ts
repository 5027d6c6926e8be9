/**
 * Creates each simulated host's file tree with its commands. Starts nothing.
 */
import { mkdir } from "node:fs/promises";
import { dirname } from "node:path";
import { commandScript } from "../../calls/scripts.ts";
import { installScript, linkProgram } from "../../install.ts";
import type { FullWorldConfig } from "./config.ts";
import { bootIdPath, COMMAND_NAMES, commandPath, logPath, PROGRAM_NAMES, programPath } from "./paths.ts";

/** Can be repeated on the same directory. */
export async function prepareHosts({ dir, nodes }: FullWorldConfig): Promise<void> {
  for (const node of Object.keys(nodes)) await prepareHost(dir, node);
}

async function prepareHost(dir: string, node: string): Promise<void> {
  for (const path of [logPath(dir, node), bootIdPath(dir, node)]) await mkdir(dirname(path), { recursive: true });
  for (const command of COMMAND_NAMES)
    installScript(commandPath(dir, node, command), commandScript(dir, node, command));
  for (const program of PROGRAM_NAMES) await linkProgram(dir, programPath(dir, node, program));
}
