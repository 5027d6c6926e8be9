/** What `muster status` knows of the clusters, as metrics. Pure. */
import type { ClusterStatusInput } from "../../shared/wire/generated/muster/controller/v1/ClusterStatus.ts";
import type { StatusInput } from "../../shared/wire/generated/muster/controller/v1/Status.ts";
import type { PlannedNode } from "../plan/plan-types.ts";
import type { AllSamples, Sample } from "./exposition.ts";

type ClusterSamples = Pick<
  AllSamples,
  "muster_cluster_nodes" | "muster_oldest_observation_age_seconds" | "muster_needs_person" | "muster_debts"
>;

const STATES: Readonly<Record<PlannedNode["isNow"], true>> = {
  up: true,
  stopped: true,
  moving: true,
  partial: true,
  unknown: true,
};

export function clusterSamples({ clusters = [], attention = [] }: StatusInput): ClusterSamples {
  return {
    muster_cluster_nodes: clusters.flatMap(nodes),
    muster_oldest_observation_age_seconds: clusters.flatMap(({ name = "", seenAgeMs }) => {
      const ageMs = Number(seenAgeMs);
      return ageMs < 0 ? [] : [{ labels: { cluster: name }, value: ageMs / 1000 }];
    }),
    muster_needs_person: counted(attention.map(({ cluster = "", reason = "" }) => ({ cluster, reason }))),
    muster_debts: clusters.map(({ name = "", debts = [] }) => ({ labels: { cluster: name }, value: debts.length })),
  };
}

/** Also the states in which no node is, so that a query need not ask whether there is such a series. */
function nodes({ name = "", nodes: all = [] }: ClusterStatusInput): Sample<"muster_cluster_nodes">[] {
  return Object.keys(STATES).map((state) => ({
    labels: { cluster: name, state },
    value: all.filter((node) => node.state === state).length,
  }));
}

function counted(
  matters: readonly { readonly cluster: string; readonly reason: string }[],
): Sample<"muster_needs_person">[] {
  const groups = Map.groupBy(matters, ({ cluster, reason }) => `${cluster} ${reason}`);
  return [...groups.values()].flatMap(([labels, ...others]) => (labels ? [{ labels, value: 1 + others.length }] : []));
}
