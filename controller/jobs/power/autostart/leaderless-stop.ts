/**
 * Decides whether autostart or the UPS first stops the nodes that have run on without a leader. If the other nodes were started around
 * them, the store that elects the leader would regain its majority, and an older copy could be elected. Pure.
 */
import type { Definition } from "../../../../shared/definition/schema.ts";
import type { Plan, PlanOptions } from "../../../cluster/plan/plan-types.ts";
import { LEADERLESS } from "../../../cluster/plan/run-options.ts";
import type { AutostartView } from "./autostart-view.ts";

/** How long the start must have been refused. A store that has its majority answers again within this time. */
const REFUSED_FOR_MS = 10_000;

/** Whether only nodes that run without a leader keep this start from beginning, and have done so for long enough. */
export function needsLeaderlessStop(
  definition: Definition,
  { refused, bindings }: Plan,
  refusedForMs: number,
): boolean {
  const [first] = Object.values(bindings);
  if (!definition.options[LEADERLESS]?.perRun || !first || first.standing === "seen") return false;
  // Without its store, a node that runs cannot show whether it is up. The stop has its own check of what is unseen.
  const rules = refused.map(({ rule }) => rule).filter((rule) => rule !== "unseen");
  return refusedForMs >= REFUSED_FOR_MS && rules.length > 0 && rules.every((rule) => rule === "out-of-order");
}

/**
 * Returns the options for stopping the nodes that run without a leader. Null unless the start would pass after that stop, and would bring
 * back every node that it stops.
 */
export function chooseLeaderlessStop(
  { record, nodes, stuckForMs }: AutostartView,
  definition: Definition,
  plan: Plan,
): PlanOptions | null {
  const { bindings, without } = plan;
  const [first] = Object.values(bindings);
  if (!first || !needsLeaderlessStop(definition, plan, stuckForMs)) return null;
  const isKnown = nodes.every(({ node, boot, isNow }) =>
    Object.hasOwn(record.nodes, node)
      ? boot !== null
      : without.includes(node) && (boot === null || isNow === "stopped"),
  );
  const origin = { is: "cluster-step", outage: "continues" } as const;
  return isKnown ? { overrides: [], without, leader: first.node, origin, set: { [LEADERLESS]: true } } : null;
}
