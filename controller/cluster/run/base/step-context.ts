/** What the decision of a step is about: one node in one phase. */

import type { EditMap } from "../model/edit-maps.ts";
import type { Run, RunPhase } from "../model/run.ts";
import type { DecisionInput } from "./decision.ts";

export interface Context {
  readonly run: Run;
  readonly view: DecisionInput;
  readonly phase: RunPhase;
  readonly index: number;
  readonly node: string;
  /** Copies the maps of the timers. Shared by the steps of one decision, of which only the last timers are kept. */
  readonly edit: EditMap;
}
