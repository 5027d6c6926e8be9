/** An event of a run in a few words, for the trace. */

import type { RunEvent } from "../../../controller/cluster/run/model/run-events.ts";
import { describeNewPlan } from "../../../controller/cluster/run/model/run-turns.ts";

export function describeEvent(event: RunEvent): string {
  switch (event.type) {
    case "command-issued":
    case "proxy-command-issued":
      return `${event.type} ${event.id}`;
    case "command-ended":
    case "proxy-command-ended":
      return `${event.type} ${event.id} ${event.ended.outcome}${event.ended.outcome === "exited" ? ` ${event.ended.code}` : ""}`;
    case "paused":
      return `paused ${event.rule}: ${event.reason}`;
    case "turns-replanned":
      return `turns-replanned: ${describeNewPlan(event)}`;
    case "run-ended":
      return `run-ended ${event.how}`;
    default:
      return `${event.type}${"phase" in event ? ` phase ${event.phase}` : ""}${"node" in event && event.node !== null ? ` ${event.node}` : ""}`;
  }
}
