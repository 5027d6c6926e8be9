/**
 * The simulator of SingleStore: the pure model in world/ with its hosts' processes, SQL ports and logs.
 */
import { appendFileSync } from "node:fs";
import { chmod, copyFile, mkdir, realpath, rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { commandScript } from "../../calls/scripts.ts";
import { sysroot } from "../../files.ts";
import { keepHosts } from "../../hosts.ts";
import { installScript, linkProgram } from "../../install.ts";
import { startWaiting } from "../../processes.ts";
import { createStarter } from "../../shell.ts";
import type { Machine, ProcessNews, Simulator } from "../../simulator.ts";
import { type FullWorldConfig, keepsServing, setupOf, type WorldConfig, worldSchema } from "./config.ts";
import { COMMAND_NAMES, commandPath, logPath, nodeHome, programPath, settingsPath, waitingShell } from "./paths.ts";
import { silentPort, sqlPort } from "./sql-port.ts";
import { beginWorld } from "./world/begin.ts";
import { SQL_PORT } from "./world/calls.ts";
import { faults } from "./world/faults.ts";
import type { OwnEffect } from "./world/scene.ts";
import type { SqlAnswer } from "./world/sql/answer.ts";
import type { Setup, World } from "./world/state.ts";
import { step } from "./world/step.ts";
import { summarize } from "./world/summary.ts";
import { type WantedPort, type WantedProcess, wanted } from "./world/wanted.ts";

/** `keep` creates the processes and ports that the model wants. */
export const simulatorOn = (keep: typeof keepHosts): Simulator<World, FullWorldConfig, OwnEffect> => ({
  schema: worldSchema,
  faults,
  step,
  summarize,
  isRunning: (world, node) => world.nodes[node]?.phase !== "off",
  beginRun: (world, { procedure }) => ({ ...world, setup: { ...world.setup, keepsServing: keepsServing(procedure) } }),
  prepare: prepareHosts,
  machine: (config, world, news) => machineOf(config, world, news, keep),
  begin: (config, epochMs) => beginWorld(setupOf(config, epochMs)),
});

export const simulator = simulatorOn(keepHosts);

export const startWorld = createStarter<World, FullWorldConfig, OwnEffect, WorldConfig>(simulator);

function machineOf(
  config: FullWorldConfig,
  world: () => World,
  news: ProcessNews,
  keep: typeof keepHosts,
): Machine<World, OwnEffect> {
  const { dir } = config;
  const { setup } = world();
  const desk = openQuestions(news);
  const hosts = keep<WantedProcess, WantedPort>(config, news, {
    start: (process) => startNodeProgram(dir, setup, process),
    serve: ({ node, serves }) =>
      serves === "silent"
        ? silentPort()
        : sqlPort(setup.password, (sql) => desk.ask(node, sql), String(config.options.sqlUser ?? "root")),
  });
  return {
    see: (now) => hosts.see(wanted(now)),
    perform: (effect) => {
      switch (effect.type) {
        case "answered":
          desk.answer(effect.call, effect.answer);
          break;
        case "logged":
          appendLog(dir, setup, effect.node, effect.line);
      }
    },
    replaceProcesses: () => hosts.replaceProcesses?.(),
    close: hosts.close,
  };
}

/** Statements that came through a port and have no reply yet. */
function openQuestions(news: ProcessNews) {
  const open = new Map<string, (answer: SqlAnswer) => void>();
  let asked = 0;
  return {
    ask: (node: string, sql: string) =>
      new Promise<SqlAnswer>((resolve) => {
        asked += 1;
        const id = `sql-${asked}`;
        open.set(id, resolve);
        news.called({ id, node, command: SQL_PORT, argv: [sql], pid: 0, uid: 0 });
      }),
    answer: (id: string, answer: SqlAnswer) => {
      open.get(id)?.(answer);
      open.delete(id);
    },
  };
}

function startNodeProgram(dir: string, setup: Setup, { node, program }: WantedProcess) {
  const { host = node, id = "" } = setup.nodes[node] ?? {};
  const argv = ["-c", "read -r _", ...programArguments(program, settingsPath(dir, host, id))];
  return startWaiting(programPath(dir, host, program), nodeHome(dir, host, id), argv);
}

function appendLog(dir: string, setup: Setup, node: string, line: string): void {
  const { host = node, id = "" } = setup.nodes[node] ?? {};
  appendFileSync(logPath(dir, host, id), line);
}

/**
 * Creates each simulated host's file tree with the vendor's commands. Starts nothing.
 * Can be repeated on the same directory.
 */
async function prepareHosts(config: FullWorldConfig): Promise<void> {
  const { dir } = config;
  await rm(waitingShell(dir), { force: true });
  await copyFile(await realpath("/bin/sh"), waitingShell(dir));
  await chmod(waitingShell(dir), 0o755);
  const nodes = Object.values(setupOf(config, 0).nodes);
  for (const host of new Set(nodes.map((node) => node.host))) await prepareHost(config, host);
  for (const { host, id, port } of nodes) await prepareNode(dir, host, id, port);
}

async function prepareHost({ dir, password, options }: FullWorldConfig, host: string): Promise<void> {
  const { passwordFile } = options;
  // For clients of the port; memsqlctl needs no password.
  if (typeof passwordFile === "string") {
    const path = join(sysroot(dir, host), passwordFile);
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, `${password}\n`);
  }
  for (const command of COMMAND_NAMES)
    installScript(commandPath(dir, host, command), commandScript(dir, host, command));
  for (const program of ["memsqld", "memsqld_safe"] as const)
    await linkProgram(dir, programPath(dir, host, program), waitingShell(dir));
}

async function prepareNode(dir: string, host: string, id: string, port: number): Promise<void> {
  for (const part of ["data", "plancache", "tracelogs", "auditlogs"])
    await mkdir(join(nodeHome(dir, host, id), part), { recursive: true });
  await writeFile(settingsPath(dir, host, id), `[server]\nport = ${port}\n`);
  await writeFile(logPath(dir, host, id), "", { flag: "a" });
}

/**
 * The arguments of a node's programs, as /proc shows them. Only --defaults-file, after a few hundred characters, identifies the node.
 * Source: the start script of the vendor's image (memsqld_safe); the engine variables before it are site-specific [inferred].
 */
export function programArguments(program: "memsqld" | "memsqld_safe", config: string): string[] {
  const folder = dirname(config);
  const folders = ["datadir", "plancachedir", "tracelogsdir", "auditlogsdir"].flatMap((name) => [
    `--${name}`,
    `${folder}/${name.slice(0, -"dir".length)}`,
  ]);
  const supervises = program === "memsqld_safe" ? ["--auto-restart", "enable"] : [];
  return [...supervises, ...folders, "--defaults-file", config, "--user", "997"];
}
