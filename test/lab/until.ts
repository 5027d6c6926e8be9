import { setTimeout as after } from "node:timers/promises";

const POLL_MS = 500;
/** A question that starts a program costs CPU time, which the hosts need: pause this many times as long as it took, within a limit. */
const PAUSE_FACTOR = 3;
const LONGEST_PAUSE_MS = 5_000;

/** Polls until there is a result, or until it is true. Rejects after the deadline, naming what it waited for. */
export async function until<Answer>(
  what: string,
  deadlineMs: number,
  ask: () => Promise<Answer>,
): Promise<Exclude<Answer, false | null | undefined>> {
  const deadline = performance.now() + deadlineMs;
  for (;;) {
    const asked = performance.now();
    const answer = await ask();
    if (answer !== false && answer !== null && answer !== undefined)
      return answer as Exclude<Answer, false | null | undefined>;
    if (performance.now() > deadline) throw new Error(`Not within ${deadlineMs / 1000} s: ${what}`);
    await after(Math.min(LONGEST_PAUSE_MS, Math.max(POLL_MS, PAUSE_FACTOR * (performance.now() - asked))));
  }
}
