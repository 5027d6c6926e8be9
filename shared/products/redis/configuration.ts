/** Reads the configuration of a server or Sentinel with its included files, in the server's own order. */
import { resolve } from "node:path";
import { type InspectedHost, type ServerCommand, Unreadable } from "../../inspection/inspection.ts";
import { listMatches } from "../../inspection/list-matches.ts";
import { LIMITS } from "../../limits.ts";
import { convertFlags, type Directive, parseDirectives } from "./parsers/directives.ts";

export interface Configuration {
  /** The main file, which is the only one that the server rewrites. */
  readonly file: string;
  /** The main file and the included ones. */
  readonly files: readonly string[];
  readonly directives: readonly Directive[];
  /** The working directory after the last `dir`. */
  readonly folder: string;
  list(name: string): Directive[];
  /** The first value in the last line of that name; "" without such a line. */
  get(name: string): string;
  isOn(name: string): boolean;
}

/** In place of a file's name. */
const COMMAND_LINE = "the unit's command line";
const MAX_DEPTH = 8;
const MAX_DIRECTIVES = 20_000;

interface ReadOptions {
  /** The lines from the command line. */
  readonly flags?: string;
  /** A running server must still be found and stopped when one of its included files is gone. */
  readonly skipsLostIncludes?: boolean;
}

/** `file` may be "". Rejects with `Unreadable` if the server could not read a file either. */
export async function readConfiguration(
  host: InspectedHost,
  file: string,
  { flags = "", skipsLostIncludes }: ReadOptions = {},
): Promise<Configuration> {
  const files: string[] = [];
  const directives: Directive[] = [];
  let folder = host.folder;
  const readFile = async (path: string, depth: number): Promise<void> => {
    if (depth > MAX_DEPTH || files.push(path) > LIMITS.settingsFiles)
      throw new Error(`${path} cannot be read: there are too many included files, or they include each other`);
    const text = await host.readFile(path);
    if (text === null) throw new Unreadable(`missing, or not readable by ${host.user}: ${path}`);
    await addLines(path, text, depth);
  };
  const addLines = async (source: string, text: string, depth: number): Promise<void> => {
    for (const directive of parseDirectives(source, text)) {
      if (directives.push(directive) > MAX_DIRECTIVES) throw new Error(`${source} has too many lines`);
      const [value = ""] = directive.values;
      if (directive.name === "dir") folder = resolve(folder, value);
      if (directive.name !== "include") continue;
      for (const path of await listMatches(host, resolve(folder, value)))
        await readFile(path, depth + 1).catch((error: unknown) => {
          if (!(skipsLostIncludes && error instanceof Unreadable)) throw error;
        });
    }
  };
  const main = file && resolve(folder, file);
  if (main !== "") await readFile(main, 0);
  await addLines(COMMAND_LINE, flags, 0);
  const list = (name: string): Directive[] => directives.filter((one) => one.name === name);
  const get = (name: string): string => list(name).at(-1)?.values[0] ?? "";
  return { file: main, files, directives, folder, list, get, isOn: (name) => get(name).toLowerCase() === "yes" };
}

export const describePlace = ({ file, line }: Directive): string => (file === COMMAND_LINE ? file : `${file}:${line}`);

interface NextConfiguration {
  /** Null where a script starts the server. The running process does not tell either, since it overwrites its command line. */
  readonly command: ServerCommand | null;
  readonly flags: string;
  readonly configuration: Configuration;
}

/** What the unit's next start would load. Rejects if the unit names another file. */
export async function readNextConfiguration(host: InspectedHost, file: string): Promise<NextConfiguration> {
  const command = findUnitCommand(host);
  const [operand = "", ...rest] = command?.args ?? [file];
  const remedy = "check the options config, sentinelConfig and user";
  if (resolve(host.folder, operand) !== resolve(file)) throw new Error(`its unit does not load ${file}: ${remedy}`);
  if (!command && !(await host.stat(file))) throw new Error(`${file} is missing: ${remedy}`);
  const flags = convertFlags(rest);
  return { command, flags, configuration: await readConfiguration(host, file, { flags }) };
}

function findUnitCommand(host: InspectedHost): ServerCommand | null {
  try {
    const command = host.findCommand(["redis-server", "redis-sentinel", "valkey-server", "valkey-sentinel"]);
    return command.origin === "unit" ? command : null;
  } catch {
    return null;
  }
}

/** Whether a client needs a password. */
export async function demandsLogin(host: InspectedHost, { folder, get, list }: Configuration): Promise<boolean> {
  if (!/^(off)?$/i.test(get("tls-auth-clients-user"))) return false;
  // The check files-usable reports an ACL file that cannot be read.
  const acl = get("aclfile") && (await host.readFile(resolve(folder, get("aclfile"))).catch(() => null));
  // An ACL file has no quoting.
  const ofFile = /^[ \t]*user +default .*/m.exec(acl ?? "")?.[0].split(/\s+/);
  const rules = ofFile ?? list("user").findLast(({ values }) => values[0] === "default")?.values;
  return rules ? !(rules.includes("on") && rules.includes("nopass")) : get("requirepass") !== "";
}

/** Whether the user may write all these paths. Their modes count too, since probes see /etc read-only. */
export async function mayWrite(host: InspectedHost, paths: readonly string[]): Promise<boolean> {
  const groups = (await host.run(["id", "-G"])).stdout.trim().split(" ");
  const byMode = ["-user", host.user, "-perm", "-200", "-o", "-perm", "-002"];
  const byGroup = groups.flatMap((group) => ["-o", "-gid", group, "-perm", "-020"]);
  const denied = ["-maxdepth", "0", "!", "(", "-writable", "-o", ...byMode, ...byGroup, ")"];
  const { exit, stdout, stderr } = await host.run(["find", "-H", ...paths, ...denied]);
  if (exit !== 0) throw new Error(stderr.trim());
  return stdout === "" || host.user === "root";
}
