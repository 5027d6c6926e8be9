import { expect, test } from "vitest";
import { Alarm } from "../../../../controller/runtime/execution/pacing.ts";
import { SimClock } from "../../../simulation/kernel/clock.ts";

const HOUR_MS = 3_600_000;

/** Rests once, and says when the rest was over. */
function resting(dueMs: number) {
  const clock = new SimClock();
  const alarm = new Alarm(clock, new AbortController().signal);
  alarm.set(dueMs);
  const overAt = async () => {
    let atMs: number | null = null;
    void alarm.rest().then(() => {
      atMs = clock.now();
    });
    await clock.until(() => atMs !== null, HOUR_MS);
    return atMs;
  };
  return { alarm, clock, overAt };
}

test("a rest ends when its time has come", async () => {
  expect(await resting(1_000).overAt()).toBe(1_000);
});

test("a rest ends at once if something happened after the loop last looked", async () => {
  const { alarm, overAt } = resting(1_000);
  alarm.reset();
  alarm.wake();
  expect(await overAt()).toBe(0);
});

test("a later time replaces an earlier one whose timer runs already", async () => {
  const { alarm, overAt } = resting(1_000);
  alarm.wake();
  await overAt();
  alarm.reset();
  alarm.set(5_000);
  expect(await overAt()).toBe(5_000);
});

test("an earlier time replaces a later one whose timer runs already", async () => {
  const { alarm, overAt } = resting(5_000);
  alarm.wake();
  await overAt();
  alarm.reset();
  alarm.set(1_000);
  expect(await overAt()).toBe(1_000);
});
