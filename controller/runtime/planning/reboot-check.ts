/**
 * Checks whether the other clusters on a host allow its reboot. A run that reboots through its definition's own action drains none of them,
 * so it is refused where a patch would drain.
 */

import { formatVerb } from "../../../shared/advice/format-request.ts";
import type { Clock } from "../../../shared/clock.ts";
import { describeError } from "../../../shared/text.ts";
import { applyOverrides } from "../../cluster/plan/checks/overrides.ts";
import { clusterState } from "../../cluster/plan/node-states.ts";
import { isHostStep } from "../../cluster/plan/origin.ts";
import type { Plan, PlannedNode, PlanOptions, Refusal } from "../../cluster/plan/plan-types.ts";
import { listOthersOn, listRebootedHosts } from "../../cluster/plan/reboots.ts";
import type { Run } from "../../cluster/run/model/run.ts";
import { applyWindowRule } from "../../cluster/windows/window-rule.ts";
import type { ClusterRegistry } from "../../store/cluster-registry.ts";
import { findRefusal, type OpenWork } from "../../store/jobs/occupancy.ts";
import { type MemberRecords, refuseUndeclaredMembers } from "./check-host-power.ts";

export interface RebootCheckDependencies extends MemberRecords {
  readonly jobRegistry: OpenWork;
  readonly observeNodes: (cluster: string, hosts?: readonly string[]) => Promise<PlannedNode[]>;
  readonly clock: Clock;
}

export async function addRebootChecks(
  dependencies: RebootCheckDependencies,
  plan: Plan,
  options: PlanOptions,
): Promise<Plan> {
  const { clusters, clock } = dependencies;
  const hosts = isHostStep(options) ? [] : listRebootedHosts(plan, clusters.get(plan.cluster));
  if (hosts.length === 0) return plan;
  const others = listOthersOn(hosts, plan.cluster, clusters.all());
  const { refused, overridden } = await evaluateHosts(dependencies, plan.cluster, hosts, options.overrides);
  return others.reduce<Plan>((evaluated, other) => applyWindowRule(evaluated, other, options, null, clock.wall()), {
    ...plan,
    ...(others.length > 0 && { neighbours: others.map(({ name }) => name) }),
    refused: [...plan.refused, ...refused],
    overridden: [...plan.overridden, ...overridden],
  });
}

/**
 * Says why the host must not be rebooted, or returns null if it may be. Call it right before the command: it probes again, because hours
 * may have passed since the plan.
 */
export async function findRebootBlocker(
  dependencies: RebootCheckDependencies,
  { cluster, plan }: Run,
  node: string,
  host: string,
): Promise<string | null> {
  try {
    const hasTwin = cluster.nodes.some((one) => one.host === host && one.name !== node);
    const own = hasTwin ? await dependencies.observeNodes(cluster.name, [host]) : [];
    const { refused } = await evaluateHosts(dependencies, cluster.name, [host], plan.overrides ?? []);
    const blockers = [
      ...listRunning(
        own.filter((one) => one.node !== node),
        cluster.name,
      ),
      ...refused.map(({ message }) => message),
    ];
    return blockers.join("; ") || null;
  } catch (error) {
    return `the other nodes on ${host} cannot be checked: ${describeError(error)}`;
  }
}

async function evaluateHosts(
  dependencies: RebootCheckDependencies,
  own: string,
  hosts: readonly string[],
  overrides: readonly string[],
): Promise<ReturnType<typeof applyOverrides>> {
  const { clusters, jobRegistry, observeNodes } = dependencies;
  const refusals = listOthersOn(hosts, own, clusters.all()).map(async ({ name }): Promise<Refusal[]> => {
    const nodes = await observeNodes(name);
    const busy = findRefusal(jobRegistry, name, { job: null });
    if (busy) return [{ rule: busy.code, message: busy.message, passesWhen: "that has ended", override: null }];
    if (clusterState(nodes) === "stopped")
      return [{ ...refuseStopped(name), passesWhen: "its hosts are left out (--nodes)" }];
    const passesWhen = `its host is left out (--nodes). To drain every cluster there, patch and reboot: ${formatVerb("patch", own, { reboot: "always" })}`;
    return listRunning(
      nodes.filter(({ host }) => hosts.includes(host)),
      name,
    ).map((message) => ({
      rule: "host-shared",
      message,
      passesWhen,
      override: null,
    }));
  });
  const all = [...(await Promise.all(refusals)).flat(), ...refuseUndeclaredMembers(dependencies, hosts)];
  const { refused, overridden } = applyOverrides(all, overrides);
  return { refused: [...refuseUnreadClusters(clusters, overrides), ...refused], overridden };
}

const listRunning = (nodes: readonly PlannedNode[], cluster: string): string[] =>
  nodes.flatMap(({ node, host, isNow }) =>
    isNow === "stopped" ? [] : `${node} of ${cluster} is ${isNow}, and the reboot of ${host} would take it down`,
  );

/** Refuses the plan for each cluster whose file cannot be read, because the hosts of its nodes are unknown. */
export function refuseUnreadClusters(clusters: ClusterRegistry, overrides: readonly string[]): readonly Refusal[] {
  const unread = clusters.listUnusable().filter(({ cluster }) => cluster !== "" && !clusters.known.has(cluster));
  const refusals = unread.map(({ cluster, message, command }) => ({
    rule: "cluster-unread",
    message: `${cluster} may have nodes on these hosts, and its ${message}`,
    passesWhen: `that is corrected (${command})`,
    override: `cluster-unread:${cluster}`,
    risk: "takes its nodes on these hosts down unchecked",
  }));
  return applyOverrides(refusals, overrides).refused;
}

export const refuseStopped = (name: string): Refusal => ({
  rule: "cluster-stopped",
  message: `${name} is stopped, and a node that starts at boot would come up alone`,
  passesWhen: `it was started (${formatVerb("start", name)}), or with --reboot never`,
  override: `cluster-stopped:${name}`,
  risk: "lets an older copy take the lead if one of its services starts at boot",
});
