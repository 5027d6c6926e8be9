/** Ends the mutes whose problem has grown or passed. The status stops obeying a grown one at once; this keeps it from returning. */

import { type Clock, trySleep } from "../../../shared/clock.ts";
import type { Logger } from "../../../shared/log.ts";
import { hasGrown, isSameProblem, type Mute } from "../../store/mutes.ts";
import { listProblemsOf } from "../messages/status-message.ts";
import type { OrchestratorApi } from "../orchestrator-api.ts";

const TURN_MS = 5_000;
/** Longer than a host that flaps stays back, and than a new leader needs to hear of every problem. */
const PASSED_AFTER_MS = 15 * 60_000;

/** Until the signal aborts. Never rejects. */
export async function keepMutes(
  orchestrator: OrchestratorApi,
  clock: Clock,
  log: Logger,
  signal: AbortSignal,
): Promise<void> {
  const lastSeen = new WeakMap<Mute, number>();
  const findEnd = (mute: Mute, problems: ReturnType<typeof listProblemsOf>): string | null => {
    if (hasGrown(mute, problems)) return "the problem has grown";
    if (!lastSeen.has(mute) || problems.some((one) => isSameProblem(one, mute))) lastSeen.set(mute, clock.now());
    return clock.now() - (lastSeen.get(mute) ?? 0) >= PASSED_AFTER_MS ? "the problem has passed" : null;
  };
  while (await trySleep(clock, TURN_MS, signal)) {
    try {
      for (const [cluster, all] of orchestrator.leading().leads ? [...orchestrator.mutes()] : []) {
        const mutes = all.filter(({ untilMs }) => untilMs > clock.wall());
        const problems = mutes.length > 0 ? listProblemsOf(orchestrator, cluster, clock.wall()) : [];
        for (const mute of mutes) {
          const why = findEnd(mute, problems);
          if (why === null) continue;
          const { reason, name } = mute;
          const about = { ignorable: true, atMs: clock.wall(), who: "", why } as const;
          await orchestrator.recordMute(cluster, { type: "mutes-ended", ...about, problems: [{ reason, name }] });
        }
      }
    } catch (err) {
      if (!signal.aborted) log.warn({ err }, "cannot end a mute; trying again");
    }
  }
}
