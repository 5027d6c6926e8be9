/** The result of resolving a binding in a plan. */
import type { PlannedBinding, RecordedBinding, Refusal } from "../plan-types.ts";

export interface Outcome {
  readonly bound: PlannedBinding | null;
  readonly refused: readonly Refusal[];
  readonly notes: readonly string[];
  /** What a start with this node may lose. */
  readonly warnings?: readonly string[];
}

export const accept = (bound: PlannedBinding): Outcome => ({ bound, refused: [], notes: [] });
export const refuse = (refusal: Refusal): Outcome => ({ bound: null, refused: [refusal], notes: [] });

/** The fields of a planned binding whose node no listing has reported. */
export const unseen = { identity: null, detail: "", by: [], ageMs: null };

export const fromRecord = (recordedBinding: RecordedBinding): PlannedBinding => ({
  node: recordedBinding.node,
  identity: recordedBinding.identity,
  detail: recordedBinding.detail,
  standing: recordedBinding.standing === "confirmed-at-stop" ? "confirmed-at-stop" : "remembered",
  by: [],
  ageMs: null,
});

/** Returns the recorded identity and detail of a binding if the record is about this node, which a person has named. */
export const remembered = (recordedBinding: RecordedBinding | undefined, node: string) =>
  recordedBinding?.node === node ? { identity: recordedBinding.identity, detail: recordedBinding.detail } : {};
