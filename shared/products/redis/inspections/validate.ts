/** Whether a server or Sentinel would accept the configuration of its next start. */

import { type InspectedHost, type Inspection, Unreadable, type Variables } from "../../../inspection/inspection.ts";
import { toOutcome } from "../../../parsers/outcome.ts";
import { type Configuration, describePlace, mayWrite, readNextConfiguration } from "../configuration.ts";
import { listDuplicates } from "../conflicts.ts";
import type { Results } from "../results.ts";

const LAST_LINE = "end-of-check";

export const inspect: Inspection<Results["redis/validate"]> = async (host, inputs) => {
  try {
    return toOutcome(await listFaults(host, inputs));
  } catch (error) {
    if (error instanceof Unreadable) return toOutcome([error.message]);
    throw error;
  }
};

async function listFaults(host: InspectedHost, { config = "", cli = "", role }: Variables): Promise<string[]> {
  const { command, flags, configuration } = await readNextConfiguration(host, config);
  const faults = listDuplicates(configuration);
  if (configuration.get("aclfile") && configuration.get("user"))
    faults.push(`${config} has both aclfile and user lines`);
  if (role === "sentinel" && !(await mayWrite(host, [config])))
    faults.push(`Sentinel must be able to write it, but ${host.user} may not`);
  if (faults.length > 0) return faults;

  // The server has no option that only checks. It exits at the first line that it rejects, so the last one is a line that no version accepts.
  // Sentinel reads its own lines after all others. The unit's flags may hold a password, so they go to the standard input.
  const program = command?.program ?? cli.replace(/(-cli)?$/, "-server");
  const argv = [program, config, role === "sentinel" ? "--sentinel" : "--port", LAST_LINE, "-"];
  try {
    const { stderr } = await host.run(argv, { ...command, input: `\n${flags}\nlogfile ""\n` });
    return explainRejection(program, stderr, configuration);
  } catch (error) {
    if (error instanceof Error && error.message.includes("error while loading shared libraries"))
      return [error.message];
    throw error;
  }
}

/** Of the rejected line it quotes only the directive: the rest may be a password. */
function explainRejection(program: string, printed: string, { file, directives }: Configuration): string[] {
  if (!printed.includes("FATAL CONFIG FILE ERROR"))
    throw new Error(`${program} did not say whether it accepts ${file}`);
  const [, number, text = ""] = /at line (\d+)\n>>> '(.*)'$/m.exec(printed) ?? [];
  if (text.includes(LAST_LINE)) return [];
  const reason = (printed.trim().split("\n").at(-1) ?? "").replace(/(user declaration) '.*'/, "$1");
  if (/Read-only file system|No such device/.test(reason))
    throw new Error("its configuration names a log file that Muster's check cannot open");
  const alike = directives.filter((one) => one.text === text.trim());
  const rejected = alike.find(({ line }) => line === Number(number)) ?? alike.at(-1);
  if (!rejected) return [reason];
  const isDirective = rejected.values.length > 0 && /^[a-z -]+$/.test(rejected.name);
  return [`${describePlace(rejected)}${isDirective ? ` (${rejected.name})` : ""}: ${reason}`];
}
