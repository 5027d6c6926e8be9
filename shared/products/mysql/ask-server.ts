/** Has mysqld or mariadbd read its own option files, without starting it. The inspections of Galera use this too. */
import { dirname } from "node:path";
import type { InspectedHost, ServerCommand, Variables } from "../../inspection/inspection.ts";
import type { RawOutput } from "../../state/observation.ts";
import { parseErrors, parseOptions, parsePrintedDefaults, splitSelectors, toLogFile } from "./server-options.ts";

type Command = Pick<ServerCommand, "program" | "args" | "environment" | "folder">;

/** `mode` keeps the server from starting. It comes first, since a last flag of the unit that lacks its value would swallow it. */
export function askServer(
  host: InspectedHost,
  command: Command,
  mode: readonly string[],
  last: readonly string[] = [],
): Promise<RawOutput> {
  const { selectors, others } = splitSelectors(command.args);
  const kept = others.filter((word) => !/^(--daemonize(=|$)|-D$)/.test(word));
  return host.run([command.program, ...selectors, ...mode, ...kept, ...last], command);
}

const describeFailure = ({ exit, stderr }: RawOutput): string =>
  parseErrors(stderr)[0] ?? `the server's program exited with ${exit}`;

/** The options of its files, and then those of its command line. This loads no plugin. */
export async function listOptions(host: InspectedHost, command: Command): Promise<string[]> {
  const { selectors, others } = splitSelectors(command.args);
  // A server that does not expect --print-defaults in that place, as after a repeated selector, must not start.
  const printed = await askServer(host, { ...command, args: selectors }, ["--print-defaults", "--version"]);
  if (printed.exit !== 0 || !printed.stdout.includes("would have been started"))
    throw new Error(`the server did not list its options: ${describeFailure(printed)}`);
  return [...parsePrintedDefaults(printed.stdout).filter((word) => word !== "--version"), ...others];
}

export async function isMariaDb(host: InspectedHost, program: string): Promise<boolean> {
  if (program.endsWith("/mariadbd")) return true;
  const version = await host.run([program, "--no-defaults", "--version"]);
  if (version.exit !== 0) throw new Error(describeFailure(version));
  return version.stdout.includes("MariaDB");
}

/** Leaves out a flag that has no value. */
export const formatFlags = (values: Readonly<Record<string, string | undefined>>): string[] =>
  Object.entries(values).flatMap(([name, value]) => (value ? [`--${name}=${value}`] : []));

/** `found`: the `settings` of the definition's server, which come from the running process. */
export async function readFoundOptions(
  host: InspectedHost,
  found: Variables,
): Promise<{ selectors: string[]; options: Variables }> {
  const selectors = formatFlags({
    "defaults-file": found.config,
    "defaults-extra-file": found.configExtra,
    "defaults-group-suffix": found.suffix,
  });
  const given = formatFlags({
    datadir: found.givenData,
    port: found.givenPort,
    socket: found.givenSocket,
    log_error: found.givenLog,
    super_read_only: found.givenFence,
  });
  const { environment, folder } = host;
  const command = { program: found.program ?? "", args: [...selectors, ...given], environment, folder };
  return { selectors, options: parseOptions(await listOptions(host, command)) };
}

/** The values of those settings that are not empty. */
export const listValues = (settings: Variables, ...names: readonly string[]): string[] =>
  names.flatMap((name) => settings[name] || []);

const WRITTEN = [
  ...["datadir", "innodb_data_home_dir", "innodb_log_group_home_dir", "innodb_undo_directory"],
  ...["log_bin", "log_bin_index", "relay_log", "relay_log_index", "socket", "pid_file"],
];

/** What the start writes. `more`: further paths of the product. */
export async function listWrittenPaths(
  host: InspectedHost,
  settings: Variables,
  more: readonly string[],
): Promise<string[]> {
  const temporary = settings.tmpdir?.split(":") ?? [];
  const paths = new Set([...listValues(settings, ...WRITTEN), toLogFile(settings.log_error), ...temporary, ...more]);
  paths.delete("");
  // The unit may create a folder under /run at each start, and remove it at each stop.
  const volatile = [...paths].filter((path) => /^(\/var)?\/run\//.test(path));
  for (const [folder, inside] of Map.groupBy(volatile, (path) => dirname(path)))
    if ((await host.stat(folder).catch(() => "out of reach")) === null) for (const path of inside) paths.delete(path);
  return [...paths];
}
