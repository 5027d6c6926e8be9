/** Computes for how long a decided command may still be sent. After that the run decides again. Pure. */

import { maxObservationAge } from "../base/deadlines.ts";
import type { DecisionInput } from "../base/decision.ts";
import type { Run } from "../model/run.ts";

/**
 * The limit in the clock's milliseconds. A command on the leader must arrive before a timer ends the poolers' pause, of which a third may
 * have passed at the decision.
 */
export function findSendLimit(run: Run, { proxies = [], speed }: DecisionInput, phase: number): number {
  const pauses = run.proxies?.commands.filter((one) => one.action === "pause" && one.phase === phase) ?? [];
  const paused = proxies.filter(({ proxy }) => pauses.some((one) => one.proxy === proxy.name));
  return Math.min(maxObservationAge(speed), ...paused.map(({ pauseLimitMs }) => (pauseLimitMs / 3) * speed));
}
