/**
 * Makes a roll wait for a server that is starting, as after a crash, before it stops that server. MariaDB never ends if it is stopped while
 * it joins. Pure.
 */
import { scaledDeadline } from "../base/deadlines.ts";
import type { Decision, DecisionInput } from "../base/decision.ts";
import { countWaitedMs, keepWaiting } from "../base/waits.ts";
import type { Run, RunPhase } from "../model/run.ts";
import { evaluateNode } from "../nodes/evaluate-node.ts";

/** How long a start is waited for. One that takes longer may be stuck, and the node's turn is then its remedy. */
const STARTS_WITHIN_MS = 2 * 60_000;

export function awaitOwnStart(
  run: Run,
  input: DecisionInput,
  _phase: RunPhase,
  nodes: readonly string[],
): Decision | null {
  const starting = input.definition.standing?.goingUp;
  if (!starting || countWaitedMs(input, "starting") > scaledDeadline(STARTS_WITHIN_MS, input.speed)) return null;
  for (const node of nodes) {
    const { verdict, probeRequest } = evaluateNode(run, input, node, starting);
    if (verdict.holds !== "yes") continue;
    const sentence = `${node} is starting by itself: waiting for that to end before its turn.`;
    return { sentence, timers: keepWaiting(input, "starting"), effects: [probeRequest], objects: true };
  }
  return null;
}
