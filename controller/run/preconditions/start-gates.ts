/** What a start checks right before a node whose role exists only once. A roll checks it too: nothing reacted to a failure while that node was down. Pure. */

import { isCheckAction } from "../../../shared/definition/procedures.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { halfOf } from "../../plan/drain/roll-halves.ts";
import { select } from "../../plan/phases/select.ts";
import type { Run, RunPhase } from "../model/run.ts";
import { findTurn } from "../model/run-turns.ts";
import { skippedIn } from "../model/skipped-nodes.ts";
import { rejoinsCluster } from "./cluster-runs-precondition.ts";

/** Only for the nodes that were up in the plan, or have had their turn. A return goes by the definition's rules. */
export function listStartGates(
  run: Run,
  definition: Definition,
  phase: RunPhase,
): { node: string; condition: string }[] {
  const { start } = definition.procedures;
  if (!start || !("phases" in start) || halfOf(run) || !rejoinsCluster(run, definition, phase)) return [];
  const own = start.phases.findIndex(
    ({ on, do: action }) =>
      action === phase.plan.action &&
      on !== "all" &&
      on.roles?.every((role) => definition.roles[role]?.max === 1) &&
      select(run.cluster, on, {}).some(({ name }) => phase.steps.get(name)?.is === "ahead"),
  );
  const gate = start.phases[own - 1];
  const condition = gate?.until;
  if (!gate || !condition || !isCheckAction(gate.do)) return [];
  const up = new Set(run.plan.nodes.flatMap(({ node, isNow }) => (isNow === "up" ? node : [])));
  const away = new Set([...run.plan.without, ...skippedIn(run), ...(findTurn(run, phase)?.nodes ?? [])]);
  return select(run.cluster, gate.on, {})
    .filter(({ name }) => (up.has(name) || run.achieved.has(name)) && !away.has(name))
    .map(({ name }) => ({ node: name, condition }));
}
