/**
 * The simulator of AtScale: the pure model in world/ with its hosts' processes, ports and files.
 */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { keepHosts } from "../../hosts.ts";
import { acceptingServer } from "../../ports.ts";
import { type RunningWorld as Running, type ShellOptions, startShell } from "../../shell.ts";
import type { Machine, ProcessNews, Simulator } from "../../simulator.ts";
import { type FullWorldConfig, setupOf, type WorldConfig, worldSchema } from "./config.ts";
import { keepFiles } from "./host-files.ts";
import { COMMANDS, installRoot } from "./paths.ts";
import { pingServer } from "./ping.ts";
import { postgresPort } from "./postgres-port.ts";
import { installCommand, prepareHosts } from "./prepare.ts";
import { startProgram } from "./programs.ts";
import { beginWorld } from "./world/begin.ts";
import { faults } from "./world/faults.ts";
import { askCopy } from "./world/receiver.ts";
import type { World } from "./world/state.ts";
import { step } from "./world/step.ts";
import { summarize } from "./world/summary.ts";
import { type WantedPort, type WantedProcess, wanted } from "./world/wanted.ts";

export type RunningWorld = Running<World>;

export const simulator: Simulator<World, FullWorldConfig> = {
  schema: worldSchema,
  faults,
  step,
  summarize,
  prepare: prepareHosts,
  machine: machineOf,
  begin: (config, epochMs) => beginWorld(setupOf(config, epochMs)),
};

/** Resolves when all expected processes and ports exist. Rejects if a port is taken or the configuration is invalid. */
export const startWorld = async (written: WorldConfig, options?: ShellOptions): Promise<RunningWorld> =>
  await startShell(simulator, worldSchema.parse(written), options);

function machineOf(config: FullWorldConfig, world: () => World, news: ProcessNews): Machine<World> {
  const { dir } = config;
  const hosts = keepHosts<WantedProcess, WantedPort>(config, news, {
    start: (process) => startProgram(dir, process),
    serve: ({ node, serves }) => {
      switch (serves) {
        case "ping":
          return pingServer(() => world().hosts[node]?.ping === "warm");
        case "sql":
          return postgresPort(() => askCopy(world(), node));
        case "accepts":
          return acceptingServer();
      }
    },
  });
  const hostFiles = keepFiles(dir, (text) => process.stderr.write(`${text}\n`));
  const withoutStop = new Set<string>();
  return {
    see: async (now) => {
      const asked = wanted(now);
      hostFiles.see(asked.files);
      for (const node of Object.keys(config.nodes)) placeStop(dir, node, asked.withoutStop.includes(node), withoutStop);
      await hosts.see(asked);
    },
    close: hosts.close,
  };
}

function placeStop(dir: string, node: string, missing: boolean, withoutStop: Set<string>): void {
  if (missing === withoutStop.has(node)) return;
  if (missing) withoutStop.add(node);
  else withoutStop.delete(node);
  if (missing) rmSync(join(installRoot(dir, node), COMMANDS.atscale_stop), { force: true });
  else installCommand(dir, node, "atscale_stop");
}
