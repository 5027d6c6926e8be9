/**
 * Whether MySQL would accept the configuration of its next start.
 * `installed`: the running server's plugin libraries and component variables, or "?" if it is stopped.
 */

import type { InspectedHost, Inspection, ServerCommand } from "../../../inspection/inspection.ts";
import { toOutcome } from "../../../parsers/outcome.ts";
import { askServer, listOptions } from "../ask-server.ts";
import { findServer, listErrors } from "../configuration.ts";
import type { Results } from "../results.ts";
import { findUnknownOption } from "../server-options.ts";

/** The validator exits with 0 after these errors. */
const FATAL =
  /^Parsing options for plugin '(InnoDB|group_replication)' failed|^Can't open shared library.*group_replication\.so/;
/** --print-defaults hides a password, and no other secret may appear on a command line. */
const NOT_REPEATED = /^--([\w-]+\.|[^=]*(password|pwd|secret|token|secret[-_]id)=)/;
const KEYRING_ERROR = /^Component component_keyring_file reported/;

export const inspect: Inspection<Results["mysql/validate"]> = async (host, inputs) => {
  const { command, keyring } = await findServer(host, inputs);
  if (keyring.fault) return { ...toOutcome([keyring.fault]), lacksKeys: true };
  const faults = await listFaults(host, command, inputs.installed ?? "?");
  return { ...toOutcome(faults), lacksKeys: KEYRING_ERROR.test(faults[0] ?? "") };
};

async function listFaults(host: InspectedHost, command: ServerCommand, installed: string): Promise<string[]> {
  const names = installed.split(" ").filter((name) => name !== "");
  // The validator does not read the tables of installed plugins and components, and would reject their variables.
  const plugins = names.filter((name) => name.endsWith(".so")).map((name) => `--plugin-load-add=${name}`);
  const validate = async (one: ServerCommand): Promise<string[]> => {
    const { exit, stderr } = await askServer(host, one, ["--validate-config"], plugins);
    const errors = listErrors(stderr);
    if (exit === 0 && !errors.some((error) => FATAL.test(error) || KEYRING_ERROR.test(error))) return [];
    return errors.length > 0 ? errors : [`mysqld --validate-config exited with ${exit}`];
  };
  const faults = await validate(command);
  if (installed === "?" && findUnknownOption(faults.slice(0, 1)) !== "")
    throw new Error(`${faults[0]} Only a running server can show whether that setting belongs to a plugin`);
  if (!names.includes(findUnknownOption(faults))) return faults;
  // The validator stops at the first unknown option, so it gets the options again without those of components.
  const options = (await listOptions(host, command)).filter((word) => !NOT_REPEATED.test(word));
  return validate({ ...command, args: ["--no-defaults", ...options] });
}
