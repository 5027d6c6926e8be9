/** Conditions without a deadline are monitored for progress: a person is asked if it stalls for too long, or starts over too often. */
import { expect, test } from "vitest";
import { freshTimers, type Timers } from "../../../../../../controller/cluster/run/base/timers.ts";
import { checkProgress } from "../../../../../../controller/cluster/run/decide/step/progress-deadline.ts";
import type { Run } from "../../../../../../controller/cluster/run/model/run.ts";
import type { NodeEvaluation } from "../../../../../../controller/cluster/run/nodes/evaluate-node.ts";

const MIN = 60_000;
const run = { cluster: { options: { stalledAfter: "15m" } } } as unknown as Run;

test("a run waits as long as there is progress, however long that takes", () => {
  expect(after([0, 10, 20, 30, 40, 50].map((minute) => at(minute, `at ${minute}`, "7")))).toBeNull();
});

test("a stall past the limit pauses, and says so; progress at the last moment restarts the wait", () => {
  expect(after([at(0, "64 %", "7"), at(14, "64 %", "7")])).toBeNull();
  expect(after([at(0, "64 %", "7"), at(16, "64 %", "7")])?.rule).toBe("stalled");
  expect(after([at(0, "64 %", "7"), at(14, "65 %", "7"), at(28, "65 %", "7")])).toBeNull();
});

test("an unknown value does not count as progress", () => {
  expect(after([at(0, "64 %", "7"), at(10, null, null), at(16, null, null)])?.rule).toBe("stalled");
});

test("one sign of progress is enough, although the others are unknown", () => {
  const looks = [0, 10, 20, 30].map((minute) => at(minute, [null, `at ${minute}`], "7"));
  expect(after(looks)).toBeNull();
});

test("if all signs are unknown, no stall is reported", () => {
  const pauses = after([at(0, null, null), at(16, null, null)]);
  expect(pauses).toEqual({ rule: "stalled", says: "no progress could be checked for 15m" });
});

test("one restart of a process is tolerated, two are hopeless", () => {
  expect(after([at(0, "a", "7"), at(1, "b", "8")])).toBeNull();
  expect(after([at(0, "a", "7"), at(1, "b", "8"), at(2, "c", "9")])?.rule).toBe("hopeless");
});

test("a pid that is missing for a moment does not count as new", () => {
  expect(after([at(0, "a", "7"), at(1, "a", null), at(2, "a", "7"), at(3, "a", null), at(4, "a", "7")])).toBeNull();
});

test("with `while`, only the time counts in which it holds", () => {
  const look = (minute: number, holds: string | null) => at(minute, ["a", holds], null, { while: "z" });
  expect(after([look(0, "false"), look(600, "false")])).toBeNull();
  expect(after([look(0, null), look(600, null)])).toBeNull();
  expect(after([look(0, "false"), look(600, "true")])).toBeNull();
  expect(after([look(0, "true"), look(599, null), look(600, "true")])).toMatchObject({ rule: "stalled" });
});

interface Look {
  readonly minute: number;
  readonly judged: NodeEvaluation;
}

function at(minute: number, signs: string | null | (string | null)[], flap: string | null, more: object = {}): Look {
  const still = Array.isArray(signs) ? signs : [signs];
  const condition = { stalls: { after: "{stalledAfter}", same: "x", ...more }, flaps: { of: "y", most: 1 } };
  return { minute, judged: { condition, movement: { progress: null, still, flap } } as unknown as NodeEvaluation };
}

function after(looks: readonly Look[]) {
  let timers: Timers = freshTimers;
  let pauses = null;
  for (const { minute, judged } of looks) {
    const seen = checkProgress(run, timers, "leaf-1", judged, minute * MIN, 1);
    timers = seen.timers;
    pauses = seen.pauses;
  }
  return pauses;
}
