/** Starts a node again whose failed start is found only by a later check. Pure. */

import type { PlannedPhase } from "../../plan/plan-types.ts";
import { askFor, type Choice } from "../base/choice.ts";
import type { Decision, DecisionInput } from "../base/decision.ts";
import type { Run } from "../model/run.ts";
import { listStartToRepeat, listUnverifiedStart } from "../model/unverified-start.ts";
import { readNodeState } from "./replan-turns.ts";

export function replanStart(run: Run, { timers }: DecisionInput, node: string): Decision {
  // This time the phase waits for the node itself.
  const starts = listUnverifiedStart(run, node).map(({ plan: { enough: _, ...plan } }): PlannedPhase => {
    const gate = { ...plan.gate, condition: `${node} has started` };
    return { ...plan, nodes: [node], already: [], ...(plan.kind === "action" && { gate }) };
  });
  const reason = `${node} is started again`;
  const left = run.phases.flatMap(({ state, plan }) => (state === "done" ? [] : plan));
  const event = {
    type: "turns-replanned",
    reason,
    bound: null,
    phases: [...starts, ...left],
  } as const;
  return { sentence: `The plan changes: ${reason}.`, timers, effects: [{ do: "append", event }] };
}

/** Offers to repeat the start of a node that is seen stopped. A node that is still starting needs time, and no second command. */
export function offerStartAgain(run: Run, input: DecisionInput, node: string | null): Choice[] {
  if (node === null || listStartToRepeat(run, node).length === 0) return [];
  if (readNodeState(run, input, node, 0) !== "stopped") return [];
  return [
    {
      does: `start ${node} again`,
      ...askFor({ do: "retry", target: run.id, node }),
      follows: `unless ${node} is up by now, its start command runs a second time`,
      risks: ["repeated"],
    },
  ];
}
