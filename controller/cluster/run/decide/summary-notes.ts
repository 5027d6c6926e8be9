/** The definition's notes for the summary of a run that leaves its cluster running. Pure. */
import { readNotes } from "../../plan/checks/shown-notes.ts";
import { currentObservations } from "../base/current-observations.ts";
import { scaledDeadline } from "../base/deadlines.ts";
import type { Decision, DecisionInput, Effect } from "../base/decision.ts";
import { watching } from "../base/timers.ts";
import type { Run } from "../model/run.ts";
import { skippedIn } from "../model/skipped-nodes.ts";

/**
 * How long the run waits for the probes of its notes. The work is done, so a note whose host does not answer is only reported as not
 * checked.
 */
const NOTES_WITHIN_MS = 15_000;

/** Returns the sentences of the notes, or a decision to wait for observations made after the last phase. */
export function readSummaryNotes(run: Run, input: DecisionInput): string[] | Decision {
  const { cluster, plan } = run;
  if (plan.phases.at(-1)?.part === "stop") return [];
  const readObservation = currentObservations(run, input);
  const snapshot = { cluster, definition: input.definition, readObservation, baseline: plan.baseline };
  const unavailable = new Set([...plan.without, ...skippedIn(run), ...(plan.drained ?? [])]);
  const notes = readNotes(snapshot, "summary").filter(
    ({ node }) => !unavailable.has(node.name) && !run.deadHosts.has(node.host),
  );
  const effects = notes.flatMap(({ node, awaited }): Effect[] =>
    awaited.length === 0 ? [] : [{ do: "probe", node: node.name, probes: awaited, watermark: run.watermark }],
  );
  // All waits after the last phase share one timer, so none of them restarts another's.
  const timers = watching(input.timers, `outcome/${run.watermark}`, input.now);
  if (effects.length > 0 && input.now - timers.sinceMs < scaledDeadline(NOTES_WITHIN_MS, input.speed))
    return { sentence: "Making the last checks for the summary.", timers, effects };
  return notes.flatMap(({ name, node, texts, unknown }) =>
    unknown === null ? texts : `Not checked: ${name} on ${node.name}: ${unknown}`,
  );
}
