/** Writes a discovered cluster as a cluster file, and what a person must supply as lines to follow. Pure. */
import { stringify } from "yaml";
import type { OptionValue } from "../../../shared/cluster/cluster.ts";
import { findLayoutProblems } from "../../../shared/cluster/layout.ts";
import { readCluster } from "../../../shared/cluster/load-cluster.ts";
import { missingKeys } from "../../../shared/cluster/missing-keys.ts";
import { InputError, tryOr } from "../../../shared/errors.ts";
import type { Definitions } from "../../../shared/products/load-products.ts";
import { sameValue } from "../../../shared/state/same-value.ts";
import { plan } from "../plan/create-plan.ts";
import { canSpareNode } from "../plan/rollout/canary.ts";
import type { DiscoveredCluster, DiscoveredHost, DiscoveredNode } from "./discovered-site.ts";

export interface ClusterFile {
  readonly text: string;
  /** The reasons why the file is incomplete. Empty if it is complete. */
  readonly problems: readonly string[];
}

export interface FileExtras {
  /** The options that the operator gave. */
  readonly options: Readonly<Record<string, unknown>>;
  /** Hosts outside the cluster, which the file lists in comments. A host that could not be asked may be a node. */
  readonly others: readonly DiscoveredHost[];
}

/**
 * Returns the text of a cluster file and its problems. The file counts as complete only if `muster apply` would accept it. If `definitions`
 * is null, that is not checked.
 */
export function writeClusterFile(
  cluster: DiscoveredCluster,
  extras: FileExtras,
  definitions: Definitions | null,
): ClusterFile {
  const body = dropUselessRollout(listLines(cluster, extras).join("\n"), definitions);
  const open = [...cluster.nodes, ...extras.others.map((one) => ({ ...one, asks: [] }))].flatMap(
    ({ host, unknown, asks }) =>
      // If a person must supply something, such as a login, that request replaces the list of what is unknown without it.
      (asks.length > 0 ? asks.map(({ says }) => says) : unknown).map((says) => ({ host, says })),
  );
  const known = [
    ...[...Map.groupBy(open, ({ says }) => says)].map(
      ([says, on]) => `${[...new Set(on.map(({ host }) => host))].join(", ")}: ${says}`,
    ),
    ...cluster.problems,
  ];
  const problems = known.length > 0 || !definitions ? known : validate(`${cluster.name}.yaml`, body, definitions);
  const heading = [
    "# Written by `muster discover` from what the agents saw. Compare it with what you know, then: muster apply -f THIS",
    ...problems.flatMap((problem) => comment("", `INCOMPLETE: ${problem}`)),
    ...cluster.notes.flatMap((note) => comment("", `Note: ${note}`)),
  ];
  return { text: `${heading.join("\n")}\n${body}`, problems };
}

const ROLLOUT_LINE = "rollout: { canary: true, soak: 1m }";

/** Removes the `rollout` line if the cluster can never spare a node for a canary. An incomplete file keeps the line. */
function dropUselessRollout(text: string, definitions: Definitions | null): string {
  const maySpare = !definitions || tryOr(() => canSpareNode(readCluster("", text, definitions), plan), true);
  return maySpare ? text : text.replace(`${ROLLOUT_LINE}\n`, "");
}

function validate(file: string, text: string, definitions: Definitions): string[] {
  try {
    const { cluster, definition } = readCluster(file, text, definitions);
    return [missingKeys, findLayoutProblems]
      .flatMap((find) => find(file, text, cluster, definition))
      .map(({ message }) => message);
  } catch (error) {
    if (error instanceof InputError) return error.problems.map(({ message }) => message);
    throw error;
  }
}

function listLines(cluster: DiscoveredCluster, extras: FileExtras): string[] {
  const { name, product, nodes: all, needs } = cluster;
  const nodes = all.filter(({ roles }) => roles.length > 0);
  const others = [...all.filter(({ roles }) => roles.length === 0), ...extras.others];
  const common = findCommonOptions(nodes);
  const options = { ...common, ...extras.options };
  return [
    `cluster: ${scalar(name)}`,
    `product: ${scalar(product)}`,
    ROLLOUT_LINE,
    ...(needs.length > 0 ? [`needs: ${flow(needs)}`] : []),
    ...(Object.keys(options).length > 0 ? [`options: ${flow(options)}`] : []),
    nodes.length > 0 ? "nodes:" : "nodes: {}",
    ...nodes.flatMap((node) => listNodeLines(node, nodes, options)),
    ...listProxyLines(cluster, nodes),
    ...(others.length > 0 ? ["# Not in this file:"] : []),
    ...others.flatMap(({ host, says }) => comment("", `${host}: ${says.join("; ")}`)),
    "",
  ];
}

/** Returns the options that have the same value on all nodes. */
function findCommonOptions([first, ...rest]: readonly DiscoveredNode[]): Record<string, OptionValue> {
  const common = Object.entries(first?.options ?? {}).filter(([name, value]) =>
    rest.every(({ options }) => sameValue(options[name], value)),
  );
  return Object.fromEntries(common);
}

function listNodeLines(node: DiscoveredNode, nodes: readonly DiscoveredNode[], common: object): string[] {
  const { host, roles, member, port, says } = node;
  const onHost = nodes.filter((other) => other.host === host);
  const isShared = onHost.length > 1;
  const number = onHost.indexOf(node) + 1;
  const id = node.id ?? (isShared ? String(number) : null);
  const own = Object.entries(node.options).filter(([name]) => !(name in common));
  const fields = {
    roles,
    ...(isShared && { host }),
    ...(id !== null && { id }),
    ...(port !== null && { port }),
    ...(member !== null && { member }),
    ...(own.length > 0 && { options: Object.fromEntries(own) }),
  };
  return [...says.flatMap((text) => comment("  ", text)), `  ${scalar(nameNode(node, nodes))}: ${flow(fields)}`];
}

function nameNode(node: DiscoveredNode, nodes: readonly DiscoveredNode[]): string {
  const onHost = nodes.filter((other) => other.host === node.host);
  return onHost.length > 1 ? `${node.host}-${node.port ?? onHost.indexOf(node) + 1}` : node.host;
}

/** Returns the lines of the `proxies` section. `declared` lists the nodes that the file contains. */
function listProxyLines({ nodes, proxies = [] }: DiscoveredCluster, declared: readonly DiscoveredNode[]): string[] {
  const lines = proxies.map((proxy) => {
    const { product, host, backends, leaderBackends, options } = proxy;
    const servers: Record<string, string[]> = {};
    for (const { node: at, name } of proxy.servers) {
      const node = declared.find((one) => one === nodes[at]);
      const key = node && nameNode(node, declared);
      if (key) servers[key] = [...new Set([...(servers[key] ?? []), name])];
    }
    const filled = Object.entries({ backends, leaderBackends, servers, options }).filter(
      ([, one]) => Object.keys(one).length > 0,
    );
    const number = proxies.filter((other) => other.product === product).indexOf(proxy) + 1;
    return `  ${product}-${number}: ${flow({ product, host, ...Object.fromEntries(filled) })}`;
  });
  return lines.length > 0 ? ["proxies:", ...lines] : [];
}

/** One thing that a person must do on some hosts to complete the discovery. */
export interface Supply {
  readonly says: string;
  /** The hosts on which to do it. If `once` is true, any one of them is enough. */
  readonly hosts: readonly string[];
  readonly once: boolean;
  /** A shell command, or empty. */
  readonly command: string;
  /** Lines for agent.yaml, or empty. */
  readonly agentYaml: string;
}

/**
 * Lists what a person must supply, in the order in which to do it. Hosts with the same lines share an entry, and each host has a single
 * entry for all its pinned options.
 */
export function listSupplies(clusters: readonly DiscoveredCluster[]): Supply[] {
  const asked = clusters.flatMap(({ name, product, nodes }) =>
    nodes.flatMap(({ host, asks }) => asks.map((ask) => ({ ...ask, cluster: name, product, host }))),
  );
  const commands = (["once", "each"] as const).flatMap((kind) =>
    asked.flatMap(({ cluster, host, says, [kind]: command }) =>
      command === "" ? [] : [{ says: `${cluster}: ${says}`, host, once: kind === "once", command, agentYaml: "" }],
    ),
  );
  const pins = [...Map.groupBy(asked, ({ host }) => host)].flatMap(([host, own]) => {
    const pinnedOptions: Record<string, object> = {};
    for (const { product, pins: values } of own)
      if (Object.keys(values).length > 0) pinnedOptions[product] = { ...pinnedOptions[product], ...values };
    const agentYaml = stringify({ pinnedOptions }, { lineWidth: 0 });
    return Object.keys(pinnedOptions).length > 0 ? [{ says: "", host, once: false, command: "", agentYaml }] : [];
  });
  // Hosts may spell the statement for one cluster differently. It is run once, as the first of them has it.
  const alike = Map.groupBy([...commands, ...pins], ({ says, once, command, agentYaml }) =>
    JSON.stringify([says, once || command, agentYaml]),
  );
  return [...alike.values()].flatMap(([first, ...rest]) => {
    if (!first) return [];
    const { host, ...supply } = first;
    const same = rest.filter(({ command }) => command === supply.command);
    return [{ ...supply, hosts: [...new Set([host, ...same.map((one) => one.host)])] }];
  });
}

const comment = (indent: string, text: string): string[] =>
  text.split(/[\r\n\u0085\u2028\u2029]+/).map((line) => `${indent}# ${line}`);
const scalar = (text: string): string => stringify(text).trimEnd();
const flow = (value: object): string => stringify(value, { collectionStyle: "flow", lineWidth: 0 }).trimEnd();
