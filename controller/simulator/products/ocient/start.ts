/**
 * The simulator of Ocient: the pure model in world/ with its hosts' processes, ports and logs.
 */
import { readFileSync } from "node:fs";
import { mkdir } from "node:fs/promises";
import { dirname } from "node:path";
import { commandScript } from "../../calls/scripts.ts";
import { keepHosts } from "../../hosts.ts";
import { installScript, linkProgram } from "../../install.ts";
import type { Request } from "../../model.ts";
import { acceptingServer } from "../../ports.ts";
import { startWaiting } from "../../processes.ts";
import { type RunningWorld as Running, type ShellOptions, startShell } from "../../shell.ts";
import type { Machine, ProcessNews, Simulator } from "../../simulator.ts";
import { type FullWorldConfig, setupOf, type WorldConfig, worldSchema } from "./config.ts";
import { latServer } from "./lat-server.ts";
import { beginLog, performLog, writeBootId } from "./log-files.ts";
import { bootIdPath, COMMAND_NAMES, commandPath, logPath, PROGRAM_NAMES, programPath } from "./paths.ts";
import { beginWorld } from "./world/begin.ts";
import { bootId } from "./world/boot.ts";
import { faults } from "./world/faults.ts";
import { isLoading } from "./world/lat.ts";
import { firstLog } from "./world/log.ts";
import { isAlive, type LogEffect } from "./world/scene.ts";
import type { World } from "./world/state.ts";
import { step } from "./world/step.ts";
import { summarize } from "./world/summary.ts";
import { type WantedPort, type WantedProcess, wanted } from "./world/wanted.ts";

export type RunningWorld = Running<World>;

/** Unacknowledged rows of LAT while the node is loading. */
const UNACKNOWLEDGED = 4_096;

export const simulator: Simulator<World, FullWorldConfig, LogEffect> = {
  schema: worldSchema,
  faults,
  step,
  summarize,
  isRunning: (world, node) => isAlive(world, node) || isAlive(world, node, "lat"),
  reboot: { command: "systemctl", argv: ["reboot"] },
  prepare: prepareHosts,
  machine: machineOf,
  begin: (config, epochMs) => beginWorld(setupOf(config, epochMs)),
};

/** Resolves when all expected processes and ports exist. Rejects if a port is taken or the configuration is invalid. */
export const startWorld = async (written: WorldConfig, options?: ShellOptions): Promise<RunningWorld> =>
  await startShell(simulator, worldSchema.parse(written), options);

function machineOf(config: FullWorldConfig, world: () => World, news: ProcessNews): Machine<World, LogEffect> {
  const { dir, nodes } = config;
  const hosts = keepHosts<WantedProcess, WantedPort>(config, news, {
    start: ({ node, program }) => {
      const path = programPath(dir, node, program);
      return startWaiting(path, dirname(path));
    },
    serve: ({ node, serves }) =>
      serves === "lat" ? latServer(() => (isLoading(world(), node) ? UNACKNOWLEDGED : 0)) : acceptingServer(),
  });
  for (const node of Object.keys(nodes)) {
    beginLog(dir, node, firstLog(world()));
    writeBootId(dir, node, bootId(world(), node));
  }
  return {
    see: (now) => hosts.see(wanted(now)),
    perform: (effect) => performLog(dir, effect),
    read: withFile,
    close: hosts.close,
  };
}

/** Replaces the file name after pyocient's `-i` by the file's text; unchanged if it cannot be read. */
function withFile(request: Request): Request {
  const at = request.command === "pyocient" ? request.argv.indexOf("-i") + 1 : 0;
  const file = request.argv[at];
  if (at === 0 || file === undefined) return request;
  return { ...request, argv: request.argv.with(at, readText(file)) };
}

function readText(file: string): string {
  try {
    return readFileSync(file, "utf8");
  } catch {
    return ""; // no statement: pyocient's usage error
  }
}

/** Creates each simulated host's file tree with its commands. Starts nothing. Can be repeated on the same directory. */
async function prepareHosts({ dir, nodes }: FullWorldConfig): Promise<void> {
  for (const node of Object.keys(nodes)) await prepareHost(dir, node);
}

async function prepareHost(dir: string, node: string): Promise<void> {
  for (const path of [logPath(dir, node), bootIdPath(dir, node)]) await mkdir(dirname(path), { recursive: true });
  for (const command of COMMAND_NAMES)
    installScript(commandPath(dir, node, command), commandScript(dir, node, command));
  for (const program of PROGRAM_NAMES) await linkProgram(dir, programPath(dir, node, program));
}
