import { expect, test } from "vitest";
import type { ProbeAnswer } from "../../../agent/probes/probe-answer.ts";
import { CACHE_FOR_MS, ProbeCache } from "../../../agent/probes/probe-cache.ts";

const answered = (value: number): ProbeAnswer => ({ yields: { result: "seen", value } });

/** Probes that end when the test says so; each yields its number. */
function bench() {
  let nowMs = 0;
  const ends: (() => void)[] = [];
  const look = () =>
    new Promise<ProbeAnswer>((resolve) => {
      const number = ends.length + 1;
      ends.push(() => resolve(answered(number)));
    });
  const priors = new ProbeCache({ now: () => nowMs });
  const pass = (ms: number) => {
    nowMs += ms;
  };
  return { priors, look, ends, pass };
}

test("a running probe serves all who need it, and one that has just ended serves the next", async () => {
  const { priors, look, ends, pass } = bench();
  const first = priors.recent("n", look);
  const second = priors.recent("n", look);
  expect(ends).toHaveLength(1);
  ends[0]?.();
  expect([await first, await second]).toEqual([answered(1), answered(1)]);
  pass(CACHE_FOR_MS - 1);
  expect(await priors.recent("n", look)).toEqual(answered(1));
});

test("an older result is not reused, nor that of another name", async () => {
  const { priors, look, ends, pass } = bench();
  const first = priors.recent("n", look);
  ends[0]?.();
  await first;
  void priors.recent("m", look);
  expect(ends).toHaveLength(2);
  pass(CACHE_FOR_MS);
  void priors.recent("n", look);
  expect(ends).toHaveLength(3);
});

test.each([
  [5, 2],
  [300, 1],
])("for a step that waits, a probe of %i ms runs %i times within a tenth of a second", async (tookMs, times) => {
  const { priors, look, ends, pass } = bench();
  const first = priors.recent("n", look, true);
  pass(tookMs);
  ends[0]?.();
  await first;
  pass(100);
  void priors.recent("n", look, true);
  expect(ends).toHaveLength(times);
});
