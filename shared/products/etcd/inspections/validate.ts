/** Whether etcd would accept the configuration of its next start. With --version it parses its flags and exits. */
import { type InspectedHost, type Inspection, Unreadable } from "../../../inspection/inspection.ts";
import { toOutcome } from "../../../parsers/outcome.ts";
import { type Configuration, readConfiguration } from "../configuration.ts";

export const inspect: Inspection = async (host) => {
  try {
    const configuration = await readConfiguration(host);
    const fault = (await findRejectedFlag(host, configuration)) ?? findConflict(configuration);
    return toOutcome(fault === null ? [] : [fault]);
  } catch (error) {
    if (error instanceof Unreadable) return toOutcome([error.message]);
    throw error;
  }
};

async function findRejectedFlag(
  host: InspectedHost,
  { command, variables, file }: Configuration,
): Promise<string | null> {
  const parse = async (args: readonly string[]): Promise<string | null> => {
    // `--version=false` would start a server, and a secret from a variable must not appear in `ps`.
    const safe = args.filter((word) => !/^--?(version|[^=]*(password|token)=)/.test(word));
    const { exit, stdout, stderr } = await host.run([command.program, "--version", ...safe], command);
    const said = (stderr || stdout).split("\n")[0] || "etcd --version failed";
    if (exit === 0) return null;
    if (/flag provided but not defined|invalid value|invalid boolean/.test(said)) return said;
    throw new Error(said);
  };
  const ofFlags = await parse(command.args);
  if (ofFlags !== null || file !== "") return ofFlags;
  // Each variable is tried as its flag. etcd only warns of a variable that it does not know.
  const known = new Map(variables);
  for (;;) {
    const said = await parse([...known].map(([name, value]) => `--${name}=${value}`));
    if (!known.delete(/not defined: -(.*)/.exec(said ?? "")?.[1] ?? "")) return said;
  }
}

function findConflict({ flags, variables, file, get }: Configuration): string | null {
  const twice = [...flags.keys()].find((name) => variables.has(name));
  if (twice && file === "") return `${twice} is set both as a flag and as a variable, which etcd refuses`;
  const isTooShort = Number(get("election-timeout") || 1000) < 5 * Number(get("heartbeat-interval") || 100);
  return isTooShort ? "election-timeout must be at least five times heartbeat-interval" : null;
}
