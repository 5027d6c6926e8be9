/** Determines which version a node runs and whether it needs a restart, from the `running` section of its definition. Pure. */

import { basename } from "node:path";
import type { Cluster, ClusterNode } from "../../../shared/cluster/cluster.ts";
import { type Evaluated, evaluate, freeNames } from "../../../shared/definition/conditions/expression.ts";
import { variableOf } from "../../../shared/definition/conditions/probe-variable.ts";
import { findProbedNode } from "../../../shared/definition/coordinator.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { memoizeLast } from "../../../shared/memoize-last.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import { nodeScope } from "../observations/node-evaluation.ts";
import type { Reading } from "../observations/observation-reader.ts";
import { type ClusterSnapshot, nodeStateNow } from "./node-states.ts";
import type { PlannedNode, PlanRequest } from "./plan-types.ts";
import { probesReadBy } from "./required-probes.ts";
import type { Release } from "./rollout/rollout-types.ts";

export interface PendingRestart {
  /** Empty if unknown. */
  readonly version: string;
  /** `series` and `upgradedBy` are the values of the definition's expressions of those names, if it has them. */
  readonly series?: string;
  readonly upgradedBy?: string;
  readonly needed: "yes" | "no" | "unknown";
  /** The names of changed settings, or the paths of their files. */
  readonly settings: readonly string[];
  /** Paths of replaced programs and libraries. */
  readonly programs: readonly string[];
  /** Why `settings` or `programs` is not known. Empty if both are known. */
  readonly unknown: string;
}

const NONE: PendingRestart = { version: "", needed: "no", settings: [], programs: [], unknown: "" };
const MAX_ENTRIES = 20;
const MAX_NAMED = 3;
const LONGEST_VERSION = 80;
const LONGEST_ENTRY = 300;

export const listRunningProbes = (definition: Definition, node: ClusterNode): string[] =>
  probesReadBy(
    definition,
    node,
    Object.values(definition.running ?? {}).filter((source) => source !== undefined),
  );

/** Determines whether the node needs a restart, and why. A stopped node needs none, because its start loads everything. */
export function findPendingRestart(
  snapshot: ClusterSnapshot,
  node: ClusterNode,
  isNow: PlannedNode["isNow"] = nodeStateNow(snapshot, node).isNow,
): PendingRestart {
  const { definition, readObservation } = snapshot;
  const { running } = definition;
  if (isNow === "stopped") return NONE;
  if (!running) return { ...NONE, needed: "unknown", unknown: "the definition in use has no `running`" };
  const readings = listRunningProbes(definition, node).map((probe) => ({
    probe,
    reading: readObservation(findProbedNode(snapshot, node.name, probe), probe),
  }));
  const { listedBy } = running;
  if (listedBy !== undefined && !readings.some(({ probe, reading }) => probe === listedBy && reading.seen))
    readings.push(...findListing(snapshot, listedBy));
  const withRow = Object.values(running).some((source) => source !== undefined && freeNames(source).has("row"));
  const scope = nodeScope({ ...snapshot, node, baseline: snapshot.baseline[node.name] ?? {} }, readings, withRow);
  const explain = (result: Evaluated): string => {
    if (result.known) return Array.isArray(result.value) ? "" : "`running` of the definition yields no list";
    const reading = readings.find(({ probe }) => variableOf(probe) === result.absent)?.reading;
    return sanitize(reading?.seen === false ? reading.reason : result.reason);
  };
  const version = evaluate(running.version ?? '""', scope);
  const ofSettings = evaluate(running.settings ?? "[]", scope);
  const ofPrograms = evaluate(running.programs, scope);
  const [settings, programs] = [listEntries(ofSettings), listEntries(ofPrograms)];
  const unknown = explain(ofSettings) || explain(ofPrograms);
  const [series, upgradedBy] = [running.series, running.upgradedBy].map((source) =>
    source ? evaluate(source, scope) : null,
  );
  return {
    ...(series?.known && { series: String(series.value) }),
    ...(upgradedBy?.known && { upgradedBy: String(upgradedBy.value) }),
    version: version.known ? sanitize(String(version.value ?? "")).slice(0, LONGEST_VERSION) : "",
    needed: settings.length + programs.length > 0 ? "yes" : unknown === "" ? "no" : "unknown",
    settings,
    programs,
    unknown,
  };
}

/** Reads the version that the node runs, and its release series. Null if the version is unknown. */
export function readRelease(snapshot: ClusterSnapshot, node: ClusterNode): Release | null {
  const { version, series, upgradedBy } = findPendingRestart(snapshot, node, "up");
  if (version === "") return null;
  return { version, series: upgradedBy ? version : (series ?? readUsualSeries(version) ?? version) };
}

/** The release series where a definition does not say otherwise: the first two numbers of the version. */
export const readUsualSeries = (version: string): string | undefined => /\d+\.\d+/.exec(version)?.[0];

/** Finds the first result of the probe on any node, and strips that node's options from it. */
function findListing(snapshot: ClusterSnapshot, probe: string): { probe: string; reading: Reading }[] {
  for (const { name } of listProbedNodes(snapshot.cluster, snapshot.definition.probes[probe]?.on)) {
    const reading = snapshot.readObservation(name, probe);
    if (reading.seen) return [{ probe, reading: { ...reading, options: undefined } }];
  }
  return [];
}

const listProbedNodes = memoizeLast(({ nodes }: Cluster, on: readonly string[] | undefined): ClusterNode[] =>
  nodes.filter(({ roles }) => !on || on.some((role) => roles.includes(role))),
);

function listEntries(result: Evaluated): string[] {
  const entries = result.known && Array.isArray(result.value) ? [...new Set(result.value)] : [];
  return entries.slice(0, MAX_ENTRIES).map((entry) => sanitize(String(entry)).slice(0, LONGEST_ENTRY));
}

/** Says why a restart is needed, such as "changed: max_connections; replaced: libssl.so.3", or why the need is unknown. */
export function describeNeed({ needed, settings, programs, unknown }: PendingRestart): string {
  if (needed !== "yes") return unknown;
  const name = (what: string, all: readonly string[]): string[] => {
    const more = all.length > MAX_NAMED ? ` and ${all.length - MAX_NAMED} more` : "";
    return all.length === 0 ? [] : [`${what}: ${all.slice(0, MAX_NAMED).join(", ")}${more}`];
  };
  const files = [...new Set(programs.map((path) => basename(path)))];
  return [...name("changed", settings), ...name("replaced", files)].join("; ");
}

/** Groups the nodes that have the same text. */
export const groupNodes = (entries: readonly (readonly [node: string, text: string])[]): [string[], string][] =>
  [...Map.groupBy(entries, ([, text]) => text)].map(([text, group]) => [group.map(([node]) => node), text]);

/** For a live plan that restarts nodes, records the version that each runs beforehand. An unknown version is empty. */
export function recordVersions(
  snapshot: ClusterSnapshot,
  { verb, probing }: PlanRequest,
): { readonly versions?: Readonly<Record<string, string>> } {
  if (!snapshot.definition.running || probing !== "live" || (verb !== "roll" && verb !== "restart")) return {};
  const versions = snapshot.cluster.nodes.map((node) => [node.name, findPendingRestart(snapshot, node).version]);
  return { versions: Object.fromEntries(versions) };
}

/** The notes and warnings in which a plan with `--if-needed` explains which nodes it restarts. */
export function explainChoice(
  snapshot: ClusterSnapshot,
  { options, cluster, definition }: PlanRequest,
  nodes: readonly PlannedNode[],
): { readonly notes: string[]; readonly warnings: string[] } {
  if (!options.ifNeeded) return { notes: [], warnings: [] };
  const states = new Map(nodes.map(({ node, isNow }) => [node, isNow]));
  const asked = cluster.nodes.filter(
    ({ name }) => !options.without.includes(name) && (!options.nodes?.length || options.nodes.includes(name)),
  );
  const needs = asked.map((node) => ({
    name: node.name,
    ...findPendingRestart(snapshot, node, states.get(node.name)),
  }));
  const tell = (needed: PendingRestart["needed"], say: (names: string, why: string) => string): string[] =>
    groupNodes(needs.filter((one) => one.needed === needed).map((one) => [one.name, describeNeed(one)])).map(
      ([names, why]) => say(names.join(", "), why),
    );
  const stopped = asked.filter(({ name }) => states.get(name) === "stopped").map(({ name }) => name);
  const isUnchecked = definition.running !== undefined && definition.running.settings === undefined;
  return {
    notes: [
      ...tell("yes", (names, why) => `Restart needed on ${names} (${why}).`),
      ...tell("no", (names) => `No restart needed on ${names}.`),
      ...(isUnchecked ? [`Only programs and libraries were checked, not the settings of ${definition.title}.`] : []),
    ],
    warnings: [
      ...tell("unknown", (names, why) => `Included because the need for a restart is unknown: ${names} (${why}).`),
      ...(stopped.length > 0 ? [`Stopped, and not started by this roll: ${stopped.join(", ")}.`] : []),
    ],
  };
}
