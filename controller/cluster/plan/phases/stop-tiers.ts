/** Groups the nodes of a cluster by the phase of a stop that takes them out of service. Pure. */
import type { Cluster } from "../../../../shared/cluster/cluster.ts";
import { isEnabledHere } from "../../../../shared/definition/feature-flags.ts";
import type { Definition, PhaseDefinition } from "../../../../shared/definition/schema.ts";
import { goalOf } from "../node-states.ts";
import { type BoundNodes, bindingOf, select } from "./select.ts";

export interface StopTier {
  readonly name: string;
  /**
   * How the tier's nodes stop. `unknown`: their order depends on a binding that is not known. `none`: no phase has their stop as its goal.
   */
  readonly mode: "serial" | "parallel" | "unknown" | "none";
  readonly nodes: string[];
}

/** Lists the tiers in the order of the stop. Every node is in exactly one tier. */
export function listStopTiers(cluster: Cluster, definition: Definition, boundNodes: BoundNodes): StopTier[] {
  const stop = definition.procedures.stop;
  const declared = stop && "phases" in stop && !stop.each ? stop.phases : [];
  const phases = declared.filter((phase) => isEnabledHere(definition, phase, cluster.options));
  const stopping = phases.filter((phase) => definition.actions[phase.do]?.goal === goalOf(definition, "stop"));
  const tiers = groupNodes(cluster, stopping, boundNodes);
  if (tiers.length > 1) return tiers;
  // Members may leave their group in order before all servers stop together. The order that matters is then that of leaving.
  const leave = phases.find(({ remembers }) => remembers !== undefined)?.do;
  const leaving = phases.filter((phase) => phase.do === leave);
  const earlier = groupNodes(cluster, leaving, boundNodes);
  return earlier.some(({ mode }) => mode === "none") ? tiers : earlier;
}

/** Builds a tier for each phase. As in a plan, a node that several phases name belongs to the last of them. */
function groupNodes(cluster: Cluster, phases: readonly PhaseDefinition[], boundNodes: BoundNodes): StopTier[] {
  const candidates = mergeUnordered(
    phases.map((phase) => buildTier(cluster, phase, boundNodes)).filter(({ nodes }) => nodes.length > 0),
  );
  const homes = new Map(candidates.flatMap((tier) => tier.nodes.map((node) => [node, tier] as const)));
  const names = cluster.nodes.map(({ name }) => name);
  const members = Map.groupBy(names, (name) => homes.get(name));
  const tiers: StopTier[] = [
    ...candidates.map((tier) => ({ ...tier, nodes: members.get(tier) ?? [] })),
    { name: candidates.length > 0 ? "Other nodes" : "Nodes", mode: "none", nodes: members.get(undefined) ?? [] },
  ];
  return tiers.filter(({ nodes }) => nodes.length > 0);
}

/** Builds the tier of one phase. If the phase's binding is unknown, the tier has every node of the phase's roles. */
function buildTier(cluster: Cluster, { phase, on, mode }: PhaseDefinition, boundNodes: BoundNodes): StopTier {
  const binding = bindingOf(on);
  const isKnown = on === "all" || binding === null || boundNodes[binding] !== undefined;
  const nodes = select(cluster, isKnown ? on : { roles: on.roles }, boundNodes).map(({ name }) => name);
  if (!isKnown) return { name: phase, mode: "unknown", nodes };
  return { name: phase, mode: mode === "serial" ? mode : "parallel", nodes };
}

function mergeUnordered(tiers: readonly StopTier[]): readonly StopTier[] {
  const first = tiers.findIndex(({ mode }) => mode === "unknown");
  if (first < 0) return tiers;
  const merged = tiers.slice(first, tiers.findLastIndex(({ mode }) => mode === "unknown") + 1);
  const name = merged.map((tier) => tier.name).join(", ");
  return tiers.toSpliced(first, merged.length, { name, mode: "unknown", nodes: merged.flatMap(({ nodes }) => nodes) });
}
