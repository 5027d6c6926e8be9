/**
 * The simulator of SingleStore: the pure model in world/ with its hosts' processes, SQL ports and logs.
 */
import { appendFileSync } from "node:fs";
import { keepHosts } from "../../hosts.ts";
import { startWaiting } from "../../processes.ts";
import { type RunningWorld as Running, type ShellOptions, startShell } from "../../shell.ts";
import type { Machine, ProcessNews, Simulator } from "../../simulator.ts";
import { type FullWorldConfig, setupOf, type WorldConfig, worldSchema } from "./config.ts";
import { logPath, nodeHome, programPath, settingsPath } from "./paths.ts";
import { prepareHosts } from "./prepare.ts";
import { silentPort, sqlPort } from "./sql-port.ts";
import { beginWorld } from "./world/begin.ts";
import { SQL_PORT } from "./world/calls.ts";
import { faults } from "./world/faults.ts";
import type { OwnEffect } from "./world/scene.ts";
import type { SqlAnswer } from "./world/sql/answer.ts";
import type { Setup, World } from "./world/state.ts";
import { step } from "./world/step.ts";
import { summarize } from "./world/summary.ts";
import { programArguments } from "./world/text/command-line.ts";
import { type WantedPort, type WantedProcess, wanted } from "./world/wanted.ts";

export type RunningWorld = Running<World>;

/** `keep` creates the processes and ports that the model wants. */
export const simulatorOn = (keep: typeof keepHosts): Simulator<World, FullWorldConfig, OwnEffect> => ({
  schema: worldSchema,
  faults,
  step,
  summarize,
  prepare: prepareHosts,
  machine: (config, world, news) => machineOf(config, world, news, keep),
  begin: (config, epochMs) => beginWorld(setupOf(config, epochMs)),
});

export const simulator = simulatorOn(keepHosts);

/** Resolves when all expected processes and ports exist. Rejects if a port is taken or the configuration is invalid. */
export const startWorld = async (written: WorldConfig, options?: ShellOptions): Promise<RunningWorld> =>
  await startShell(simulator, worldSchema.parse(written), options);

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
      serves === "silent" ? silentPort() : sqlPort(setup.password, (sql) => desk.ask(node, sql)),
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
