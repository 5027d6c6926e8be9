/**
 * Looks for the running servers of a product on this host. Any user can start a program of any name, so a process counts only if a unit file,
 * which root controls, starts that server.
 */
import { readFileSync, statSync } from "node:fs";
import { basename, dirname } from "node:path";
import type { ServerDefinition } from "../../shared/definition/schema/server-schema.ts";
import { tryOr } from "../../shared/errors.ts";
import { listPids } from "../../shared/proc-stat.ts";
import type { FoundServer, Listener, UnmatchedServer } from "../../shared/state/found-server.ts";
import { isRoot, whyUnsafeForRoot } from "../host/unsafe-for-root.ts";
import type { ProbeDependencies } from "../probes/probe-dependencies.ts";
import { type DENIED, findOldest, type ProcessEntry, readProcess, readUnit } from "../probes/process-entry.ts";
import { isNamed, optionValue } from "../probes/process-summary.ts";
import { type NextStart, readNextStarts, withoutSuffix } from "../systemd/next-start.ts";
import { listSockets, readUnixListeners } from "./sockets.ts";

interface SystemUnit {
  /** Without `.service`. The first is its own, the others are aliases. */
  readonly names: readonly string[];
  readonly isLoaded: boolean;
  readonly isTransient: boolean;
  readonly enabled: boolean;
  readonly user: string;
  readonly environmentFile: string;
  readonly mainPid: number;
  readonly controlGroup: string;
  /** The program of ExecStart, and its arguments. */
  readonly command: readonly string[];
  /** The same without its variables expanded. Only this vouches for a program: others than root may own a file of variables. */
  readonly written: readonly string[];
}

interface RunningServer extends FoundServer {
  readonly pid: number;
}

export interface SearchResult {
  readonly running: readonly RunningServer[];
  readonly strays: readonly UnmatchedServer[];
  readonly units: readonly SystemUnit[];
}

export interface Search {
  readonly servers: Readonly<Record<string, ServerDefinition>>;
  /** Units whose state is wanted even if nothing runs in them. */
  readonly units: readonly string[];
  /** Units that agent.yaml names: root has vouched for them. */
  readonly pinned: readonly string[];
  readonly listeners: ReadonlyMap<string, Listener>;
}

/** See sd_booted(3). */
export const BOOTED_BY_SYSTEMD = "/run/systemd/system";

/** The limit for units that are examined, for unmatched servers that are reported, and for programs in one unit. */
const MAX = 32;
const SCRIPT_BYTES = 64 * 1024;

interface HostProcess extends ProcessEntry {
  readonly unit: string;
}

/** Throws if systemd or proc cannot be read. */
export async function searchServers(
  { servers, listeners, ...wanted }: Search,
  dependencies: Pick<ProbeDependencies, "proc" | "accounts" | "readUnits">,
  signal: AbortSignal,
): Promise<SearchResult> {
  const { proc } = dependencies;
  const processes = listPids(proc).flatMap((pid): HostProcess[] => {
    const entry = readProcess(proc, pid, () => true);
    return entry === null || entry === "denied" ? [] : [{ ...entry, unit: readUnit(proc, pid) }];
  });
  const matches = Object.entries(servers).map(([name, server]) => ({
    name,
    server,
    byUnit: Map.groupBy(
      processes.filter((one) => isServer(one, server)),
      (one) => (one.inContainer ? `${one.unit}/container` : one.unit),
    ),
  }));
  const seen = matches.flatMap(({ byUnit }) => [...byUnit.keys()].filter((unit) => unit.endsWith(".service")));
  const names = [...new Set([...wanted.units, ...seen.slice(0, MAX).map(withoutSuffix)])];
  const valid = names.filter((name) => UNIT_NAME.test(name));
  const units = (await readNextStarts(valid, dependencies, signal)).map(toSystemUnit);
  const sockets = seen.length > 0 ? readUnixListeners(proc) : new Map<string, string>();
  const running: RunningServer[] = [];
  const unmatched: UnmatchedServer[] = [];
  for (const { name, server, byUnit } of matches)
    for (const group of byUnit.values()) {
      const unit = units.find((one) => one.names[0] === withoutSuffix(group[0]?.unit ?? ""));
      const first = group.find(({ pid }) => pid === unit?.mainPid) ?? findOldest(proc, group);
      if (!first) continue;
      const why = whyUnmanaged(first, server, unit, wanted.pinned, proc);
      if (why !== null || !unit) {
        unmatched.push({ server: name, pid: first.pid, why: why ?? "no-unit", unit: withoutSuffix(first.unit) });
        continue;
      }
      const inUnit = processes.filter((one) => one.unit === first.unit && isInUnit(proc, one.pid, unit));
      running.push({
        ...(await describeListeners(proc, first, inUnit, listeners, sockets)),
        server: name,
        pid: first.pid,
        uid: first.uid,
        unit: withoutSuffix(first.unit),
        enabled: unit.enabled,
        running: true,
        // A user of a directory service has only a number in /etc/passwd.
        user: dependencies.accounts.nameOf(first.uid).replace(/^\d+$/, (uid) => unit.user || uid),
        unitUser: isRoot ? unit.user || "root" : "",
        home: dirname(findProgram(unit, server) ?? unit.command[0] ?? "/"),
        environmentFile: unit.environmentFile,
        program: pathOf(first.exe),
        folder: pathOf(first.cwd()),
        settings: readSettings(server, first, unit, proc),
        error: "",
        otherUnits: [],
      });
    }
  return { running, strays: unmatched.slice(0, MAX), units };
}

const pathOf = (link: string | typeof DENIED | null): string => (typeof link === "string" ? link : "");

export function isServer(process: ProcessEntry, { named, contains, lacks }: ServerDefinition): boolean {
  if (!isNamed(process, named)) return false;
  const line = process.argv.join(" ");
  return (contains === undefined || line.includes(contains)) && (lacks === undefined || !line.includes(lacks));
}

function whyUnmanaged(
  process: HostProcess,
  server: ServerDefinition,
  unit: SystemUnit | undefined,
  pinned: readonly string[],
  proc: string,
): UnmatchedServer["why"] | null {
  if (process.inContainer) return "container";
  // A user's own systemd may have a unit of the same name.
  if (!unit || unit.isTransient || !isInUnit(proc, process.pid, unit)) return "no-unit";
  const isVouched = unit.names.some((name) => pinned.includes(name)) || findProgram(unit, server) !== undefined;
  return isVouched || isStartedByScript(unit, server) ? null : "foreign-unit";
}

function isInUnit(proc: string, pid: number, { controlGroup }: SystemUnit): boolean {
  const groups = tryOr(() => readFileSync(`${proc}/${pid}/cgroup`, "utf8"), "");
  const paths = [...groups.matchAll(/^(?:0:|\d+:name=systemd):(.*)$/gm)].map(([, path]) => `${path}/`);
  return controlGroup !== "" && paths.some((path) => path.startsWith(`${controlGroup}/`));
}

/** It may follow an interpreter or a shell. */
const findProgram = ({ written }: SystemUnit, { named, startedBy }: ServerDefinition): string | undefined =>
  written.find((word) => word.startsWith("/") && [...named, ...startedBy].includes(basename(word)));

/** A site's own start script, if only root can change it and it names the server. */
function isStartedByScript({ command: [file = ""] }: SystemUnit, { named, startedBy }: ServerDefinition): boolean {
  const text = tryOr(() => (statSync(file).size <= SCRIPT_BYTES ? readFileSync(file, "utf8") : ""), "");
  const words = text.startsWith("#!") ? text.replaceAll(/^\s*#.*/gm, "").split(/[^\w.+-]+/) : [];
  return [...named, ...startedBy].some((name) => words.includes(name)) && whyUnsafeForRoot(file) === null;
}

/** Of the server, and of the first process of each other program in its unit: one that forks for each client has thousands. */
async function describeListeners(
  proc: string,
  server: HostProcess,
  inUnit: readonly HostProcess[],
  tcp: ReadonlyMap<string, Listener>,
  unix: ReadonlyMap<string, string>,
): Promise<Pick<FoundServer, "listens" | "ports" | "sockets" | "processes">> {
  const others = Map.groupBy(
    inUnit.filter(({ exe, uid }) => exe !== server.exe && uid === server.uid),
    ({ exe }) => exe,
  );
  const firsts = [server, ...[...others.values()].slice(0, MAX).flatMap((same) => findOldest(proc, same) ?? [])];
  const listens: Listener[] = [];
  const processes: FoundServer["processes"] = [];
  for (const one of firsts) {
    const inodes = await listSockets(proc, one.pid);
    const own = inodes
      .flatMap((inode) => tcp.get(inode) ?? [])
      .map(({ address, port }) => ({ address, port }))
      .slice(0, MAX);
    const sockets = inodes.flatMap((inode) => unix.get(inode) ?? []).slice(0, MAX);
    const program = pathOf(one.exe);
    listens.push(...own);
    // A program that neither is the server nor listens has just been started by it, and comes and goes.
    if (one === server || own.length + sockets.length > 0)
      processes.push({
        name: basename(program),
        program,
        home: dirname(program),
        folder: pathOf(one.cwd()),
        ports: listPorts(own),
        sockets,
      });
  }
  return { listens, ports: listPorts(listens), sockets: processes.flatMap(({ sockets }) => sockets), processes };
}

const listPorts = (listens: readonly Listener[]): number[] =>
  [...new Set(listens.map(({ port }) => port))].toSorted((a, b) => a - b);

/** A server may overwrite its command line with a title. The unit's file still has it. */
function readSettings(
  { settings, named, startedBy, switches = [] }: ServerDefinition,
  { pid, argv }: ProcessEntry,
  { command }: SystemUnit,
  proc: string,
): Record<string, string> {
  const variables = tryOr(() => readFileSync(`${proc}/${pid}/environ`, "utf8"), "").split("\0");
  const findOperand = (words: readonly string[]): string | undefined =>
    words.find(
      (word, i) =>
        i > 0 &&
        /^\/\S*$/.test(word) &&
        (!/^-[^=]*$/.test(words[i - 1] ?? "") || switches.includes(words[i - 1] ?? "")) &&
        ![...named, ...startedBy].includes(basename(word)),
    );
  const read = (source: string): (string | null | undefined)[] => {
    if (source === "operand") return [argv, command].map(findOperand);
    if (source.startsWith("-")) return [argv, command].map((words) => optionValue(words, source));
    return [variables.find((one) => one.startsWith(`${source}=`))?.slice(source.length + 1)];
  };
  const values = Object.entries(settings).flatMap(([key, sources]) => {
    const value = sources.flatMap(read).find((one) => one && !one.includes("$"));
    return value ? [[key, value] as const] : [];
  });
  return Object.fromEntries(values);
}

/** systemd refuses a name that can be no unit. */
export const UNIT_NAME = /^[\w:.\\-]+(@[\w:.\\@-]+)?$/;

const toSystemUnit = ({ unit, command }: NextStart): SystemUnit => ({
  names: [...new Set([unit.Id, ...unit.Names])].map(withoutSuffix),
  isLoaded: unit.LoadState === "loaded",
  isTransient: unit.Transient,
  enabled: unit.UnitFileState.startsWith("enabled"),
  user: unit.User,
  environmentFile: unit.EnvironmentFiles[0]?.[0] ?? "",
  mainPid: unit.MainPID,
  controlGroup: unit.ControlGroup,
  written: unit.ExecStart.slice(0, 1).flatMap(([, argv]) => splitScripts([command[0] ?? "", ...argv.slice(1)])),
  command: splitScripts(command),
});

/** The words of a shell's script count as words of the command. */
export const splitScripts = (words: readonly string[]): string[] =>
  words.flatMap((word, i) => (/^-[a-z]*c$/.test(words[i - 1] ?? "") ? word.split(/\s+/) : word));
