/** What a verdict of the interlock means for whoever wants the move. Pure. */

import type { Verdict } from "./interlock.ts";
import { SECOND_CLUSTER } from "./risks.ts";

/**
 * Why the work goes on without the member that is in the way:
 * `unplanned`: nobody has decided that. `left-out`, `skipped`: a person has, before or during the work.
 * `unattended`: autostart or the UPS has. `deadline`: the stop must end in time, whatever the reason is.
 */
export type Circumstance = "unplanned" | "left-out" | "skipped" | "unattended" | "deadline";

/**
 * How to respond to a verdict. `pass`: the work goes on. `tell`: the cost is named and recorded, and the work goes on. `override`: the move
 * is refused unless a person overrides the risk. `wait`: the move is refused, and an alarm says why.
 */
export type Response = "pass" | "tell" | "override" | "wait";

type Danger = "unseen" | "early-stop" | "early-start" | "start-loses-data" | "stop-loses-data" | "second-cluster";

// biome-ignore format: a table
const RESPONSES: Readonly<Record<Danger, Readonly<Record<Circumstance, Response>>>> = {
  unseen:             { unplanned: "pass",     "left-out": "tell",     skipped: "tell",     unattended: "tell", deadline: "tell" },
  "early-stop":       { unplanned: "tell",     "left-out": "tell",     skipped: "tell",     unattended: "tell", deadline: "tell" },
  "early-start":      { unplanned: "override", "left-out": "tell",     skipped: "tell",     unattended: "tell", deadline: "tell" },
  "start-loses-data": { unplanned: "override", "left-out": "tell",     skipped: "override", unattended: "wait", deadline: "wait" },
  "stop-loses-data":  { unplanned: "override", "left-out": "override", skipped: "override", unattended: "wait", deadline: "tell" },
  "second-cluster":   { unplanned: "override", "left-out": "override", skipped: "override", unattended: "wait", deadline: "wait" },
};

export const chooseResponse = (verdict: Verdict, circumstance: Circumstance): Response =>
  RESPONSES[nameDanger(verdict)][circumstance];

function nameDanger({ is, move, risk }: Verdict): Danger {
  if (risk.name === SECOND_CLUSTER) return "second-cluster";
  // A start loses the writes of a member that is not there, whether it is seen down or not seen at all.
  if (move === "start" && risk.losesData) return "start-loses-data";
  if (is === "unknown") return "unseen";
  if (move === "start") return "early-start";
  return risk.losesData ? "stop-loses-data" : "early-stop";
}
