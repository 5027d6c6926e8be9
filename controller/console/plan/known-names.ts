/** The names that the options of a plan can take. */
import type { OrderPlan, Plan, Status } from "../messages.ts";
import type { PlanRequest } from "./plan-options.ts";
import { listPlans } from "./plan-view.tsx";

export type KnownNames = Readonly<Record<"clusters" | "nodes" | "hosts" | "rules" | "jobs", readonly string[]>>;

/** From the status, so that options can be corrected while there is no plan. A plan adds its neighbours and its refusals. */
export function listKnownNames(
  { clusters: named, options }: PlanRequest,
  status: Status | null,
  made: Plan | OrderPlan | null,
): KnownNames {
  const plans = made ? listPlans(made) : [];
  const clusters = (status?.clusters ?? []).filter(
    ({ name, nodes }) => named.includes(name) || nodes.some(({ host }) => options.hosts.includes(host)),
  );
  const nodes = clusters.flatMap((cluster) => cluster.nodes);
  const steps = made && "steps" in made ? made.steps : [];
  const unique = (names: readonly string[]) => [...new Set(names)].filter(Boolean);
  return {
    clusters: unique([...clusters.map(({ name }) => name), ...plans.map(({ cluster }) => cluster)]),
    nodes: unique(nodes.map(({ node }) => node)),
    hosts: unique([...nodes, ...steps].map(({ host }) => host)),
    rules: unique(plans.flatMap(({ refused }) => refused.map(({ accepts }) => accepts))),
    jobs: unique(status?.drained.map(({ job }) => job) ?? []),
  };
}
