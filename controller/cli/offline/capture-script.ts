/**
 * Creates a POSIX shell script that captures a cluster over ssh, for hosts without agents. Pure, except for reading its
 * own parts.
 */
import { readFileSync } from "node:fs";
import { posix } from "node:path";
import { stringify } from "yaml";
import { type Cluster, type ClusterNode, nodeOptions } from "../../../shared/cluster/cluster.ts";
import { addVariables, expandEnvironment } from "../../../shared/definition/command-environment.ts";
import { type ByProbeKind, byKind, commandOf } from "../../../shared/definition/probe-kind.ts";
import { expectsAccess, httpRequestOf, type ProbeOf } from "../../../shared/definition/schema/probe-schema.ts";
import type { Definition, ProbeDefinition } from "../../../shared/definition/schema.ts";
import { expandFields, expandWords, resolveTemplate, templateContext } from "../../../shared/definition/template.ts";
import { MusterError } from "../../../shared/errors.ts";
import { isIntrusive } from "../../../shared/state/intrusive-probe.ts";
import { quoteForShell } from "../../../shared/text.ts";
import type { CapturedNode } from "../../../shared/wire/generated/muster/controller/v1/CapturedNode.ts";
import type { Capture } from "../../cluster/plan/capture-file.ts";
import { probesOf } from "../../cluster/plan/required-probes.ts";
import { buildCurlArguments } from "../../cluster/plan/runbook/probe-lines.ts";

/** Added to the deadlines of all probes of a node: time to log in and start shells on a loaded host. */
const SPARE_SECONDS = 20;

/** The script. It prints the capture as JSON. */
export function captureScript(cluster: Cluster, definition: Definition): string {
  return [
    head(cluster, definition),
    `on_host() { cat <<'MUSTER_ON_HOST'\n${part("on-host.sh")}MUSTER_ON_HOST\n}\n`,
    part("workstation.sh"),
    `begin ${quote(cluster.name)}`,
    ...cluster.nodes.map((node) => nodeBlock(cluster, definition, node)),
    "end",
    "",
  ].join("\n");
}

function head(cluster: Cluster, { product, digest, title, options }: Definition): string {
  const user = Object.entries(cluster.options).find(([name]) => options[name]?.type === "user");
  return `#!/bin/sh
# Captures ${cluster.name} (${title}) over ssh, with no agent installed:
#
#   sh THIS > ${cluster.name}.capture
#   muster plan stop -f CLUSTER-FILE --capture ${cluster.name}.capture
#
# It changes nothing: it runs the commands at the end of this file on each host, each with a hard deadline, and leaves nothing there.
# Log in as root${user ? `, as ${String(user[1])}` : ""}, or as one who may sudo without a password. Otherwise: SSH='ssh -l NAME -i KEY' sh THIS
# What could not be checked is left out and named on stderr. Needed here: sh, ssh, sed. On the hosts: sh, timeout, sed; curl for http.
# Made of cluster file ${cluster.fileDigest} and definition ${product}@${digest}.
`;
}

const part = (name: string) => readFileSync(new URL(name, import.meta.url), "utf8");

function nodeBlock(cluster: Cluster, definition: Definition, node: ClusterNode): string {
  const probes = probesOf(definition, node);
  const seconds = probes.reduce((sum, name) => sum + secondsOf(definition.probes[name]), SPARE_SECONDS);
  const lines = inProbeOrder(definition, probes).map((name) => probeLine(cluster, definition, node, name));
  const begin = `node ${quote(node.name)} ${quote(node.host)} ${seconds} <<'MUSTER_NODE'`;
  return [begin, ...lines, "MUSTER_NODE"].join("\n");
}

/** Probes that run only in some states of a node come after the one that shows whether it runs. */
const inProbeOrder = ({ probes }: Definition, names: readonly string[]) => [
  ...names.filter((name) => probes[name]?.askIf === undefined),
  ...names.filter((name) => probes[name]?.askIf !== undefined),
];

const secondsOf = (probe: ProbeDefinition | undefined) =>
  isIntrusive(probe) ? 0 : Math.ceil((probe?.within ?? 0) / 1000);

/** One probe as a call to a function of on-host.sh. */
function probeLine(cluster: Cluster, definition: Definition, node: ClusterNode, name: string): string {
  const probe = definition.probes[name];
  if (!probe) return leftOut(name, "there is no such probe");
  if (isIntrusive(probe)) return leftOut(name, `it ${probe.intrusive}, and a capture changes nothing`);
  const context = templateContext(definition, nodeOptions(cluster, node), {
    node: node.name,
    member: node.member,
    id: node.id,
    port: node.port,
  });
  const expand = (template: string) => oneLine(resolveTemplate(template, context));
  try {
    const lines = byKind(CALL_BY_KIND, probe, { name, within: secondsOf(probe), expand });
    return probe.askIf === undefined ? lines : `unless_idle ${quote(name)} ${lines}`;
  } catch (error) {
    if (error instanceof MusterError) return leftOut(name, error.message);
    throw error;
  }
}

interface CallContext {
  readonly name: string;
  readonly within: number;
  readonly expand: (template: string) => string;
}

/** The call of a function of on-host.sh. */
const CALL_BY_KIND: ByProbeKind<CallContext, string> = {
  run: (probe, context) => (probe.asUnit === undefined ? runCall : needsAgent)(probe, context),
  unit: runCall,
  tcp: ({ tcp }, { name, expand }) => {
    const targets = tcp.map(expand);
    const elsewhere = targets.find((target) => !/^\d{1,5}$/.test(target));
    if (elsewhere !== undefined) return leftOut(name, `a port of another address (${elsewhere}) needs an agent`);
    return `ports ${words(name, ...targets.map((port) => `${port}:${hex(Number(port))}`))}`;
  },
  http: httpCall,
  file: ({ file }, { name, within, expand }) => `file ${words(name, within, expand(file))}`,
  lines: needsAgent,
  replaced: needsAgent,
  processes: ({ processes }, { name, expand }) => {
    const { user = "", under = "", named = [], except = [], containers, arguments: options, contains } = processes;
    const written = [
      ...Object.entries(options).map(([key, option]) => `${key}=${option}`),
      ...Object.entries(contains).map(([key, text]) => `+${key}=${expand(text)}`),
      ...named.map((program) => `/${expand(program)}`),
      ...except.map((program) => `!${program}`),
      ...(containers === undefined ? [] : ["@"]),
      ...(containers?.data ?? [])
        .map(expand)
        .flatMap((folder) => (folder === "" ? [] : [`@${posix.normalize(folder)}`])),
      ...(containers?.named ?? []).map((program) => `^${expand(program)}`),
      ...(containers?.ports ?? []).map((port) => `:${hex(Number(expand(port)))}`),
    ];
    return `processes ${words(name, expand(user), expand(under), ...written)}`;
  },
  owned: ({ owned }, { name, within, expand }) =>
    `owned ${words(name, within, expand(owned.user), ...owned.under.map(expand))}`,
  errors: needsAgent,
  sql: needsAgent,
  needs: needsAgent,
  inspect: inspectionCall,
};

function runCall(probe: ProbeOf<"run" | "unit">, { name, within, expand }: CallContext): string {
  const command = commandOf(probe);
  const { user = "", login, run } = command;
  const environment = expandEnvironment(command, expand);
  const [program = "", ...rest] = expandWords(run, expand);
  const argv = addVariables([program, ...rest], environment);
  const secrets = Object.entries(environment.secrets ?? {}).map((secret) => `with_secret ${words(name, ...secret)} `);
  return `${secrets.join("")}run ${words(name, within, expand(user), login ? "yes" : "no", ...argv)}`;
}

function inspectionCall(probe: ProbeOf<"inspect">, context: CallContext): string {
  const { capturedBy, user = "" } = probe.inspect;
  if (!capturedBy) return needsAgent(probe, context);
  const { name, within, expand } = context;
  return `run ${words(name, within, expand(user), "no", ...expandWords(capturedBy, expand))}`;
}

function httpCall(probe: ProbeOf<"http">, context: CallContext): string {
  const { name, within, expand } = context;
  const { url, keys, ...fields } = httpRequestOf(probe);
  if (keys) return needsAgent(probe, context);
  const request = { ...expandFields(fields, expand), url: expand(url) };
  const access = expectsAccess(httpRequestOf(probe)) ? "yes" : "no";
  const call = `get ${words(name, within, access, request.user ?? "", ...buildCurlArguments(request))}`;
  const file = request.tokenFile ?? request.passwordFile;
  if (file === undefined) return call;
  if (!request.url.startsWith("https:")) return leftOut(name, "a secret is never sent in clear text: use https");
  return `with_secret ${words(name, request.tokenFile ? "MUSTER_TOKEN" : "MUSTER_PASSWORD", file)} ${call}`;
}

function needsAgent(_: ProbeDefinition, { name }: CallContext): string {
  return leftOut(name, "a check of this kind needs an agent");
}

function words(...all: (string | number)[]): string {
  return all.map((word) => quote(String(word))).join(" ");
}

const leftOut = (name: string, reason: string) => `missing ${quote(name)} ${quote(reason)}`;

/** The format of ports in /proc/net/tcp. */
const hex = (port: number) => port.toString(16).toUpperCase().padStart(4, "0");

/** Here-documents are read line by line. */
function oneLine(text: string): string {
  if (!text.includes("\n")) return text;
  throw new MusterError("bad-parameter", "an argument of more than one line needs an agent");
}

const quote = (word: string) => (/^[A-Za-z0-9/][\w.:/=@%+-]*$/.test(word) ? word : quoteForShell(word));

// Formats a capture as the YAML document that `muster plan --capture` reads. Pure.

/** A probe without an output is recorded among its agent's failures. */
export function toCapture(cluster: string, nodes: readonly CapturedNode[]): Capture {
  const taken = new Date(nodes[0]?.takenMs ?? 0).toISOString();
  const outputs = nodes.map(({ node, probes }) => [
    node,
    Object.fromEntries(
      probes
        .filter(({ missing }) => missing === "")
        .map(({ probe, exit, stdout, stderr }) => [probe, { exit, stdout, stderr }]),
    ),
  ]);
  const agents = nodes.flatMap(({ node, agentJson }) => (agentJson ? [[node, JSON.parse(agentJson)]] : []));
  return {
    cluster,
    taken,
    ...(agents.length > 0 && { agents: Object.fromEntries(agents) }),
    nodes: Object.fromEntries(outputs),
  };
}

export function formatCapture(document: Capture, form: "yaml" | "json"): string {
  if (form === "json") return `${JSON.stringify(document, null, 2)}\n`;
  // Listings stay blocks of lines as printed; long lines are never folded.
  return stringify(document, { lineWidth: 0, blockQuote: "literal" });
}

/** For display, one line per probe. */
export function missingLines(nodes: readonly CapturedNode[]): string[] {
  return nodes.flatMap(({ node, host, probes, agentJson }) =>
    probes
      .filter(({ missing }) => missing !== "")
      .map(
        ({ probe, missing }) =>
          `${agentJson ? "recorded without a result" : "left out"}: ${probe} of ${node}${host === node ? "" : ` on ${host}`}: ${missing}`,
      ),
  );
}

export const recorded = (nodes: readonly CapturedNode[]): number =>
  nodes.flatMap(({ probes }) => probes).filter(({ missing }) => missing === "").length;
