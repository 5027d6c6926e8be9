/** Keeps a run from going on while two nodes take writes independently of each other. Pure. */

import { latestObservations } from "../../observations/observation-store.ts";
import {
  describeRivals,
  hasOutlastedHandOver,
  listRivalWriters,
  mayIgnoreRivals,
  TWO_LEADERS,
} from "../../plan/checks/two-leaders.ts";
import type { Decision, DecisionInput, Effect } from "../base/decision.ts";
import { pause } from "../base/pause-run.ts";
import { isOverridden } from "../model/is-overridden.ts";
import type { Run } from "../model/run.ts";
import { shortList } from "../model/truncate-evidence.ts";

export const isGuarded = (run: Run): boolean =>
  run.status.is === "running" && !mayIgnoreRivals(run.plan.verb, run.options) && !isOverridden(run, TWO_LEADERS, null);

/**
 * While two nodes take writes, delays the run's next command and its verdict. Pauses the run once that has lasted longer than a normal
 * hand-over of the lead.
 */
export function guardWriters(run: Run, input: DecisionInput, decided: Decision): Decision {
  const { cluster, plan, bound, watermark } = run;
  const { definition, observations, now } = input;
  if (!definition.writers) return decided;
  const readObservation = latestObservations(observations, cluster.name, now, definition);
  const snapshot = { cluster, definition, readObservation, baseline: plan.baseline };
  const writers = listRivalWriters(snapshot);
  if (writers.length === 0) {
    const isForgotten = decided.timers.rivalsSinceMs === undefined;
    return isForgotten ? decided : { ...decided, timers: { ...decided.timers, rivalsSinceMs: undefined } };
  }
  const { rivalsSinceMs = now } = input.timers;
  if (hasOutlastedHandOver(snapshot, writers, now - rivalsSinceMs)) {
    const {
      message,
      passesWhen,
      override,
      risk = "",
    } = describeRivals(snapshot, writers, Object.values(bound)[0]?.node);
    return pause(input, TWO_LEADERS, message, null, null, { passesWhen, override, risk });
  }
  const requests = writers.map(({ node, probes }): Effect => ({ do: "probe", node: node.name, probes, watermark }));
  if (!decided.effects.some(movesOn))
    return { ...decided, timers: { ...decided.timers, rivalsSinceMs }, effects: [...decided.effects, ...requests] };
  const sentence = `Waiting until only one of ${shortList(writers.map(({ node }) => node.name))} takes writes.`;
  return { sentence, timers: { ...input.timers, rivalsSinceMs }, effects: requests, objects: true };
}

const movesOn = (effect: Effect): boolean =>
  effect.do === "append" && (effect.event.type === "command-issued" || effect.event.type === "run-ended");
