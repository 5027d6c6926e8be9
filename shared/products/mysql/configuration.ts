/** The settings that MySQL's next start would get from its option files, its command line and SET PERSIST. */
import { join } from "node:path";
import type { InspectedHost, ServerCommand, Variables } from "../../inspection/inspection.ts";
import { askServer, listOptions } from "./ask-server.ts";
import { findKeyring, type Keyring } from "./keyring.ts";
import { parseErrors, parseHelpTable, parseOptions, parsePersisted } from "./server-options.ts";

export interface Server {
  readonly command: ServerCommand;
  /** Those of the option files and the command line. */
  readonly options: Variables;
  readonly keyring: Keyring;
}

/** `data`: the data folder, unless an option names it. */
export async function findServer(host: InspectedHost, { data = "/" }: Variables): Promise<Server> {
  const command = host.findCommand(["mysqld", "mysqld-debug"]);
  // If the option files cannot be read, the validator and the help say why.
  const options = parseOptions(await listOptions(host, command).catch(() => []));
  return { command, options, keyring: await findKeyring(host, command.program, { datadir: data, ...options }) };
}

/** Without the complaints about a plugin that both the configuration and the check load. */
export const listErrors = (output: string): string[] =>
  parseErrors(output).filter((error) => !/already exists|Couldn.t load plugin named/.test(error));

export async function readSettings(host: InspectedHost, { command, options, keyring }: Server): Promise<Variables> {
  if (keyring.fault) throw new Error(keyring.fault);
  // The help lists the settings of a plugin only if it is loaded.
  const help = await askServer(host, command, ["--verbose", "--help"], ["--plugin-load-add=group_replication.so"]);
  const listed = parseHelpTable(help.stdout);
  if (!listed.datadir)
    throw new Error(["mysqld --verbose --help lists no settings", ...listErrors(help.stderr).slice(0, 1)].join(": "));
  const isIgnored = listed.persisted_globals_load === "FALSE" || command.args[0] === "--no-defaults";
  const persisted = isIgnored ? {} : await readPersisted(host, listed.datadir);
  // The help always shows stderr as the log.
  return { ...listed, log_error: options.log_error ?? "", ...persisted };
}

export async function readPersisted(host: InspectedHost, data: string): Promise<Variables> {
  const file = join(data, "mysqld-auto.cnf");
  const text = await host.readFile(file);
  return text === null ? {} : parsePersisted(file, text);
}
