/** The one reader of how systemd would start a unit next: its user, folder, environment and expanded command. */
import { globSync } from "node:fs";
import { readFile } from "node:fs/promises";
import type { Variables } from "../../shared/inspection/inspection.ts";
import { LIMITS } from "../../shared/limits.ts";
import { describeError } from "../../shared/text.ts";
import type { Account, Accounts } from "../host/accounts.ts";
import { inCommandPath } from "../host/may-execute.ts";
import { readSmallFile } from "../host/small-file.ts";
import type { UnitProperties } from "./read-units.ts";
import { expandCommandLine, parseEnvironmentFile, toVariables } from "./variables.ts";

export interface NextStart {
  readonly unit: UnitProperties;
  readonly user: string;
  /** Null if this host does not tell who that user is. */
  readonly account: Account | null;
  readonly folder: string;
  /** Without SHELL and what differs at each start, such as INVOCATION_ID. It may contain secrets, and so may the command. */
  readonly environment: Variables;
  /** The program of ExecStart, and its arguments. */
  readonly command: readonly string[];
  /** The files from which all this follows. */
  readonly files: readonly string[];
  /** Why the start would fail. */
  readonly faults: readonly string[];
  /** Why the process might get something else than is described here. */
  readonly doubts: readonly string[];
}

export interface UnitDependencies {
  readonly accounts: Accounts;
  /** Replaced in tests. */
  readonly readUnits?: ((names: readonly string[]) => Promise<UnitProperties[]>) | undefined;
}

/** Rejects if systemd does not answer. */
export async function readNextStarts(
  names: readonly string[],
  { accounts, readUnits }: UnitDependencies,
  signal: AbortSignal,
): Promise<NextStart[]> {
  const units = await (readUnits ?? (await import("./read-units.ts")).readUnits)(names);
  return Promise.all(units.map((unit) => resolveStart(unit, accounts, signal)));
}

export async function readNextStart(
  name: string,
  dependencies: UnitDependencies,
  signal: AbortSignal,
): Promise<NextStart> {
  const [start] = await readNextStarts([name], dependencies, signal);
  if (!start) throw new Error(`systemd did not describe the unit ${name}`);
  return start;
}

export const withoutSuffix = (unit: string): string => unit.replace(/\.service$/, "");

/** From texts such as "239 (239-78.el8)" and "v243.8-1.fc31". */
export const parseVersion = (text: string): number => Number(/\d{3,}/.exec(text)?.[0] ?? Number.POSITIVE_INFINITY);

async function resolveStart(unit: UnitProperties, accounts: Accounts, signal: AbortSignal): Promise<NextStart> {
  const [path = "", words = []] = unit.ExecStart[0] ?? [];
  const prefixes = unit.ExecStartEx[0]?.[2] ?? (await readPrefixes(unit));
  const lookUp = async (user: string): Promise<Account | null> => {
    const found = await accounts.byName(user, signal);
    return found.kind === "found" ? found.account : null;
  };
  const named = await lookUp(unit.User || "root");
  const account = prefixes.includes("privileged") || prefixes.includes("no-setuid") ? await lookUp("root") : named;
  const { environment, files, faults, doubts } = await readEnvironment(unit, named);
  const folder = unit.WorkingDirectory.replace(/^[!-]/, "").replace(/^~$/, () => named?.home ?? "/");
  const args = prefixes.includes("no-env-expand") ? words.slice(1) : expandCommandLine(words.slice(1), environment);
  return {
    unit,
    user: account?.name ?? unit.User,
    account,
    folder: folder || "/",
    environment,
    command: path === "" ? [] : [inCommandPath(path), ...args],
    files: [unit.FragmentPath, ...unit.DropInPaths, ...files].filter((file) => file !== ""),
    faults: [...listLoadFaults(unit), ...faults],
    doubts: [...listDoubts(unit, environment), ...doubts],
  };
}

const PREFIXES: Readonly<Record<string, string>> = { "+": "privileged", "!": "no-setuid", ":": "no-env-expand" };

/** Before version 243 systemd obeys the prefixes of ExecStart, but only the unit's files show them. */
async function readPrefixes({ FragmentPath, DropInPaths }: UnitProperties): Promise<string[]> {
  const files = [FragmentPath, ...DropInPaths].filter((file) => file !== "");
  // The needs probe reports a file that is gone or has changed.
  const texts = await Promise.all(
    files.map((file) => readSmallFile(file, LIMITS.serverSettings.bytes).catch(() => "")),
  );
  const values = [...texts.join("\n").matchAll(/^[ \t]*ExecStart[ \t]*=[ \t]*(\S*)/gm)].map(([, value]) => value);
  // An empty assignment removes the commands before it.
  const marks = /^["']?[-@:+!]*/.exec(values[values.lastIndexOf("") + 1] ?? "")?.[0] ?? "";
  return [...marks.replace("!!", "")].flatMap((mark) => PREFIXES[mark] ?? []);
}

function listLoadFaults({ Id, LoadState, UnitFileState, LoadError }: UnitProperties): string[] {
  const name = withoutSuffix(Id);
  if (LoadState === "masked" || UnitFileState.startsWith("masked")) return [`the unit ${name} is masked`];
  if (LoadState === "not-found") return [`there is no unit ${name}`];
  return LoadState === "loaded" ? [] : [`the unit ${name} cannot be loaded: ${LoadError[1] || LoadState}`];
}

function listDoubts({ Id, RootDirectory, RootImage, ExecStart }: UnitProperties, environment: Variables): string[] {
  const name = withoutSuffix(Id);
  const used = (ExecStart[0]?.[1].join(" ") ?? "").matchAll(/\$\{?(CREDENTIALS_DIRECTORY|INVOCATION_ID|PIDFILE)\b/g);
  // A unit's own value wins over systemd's.
  const perStart = [...used].find(([, variable = ""]) => !Object.hasOwn(environment, variable));
  return [
    ...(RootDirectory + RootImage === "" ? [] : [`the unit ${name} has a root directory of its own`]),
    ...(perStart ? [`the command of the unit ${name} reads ${perStart[1]}, which systemd sets at the start`] : []),
  ];
}

/** The folders that systemd creates for a unit. */
const DIRECTORIES = [
  ["RUNTIME_DIRECTORY", "RuntimeDirectory", "/run"],
  ["STATE_DIRECTORY", "StateDirectory", "/var/lib"],
  ["CACHE_DIRECTORY", "CacheDirectory", "/var/cache"],
  ["LOGS_DIRECTORY", "LogsDirectory", "/var/log"],
  ["CONFIGURATION_DIRECTORY", "ConfigurationDirectory", "/etc"],
] as const;

/** systemd names them in variables since version 240, and that of RHEL 8.7 since its build 239-61. */
const namesDirectories = (version: string): boolean =>
  parseVersion(version) >= 240 || Number(/\(239-(\d+)/.exec(version)?.[1]) >= 61;

type ReadEnvironment = Pick<NextStart, "environment" | "files" | "faults" | "doubts">;

/** A later source wins, in the order of systemd.exec(5). */
async function readEnvironment(unit: UnitProperties, account: Account | null): Promise<ReadEnvironment> {
  const version = parseVersion(unit.manager.Version);
  const directories = DIRECTORIES.filter(
    ([, key]) => namesDirectories(unit.manager.Version) && unit[key].length > 0,
  ).map(([variable, key, root]) => `${variable}=${unit[key].map((name) => `${root}/${name}`).join(":")}`);
  const ofManager = unit.PassEnvironment.length > 0 ? (await readFile("/proc/1/environ", "utf8")).split("\0") : [];
  const read = await readEnvironmentFiles(unit, version);
  const all = {
    ...toVariables([...unit.manager.Environment, ...directories]),
    ...(unit.User !== "" && account && describeAccount(account)),
    ...toVariables(ofManager.filter((entry) => unit.PassEnvironment.some((name) => entry.startsWith(`${name}=`)))),
    ...toVariables(unit.Environment),
    ...read.environment,
  };
  const kept = Object.entries(all).filter(
    ([name, value]) => !unit.UnsetEnvironment.some((entry) => entry === name || entry === `${name}=${value}`),
  );
  return { ...read, environment: Object.fromEntries(kept) };
}

/** systemd treats the user nobody, and one whose home is the root folder, as having no home. */
const describeAccount = ({ name, home }: Account): Variables => ({
  USER: name,
  LOGNAME: name,
  ...(name !== "nobody" && home !== "/" && { HOME: home }),
});

/** As the agent, since systemd reads them as root too. */
async function readEnvironmentFiles(unit: UnitProperties, version: number): Promise<ReadEnvironment> {
  const read = { environment: {}, files: [] as string[], faults: [] as string[], doubts: [] as string[] };
  for (const [pattern, isOptional] of unit.EnvironmentFiles) {
    const matches = /[*?[]/.test(pattern) ? globSync(pattern).sort() : [];
    if (matches.length > LIMITS.settingsFiles) read.doubts.push(`too many files match ${pattern}`);
    for (const file of matches.length > 0 ? matches.slice(0, LIMITS.settingsFiles) : [pattern]) {
      read.files.push(file);
      try {
        const content = await readSmallFile(file, LIMITS.serverSettings.bytes);
        Object.assign(read.environment, parseEnvironmentFile(content.toString(), version));
      } catch (error) {
        const why = describeError(error);
        if (why !== "ENOENT" && why !== "ENOTDIR") read.doubts.push(`the EnvironmentFile ${file} was not read: ${why}`);
        else if (!isOptional) read.faults.push(`the unit's EnvironmentFile is missing: ${file}`);
      }
    }
  }
  return read;
}
