/** The parsers for Galera's state file and its recovery script. */

import type { ParsersOf } from "../../../parsers/parser.ts";
import type { formats } from "../results.ts";
import { readRecovery } from "./recovery.ts";
import { readSavedState } from "./saved-state.ts";

export const readers: ParsersOf<typeof formats> = {
  "galera-recovery": readRecovery,
  grastate: readSavedState,
};
