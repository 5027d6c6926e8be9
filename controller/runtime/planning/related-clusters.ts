import type { Verb } from "../../../shared/verbs.ts";
import { latestObservations } from "../../cluster/observations/observation-store.ts";
import { isHurried } from "../../cluster/plan/origin.ts";
import type { ClusterRecord, Plan, PlanOptions } from "../../cluster/plan/plan-types.ts";
import {
  checksDependents,
  checksNeeds,
  dependentsOf,
  listRecordedMembers,
  type Needs,
  needsOf,
  type RelatedCluster,
  type RelatedClusters,
  relateCluster,
  unknownNeeds,
  withNeedsRefusals,
} from "../../cluster/related/needs.ts";
import type { KnownCluster, Unusable } from "../../store/cluster-registry.ts";
import { type LivePlannerDependencies, liveNodes, livePlan } from "./live-planner.ts";

interface DependencyCheckDependencies extends LivePlannerDependencies {
  readonly known: ReadonlyMap<string, KnownCluster>;
  /** The clusters for which no plan can be made. Their state is unknown. */
  readonly unusable: readonly Unusable[];
  readonly readClusterRecord: (name: string) => ClusterRecord;
  readonly openRun: (name: string) => string | null;
  readonly findStartingJob: (name: string) => string | undefined;
}

interface PlanParameters {
  readonly verb: Verb;
  readonly options: PlanOptions;
  /** Clusters that the same job stops or starts first: they are not probed. */
  readonly handled: ReadonlySet<string>;
}

/**
 * Plans a cluster, and adds refusals for the state of its related clusters: those that it needs, and those that need it. Always probes them
 * again, because heartbeats may be half a minute old.
 */
export async function planWithDependencyCheck(
  dependencies: DependencyCheckDependencies,
  { cluster, definition }: KnownCluster,
  { verb, options, handled }: PlanParameters,
): Promise<Plan> {
  const needs = new Map([
    ...needsAmong(dependencies.known),
    ...dependencies.unusable.map((one) => [one.cluster, one.needs] as const),
  ]);
  const { name } = cluster;
  const [plan, related] = await Promise.all([
    livePlan(dependencies, cluster, definition, verb, dependencies.readClusterRecord(name), options),
    checksNeeds(verb) ? relatedClusters(dependencies, needs, name, { verb, handled }) : { dependents: [], needs: [] },
  ]);
  const followsNeeds = verb === "return" && cluster.needs.some((needed) => handled.has(needed));
  return withNeedsRefusals(
    followsNeeds ? deferHealth(plan, definition) : plan,
    // A stop with a deadline does not wait for a member that it cannot reach.
    { ...related, undeclared: isHurried(options) ? [] : listUndeclaredReaders(dependencies, needs, name) },
    unknownNeeds(needs, [name]),
    options.overrides,
  );
}

/**
 * Turns the refusals about a cluster's health into warnings: it may be unwell only until a cluster that it needs has returned. Its step is
 * planned again then, with all refusals.
 */
function deferHealth(plan: Plan, { requirements }: KnownCluster["definition"]): Plan {
  const later = plan.refused.filter(({ rule }) => rule === "cluster-down" || Object.hasOwn(requirements, rule));
  return {
    ...plan,
    refused: plan.refused.filter((refusal) => !later.includes(refusal)),
    warnings: [
      ...plan.warnings,
      ...later.map(({ message }) => `The job pauses if this is still so in its turn: ${message}`),
    ],
  };
}

export const needsAmong = (known: ReadonlyMap<string, KnownCluster>): Needs =>
  needsOf([...known.values()].map(({ cluster }) => cluster));

function listUndeclaredReaders(
  { known, observations, now, readClusterRecord }: DependencyCheckDependencies,
  needs: Needs,
  name: string,
): ReturnType<typeof listRecordedMembers> {
  return dependentsOf(needs, name)
    .flatMap((reader) => known.get(reader) ?? [])
    .flatMap(({ cluster, definition }) =>
      listRecordedMembers(
        { cluster, definition, clusterRecord: readClusterRecord(cluster.name) },
        latestObservations(observations, cluster.name, now(), definition),
      ),
    );
}

async function relatedClusters(
  dependencies: DependencyCheckDependencies,
  needs: Needs,
  name: string,
  { verb, handled }: Pick<PlanParameters, "verb" | "handled">,
): Promise<RelatedClusters> {
  const findRelated = async (names: readonly string[]) => {
    const others = names.filter((other) => other !== name && !handled.has(other));
    const unusable = others.filter((other) => dependencies.unusable.some(({ cluster }) => cluster === other));
    const known = others.flatMap((other) => (unusable.includes(other) ? [] : (dependencies.known.get(other) ?? [])));
    return [
      ...(await Promise.all(known.map((other) => relatedCluster(dependencies, other)))),
      ...unusable.map((cluster): RelatedCluster => ({ cluster, state: "unknown", run: null })),
    ];
  };
  const [readers, needed] = await Promise.all([
    findRelated(checksDependents(verb) ? dependentsOf(needs, name) : []),
    findRelated(needs.get(name) ?? []),
  ]);
  return { dependents: readers, needs: needed };
}

async function relatedCluster(
  dependencies: DependencyCheckDependencies,
  { cluster, definition }: KnownCluster,
): Promise<RelatedCluster> {
  const nodes = await liveNodes(dependencies, cluster, definition, dependencies.readClusterRecord(cluster.name));
  return {
    ...relateCluster(
      { cluster, definition, clusterRecord: dependencies.readClusterRecord(cluster.name) },
      nodes,
      dependencies.openRun(cluster.name),
    ),
    startingJob: dependencies.findStartingJob(cluster.name),
  };
}
