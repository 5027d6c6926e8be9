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

/** Lists the clusters, other than the one named `own`, that have a node on one of the hosts. */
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
  const neighbours = fleet.flatMap((known) => {
    const { name } = known.cluster;
    if (!clusters.includes(name) || !hasRebootAction(known.definition)) return [];
    return listOthersOn(listHostsThatMayReboot(known, verb, options), name, fleet);
  });
  return [...new Set(neighbours)];
}

const hasRebootAction = (definition: Definition): boolean =>
  Object.keys(definition.actions).some((name) => isReboot(definition, name));

/** Lists the hosts of all nodes that a request includes, if its procedure has an enabled phase that reboots. Hosts may be repeated. */
function listHostsThatMayReboot({ cluster, definition }: Known, verb: Verb, options: PlanOptions): string[] {
  // A job that powers off holds the units itself, so the definition need not know the option `holdAutostart`.
  const { holdAutostart: _, ...setWithoutHold } = options.set ?? {};
  const flags = withRunOptions(cluster, definition, options.powerOff ? setWithoutHold : options.set).options;
  const procedure = definition.procedures[verb];
  // A procedure either has phases of its own, or consists of other procedures.
  const parts =
    procedure && "parts" in procedure ? procedure.parts.map((part) => definition.procedures[part]) : [procedure];
  const { nodes = [], without } = resolvePlanOptions(cluster, definition, options);
  return parts.flatMap((part) => {
    if (!part || !("phases" in part)) return [];
    const phases = part.phases.filter((phase) => isEnabledHere(definition, phase, flags));
    const actions = phases.flatMap((phase) => [phase.do, phase.before, phase.after]);
    if (!actions.some((name) => isReboot(definition, name))) return [];
    // Only a roll, which has `each`, can be limited to chosen nodes.
    const isChosen = (name: string): boolean => !part.each || nodes.length === 0 || nodes.includes(name);
    return cluster.nodes.flatMap(({ name, host }) => (isChosen(name) && !without.includes(name) ? [host] : []));
  });
}
