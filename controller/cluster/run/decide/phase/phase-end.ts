/** Ends a phase. If it stopped the bound node, such as the leader, the event records the position of every copy that can be read. Pure. */

import { scaledDeadline } from "../../base/deadlines.ts";
import type { Decision, DecisionInput } from "../../base/decision.ts";
import { watching } from "../../base/timers.ts";
import type { Run, RunPhase } from "../../model/run.ts";
import { shortList } from "../../model/truncate-evidence.ts";
import { listAwaited, readCopies, requestCopies } from "../../preconditions/copies-recheck.ts";
import { recordInstances } from "../../rollout/done-nodes.ts";

/**
 * How long a stop waits for the positions of the copies: one probe's usual deadline. It then goes on without them, because it may be
 * running on a battery.
 */
const RECORD_WITHIN_MS = 10_000;

export function endPhase(run: Run, input: DecisionInput, phase: RunPhase, index: number): Decision {
  const { remembers: binding, name, gate, part } = phase.plan;
  const records = binding !== null && part === "stop" && run.remembered[binding] !== undefined;
  const copies = records ? readCopies(run, input, binding, "stop") : null;
  const waiting = listAwaited(copies);
  if (records && waiting.length > 0) {
    const timers = watching(input.timers, `copies/${index}`, input.now);
    const sentence = `Recording each copy's position for the next start: waiting for ${shortList(waiting)}.`;
    if (input.now - timers.sinceMs <= scaledDeadline(RECORD_WITHIN_MS, input.speed))
      return { sentence, timers, effects: requestCopies(run, input, binding, waiting, "stop") };
  }
  const recorded = copies && copies.read.length > 0 ? { copies: copies.read } : {};
  return {
    sentence: `${name} done: ${gate.condition}.`,
    timers: input.timers,
    effects: [
      {
        do: "append",
        event: { type: "phase-ended", phase: index, ...recorded, ...recordInstances(run, input, phase) },
      },
    ],
  };
}
