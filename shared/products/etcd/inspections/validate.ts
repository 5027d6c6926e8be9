/** Whether etcd would accept the configuration of its next start. With --version it parses its flags, but reads neither variables nor file. */

import { isIP } from "node:net";
import { canBind } from "../../../inspection/addresses.ts";
import { type InspectedHost, type Inspection, Unreadable } from "../../../inspection/inspection.ts";
import { InvalidSettings } from "../../../inspection/settings.ts";
import { toOutcome } from "../../../parsers/outcome.ts";
import { type Configuration, isOn, parseUrls, readConfiguration } from "../configuration.ts";
import { findWrongType } from "../parse-files.ts";
import type { Results } from "../results.ts";

const REJECTION =
  /(flag provided but not defined|flag needs an argument|bad flag syntax|invalid value|invalid boolean).*|'[^'\n]*' is not a valid flag/;
const LONGEST_ELECTION_MS = 50_000;

export const inspect: Inspection<Results["etcd/validate"]> = async (host) => {
  try {
    const configuration = await readConfiguration(host);
    const { command } = configuration;
    const rejected = await host.validate({
      command,
      question: ["etcd --version"],
      run: () => findRejectedFlag(host, configuration),
      listInputs: async (rejection) => (rejection === null ? { programs: [command.program] } : null),
    });
    const fault =
      rejected ??
      findWrongType(configuration.file, configuration.settings) ??
      findConflict(configuration) ??
      findWrongValue(configuration) ??
      (await findUnusableUrl(configuration, "peer")) ??
      (await findUnusableUrl(configuration, "client"));
    return toOutcome(fault === null ? [] : [fault]);
  } catch (error) {
    if (error instanceof Unreadable || error instanceof InvalidSettings) return toOutcome([error.message]);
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
    if (exit === 0) return null;
    const [rejection] = REJECTION.exec(stderr) ?? [];
    if (rejection) return rejection;
    throw new Error((stderr || stdout).split("\n")[0] || "etcd --version failed");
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
  if (file !== "") return null;
  const twice = [...flags.keys()].find((name) => variables.has(name));
  if (twice) return `${twice} is set both as a flag and as a variable, which etcd refuses`;
  if (/\d\.\d/.test(variables.get("version") ?? ""))
    return "etcd reads the variable ETCD_VERSION as its flag --version, and rejects the value";
  return get("listen-client-urls") !== "" && get("advertise-client-urls") === ""
    ? "listen-client-urls is set, and advertise-client-urls is missing"
    : null;
}

function findWrongValue({ get }: Configuration): string | null {
  const election = Number(get("election-timeout") || 1000);
  if (election < 5 * Number(get("heartbeat-interval") || 100))
    return "election-timeout must be at least five times heartbeat-interval";
  if (election > LONGEST_ELECTION_MS) return `election-timeout must be at most ${LONGEST_ELECTION_MS}`;
  return /^(|new|existing)$/.test(get("initial-cluster-state"))
    ? null
    : "initial-cluster-state must be new or existing";
}

async function findUnusableUrl({ get }: Configuration, side: "peer" | "client"): Promise<string | null> {
  const key = `listen-${side}-urls`;
  const prefix = side === "peer" ? "peer-" : "";
  const hasCertificate = get(`${prefix}cert-file`) !== "" || isOn(get(`${prefix}auto-tls`));
  for (const { url, scheme, name } of parseUrls(get(key))) {
    if (scheme === "" || !(isIP(name) || name === "localhost" || name === ""))
      return `${key} has ${url}, but each URL needs a scheme, an IP address and a port, and no path`;
    if (scheme === "https" && !hasCertificate) return `${key} has ${url}, but no certificate is set for it`;
    if (isIP(name) && !(await canBind(name))) return `${key} has the address ${name}, which this host does not have`;
  }
  return null;
}
