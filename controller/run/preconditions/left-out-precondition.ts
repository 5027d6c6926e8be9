/** A stop takes a drained node that it leaves out for down. A boot may have started it since, and it would run on while the others stop. Pure. */

import { halfOf } from "../../plan/drain/roll-halves.ts";
import type { Decision, DecisionInput } from "../base/decision.ts";
import { pause } from "../base/pause-run.ts";
import { currentPhase, type Run } from "../model/run.ts";
import { readNodeState } from "../turns/replan-turns.ts";

/** Requests no probes: heartbeats show it. */
export function listRunningDrained(run: Run, input: DecisionInput): string[] {
  const { plan, options } = run;
  if (options?.manual || halfOf(run) || currentPhase(run)?.phase.plan.part !== "stop") return [];
  return (plan.drained ?? [])
    .filter((name) => plan.without.includes(name))
    .filter((name) => plan.nodes.some(({ node, isNow }) => node === name && isNow !== "up" && isNow !== "partial"))
    .filter((name) => readNodeState(run, input, name, 0) === "up");
}

export function checkLeftOut(run: Run, input: DecisionInput): Decision | null {
  const [node] = listRunningDrained(run, input);
  if (node === undefined) return null;
  return pause(
    input,
    "changed",
    `${node} is drained and left out, but it is up: it would run on while the others stop`,
    null,
  );
}
