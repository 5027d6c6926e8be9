/**
 * What the `needs:` of cluster files mean: their graph, its cycles, and the refusals of a plan whose related clusters are in the wrong
 * state. Pure.
 */

import { formatVerb } from "../../../shared/advice/format-request.ts";
import { inspectClusterFile } from "../../../shared/cluster/inspect-cluster-file.ts";
import { listManagers } from "../../../shared/definition/coordinator.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { listNames } from "../../../shared/document/nearest.ts";
import { MusterError, type Problem } from "../../../shared/errors.ts";
import type { Verb } from "../../../shared/verbs.ts";
import { listUndeclared } from "../observations/layout/compare-layout.ts";
import type { ObservationReader } from "../observations/observation-reader.ts";
import { applyOverrides } from "../plan/checks/overrides.ts";
import { clusterState } from "../plan/node-states.ts";
import type { Plan, PlannedNode, Refusal } from "../plan/plan-types.ts";
import { findHostDrain, type RecordedCluster } from "../plan/unfinished/unfinished.ts";

/** For each cluster, the clusters that it reads from, whether Muster knows them or not. */
export type Needs = ReadonlyMap<string, readonly string[]>;

export const needsOf = (clusters: readonly { readonly name: string; readonly needs: readonly string[] }[]): Needs =>
  new Map(clusters.map(({ name, needs }) => [name, needs]));

/** The clusters that read directly from the named one. */
export const dependentsOf = (needs: Needs, name: string): string[] =>
  [...needs].flatMap(([reader, needed]) => (needed.includes(name) ? [reader] : []));

/** All clusters that the named one reads from, directly or indirectly. It is among them only if it is part of a cycle. */
export function allNeedsOf(needs: Needs, name: string): ReadonlySet<string> {
  const found = new Set<string>();
  const ahead = [...(needs.get(name) ?? [])];
  for (let next = ahead.pop(); next !== undefined; next = ahead.pop()) {
    if (found.has(next)) continue;
    found.add(next);
    ahead.push(...(needs.get(next) ?? []));
  }
  return found;
}

/** A cycle through any of these names, with the first name repeated at the end: `a, b, a`. Null if there is none. */
function cycleThrough(needs: Needs, names: Iterable<string>): string[] | null {
  for (const name of names) {
    const way = findWayBack(needs, name);
    if (way) return [name, ...way];
  }
  return null;
}

/**
 * Finds a path from the needs of `home` back to `home`, or null. It avoids recursion, because a chain of needs may be longer than the call
 * stack.
 */
function findWayBack(needs: Needs, home: string): string[] | null {
  const enter = (name: string) => ({ name, untried: (needs.get(name) ?? []).values() });
  const path = [enter(home)];
  const tried = new Set<string>();
  while (path.length > 0) {
    const next = path.at(-1)?.untried.next().value;
    if (next === home) return [...path.slice(1).map(({ name }) => name), home];
    if (next === undefined) path.pop();
    else if (!tried.has(next)) {
      tried.add(next);
      path.push(enter(next));
    }
  }
  return null;
}

/** Describes a cycle, as in `bi-prod needs wh-prod, wh-prod needs bi-prod`. */
const cycleText = (cycle: readonly string[]): string =>
  cycle
    .slice(0, -1)
    .map((name, i) => `${name} needs ${cycle[i + 1]}`)
    .join(", ");

/** One sentence for each needed cluster that is unknown. */
export const unknownNeeds = (needs: Needs, names: Iterable<string>): string[] =>
  [...names].flatMap((name) =>
    (needs.get(name) ?? [])
      .filter((needed) => !needs.has(needed))
      .map((needed) => `${name} needs ${needed}, and no such cluster is known: it is neither checked nor waited for`),
  );

/**
 * Reports the dependency cycle that a cluster file would create, if any. `needs` covers all clusters, and its earlier entry for this
 * cluster is ignored.
 */
export function needsProblems(
  file: string,
  text: string,
  cluster: { readonly name: string; readonly needs: readonly string[] },
  needs: Needs,
): Problem[] {
  const cycle = cycleThrough(new Map([...needs, [cluster.name, cluster.needs]]), [cluster.name]);
  if (!cycle) return [];
  const line = inspectClusterFile(file, text).lineOf(["needs"]);
  const message = `dependency cycle between clusters: ${cycleText(cycle)}`;
  return [{ file, line, message, fix: `remove ${cycle[1]} from needs, or break the cycle at another cluster` }];
}

export interface RelatedCluster {
  readonly cluster: string;
  /** The cluster's state, from observations made for this plan. */
  readonly state: "up" | "stopped" | "partial" | "unknown";
  /** The cluster's open run. While there is one, `state` may change at any time and does not count. */
  readonly run: string | null;
  /** The cluster is only partly up, but that is enough to start a cluster that needs it. */
  readonly serves?: boolean;
  /** A job that is about to start the rest of the cluster, and that goes first. */
  readonly startingJob?: string | undefined;
}

interface DefinedCluster extends RecordedCluster {
  readonly definition: Definition;
}

/**
 * Whether a cluster that is not fully up still serves. It does if a manager is up. Otherwise no stop may have begun and, apart from drained
 * hosts, most nodes of each role must be up and the rest stopped.
 */
function servesWithoutSome(nodes: readonly PlannedNode[], known: DefinedCluster): boolean {
  const managers = listManagers(known).map(({ name }) => name);
  if (nodes.some(({ node, isNow }) => managers.includes(node) && isNow === "up")) return true;
  const counted = nodes.filter(({ host }) => !findHostDrain(known, host));
  if (known.clusterRecord.isStoppedOnPurpose || counted.some(({ isNow }) => isNow !== "up" && isNow !== "stopped"))
    return false;
  return [...new Set(nodes.flatMap(({ roles }) => roles))].every((role) => {
    const own = counted.filter(({ roles }) => roles.includes(role));
    return 2 * own.filter(({ isNow }) => isNow === "up").length > own.length;
  });
}

/** Describes a cluster for the plans of the clusters that are related to it. `run` is its open run. */
export function relateCluster(
  known: DefinedCluster,
  nodes: readonly PlannedNode[],
  run: string | null,
): RelatedCluster {
  const { name: cluster } = known.cluster;
  const state = clusterState(nodes);
  if (state !== "up" && servesWithoutSome(nodes, known)) return { cluster, state: "partial", serves: true, run };
  return { cluster, state: state === "up" || state === "stopped" || state === "partial" ? state : "unknown", run };
}

/** A member that its cluster file lacks. No stop of its cluster reaches it, and no probe shows whether it runs. */
interface UndeclaredMember {
  readonly cluster: string;
  readonly member: string;
}

export interface RelatedClusters {
  readonly dependents: readonly RelatedCluster[];
  readonly needs: readonly RelatedCluster[];
  /** The undeclared members of all dependents, also of those that the same job stops first. */
  readonly undeclared?: readonly UndeclaredMember[];
}

/** Lists the recorded undeclared members of a cluster, without those that its file has declared or retired since. */
export function listRecordedMembers(known: DefinedCluster, readObservation: ObservationReader): UndeclaredMember[] {
  const { cluster, definition, clusterRecord } = known;
  const input = { cluster, definition, readObservation, baseline: clusterRecord.baseline };
  const members = listUndeclared(input, { differences: [], isListed: false, unchecked: [] }, clusterRecord.undeclared);
  return members.map(({ name }) => ({ cluster: cluster.name, member: name }));
}

/** Stopping a cluster interrupts its dependents. So does a restart, while it lasts. */
const TAKES_DOWN: readonly Verb[] = ["stop", "restart"];
const BRINGS_UP: readonly Verb[] = ["start", "restart"];

export const checksDependents = (verb: Verb): boolean => TAKES_DOWN.includes(verb);
export const checksNeeds = (verb: Verb): boolean => TAKES_DOWN.includes(verb) || BRINGS_UP.includes(verb);

/** Adds the refusals caused by related clusters, and applies overrides. */
export function withNeedsRefusals(
  plan: Plan,
  related: RelatedClusters,
  warnings: readonly string[],
  overrides: readonly string[],
): Plan {
  const { refused, overridden } = applyOverrides(needsRefusals(plan.verb, plan.cluster, related), overrides);
  const degraded = related.needs.filter((one) => servesEnough(plan.verb, one));
  const ofDegraded = degraded.map(
    ({ cluster }) => `${plan.cluster} reads from ${cluster}, which serves, but is only partly up.`,
  );
  return {
    ...plan,
    warnings: [...plan.warnings, ...ofDegraded, ...warnings],
    refused: [...plan.refused, ...refused],
    overridden: [...plan.overridden, ...overridden],
  };
}

/**
 * Lists the refusals that related clusters cause. An unknown state counts as running for a dependent, and as not up for a needed cluster.
 */
export function needsRefusals(
  verb: Verb,
  cluster: string,
  { dependents, needs, undeclared = [] }: RelatedClusters,
): Refusal[] {
  const running = dependents.filter((one) => !restsIn(one, "stopped"));
  const unreached = Map.groupBy(
    undeclared.filter((member) => !running.some((one) => one.cluster === member.cluster)),
    (member) => member.cluster,
  );
  const ofDependents = [
    ...running.map((reader) => neededBy(verb, cluster, reader)),
    ...[...unreached].map(([reader, members]) => neededByMembers(cluster, reader, members)),
  ];
  const isEnough = (one: RelatedCluster): boolean => restsIn(one, "up") || servesEnough(verb, one);
  return [
    ...(TAKES_DOWN.includes(verb) ? ofDependents : []),
    ...(BRINGS_UP.includes(verb) ? needs.filter((n) => !isEnough(n)).map((n) => needsDown(verb, cluster, n)) : []),
  ];
}

const servesEnough = (verb: Verb, { serves, run, startingJob }: RelatedCluster): boolean =>
  verb === "start" && serves === true && run === null && !startingJob;

const restsIn = ({ state, run }: RelatedCluster, desiredState: RelatedCluster["state"]) =>
  state === desiredState && run === null;

const neededBy = (verb: Verb, cluster: string, reader: RelatedCluster): Refusal => ({
  rule: "needed-by",
  message: `${reader.cluster} reads from ${cluster} and ${stands(reader)}`,
  passesWhen: `${reader.cluster} is stopped first (${formatVerb("stop", reader.cluster)}), or both are named: ${formatVerb(verb, [reader.cluster, cluster])}`,
  override: `needed-by:${reader.cluster}`,
});

function neededByMembers(cluster: string, reader: string, members: readonly UndeclaredMember[]): Refusal {
  const names = listNames(members.map(({ member }) => member));
  return {
    rule: "needed-by",
    message: `${reader} reads from ${cluster}, and may still run on ${names}, which its cluster file lacks`,
    passesWhen: `that file declares each such member, or lists it under retired, and ${reader} is stopped (${formatVerb("stop", reader)})`,
    override: `needed-by:${reader}`,
  };
}

const needsDown = (verb: Verb, cluster: string, needed: RelatedCluster): Refusal => ({
  rule: "needs-down",
  message: `${cluster} reads from ${needed.cluster}, which ${stands(needed)}`,
  passesWhen: `${needed.cluster} is up first (${formatVerb("start", needed.cluster)}), or both are named: ${formatVerb(verb, [needed.cluster, cluster])}`,
  override: `needs-down:${needed.cluster}`,
});

function stands({ state, run, startingJob }: RelatedCluster): string {
  if (run !== null) return `has the open run ${run}`;
  switch (state) {
    case "up":
      return "is up";
    case "stopped":
      return "is stopped";
    case "partial":
      return startingJob ? `is partly up, and is being started by ${startingJob}` : "is partly up";
    case "unknown":
      return "is in an unknown state";
  }
}

/** Sorts clusters so that each comes before those that it needs. Clusters of the same level stay as they were named. Throws needs-cycle. */
export function sortDependentsFirst(named: readonly string[], needs: Needs): string[] {
  const cycle = cycleThrough(needs, named);
  if (cycle) throw new MusterError("needs-cycle", `dependency cycle: ${cycleText(cycle)}`);
  const names = [...new Set(named)];
  const sorted: string[] = [];
  while (sorted.length < names.length) {
    const left = names.filter((name) => !sorted.includes(name));
    sorted.push(...left.filter((name) => !left.some((other) => allNeedsOf(needs, other).has(name))));
  }
  return sorted;
}
