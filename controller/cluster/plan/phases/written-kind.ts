/** Tells the kind of a phase from how its definition writes it. Pure. */
import { isCheckAction } from "../../../../shared/definition/procedures.ts";
import type { WrittenPhase } from "../plan-types.ts";
import { ROLL_CALL_ACTION } from "../roll-call.ts";

/** Returns the kind of a phase whose `do` in the definition is `action`. */
export function readWrittenKind(action: string): WrittenPhase["kind"] {
  if (action === ROLL_CALL_ACTION) return "roll-call";
  return isCheckAction(action) ? "check" : "action";
}

export const findHookKind = (kind: WrittenPhase["kind"]): "hook" | "hook-check" =>
  kind === "action" ? "hook" : "hook-check";
