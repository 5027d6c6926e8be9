/**
 * Reads a cluster file and validates it against its product's definition. Reports all errors at once, each with its line and what to write
 * instead.
 */

import { createHash } from "node:crypto";
import { withFeatureFlags } from "../definition/feature-flags.ts";
import { isNodeOption, type OptionProblem, readOptionValues, resolveOptions } from "../definition/options.ts";
import { PROCEDURES } from "../definition/procedures.ts";
import type { Definition } from "../definition/schema.ts";
import { isNormalText, normalizeText } from "../document/decode-text.ts";
import { type Difference, listDifferences } from "../document/list-differences.ts";
import { oneOf, shorten } from "../document/nearest.ts";
import type { DocumentProblem, Inspected } from "../document/read.ts";
import { readText } from "../document/read-text.ts";
import { isSingleWord, readName } from "../document/spellings.ts";
import { InputError, type Problem } from "../errors.ts";
import { LIMITS } from "../limits.ts";
import { memoizeLast } from "../memoize-last.ts";
import type { Definitions } from "../products/load-products.ts";
import { suggestProduct } from "../products/suggest-product.ts";
import { sameValue } from "../state/same-value.ts";
import type { Cluster, ClusterNode } from "./cluster.ts";
import { inspectClusterFile } from "./inspect-cluster-file.ts";
import { findProxyProblems, readProxies } from "./proxies.ts";
import type { ClusterFile } from "./schema.ts";

export function loadCluster(
  file: string,
  definitions: Definitions,
): { cluster: Cluster; definition: Definition; text: string } {
  const text = readText(file, LIMITS.clusterFile.bytes);
  return { ...readCluster(file, text, definitions), text };
}

/** The product that a file names, however wrong the rest is. */
export const productOf = (file: string, text: string): string | null =>
  partialCluster(inspectClusterFile(file, text).raw).product?.toLowerCase() ?? null;

/** The clusters that a file needs, whatever its product's definition says. */
export const readNeeds = (file: string, text: string): readonly string[] =>
  inspectClusterFile(file, text).value?.needs ?? [];

/** Its name and needs, whatever its product's definition says. Throws InputError if it is malformed. */
export function readSummary(file: string, text: string): Pick<ClusterFile, "cluster" | "needs"> {
  const { problems, value } = inspectClusterFile(file, text);
  if (problems.length > 0 || value === null) throw new InputError(problems);
  return value;
}

/** What is written differently, whatever the product's definition says. `before`: undefined for a new cluster. */
export function compareClusterFiles(before: string | undefined, after: string): Difference[] {
  const readData = (text: string): unknown => inspectClusterFile("", text).raw;
  // A new cluster is listed with its name first, and node by node.
  return listDifferences(
    before === undefined ? { cluster: undefined, product: undefined, nodes: {} } : readData(before),
    readData(after),
    ["nodes"],
  );
}

interface Read {
  readonly cluster: Cluster;
  readonly definition: Definition;
}

/**
 * Throws InputError with every problem, of shape and of meaning. Returns the definition with only the parts that apply under the file's
 * options.
 */
export const readCluster = (file: string, text: string, definitions: Definitions): Read =>
  read(definitions, file, text, [...definitions.values()].map(({ digest }) => digest).join());

/** Cached, because an applied file is read once to validate it and again from the journal. Definitions may change meanwhile. */
const read = memoizeLast((definitions: Definitions, file: string, text: string, _digests: string): Read => {
  const fileDigest = createHash("sha256").update(text).digest("hex").slice(0, 12);
  try {
    return validateCluster(definitions, file, text, fileDigest);
  } catch (error) {
    // A no-break space beside a role or an option passes the schema.
    if (!(error instanceof InputError) || isNormalText(text)) throw error;
    return validateCluster(definitions, file, normalizeText(text), fileDigest);
  }
});

function validateCluster(definitions: Definitions, file: string, text: string, fileDigest: string): Read {
  const document = inspectClusterFile(file, text);
  const written = partialCluster(document.raw);
  const product =
    written.product && readName(written.product, [...definitions.keys(), ...(definitions.invalid?.keys() ?? [])]);
  const definition = product === null ? undefined : definitions.get(product);
  const roles = Object.keys(definition?.roles ?? {});
  const readRoles = <Node extends { readonly roles: readonly string[] }>(node: Node): Node => ({
    ...node,
    roles: node.roles.map((role) => readName(role, roles)),
  });
  const loose = { ...written, product, nodes: written.nodes.map(readRoles) };
  const options = definition ? resolveOptions(definition, readOptionValues(definition, loose.options)) : null;
  const problems = document.problems.map((problem) => explainMisplacedKey(problem, definition));
  if (document.raw !== null) {
    problems.push(...hostProblems(file, document, loose), ...productProblems(file, document, loose, definitions));
    if (definition) problems.push(...roleProblems(file, document, loose, definition));
    if (options && !options.ok) problems.push(...placeOptionProblems(file, document, ["options"], options.problems));
  }
  const { value } = document;
  if (value && definition) problems.push(...nodeOptionProblems(file, document, value, definition));
  const proxies = readProxies(value?.proxies ?? {}, definitions);
  if (value && definition)
    for (const { path, ...problem } of findProxyProblems(proxies, Object.keys(value.nodes), definition, definitions))
      problems.push({ file, line: document.lineOf(["proxies", ...path]), ...problem });
  if (problems.length > 0 || !value || !definition || !options?.ok) {
    throw new InputError(problems.toSorted((a, b) => a.line - b.line).slice(0, LIMITS.problems));
  }
  const stated = Object.keys(value.options).filter(
    (name) =>
      isNodeOption(definition, name) &&
      sameValue(options.values[name], definition.options[name]?.default) &&
      options.values[name] !== "",
  );
  const cluster: Cluster = {
    name: value.cluster,
    product: definition.product,
    nodes: Object.entries(value.nodes).map(([name, node]) => clusterNode(name, readRoles(node), definition)),
    needs: value.needs,
    options: options.values,
    ...(stated.length > 0 && { stated }),
    ...readChangeControl(value),
    ...(value.autostart && { autostart: true }),
    ...(value.rollout && { rollout: value.rollout }),
    ...describeCluster(value),
    ...(proxies.length > 0 && { proxies }),
    ...(value.windows && { windows: value.windows }),
    fileDigest,
  };
  return { cluster, definition: withFeatureFlags(definition, options.values) };
}

const AGENT_KEYS: readonly string[] = ["observeOnly", "pinnedOptions", "patching", "tasks"];
const CONTROLLER_KEYS: readonly string[] = ["ups", "notifications", "checks", "oidc"];

function explainMisplacedKey(problem: DocumentProblem, definition: Definition | undefined): Problem {
  const isAbout = (key: string): boolean => problem.unknownKey === key;
  if (AGENT_KEYS.some(isAbout)) return { ...problem, fix: "it belongs in /etc/muster/agent.yaml on each host" };
  if (CONTROLLER_KEYS.some(isAbout)) return { ...problem, fix: "it belongs in /etc/muster/controller.yaml" };
  if (problem.invalidPath?.[0] === "approval")
    return {
      ...problem,
      fix: `write one of: ${PROCEDURES.join(", ")}. Any of them covers patches, roll covers drains, and start covers returns`,
    };
  const option = Object.keys(definition?.options ?? {}).find(isAbout);
  return option ? { ...problem, fix: `it is an option: write \`options: { ${option}: ... }\`` } : problem;
}

const describeCluster = ({
  labels,
  description,
  retired,
}: ClusterFile): Pick<Cluster, "labels" | "description" | "retired"> => ({
  ...(retired && { retired }),
  ...(labels && { labels }),
  ...(description && { description }),
});

function readChangeControl({ approval, ticket }: ClusterFile): Pick<Cluster, "approval" | "ticket"> {
  const named = approval === true ? PROCEDURES : approval || [];
  return { ...(named.length > 0 && { approval: named }), ...(ticket && { ticket }) };
}

function clusterNode(name: string, node: ClusterFile["nodes"][string], definition: Definition): ClusterNode {
  const { roles, host, id, port, member } = node;
  const options = node.options && (readOptionValues(definition, node.options) as Cluster["options"]);
  return {
    name,
    roles,
    host: host ?? name,
    id: id ?? null,
    port: port ?? null,
    member: member ?? null,
    ...(options && { options }),
  };
}

function nodeOptionProblems(
  file: string,
  document: Document,
  { nodes }: ClusterFile,
  definition: Definition,
): Problem[] {
  const allowed = Object.keys(definition.options).filter((name) => isNodeOption(definition, name));
  const all = Object.entries(nodes)
    .values()
    .flatMap(([node, { options }]) => {
      if (!options) return [];
      const resolved = resolveOptions(definition, readOptionValues(definition, options));
      const shared = Object.keys(options)
        .filter((option) => Object.hasOwn(definition.options, option) && !allowed.includes(option))
        .map((option) => ({
          option,
          message: `option ${option} cannot differ from node to node`,
          fix: `move it to the cluster's options; a node may have: ${allowed.join(", ") || "none"}`,
        }));
      const problems = [...shared, ...(resolved.ok ? [] : resolved.problems)];
      return placeOptionProblems(file, document, ["nodes", node, "options"], problems);
    });
  return [...all.take(LIMITS.problems)];
}

/** `path`: of the map of options. The name of an unknown option may be as long as the file. */
function placeOptionProblems(
  file: string,
  { lineOf }: Document,
  path: readonly string[],
  problems: readonly OptionProblem[],
): Problem[] {
  return problems.map(({ option, message, fix }) => ({
    file,
    line: lineOf([...path, option]),
    message: message.replace(option, shorten),
    fix,
  }));
}

type Document = Pick<Inspected<ClusterFile>, "lineOf">;

function productProblems(
  file: string,
  { lineOf }: Document,
  { product }: PartialCluster,
  definitions: Definitions,
): Problem[] {
  if (product !== null && definitions.get(product)?.proxy) {
    const fix = "name it under `proxies` in the file of the cluster behind it";
    return [{ file, line: lineOf(["product"]), message: `${product} is a proxy, not a cluster`, fix }];
  }
  if (product === null || definitions.has(product)) return [];
  const invalid = definitions.invalid?.get(product);
  if (invalid) return [...invalid];
  const fix = suggestProduct(
    product,
    [...definitions.values()].filter(({ proxy }) => !proxy),
  );
  return [{ file, line: lineOf(["product"]), message: `unknown product "${shorten(product)}"`, fix }];
}

function hostProblems(file: string, { lineOf }: Document, { nodes, complete }: PartialCluster): Problem[] {
  const problems: Problem[] = [];
  if (nodes.length === 0 && complete) {
    const fix = "declare each as `NAME: { roles: [...] }`";
    problems.push({ file, line: lineOf(["nodes"]), message: "the cluster has no nodes", fix });
  }
  const hosts = Map.groupBy(nodes, (node) => node.host.toLowerCase());
  for (const [host, carried] of hosts) {
    if (carried.length < 2 || problems.length > LIMITS.problems) continue;
    if (carried.length > LIMITS.nodesPerHost) {
      const message = `host ${host} carries ${carried.length} nodes, and no agent takes more than ${LIMITS.nodesPerHost}`;
      problems.push({ file, line: lineOf(["nodes"]), message, fix: "give each node its own `host`" });
      continue;
    }
    const names = carried.map((node) => node.name).join(", ");
    for (const { name } of carried.filter((node) => !node.hasId)) {
      const message = `host ${host} carries ${names}, and ${name} has no id`;
      problems.push({ file, line: lineOf(["nodes", name]), message, fix: "give each its `id`, or its own `host`" });
    }
  }
  return problems;
}

function roleProblems(file: string, document: Document, loose: PartialCluster, definition: Definition): Problem[] {
  const { lineOf } = document;
  const problems: Problem[] = [];
  for (const { name, roles } of loose.nodes) {
    const seen = new Set<string>();
    for (const [i, role] of roles.entries()) {
      if (problems.length > LIMITS.problems) return problems;
      const path = ["nodes", name, "roles", i];
      if (!Object.hasOwn(definition.roles, role)) {
        const known = oneOf(role, Object.keys(definition.roles));
        const fix = isSingleWord(role) ? known : `for several roles write a list: [a, b]; ${known}`;
        problems.push({
          file,
          line: lineOf(path),
          message: `node ${name} has the unknown role "${shorten(role)}"`,
          fix,
        });
      } else if (seen.has(role)) {
        problems.push({
          file,
          line: lineOf(path),
          message: `node ${name} has the role "${role}" twice`,
          fix: "keep one of them",
        });
      }
      seen.add(role);
    }
  }
  // What may be several roles in one text cannot be counted.
  const isCountable = loose.complete && loose.nodes.every((node) => node.roles.every(isSingleWord));
  return isCountable ? [...problems, ...roleCounts(file, document, loose, definition)] : problems;
}

function roleCounts(file: string, { lineOf }: Document, { nodes }: PartialCluster, definition: Definition): Problem[] {
  return Object.entries(definition.roles).flatMap(([role, { min, max }]) => {
    const count = nodes.filter((node) => node.roles.includes(role)).length;
    if (count >= min && count <= (max ?? count)) return [];
    const line = lineOf(["nodes"]);
    if (count < min) {
      const fix = `give ${min === 1 ? "one node" : `${min} nodes`} the role: \`NAME: { roles: [${role}] }\``;
      return [
        {
          file,
          line,
          message: `${definition.title} needs at least ${min} ${role}, and this cluster has ${count}`,
          fix,
        },
      ];
    }
    const fix = `leave the role to ${max === 1 ? "one of them" : `${max} of them`}`;
    const message = `${definition.title} allows at most ${max} ${role}, and this cluster has ${count}`;
    return [{ file, line, message, fix }];
  });
}

// Reads a cluster file as far as its shape allows, so that a wrong key does not hide a wrong role and all errors are reported at once.

interface PartialCluster {
  readonly product: string | null;
  readonly nodes: readonly PartialNode[];
  /** All nodes' roles are readable, so they can be counted. */
  readonly complete: boolean;
  readonly options: Readonly<Record<string, unknown>>;
}

interface PartialNode {
  readonly name: string;
  readonly roles: readonly string[];
  readonly host: string;
  readonly hasId: boolean;
}

function partialCluster(raw: unknown): PartialCluster {
  const file = isMap(raw) ? raw : {};
  const entries = Object.entries(isMap(file.nodes) ? file.nodes : {});
  const nodes = entries.map(([name, node]) => partialNode(name, isMap(node) ? node : {}));
  return {
    product: typeof file.product === "string" ? file.product : null,
    nodes,
    complete: isMap(file.nodes) && nodes.every((node) => node.roles.length > 0),
    options: isMap(file.options) ? file.options : {},
  };
}

function partialNode(name: string, node: Readonly<Record<string, unknown>>): PartialNode {
  const roles = Array.isArray(node.roles) ? node.roles.filter((role) => typeof role === "string") : [];
  return { name, roles, host: typeof node.host === "string" ? node.host : name, hasId: typeof node.id === "string" };
}

function isMap(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
