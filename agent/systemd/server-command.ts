/** Finds a server's own command in that of its unit, behind wrappers such as numactl, env or a site's start script. */
import { existsSync, readFileSync, statSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import type { ServerCommand, Variables } from "../../shared/inspection/inspection.ts";
import { listPids } from "../../shared/proc-stat.ts";
import { findOldest, readProcess, readUnit } from "../probes/process-entry.ts";
import { type NextStart, withoutSuffix } from "./next-start.ts";
import { toVariables } from "./variables.ts";

/** These run the rest of their command line with its arguments and environment unchanged. */
const WRAPPERS = /^(numactl|nice|ionice|taskset|chrt|prlimit|setsid|nohup|stdbuf|exec)$/;
const SHELLS = /^(ba|da)?sh$/;
const INTERPRETERS = /python[\d.]*$/;
/** One command without quotes, patterns or substitutions other than `$NAME`. */
const PLAIN_SCRIPT = /^(?:[\w \t/=.,:@%+-]|\$(?=[A-Za-z_]))*$/;

/** `uid`: of the server's user. Throws if the command cannot be determined. */
export function findServerCommand(
  start: NextStart,
  programs: readonly string[],
  uid: number,
  proc: string,
): ServerCommand {
  const plain = unwrap(start.command, start.environment, programs, start.folder);
  if (plain) return { ...plain, origin: "unit" };
  const wrapper = start.command[0] ?? "no command";
  const hidden = `the unit ${withoutSuffix(start.unit.Id)} runs ${wrapper}, which does not show how it starts ${programs[0]}`;
  const running = readRunningCommand(start, programs, uid, proc);
  if (!running) throw new Error(`${hidden}, and no running process shows it`);
  const script = SHELLS.test(basename(wrapper)) ? start.command[1] : wrapper;
  const changed = [...start.files, ...(script?.startsWith("/") ? [script] : [])].find(
    (file) => (statSync(file, { throwIfNoEntry: false })?.ctimeMs ?? 0) > start.unit.ExecMainStartTimestamp / 1000,
  );
  if (changed) throw new Error(`${hidden}, and ${changed} has changed since the last start`);
  return { ...running, origin: "process" };
}

type Unwrapped = Omit<ServerCommand, "origin">;

function unwrap(
  words: readonly string[],
  environment: Variables,
  programs: readonly string[],
  folder: string,
): Unwrapped | null {
  const [first = "", ...rest] = words;
  const name = basename(first);
  const follow = (inner: readonly string[], variables = environment) => unwrap(inner, variables, programs, folder);
  if (/^\w+=/.test(first)) return follow(rest, { ...environment, ...toVariables([first]) });
  if (programs.includes(name))
    return { interpreter: [], program: findProgram(first, environment, folder), args: rest, environment, folder };
  if (name === "env") return follow(rest);
  if (SHELLS.test(name)) return follow(splitPlainScript(rest, environment));
  const isInterpreter = INTERPRETERS.test(name);
  if (!isInterpreter && !WRAPPERS.test(name)) return null;
  // The values of a wrapper's flags are numbers, lists of numbers and a few words.
  const next = rest.findIndex((word) => !/^(-|[\d+!]|(all|idle|best-effort|realtime)$)/.test(word));
  const inner = next < 0 ? null : follow(rest.slice(next));
  return inner && isInterpreter ? { ...inner, interpreter: words.slice(0, next + 1) } : inner;
}

/** No words if only a shell could tell them. */
function splitPlainScript([flag = "", script = ""]: readonly string[], environment: Variables): string[] {
  if (!/^-e?c$/.test(flag) || !PLAIN_SCRIPT.test(script)) return [];
  const line = script.replaceAll(/\$(\w+)/g, (_, name: string) => environment[name] ?? "");
  return /[*?[]/.test(line) ? [] : line.trim().split(/\s+/);
}

function findProgram(name: string, { PATH = "" }: Variables, folder: string): string {
  if (name.includes("/")) return resolve(folder, name);
  const candidates = PATH.split(":").map((one) => join(one, name));
  return candidates.find((file) => existsSync(file)) ?? name;
}

function readRunningCommand(
  { unit }: NextStart,
  programs: readonly string[],
  uid: number,
  proc: string,
): Unwrapped | null {
  const servers = listPids(proc).flatMap((pid) => {
    const entry = readProcess(proc, pid, ({ argv }) =>
      argv.slice(0, 4).some((one) => programs.includes(basename(one))),
    );
    if (entry === null || entry === "denied" || entry.uid !== uid || readUnit(proc, pid) !== unit.Id) return [];
    const environment = toVariables(readFileSync(`${proc}/${pid}/environ`, "utf8").split("\0"));
    // A shell notes where it started the server, which may have changed its directory since.
    const folder = environment.PWD ?? entry.cwd();
    const { NOTIFY_SOCKET: _, ...inherited } = environment;
    const command = typeof folder === "string" && unwrap(entry.argv, inherited, programs, folder);
    return command ? [{ pid, command }] : [];
  });
  return findOldest(proc, servers)?.command ?? null;
}
