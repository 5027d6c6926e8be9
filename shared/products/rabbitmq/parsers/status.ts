/**
 * Parses `rabbitmqctl cluster_status --formatter json` of RabbitMQ 3.8 to 4.2, and explains its failures.
 */

import { readJson } from "../../../parsers/json.ts";
import type { ParseResult } from "../../../parsers/parser.ts";
import type { Result } from "../../../results/result.ts";
import type { RawOutput } from "../../../state/observation.ts";
import type { formats } from "../results.ts";

export type ClusterStatus = Result<(typeof formats)["rabbitmq-status"]>;

/** Far above any real cluster; it bounds the work of splitting joined names. */
const MAX_MEMBERS = 256;
/** Older versions lack some of these keys. */
const DEFAULTS = { alarms: [], listeners: {}, maintenance_status: {}, partitions: {} };

/** Texts from the diagnostics section. The list of common reasons above it is the same for every failure. */
const CAUSES: readonly (readonly [RegExp, string])[] = [
  [
    /TCP connection succeeded but Erlang distribution failed|Authentication failed \(rejected/,
    "the handshake of rabbitmqctl with the node failed. Unless the host is overloaded, give its user the server's .erlang.cookie; with TLS between nodes, set CTL_ERL_ARGS in rabbitmq-env.conf",
  ],
  [
    /epmd reports: node '[^']{1,255}' not running at all/,
    "no node runs under the name that rabbitmqctl asks for. If the server has another name, set NODENAME in rabbitmq-env.conf",
  ],
  [/nxdomain/, "the host in the node's name does not resolve. Correct DNS or /etc/hosts"],
  [/unable to connect to epmd/, "rabbitmqctl cannot reach epmd. Check the firewall and ERL_EPMD_ADDRESS"],
  [
    /must be accessible by owner only/,
    "other users can read .erlang.cookie, so Erlang refuses it. Set its mode to 400",
  ],
];

export function readStatus(raw: RawOutput): ParseResult<ClusterStatus> {
  const failure = raw.exit === 0 ? null : explainFailure(`${raw.stderr}\n${raw.stdout}`);
  if (failure) return failure;
  const json = readJson(raw);
  if (!json.ok) return json;
  const { disk_nodes: disk, ram_nodes: ram = [], running_nodes: listed, feature_flags: flags } = json.value;
  if (!isNames(disk) || !isNames(ram)) return { ok: false, reason: "its output has no list of the cluster's nodes" };
  const members = [...disk, ...ram];
  const running = typeof listed === "string" ? splitNames(listed, members) : listed;
  if (!isNames(running)) return { ok: false, reason: "its output has no readable list of the running nodes" };
  const khepri = Array.isArray(flags) && flags.some((flag) => flag?.name === "khepri_db" && flag.state === "enabled");
  const running_nodes = keepAnswering(running, json.value.versions);
  return { ok: true, value: { ...DEFAULTS, ...json.value, appRunning: true, members, running_nodes, khepri } };
}

/**
 * rabbitmqctl lists the running nodes first and asks each for its version later. In between it can hang until a lost peer times out, and
 * then prints the old list.
 */
function keepAnswering(running: readonly string[], versions: unknown): readonly string[] {
  const byNode = versions as Record<string, { rabbitmq_version?: unknown } | null> | null | undefined;
  const answering = running.filter((name) => byNode?.[name]?.rabbitmq_version);
  return answering.length > 0 ? answering : running;
}

function explainFailure(output: string): ParseResult<ClusterStatus> | null {
  if (output.includes("requires the 'rabbit' app to be running"))
    return { ok: true, value: { ...DEFAULTS, appRunning: false, members: [], running_nodes: [], khepri: false } };
  const cause = CAUSES.find(([pattern]) => pattern.test(output));
  return cause ? { ok: false, reason: cause[1] } : null;
}

const isNames = (value: unknown): value is string[] =>
  Array.isArray(value) && value.length <= MAX_MEMBERS && value.every((name) => typeof name === "string");

/** RabbitMQ 4.1.0 to 4.1.3 print the running nodes without separators. Null unless the text consists of members' names, each once. */
function splitNames(joined: string, members: readonly string[]): string[] | null {
  // rabbit@mq-10 must be tried before rabbit@mq-1.
  const longestFirst = members.toSorted((a, b) => b.length - a.length);
  const names = new Set<string>();
  for (let at = 0; at < joined.length; ) {
    const name = longestFirst.find((member) => joined.startsWith(member, at));
    if (name === undefined || names.has(name)) return null;
    names.add(name);
    at += name.length;
  }
  return [...names];
}
