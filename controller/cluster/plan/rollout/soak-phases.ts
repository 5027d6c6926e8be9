/** Adds a soak to the first turn of each role, and to that of a node that has failed. Pure. */

import { findNode } from "../../../../shared/cluster/cluster.ts";
import { phaseSchema } from "../../../../shared/definition/schema/phase-schema.ts";
import { formatDuration } from "../../../../shared/duration-text.ts";
import { SOAK_ACTION } from "../../../../shared/plan-text.ts";
import type { ClusterSnapshot } from "../node-states.ts";
import { goalOf } from "../node-states.ts";
import { buildPhase } from "../phases/build-phase.ts";
import type { PlannedPhase } from "../plan-types.ts";
import type { Trials } from "./rollout-types.ts";

export const sumSoaks = (phases: readonly PlannedPhase[]): number =>
  phases.reduce((sum, phase) => sum + (phase.kind === "soak" ? phase.soakMs : 0), 0);

/** Replaces the soaks in these phases with new ones. `soaked` lists the nodes that have already passed a soak. */
export function addSoaks(
  snapshot: ClusterSnapshot,
  planned: readonly PlannedPhase[],
  soakMs: number,
  soaked: readonly string[],
  trials: Trials = {},
): readonly PlannedPhase[] {
  const up = goalOf(snapshot.definition, "start");
  if (soakMs === 0 || up === null) return planned;
  const listRoles = (nodes: readonly string[]): string[] =>
    nodes.flatMap((node) => findNode(snapshot.cluster, node)?.roles ?? []);
  const tried = new Set(listRoles(soaked));
  const phases = planned.filter(({ kind }) => kind !== "soak");
  const turns = Map.groupBy(phases, ({ turn }) => turn);
  const time = formatDuration(soakMs);
  return phases.flatMap((phase): PlannedPhase | PlannedPhase[] => {
    const { turn } = phase;
    const own = turns.get(turn) ?? [];
    if (turn === undefined || own.at(-1) !== phase) return phase;
    const nodes = [...new Set(own.flatMap((one) => [...one.nodes, ...one.already]))];
    const hasFailed = nodes.some((node) => trials[node]?.is === "failed");
    if (!hasFailed && listRoles(nodes).every((role) => tried.has(role))) return phase;
    for (const role of listRoles(nodes)) tried.add(role);
    const why = "a bad change shows here before it reaches another node";
    const written = phaseSchema.parse({ phase: `Soak ${time}, ${turn}`, on: "all", do: SOAK_ACTION, until: up, why });
    const soak = buildPhase(snapshot, written, "roll", nodes, [], up);
    const gate = { ...soak.gate, condition: `healthy for ${time} without a restart` };
    return [phase, { ...soak, kind: "soak", turn, soakMs, gate, withinMs: null }];
  });
}
