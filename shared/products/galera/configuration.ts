/** Has MariaDB read the configuration of its next start, with --help --verbose. */
import { basename, dirname, join } from "node:path";
import type { InspectedHost, ServerCommand, Variables } from "../../inspection/inspection.ts";
import { askServer, listOptions } from "../mysql/ask-server.ts";
import {
  findUnknownOption,
  parseErrors,
  parseHelpTable,
  parseOptions,
  toAbsoluteFolder,
} from "../mysql/server-options.ts";
import { dropRecovery } from "./start-script.ts";

export interface Configuration {
  readonly command: ServerCommand;
  /** With their defaults. They may hold secrets. */
  readonly settings: Variables;
  /** Why the server rejects the configuration. */
  readonly faults: readonly string[];
}

const COPY_PLUGIN_TABLE = 'mkdir -- "$2" && cp -- "$1"/plugin.* "$2"';

/** `state`: grastate.dat. `server`: the program, which may have any name. `plugins`: the running server's libraries, or "?". */
export async function readConfiguration(
  host: InspectedHost,
  { state = "", server = "", plugins = "" }: Variables,
): Promise<Configuration> {
  const command = host.findCommand(["mariadbd", "mysqld", ...(server ? [basename(server)] : [])], dropRecovery);
  // If the option files cannot be read, the help says why.
  const options = parseOptions(await listOptions(host, command).catch(() => []));
  const data = toAbsoluteFolder(options.datadir) || dirname(state);
  // On the real data the help would open the tables of the running server. It needs only the table of installed plugins.
  const copy = await host.makeTemporaryFolder();
  await host.run(["/bin/sh", "-c", COPY_PLUGIN_TABLE, "sh", join(data, "mysql"), join(copy, "mysql")]);
  const ask = async (more: readonly string[]): Promise<Configuration & { knowsPlugins: boolean }> => {
    const { exit, stdout, stderr } = await askServer(
      host,
      command,
      ["--help", "--verbose"],
      [`--datadir=${copy}`, ...more],
    );
    // MariaDB 11 also lists the switch of a plugin as wsrep-provider, before or after the library.
    const help = stdout.replaceAll(/^wsrep-provider +(ON|OFF|FORCE\w*)\n/gm, "");
    const settings = parseHelpTable(help.replaceAll(copy, () => data));
    const knowsPlugins = !stderr.includes("Could not open mysql.plugin table");
    return { command, settings, faults: listFaults(exit, stderr), knowsPlugins };
  };
  const answer = await ask([]);
  // The copy cannot be opened if the server has changed the table and not yet closed it.
  if (answer.knowsPlugins || plugins === "" || findUnknownOption(answer.faults.slice(0, 1)) === "") return answer;
  if (plugins === "?")
    throw new Error(`${answer.faults[0]}. It may belong to a plugin: mysql.plugin could not be read`);
  return ask(plugins.split(" ").flatMap((file) => (file ? [`--plugin-load-add=${file}`] : [])));
}

function listFaults(exit: number, stderr: string): string[] {
  // The help exits with 0 after a wrong value for InnoDB, without which the server cannot start.
  if (exit === 0 && !stderr.includes("for plugin 'InnoDB' failed")) return [];
  const errors = parseErrors(stderr).filter((error) => !error.includes("./mysql/plugin"));
  return errors.length > 0 ? errors : [`mariadbd --help --verbose exited with ${exit}`];
}
