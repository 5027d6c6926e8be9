/** Prints what a discovery has found, and writes its cluster files. */
import { createHash } from "node:crypto";
import { mkdirSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { MusterError, tryOr } from "../../../shared/errors.ts";
import { replaceFileSync } from "../../../shared/replace-file.ts";
import { describeError } from "../../../shared/text.ts";
import type { DiscoveredCluster } from "../../../shared/wire/generated/muster/controller/v1/DiscoveredCluster.ts";
import type { DiscoverResponse } from "../../../shared/wire/generated/muster/controller/v1/DiscoverResponse.ts";
import type { Supply } from "../../../shared/wire/generated/muster/controller/v1/Supply.ts";
import type { CliContext } from "../context/cli-context.ts";
import { EXIT } from "../context/exit-codes.ts";

export interface Destination {
  /** Empty for all. */
  readonly product: string;
  readonly folder: string | undefined;
}

export function showDiscovery(
  { terminal, settings }: CliContext,
  found: DiscoverResponse,
  { product, folder }: Destination,
): number {
  const fresh = found.clusters.filter(({ managed }) => !managed);
  const kept = folder === undefined ? [] : writeFiles(folder, fresh);
  const unasked = found.hosts.filter(
    ({ host, roles, unknown }) =>
      unknown.length > 0 && roles.length === 0 && !fresh.some(({ problems }) => problems.some(isAbout(host))),
  );
  const printsFile = product !== "" && folder === undefined;
  const isComplete =
    (product === "" ? found.clusters.length > 0 : found.hosts.some(({ roles }) => roles.length > 0)) &&
    kept.length + unasked.length === 0 &&
    !(printsFile && fresh.length > 1) &&
    fresh.every(({ problems }) => problems.length === 0);
  const lines = [
    ...found.clusters.flatMap((cluster) => describeCluster(cluster, folder, kept.includes(cluster))),
    ...unasked.map(({ host, unknown }) => `${host}: ${unknown.join("; ")}`),
    ...(found.unmanaged.length > 0 ? ["", "Seen, but Muster cannot manage it:"] : []),
    ...found.unmanaged.map(({ host, says }) => `  ${host}: ${says}`),
    ...describeSupplies(found.supplies),
    "",
    adviseNextStep(found, { product, folder }, isComplete),
  ];
  if (settings.output === "json") terminal.out(JSON.stringify({ ...found, complete: isComplete }, null, 2));
  else if (printsFile)
    terminal.out(
      fresh
        .map(({ file }) => file)
        .join("---\n")
        .trimEnd() || listHosts(found),
    );
  if (settings.output !== "json" && !printsFile) terminal.out(lines.join("\n").trim());
  else if (!isComplete || found.unmanaged.length > 0) terminal.err(lines.join("\n").trim());
  return isComplete ? EXIT.done : EXIT.ended;
}

const isAbout =
  (host: string) =>
  (problem: string): boolean =>
    (problem.split(": ", 1)[0] ?? "").split(", ").includes(host);

const listHosts = ({ hosts }: DiscoverResponse): string =>
  ["nodes: {}", ...hosts.map(({ host, says }) => `# ${host}: ${says.join("; ").replaceAll("\n", " ")}`)].join("\n");

function describeCluster(cluster: DiscoveredCluster, folder: string | undefined, wasKept: boolean): string[] {
  const { name, product, hosts, needs, managed, problems, notes } = cluster;
  const file = folder === undefined ? "" : join(folder, `${name}.yaml`);
  const outcome = managed ? "already managed" : [file, problems.length > 0 ? "INCOMPLETE" : ""].join(" ").trim();
  return [
    `${name}: ${product} on ${hosts.join(", ")}${needs.length > 0 ? `; needs ${needs.join(", ")}` : ""}${outcome && ` -> ${outcome}`}`,
    ...(wasKept
      ? [`  ! ${file} was not written: it has been edited or is another's. Move it away, or use another folder`]
      : []),
    ...problems.map((problem) => `  ! ${problem}`),
    ...(managed ? [] : notes).map((note) => `  ${note}`),
  ];
}

function describeSupplies(supplies: readonly Supply[]): string[] {
  if (supplies.length === 0) return [];
  const indent = (text: string): string[] =>
    text
      .trimEnd()
      .split("\n")
      .map((line) => `    ${line}`);
  const steps = supplies.flatMap(({ says, hosts, once, command, agentYaml }, i) => {
    const where = `${hosts.length === 1 ? "On" : once ? "On one of" : "On each of"} ${hosts.join(", ")}`;
    // An indented line would not end a here-document when it is pasted.
    const lines = command.includes("<<") ? [command] : indent(command);
    const step =
      agentYaml === ""
        ? [`${where}, as root:`, ...lines]
        : [`${where}, add to /etc/muster/agent.yaml, then run systemctl restart muster-agent:`, ...indent(agentYaml)];
    return ["", ...(says === "" || says === supplies[i - 1]?.says ? [] : [`${says}.`]), ...step];
  });
  const hasPassword = supplies.some(({ command }) => command.includes("PASSWORD"));
  return [
    ...steps,
    ...(hasPassword ? ["", "Replace PASSWORD with one of your own, the same in all lines of a cluster."] : []),
  ];
}

function adviseNextStep({ clusters }: DiscoverResponse, { product, folder }: Destination, isComplete: boolean): string {
  const fresh = clusters.filter(({ managed }) => !managed);
  if (product !== "" && fresh.length === 0)
    return `No host shows ${product}: the comments say why. Hosts whose agents answer: muster hosts`;
  if (clusters.length === 0) return "No running cluster was found. Hosts whose agents answer: muster hosts";
  if (product !== "" && folder === undefined && fresh.length > 1)
    return `These are ${fresh.length} clusters. For a file each: muster discover ${product} --to FOLDER`;
  if (!isComplete)
    return "This may not be everything. Fix what is missing and discover again, or name the hosts to look at: --host HOST ...";
  if (fresh.length === 0) return "Every cluster that was found is managed already.";
  return folder === undefined ? "To write their files: muster discover --to site/" : `Next: muster apply -f ${folder}`;
}

const SEAL = /^# Unedited while this is ([\da-f]{12})\. .*\n/m;
const digestOf = (text: string): string => createHash("sha256").update(text).digest("hex").slice(0, 12);
const isUnedited = (text: string): boolean => SEAL.exec(text)?.[1] === digestOf(text.replace(SEAL, ""));

/**
 * Replaces only files that a discovery wrote and nobody has edited. An incomplete one is removed even if no cluster has its name now: a
 * cluster may get another once it can be asked. Returns the clusters whose file was left as it is.
 */
function writeFiles(folder: string, clusters: readonly DiscoveredCluster[]): DiscoveredCluster[] {
  const read = (file: string): string | null => tryOr(() => readFileSync(join(folder, file), "utf8"), null);
  try {
    mkdirSync(folder, { recursive: true });
    const present = readdirSync(folder).filter((file) => file.endsWith(".yaml"));
    const replaceable = present.filter((file) => isUnedited(read(file) ?? ""));
    const isOurs = (text: string): boolean => clusters.some(({ product }) => text.includes(`\nproduct: ${product}\n`));
    for (const file of replaceable)
      if (read(file)?.includes("\n# INCOMPLETE: ") && isOurs(read(file) ?? "")) rmSync(join(folder, file));
    return clusters.filter(({ name, file: text }) => {
      const file = `${name}.yaml`;
      if (present.includes(file) && !replaceable.includes(file)) return true;
      const seal = `# Unedited while this is ${digestOf(text)}. \`muster discover\` never replaces an edited file.\n`;
      replaceFileSync(join(folder, file), `${text}${seal}`);
      return false;
    });
  } catch (error) {
    throw new MusterError("bad-input", `cannot write to ${folder}: ${describeError(error)}`);
  }
}
