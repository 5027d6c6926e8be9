/** Evaluates the notes of a definition that are shown outside plans: in the status, and in the summary of a run. Pure. */
import type { ClusterNode } from "../../../../shared/cluster/cluster.ts";
import { type Evaluated, evaluate } from "../../../../shared/definition/conditions/expression.ts";
import { variableOf } from "../../../../shared/definition/conditions/probe-variable.ts";
import { findProbedNode } from "../../../../shared/definition/coordinator.ts";
import { isEnabledHere } from "../../../../shared/definition/feature-flags.ts";
import { sanitize } from "../../../../shared/parsers/sanitize.ts";
import { nodeScope } from "../../observations/node-evaluation.ts";
import { hasEnded } from "../../observations/observation-reader.ts";
import type { ClusterSnapshot } from "../node-states.ts";
import { select } from "../phases/select.ts";
import { probesReadBy } from "../required-probes.ts";

const MAX_TEXTS = 10;
const LONGEST_TEXT = 1_000;

export interface ShownNote {
  readonly name: string;
  readonly node: ClusterNode;
  readonly texts: readonly string[];
  /** Why the note's texts are not known, or null. */
  readonly unknown: string | null;
  /** The probes that the note reads and that have no result yet. */
  readonly awaited: readonly string[];
}

/** Evaluates the notes that have `place` among their `verbs`. */
export function readNotes(snapshot: ClusterSnapshot, place: "status" | "summary"): ShownNote[] {
  const { cluster, definition } = snapshot;
  return Object.entries(definition.notes)
    .filter(([, note]) => note.verbs.includes(place) && isEnabledHere(definition, note, cluster.options))
    .flatMap(([name, { on, says, once }]) => {
      const notes = select(cluster, on, {}).map((node) => readNote(snapshot, name, node, says));
      const first = once && notes.find(({ texts }) => texts.length > 0);
      return first ? [first] : notes;
    });
}

function readNote(snapshot: ClusterSnapshot, name: string, node: ClusterNode, says: string): ShownNote {
  const { result, awaited } = evaluateForDisplay(snapshot, node, says);
  const texts = result.known && Array.isArray(result.value) ? result.value.slice(0, MAX_TEXTS).map(limitText) : [];
  return { name, node, texts, unknown: result.known ? null : result.reason, awaited };
}

/**
 * Evaluates an expression on a node, and lists the probes that have no result yet. If the result is unknown because a probe has no value,
 * it carries that probe's reason.
 */
export function evaluateForDisplay(
  snapshot: ClusterSnapshot,
  node: ClusterNode,
  source: string,
): { readonly result: Evaluated; readonly awaited: readonly string[] } {
  const readings = probesReadBy(snapshot.definition, node, [source]).map((probe) => ({
    probe,
    reading: snapshot.readObservation(findProbedNode(snapshot, node.name, probe), probe),
  }));
  const awaited = readings.flatMap(({ probe, reading }) => (hasEnded(reading) ? [] : probe));
  const result = evaluate(
    source,
    nodeScope({ ...snapshot, node, baseline: snapshot.baseline[node.name] ?? {} }, readings),
  );
  if (result.known) return { result, awaited };
  const absent = readings.find(({ probe }) => variableOf(probe) === result.absent)?.reading;
  return { result: { ...result, reason: limitText(absent?.seen === false ? absent.reason : result.reason) }, awaited };
}

const limitText = (text: unknown): string => sanitize(String(text)).slice(0, LONGEST_TEXT);
