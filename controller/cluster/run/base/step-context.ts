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
  /**
   * Copies a map of the timers before it is changed. The steps of one decision share it, since only the timers of the last step are kept.
   */
  readonly edit: EditMap;
}
