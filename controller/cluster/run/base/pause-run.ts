/** Pauses a run: no command is issued until a person decides, or aborts it if it was told to. */

import type { PauseRule } from "../model/pause-reasons.ts";
import type { BoundNow } from "../model/run.ts";
import type { RefusedNow } from "../model/run-events.ts";
import type { Decision, DecisionInput } from "./decision.ts";

export interface SeenInstead extends BoundNow {
  readonly binding: string;
}

export function pause(
  input: DecisionInput,
  rule: PauseRule,
  reason: string,
  node: string | null,
  seen: SeenInstead | null = null,
  refusal?: RefusedNow,
): Decision {
  return {
    sentence: `Pausing: ${reason}.`,
    timers: input.timers,
    effects: [{ do: "append", event: { type: "paused", rule, reason, node, seen, ...(refusal ? { refusal } : {}) } }],
  };
}

/**
 * `--on-pause abort`: the pause and its abort are written together, so that nobody sees the run wait for a person in
 * between.
 */
export function abortingAtPause(decision: Decision): Decision {
  for (const effect of decision.effects)
    if (effect.do === "append" && effect.event.type === "paused") return abortInstead(effect.event.reason, decision);
  return decision;
}

export function abortInstead(reason: string, { timers, effects }: Decision): Decision {
  const event = { type: "abort-asked" as const, who: "--on-pause abort", reason };
  return {
    sentence: `Aborting instead of pausing: ${reason}.`,
    timers,
    effects: [...effects, { do: "append", event }],
  };
}
