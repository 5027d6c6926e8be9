/** Adds the steps that power hosts off or on to those that stop or start clusters. Pure. */

import type { Plan } from "../../cluster/plan/plan-types.ts";
import { allNeedsOf, type Needs } from "../../cluster/related/needs.ts";
import { NO_CLUSTER, type PlannedStep, type PlannedSwitch } from "../../store/jobs/job-events.ts";

export type PoweredHost = Pick<PlannedSwitch, "host" | "clusters" | "argv" | "boot" | "last" | "leftOn" | "holds">;

/**
 * Adds each host's power-off after the stops of its clusters. It also waits for the stops of the clusters that those need, which must still
 * see their dependents stopped.
 */
export function sequencePowerOff(
  stops: readonly PlannedStep[],
  hosts: readonly PoweredHost[],
  needs: Needs,
): PlannedStep[] {
  const toStep = (host: PoweredHost, after: number[]) =>
    ({ ...host, ...NO_CLUSTER, verb: "power-off", after }) as const;
  const listStops = ({ clusters }: PoweredHost) => {
    const awaited = clusters.flatMap((name) => [name, ...allNeedsOf(needs, name)]);
    return stops.flatMap(({ cluster }, i) => (awaited.includes(cluster) ? [i] : []));
  };
  const first = [...stops, ...hosts.flatMap((host) => (host.last ? [] : toStep(host, listStops(host))))];
  return [...first, ...hosts.flatMap((host) => (host.last ? toStep(host, [...first.keys()]) : []))];
}

/**
 * Adds the power-ons before the starts. The hosts of one phase of a start boot together, once the agents of the previous phase answer and
 * the needed clusters are up. Services that start at boot then start in order too.
 */
export function sequencePowerOn(
  starts: readonly PlannedStep[],
  hosts: readonly PoweredHost[],
  plans: readonly Plan[],
): PlannedStep[] {
  const steps: PlannedStep[] = [];
  const byName = new Map(hosts.map((one) => [one.host, one]));
  const placed = new Map<string, number>();
  const place = (host: PoweredHost, after: number[], leaderHosts: string[]): number => {
    const index =
      placed.get(host.host) ?? steps.push({ ...host, ...NO_CLUSTER, verb: "power-on", after, leaderHosts }) - 1;
    placed.set(host.host, index);
    return index;
  };
  for (const host of hosts) if (host.clusters.length === 0) place(host, [], []);
  const leaders = new Map(plans.map((plan) => [plan.cluster, listLeaderHosts(plan)]));
  const moved: number[] = [];
  // A cluster that needs nothing must not wait for the needs of one with which it shares a host.
  const sorted = [...starts.entries()].sort(([, a], [, b]) => Math.sign(a.after.length) - Math.sign(b.after.length));
  for (const [index, start] of sorted) {
    const needed = start.after.flatMap((i) => moved[i] ?? []);
    const plan = plans.find(({ cluster }) => cluster === start.cluster);
    // Another cluster on the same hosts may have a leader where this one has none.
    const first = [...leaders].flatMap(([name, some]) => (name === start.cluster ? [] : some));
    const own: number[] = [];
    for (const tier of plan ? listTiers(plan, first) : []) {
      const after = [...needed, ...own];
      for (const host of tier.flatMap((name) => byName.get(name) ?? [])) {
        const awaited = host.clusters.flatMap((name) => leaders.get(name) ?? []);
        const earlier = awaited.filter((name) => after.includes(placed.get(name) ?? -1));
        own.push(place(host, after, earlier));
      }
    }
    moved[index] = steps.push({ ...start, after: [...needed, ...own] }) - 1;
  }
  return steps;
}

const listLeaderHosts = ({ bindings, nodes }: Plan): string[] =>
  nodes.filter(({ node }) => Object.values(bindings).some((bound) => bound.node === node)).map(({ host }) => host);

/** Groups hosts by the first phase that starts a node there. The hosts in `first` go before the rest of their phase. */
function listTiers({ phases, nodes }: Plan, first: readonly string[]): string[][] {
  const hostOf = new Map(nodes.map(({ node, host }) => [node, host]));
  const left = new Set(hostOf.values());
  const acted = phases.filter(({ kind }) => kind === "action").map((one) => [...one.already, ...one.nodes]);
  return [...acted, [...hostOf.keys()]].flatMap((names) => {
    const tier = names.flatMap((name) => hostOf.get(name) ?? []).filter((host) => left.delete(host));
    return [tier.filter((host) => first.includes(host)), tier.filter((host) => !first.includes(host))];
  });
}
