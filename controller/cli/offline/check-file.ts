/** Validates a cluster file, a product definition or the configuration of a daemon. Its keys tell which it is. */

import { readdirSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import type { Cluster } from "../../../shared/cluster/cluster.ts";
import { findLayoutProblems } from "../../../shared/cluster/layout.ts";
import { readCluster, readSummary } from "../../../shared/cluster/load-cluster.ts";
import { missingKeys } from "../../../shared/cluster/missing-keys.ts";
import { warnOfTwinHosts } from "../../../shared/cluster/names.ts";
import { toBePinned } from "../../../shared/definition/host-options.ts";
import { digestOf, readDefinition, writtenDefinition } from "../../../shared/definition/load-definition.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { normalizeText } from "../../../shared/document/decode-text.ts";
import { listEntries, parseYaml } from "../../../shared/document/parse-yaml.ts";
import { readText } from "../../../shared/document/read-text.ts";
import { InputError, tryOr } from "../../../shared/errors.ts";
import { LIMITS } from "../../../shared/limits.ts";
import { formatCount } from "../../../shared/text.ts";
import { select } from "../../cluster/plan/phases/select.ts";
import { type Needs, needsOf, needsProblems } from "../../cluster/related/needs.ts";
import { warnOfRareWindows } from "../../cluster/windows/window-rule.ts";
import type { Daemon } from "./check-config.ts";
import { DOCUMENT_NAME, type GivenFiles } from "./given-files.ts";
import { knownProducts } from "./known-products.ts";

const CLUSTERS = "/etc/muster/clusters";

interface Checked {
  readonly file: string;
  readonly kind: "cluster" | "product" | Daemon;
  readonly name: string;
  /** The first 12 hex digits of the file's SHA-256. */
  readonly digest: string;
  /** One sentence for display. */
  readonly says: string;
  /** What is valid but not advisable. */
  readonly warnings: readonly string[];
}

/** Throws InputError with every problem of every file. */
export async function checkFiles(given: GivenFiles): Promise<Checked[]> {
  const declared = given.files.flatMap(({ file, text }) => readDeclared(file, text));
  given.recordDuplicates(declared);
  const needs = needsOf([...listClustersBeside(declared.map(({ file }) => resolve(file))), ...declared]);
  const checked: Checked[] = [];
  for (const { file, text } of given.files) {
    try {
      if (isDefinition(text)) checked.push(await checkDefinition(file, text));
      else checked.push((await checkConfig(file, text)) ?? checkFile(file, text, needs));
    } catch (error) {
      given.record(error);
    }
  }
  given.mustBeValid();
  return checked;
}

/** Null unless the file is the configuration of a daemon. */
async function checkConfig(file: string, text: string): Promise<Checked | null> {
  const keys = listKeys(text);
  if (["cluster", "product", "nodes"].some((key) => keys.includes(key))) return null;
  const { findDaemon, checkConfigFile } = await import("./check-config.ts");
  const kind = findDaemon(file, keys);
  return (
    kind && { file, kind, name: "", digest: digestOf(text), says: checkConfigFile(kind, file, text), warnings: [] }
  );
}

async function checkDefinition(file: string, text: string): Promise<Checked> {
  const definition = readDefinition(file, text);
  // No other file and no other command needs the type checker.
  const { findTypeFaults } = await import("../../../shared/definition/typing/find-type-faults.ts");
  const { product, digest, procedures, roles } = definition;
  const faults = findTypeFaults({ ...writtenDefinition(file, text), value: definition });
  const warnings = [
    ...(definition.warnings ?? []),
    ...faults.map(({ line, message, fix }) => `line ${line}: ${message}; ${fix}`),
  ];
  const offers = definition.proxy
    ? `a proxy that can ${Object.keys(definition.actions).join(", ")}`
    : `${Object.keys(procedures).join(", ")} for ${Object.keys(roles).join(", ")}`;
  const says = `valid definition of ${product}@${digest}: ${offers}`;
  return { file, kind: "product", name: product, digest, says, warnings };
}

/** Checks a cluster file. `needs`: of the other clusters. Throws InputError with every problem. */
export function checkFile(
  file: string,
  text = readText(file, LIMITS.clusterFile.bytes),
  needs: Needs = new Map(),
): Checked {
  const { cluster, definition } = readCluster(file, text, knownProducts(file));
  const problems = [
    ...missingKeys(file, text, cluster, definition),
    ...findLayoutProblems(file, text, cluster, definition),
    ...needsProblems(file, text, cluster, needs),
  ];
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

/** The other cluster files known here: in the same folders, and in the folder that this host's controller imports. */
function listClustersBeside(files: readonly string[]): Declared[] {
  return [...new Set([...files.map(dirname), CLUSTERS])]
    .flatMap((folder) => tryOr(() => readdirSync(folder), []).map((name) => join(folder, name)))
    .filter((file) => DOCUMENT_NAME.test(file) && !files.includes(file) && tryOr(() => statSync(file).isFile(), false))
    .flatMap((file) => readDeclared(file));
}

interface Declared extends Pick<Cluster, "name" | "needs"> {
  readonly file: string;
}

/** None unless it has the form of a cluster file. */
function readDeclared(file: string, text?: string): Declared[] {
  const summary = tryOr(() => readSummary(file, text ?? readText(file, LIMITS.clusterFile.bytes)), null);
  return summary ? [{ file, name: summary.cluster, needs: summary.needs }] : [];
}

/** The top-level keys. Broken YAML is parsed as far as possible. */
const listKeys = (text: string): string[] =>
  [...listEntries(parseYaml(normalizeText(text), LIMITS.document).root)].map(([name]) => name);

/** Detects keys that only a definition has. */
export function isDefinition(text: string): boolean {
  const keys = new Set(listKeys(text));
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
