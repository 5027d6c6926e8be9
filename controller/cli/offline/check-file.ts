/** Validates a cluster file or product definition. Its keys tell which of the two it is. */

import { existsSync, readdirSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import type { Cluster } from "../../../shared/cluster/cluster.ts";
import { loadCluster } from "../../../shared/cluster/load-cluster.ts";
import { missingKeys } from "../../../shared/cluster/missing-keys.ts";
import { warnOfTwinHosts } from "../../../shared/cluster/names.ts";
import { toBePinned } from "../../../shared/definition/host-options.ts";
import { readDefinition, writtenDefinition } from "../../../shared/definition/load-definition.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { findUnreadable } from "../../../shared/definition/validation/expressions.ts";
import { normalizeText } from "../../../shared/document/decode-text.ts";
import { listEntries, parseYaml } from "../../../shared/document/parse-yaml.ts";
import { readText } from "../../../shared/document/read-text.ts";
import { InputError } from "../../../shared/errors.ts";
import { LIMITS } from "../../../shared/limits.ts";
import type { Definitions } from "../../../shared/products/load-products.ts";
import { formatCount } from "../../../shared/text.ts";
import { needsOf, needsProblems } from "../../orders/needs.ts";
import { select } from "../../plan/phases/select.ts";
import { warnOfRareWindows } from "../../windows/window-rule.ts";
import { knownProducts } from "./known-products.ts";

const CLUSTERS = "/etc/muster/clusters";

interface Checked {
  readonly file: string;
  readonly kind: "cluster" | "product";
  readonly name: string;
  /** The first 12 hex digits of the file's SHA-256. */
  readonly digest: string;
  /** One sentence for display. */
  readonly says: string;
  /** What is valid but not advisable. */
  readonly warnings: readonly string[];
}

/** Throws InputError with every problem. */
export function checkFile(file: string): Checked {
  const text = readText(file, LIMITS.clusterFile.bytes);
  if (isDefinition(text)) {
    const definition = readDefinition(file, text);
    const { product, digest, procedures, roles } = definition;
    const warnings = [
      ...(definition.warnings ?? []),
      ...findUnreadable({ ...writtenDefinition(file, text), value: definition }),
    ];
    const offers = definition.proxy
      ? `a proxy that can ${Object.keys(definition.actions).join(", ")}`
      : `${Object.keys(procedures).join(", ")} for ${Object.keys(roles).join(", ")}`;
    const says = `valid definition of ${product}@${digest}: ${offers}`;
    return { file, kind: "product", name: product, digest, says, warnings };
  }
  const definitions = knownProducts(file);
  const { cluster, definition } = loadCluster(file, definitions);
  const needs = needsOf(clustersBeside(file, definitions).map((beside) => beside.cluster));
  const problems = [...missingKeys(file, text, cluster, definition), ...needsProblems(file, text, cluster, needs)];
  if (problems.length > 0) throw new InputError(problems);
  const hosts = new Set(cluster.nodes.map((node) => node.host)).size;
  const says = `valid cluster file: ${cluster.name}, ${cluster.product}, ${formatCount(cluster.nodes.length, "node")} on ${formatCount(hosts, "host")}`;
  const warnings = [
    ...warnOfTwinHosts(cluster),
    ...warnOfRareWindows(cluster, Date.now()),
    ...withoutSpare(cluster, definition),
    ...toBePinned(definition, cluster.options),
  ];
  return { file, kind: "cluster", name: cluster.name, digest: cluster.fileDigest, says, warnings };
}

/** The valid cluster files known here: in the same folder, and in the folder that this host's controller imports. */
function clustersBeside(file: string, definitions: Definitions) {
  const folders = new Set([dirname(resolve(file)), CLUSTERS]);
  const files = [...folders].filter(existsSync).flatMap((folder) =>
    readdirSync(folder)
      .filter((name) => /\.(ya?ml|json)$/.test(name))
      .map((name) => join(folder, name)),
  );
  return files.filter((one) => one !== resolve(file)).flatMap((one) => ifValid(one, definitions));
}

function ifValid(file: string, definitions: Definitions) {
  try {
    return [loadCluster(file, definitions)];
  } catch (error) {
    if (error instanceof InputError) return [];
    throw error;
  }
}

/** Detects keys that only a definition has. Broken YAML is parsed as far as possible. */
export function isDefinition(text: string): boolean {
  const keys = new Set(listEntries(parseYaml(normalizeText(text), LIMITS.document).root).map(([name]) => name));
  return !keys.has("cluster") && ["procedures", "probes", "actions", "conditions"].some((key) => keys.has(key));
}

// Finds roles where the last node adds a host but no tolerance: two nodes that need a majority stop when either is
// down, just as a single one does. Pure.

/** One sentence for each such role. The file is still valid. */
function withoutSpare(cluster: Cluster, { requirements, roles }: Definition): string[] {
  const warnings = Object.values(requirements).flatMap(({ of, enough }) => {
    if (enough !== "majority" || select(cluster, of, {}).length !== 2) return [];
    const names = of === "all" ? [] : (of.roles ?? []);
    const title = names.map((name) => roles[name]?.title ?? name).join(" or ");
    return [
      `2 ${title === "" ? "nodes" : `${title} nodes`} are no safer than 1: if either is down, the other has no majority and the cluster stops. Declare 3 to survive the loss of one`,
    ];
  });
  return [...new Set(warnings)];
}
