/**
 * Runs on a node. For each unit on standard input it asks the agent's reader, starts the unit, and prints both what was predicted and what
 * the process got.
 */
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, readlinkSync, statSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { systemAccounts } from "../../agent/host/accounts.ts";
import { readNextStart } from "../../agent/systemd/next-start.ts";
import { findServerCommand } from "../../agent/systemd/server-command.ts";

export interface TriedUnit {
  /** The lines of its section Service, which start /opt/db. */
  readonly service: string;
  readonly files?: Readonly<Record<string, string>>;
}

const PER_START = /^(INVOCATION_ID|JOURNAL_STREAM|SYSTEMD_EXEC_PID|MEMORY_PRESSURE_\w+|SHELL|PWD)=/;
const SERVER = "#!/usr/bin/perl\nsleep 60;\n";

const systemctl = (...args: string[]) => execFileSync("systemctl", args, { encoding: "utf8" }).trim();
const readList = (file: string) => readFileSync(file, "utf8").split("\0").slice(0, -1);
const sortVariables = (entries: string[]) => entries.filter((entry) => !PER_START.test(entry)).sort();

async function readStarted(name: string) {
  const proc = `/proc/${systemctl("show", "--value", "--property=MainPID", name)}`;
  while (readList(`${proc}/cmdline`)[0] !== "/usr/bin/perl") await sleep(5);
  return {
    uid: statSync(proc).uid,
    folder: readlinkSync(`${proc}/cwd`),
    command: readList(`${proc}/cmdline`).slice(1),
    variables: sortVariables(readList(`${proc}/environ`)),
  };
}

async function predict(name: string) {
  const start = await readNextStart(name, { accounts: systemAccounts() }, AbortSignal.timeout(10_000));
  const { program, args, folder, environment } = findServerCommand(start, ["db"], start.account?.uid ?? -1, "/proc");
  const variables = sortVariables(Object.entries(environment).map((entry) => entry.join("=")));
  return { uid: start.account?.uid, folder, command: [program, ...args], variables };
}

const units: TriedUnit[] = JSON.parse(await text(process.stdin));
writeFileSync("/opt/db", SERVER, { mode: 0o755 });
for (const [i, { service }] of units.entries())
  writeFileSync(`/run/systemd/system/tried-${i}@.service`, `[Service]\n${service}\n`);
systemctl("daemon-reload");
systemctl("set-environment", "OF_MANAGER=a b");
for (const [i, { files = {} }] of units.entries()) {
  for (const [file, content] of Object.entries(files)) {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, content, { mode: 0o600 });
  }
  const name = `tried-${i}@main`;
  const predicted = await predict(name).catch(String);
  systemctl("start", name);
  console.log(JSON.stringify({ predicted, started: await readStarted(name).catch(String) }));
  systemctl("stop", name);
}
