/**
 * Caches the last result of each condition on each node until its input changes: a waiting run evaluates the same
 * observations twice a second. Results are the same with and without the cache.
 */
import type { ConditionResult, ProgressSigns } from "../../../shared/definition/conditions/condition.ts";
import type { ConditionDefinition } from "../../../shared/definition/schema.ts";
import { sameValue } from "../../../shared/state/same-value.ts";
import type { ConditionInput } from "./condition-input.ts";
import type { Reading } from "./observation-reader.ts";

export interface Evaluation {
  readonly verdict: ConditionResult;
  readonly movement: ProgressSigns;
  readonly unmet?: readonly string[] | undefined;
}

/** A condition's input without its observation reader, which may contain a copy of all observations. */
type Question = Omit<ConditionInput, "readObservation">;

interface Known {
  readonly question: Question;
  readonly readings: readonly { readonly probe: string; readonly reading: Reading }[];
  readonly evaluated: Evaluation;
}

/** The cached results by condition, cluster and node. The maps are nested, because a joined key would be built and hashed at each call. */
const newest = new WeakMap<ConditionDefinition, Map<string, Map<string, Known[]>>>();

export function cachedEvaluation(
  condition: ConditionDefinition,
  question: ConditionInput,
  readings: Known["readings"],
  check: () => Evaluation,
): Evaluation {
  let nodes = newest.get(condition)?.get(question.cluster.name);
  if (!nodes) {
    nodes = new Map();
    newest.set(condition, (newest.get(condition) ?? new Map()).set(question.cluster.name, nodes));
  }
  const key = question.node.name;
  const slots = nodes.get(key) ?? new Array<Known>(SLOTS);
  const slot = chooseSlot(question, readings);
  const known = slots[slot];
  if (known && sameQuestion(known.question, question) && sameReadings(known.readings, readings)) return known.evaluated;
  const evaluation = check();
  const { readObservation: _, ...kept } = question;
  slots[slot] = { question: kept, readings, evaluated: evaluation };
  nodes.set(key, slots);
  return evaluation;
}

const SLOTS = 3;

/**
 * Chooses the cache slot for a caller. The status, a run that waits for newer observations, and the view of that run evaluate the same
 * condition alternately, and must not displace each other's results.
 */
function chooseSlot({ about }: Question, readings: Known["readings"]): number {
  if (!about) return 0;
  return readings.some(({ reading }) => !reading.seen && reading.why === "stale") ? 1 : 2;
}

function sameQuestion(a: Question, b: Question): boolean {
  return (
    a.cluster === b.cluster &&
    a.definition === b.definition &&
    a.node === b.node &&
    !a.forgiving === !b.forgiving &&
    a.down === b.down &&
    (a.baseline === b.baseline || (isEmpty(a.baseline) && isEmpty(b.baseline))) &&
    (a.marks === b.marks || (isEmpty(a.marks) && isEmpty(b.marks))) &&
    sameAbout(a.about, b.about)
  );
}

/** Compares two `about` objects by content, because they are created anew for each call. */
function sameAbout(a: ConditionInput["about"], b: ConditionInput["about"]): boolean {
  if (a === b) return true;
  const names = Object.keys(a ?? {});
  return names.length === Object.keys(b ?? {}).length && names.every((name) => sameValue(a?.[name], b?.[name]));
}

function sameReadings(a: Known["readings"], b: Known["readings"]): boolean {
  return (
    a.length === b.length &&
    a.every(({ probe, reading }, i) => {
      const other = b[i];
      return other?.probe === probe && sameReading(reading, other.reading);
    })
  );
}

/** Whether two readings are equal but for their ages. Values are never changed in place, so the same object means the same value. */
export function sameReading(a: Reading, b: Reading): boolean {
  if (a.seen) return b.seen && b.value === a.value && b.options === a.options;
  return !b.seen && b.why === a.why && b.reason === a.reason;
}

const isEmpty = (value: Readonly<Record<string, unknown>> | undefined): boolean => {
  for (const _ in value) return false;
  return true;
};
