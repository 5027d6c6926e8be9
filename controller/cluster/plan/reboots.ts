/** Which hosts a run reboots by its definition's own action, and which other clusters are on them. Pure. */
import { type Cluster, findNode } from "../../../shared/cluster/cluster.ts";
import { isEnabledHere } from "../../../shared/definition/feature-flags.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import type { Verb } from "../../../shared/verbs.ts";
import { isRollHalf } from "./drain/roll-halves.ts";
import { isHostStep } from "./origin.ts";
import type { Plan, PlanOptions } from "./plan-types.ts";
import { resolvePlanOptions, withRunOptions } from "./run-options.ts";

interface Known {
  readonly cluster: Cluster;
  readonly definition: Definition;
}

export const isReboot = ({ actions }: Definition, action = ""): boolean => actions[action]?.ends === "reboot";

export function listRebootedHosts({ phases }: Plan, { cluster, definition }: Known): string[] {
  const nodes = phases.flatMap(({ action, nodes }) => (isReboot(definition, action) ? nodes : []));
  return [...new Set(nodes.flatMap((node) => findNode(cluster, node)?.host ?? []))];
}

export const listOthersOn = (hosts: readonly string[], own: string, fleet: readonly Known[]): Cluster[] =>
  fleet.flatMap(({ cluster }) =>
    cluster.name !== own && cluster.nodes.some(({ host }) => hosts.includes(host)) ? [cluster] : [],
  );

/**
 * Lists the other clusters on every host that the request may reboot, before there is a plan. Their roles and approvals apply, as they do
 * to a patch. Throws InputError for an option that cannot be set.
 */
export function listRebootNeighbours(
  {
    clusters,
    verb,
    options,
  }: { readonly clusters: readonly string[]; readonly verb: Verb; readonly options: PlanOptions },
  fleet: readonly Known[],
): Cluster[] {
  if (isRollHalf(verb) && isHostStep(options)) return [];
  const neighbours = fleet.flatMap(({ cluster, definition }) => {
    if (!clusters.includes(cluster.name) || !Object.keys(definition.actions).some((name) => isReboot(definition, name)))
      return [];
    // A job that powers off holds the units itself, so the definition need not know that option.
    const { holdAutostart: _, ...set } = options.set ?? {};
    const flags = withRunOptions(cluster, definition, options.powerOff ? set : options.set).options;
    const procedure = definition.procedures[verb];
    const parts =
      procedure && "parts" in procedure ? procedure.parts.map((part) => definition.procedures[part]) : [procedure];
    const { nodes = [], without } = resolvePlanOptions(cluster, definition, options);
    const hosts = parts.flatMap((part) => {
      if (!part || !("phases" in part)) return [];
      const phases = part.phases.filter((phase) => isEnabledHere(definition, phase, flags));
      if (!phases.some((phase) => [phase.do, phase.before, phase.after].some((name) => isReboot(definition, name))))
        return [];
      const isChosen = (name: string): boolean => !part.each || nodes.length === 0 || nodes.includes(name);
      return cluster.nodes.flatMap(({ name, host }) => (isChosen(name) && !without.includes(name) ? [host] : []));
    });
    return listOthersOn(hosts, cluster.name, fleet);
  });
  return [...new Set(neighbours)];
}
