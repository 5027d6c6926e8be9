/** An order that the journal has lost before its first command leaves no trace, so the next order gets its id. */

import type { Stage } from "../../stage.ts";

/** `notes`: by order. Call it before adding the listener that fills them. */
export function forgetLostOrders(stage: Stage, ...notes: (Set<string> | Map<string, unknown>)[]): void {
  stage.witness.onJobEvent.add((event, log) => {
    if ("steps" in event) for (const one of notes) one.delete(log);
  });
}
