/**
 * The simulator of Ocient: the pure model in world/ with its hosts' processes, ports and logs.
 */

import { appendFileSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { mkdir } from "node:fs/promises";
import { createServer } from "node:http";
import type { Server } from "node:net";
import { dirname } from "node:path";
import { tryOr } from "../../../../../shared/errors.ts";
import { commandScript } from "../../calls/scripts.ts";
import { writeBootId } from "../../files.ts";
import { keepHosts } from "../../hosts.ts";
import { installScript, linkProgram } from "../../install.ts";
import type { Request } from "../../model.ts";
import { acceptingServer } from "../../ports.ts";
import { startWaiting } from "../../processes.ts";
import { createStarter } from "../../shell.ts";
import type { Machine, ProcessNews, Simulator } from "../../simulator.ts";
import { type FullWorldConfig, setupOf, type WorldConfig, worldSchema } from "./config.ts";
import { COMMAND_NAMES, commandPath, logPath, PROGRAM_NAMES, programPath } from "./paths.ts";
import { beginWorld, bootId } from "./world/begin.ts";
import { faults } from "./world/faults.ts";
import { isLoading } from "./world/lat.ts";
import { firstLog } from "./world/log.ts";
import { isAlive, type LogEffect } from "./world/scene.ts";
import type { World } from "./world/state.ts";
import { answerStatistics } from "./world/statistics.ts";
import { step } from "./world/step.ts";
import { summarize } from "./world/summary.ts";
import { type WantedPort, type WantedProcess, wanted } from "./world/wanted.ts";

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

export const startWorld = createStarter<World, FullWorldConfig, LogEffect, WorldConfig>(simulator);

function machineOf(config: FullWorldConfig, world: () => World, news: ProcessNews): Machine<World, LogEffect> {
  const { dir, nodes } = config;
  const hosts = keepHosts<WantedProcess, WantedPort>(config, news, {
    start: ({ node, program }) => {
      const path = programPath(dir, node, program);
      return startWaiting(path, dirname(path));
    },
    serve: ({ node, serves }) => {
      if (serves === "stats") return createStatisticsServer(world, node);
      return serves === "lat" ? latServer(() => (isLoading(world(), node) ? UNACKNOWLEDGED : 0)) : acceptingServer();
    },
  });
  for (const node of Object.keys(nodes)) {
    writeFileSync(logPath(dir, node), firstLog(world()));
    writeBootId(dir, node, bootId(world(), node));
  }
  return {
    see: (now) => hosts.see(wanted(now)),
    perform: (effect) => performLog(dir, effect),
    read: withFile,
    replaceProcesses: () => hosts.replaceProcesses?.(),
    close: hosts.close,
  };
}

/** Replaces the file name after pyocient's `-i` by the file's text. */
function withFile(request: Request): Request {
  const at = request.command === "pyocient" ? request.argv.indexOf("-i") + 1 : 0;
  const file = request.argv[at];
  if (at === 0 || file === undefined) return request;
  // Without a statement, pyocient gives its usage error.
  const text = tryOr(() => readFileSync(file, "utf8"), "");
  return { ...request, argv: request.argv.with(at, text) };
}

/** Creates each simulated host's file tree with its commands. Starts nothing. Can be repeated on the same directory. */
async function prepareHosts({ dir, nodes }: FullWorldConfig): Promise<void> {
  for (const node of Object.keys(nodes)) await prepareHost(dir, node);
}

async function prepareHost(dir: string, node: string): Promise<void> {
  await mkdir(dirname(logPath(dir, node)), { recursive: true });
  for (const command of COMMAND_NAMES)
    installScript(commandPath(dir, node, command), commandScript(dir, node, command));
  for (const program of PROGRAM_NAMES) await linkProgram(dir, programPath(dir, node, program));
}

export function createStatisticsServer(world: () => World, node: string): Server {
  return createServer((request, response) => {
    const { status, body } = answerStatistics(world(), node, request.url ?? "");
    response.writeHead(status, { "content-type": "application/json", connection: "close" }).end(body);
  });
}

// LAT's HTTP port: the metrics of the vendor's page, for one partition.

/** `unacknowledged`: rows that were pushed to the Loaders but not acknowledged yet. */
export function latServer(unacknowledged: () => number): Server {
  return createServer((request, response) => {
    const known = request.method === "GET" && request.url === "/v2/metrics/read/lat:type=partitions";
    response.writeHead(known ? 200 : 404, { "content-type": "application/json", connection: "close" });
    response.end(known ? JSON.stringify(metrics(unacknowledged())) : "");
  });
}

function metrics(pushes_unacknowledged: number) {
  const counts = { lag: 0, rows_pushed: 0, offsets_durable: 0, offsets_written: 0, complete: 0, invalid_state: 0 };
  const partition = { partition: "topic-0", ...counts, pushes_unacknowledged, errors_partition: 0 };
  const request = { mbean: "lat:type=partitions", type: "read" };
  return { request, value: { partitions: [partition] }, status: 200 };
}

/** Writes rolehostd.log and the boot id of each simulated host as real files. */
export function performLog(dir: string, effect: LogEffect): void {
  const path = logPath(dir, effect.node);
  switch (effect.type) {
    case "logged":
      appendFileSync(path, effect.text);
      break;
    case "rotated":
      renameSync(path, `${path}.1`);
      writeFileSync(path, "");
      break;
    case "booted":
      writeBootId(dir, effect.node, effect.boot);
      break;
  }
}
