/** The parsers for Galera's state file and its recovery script. */
import type { Parser } from "../../../parsers/parser.ts";
import { readRecovery } from "./recovery.ts";
import { readSavedState } from "./saved-state.ts";

export const readers: Readonly<Record<string, Parser>> = {
  "galera-recovery": readRecovery,
  grastate: readSavedState,
};
