import { expect, test } from "vitest";
import { DecisionPace } from "../../../../controller/runtime/execution/pacing.ts";

/** A clock on which only sleeping and deciding take time. */
function paced() {
  const clock = {
    nowMs: 1_000,
    now: () => clock.nowMs,
    sleep: async (ms: number) => {
      clock.nowMs += ms;
    },
  };
  const pace = new DecisionPace(clock);
  const decide = async (tookMs: number, nodes = 1) => {
    const askedMs = clock.nowMs;
    await pace.mayDecide();
    const restedMs = clock.nowMs - askedMs;
    pace.begins();
    clock.nowMs += tookMs;
    pace.ends(nodes);
    return restedMs;
  };
  return { clock, decide };
}

test("after a decision of 8 ms the next one waits as long, and takes what has come meanwhile", async () => {
  const { clock, decide } = paced();
  expect(await decide(8)).toBe(0);
  expect(await decide(8)).toBe(8);
  clock.nowMs += 5;
  expect(await decide(8)).toBe(3);
});

test("in a phase of a thousand nodes the next decision waits for more to come, however quick the last one was", async () => {
  const { decide } = paced();
  await decide(1, 1_000);
  expect(await decide(1, 64)).toBe(20);
  expect(await decide(1)).toBe(0);
});

test("quick decisions about a few nodes follow each other at once, and nobody waits long after a slow one", async () => {
  const { decide } = paced();
  await decide(0.5);
  expect(await decide(4_000)).toBe(0);
  expect(await decide(1)).toBe(50);
});
