/** Writes the drop-in that passes --wsrep-new-cluster to a unit's server while a file of variables exists. Pure. */
import type { Service } from "../bundled-programs.ts";

export const VARIABLE = "_WSREP_NEW_CLUSTER";

/** By systemd's names for them. */
const PREFIXES: Readonly<Record<string, string>> = {
  "ignore-failure": "-",
  privileged: "+",
  "no-setuid": "!",
  ambient: "!!",
};

export const passesVariable = ({ argv }: Service): boolean => argv.some((word) => word.includes(VARIABLE));

/** The unit removes the file itself, so that no later start gets the flag even if the action is killed. */
export function formatDropIn(service: Service, flagFile: string): string {
  const remove = `+/bin/rm -f ${quoteWord(flagFile)}`;
  const lines = ["[Service]", `EnvironmentFile=-${flagFile}`, `ExecStartPost=${remove}`, `ExecStopPost=${remove}`];
  // A shell's script must pass the variable on by itself.
  const isScript = /^-[a-z]*c$/.test(service.argv.at(-2) ?? "");
  if (!passesVariable(service) && !isScript)
    lines.push("ExecStart=", `ExecStart=${formatCommand(service)} $${VARIABLE}`);
  return `${lines.join("\n")}\n`;
}

function formatCommand({ id, program, argv, flags }: Service): string {
  const unknown = flags.find((flag) => !PREFIXES[flag]);
  if (unknown)
    throw new Error(
      `Muster cannot add --wsrep-new-cluster to ${id}, whose ExecStart is marked ${unknown}: set the option newCluster to a program that bootstraps it`,
    );
  return [`${flags.map((flag) => PREFIXES[flag]).join("")}@${program}`, ...argv].map(quoteWord).join(" ");
}

/** systemd reads JSON's escapes too. It expands variables after it has removed the quotes, so they act as before. */
const quoteWord = (word: string): string => JSON.stringify(word).replaceAll("%", "%%");
