import { expect, test } from "vitest";
import { findLongestGap, formatSamples, judgeOutcome, type Sample } from "./samples.ts";

test("a write gap counts whole if it overlaps the run, and not at all outside it", () => {
  const written = [0, 5000, 5100, 5400, 7400, 20_000];
  expect(findLongestGap(written, 5050, 5200)).toBe(300);
  expect(findLongestGap(written, 5050, 5500)).toBe(2000);
  expect(findLongestGap(written, 5050, 21_000)).toBe(Number.POSITIVE_INFINITY);
});

test.each([
  [0, ["3", "4"], "done"],
  [0, ["3", "2"], "failed"],
  [0, ["3", "0"], "failed"],
  [3, ["1", "2"], "refused"],
  [3, ["3", "2"], "failed"],
  [undefined, ["1", "2"], "failed"],
])("exit code %s with the processes %j in place of 1 and 2: %s", (exitCode, after, outcome) => {
  expect(judgeOutcome(exitCode, ["1", "2"], after)).toBe(outcome);
});

const sample: Sample = {
  ...{ product: "etcd", verb: "roll", down: false, contender: "muster", outcome: "done", output: "" },
  ...{ beganMs: 0, totalMs: 2000, gapMs: 100, failed: 1, acknowledged: 10, lost: 0, load: 1 },
};

test("a median hides no lost write, and a refusal does not shorten it", () => {
  const changes: Partial<Sample>[] = [
    {},
    { totalMs: 9000, lost: 1 },
    { totalMs: 3000 },
    { totalMs: 100, outcome: "refused" },
  ];
  const [, , done, refused] = formatSamples(changes.map((change) => ({ ...sample, ...change }))).split("\n");
  expect(done).toMatch(/3 done +\| 3\.0 \(2\.0–9\.0\).* 1 of 30/);
  expect(refused).toMatch(/1 refused +\| 0\.1 /);
});

test("each part of Muster's time is a median of its own, and a contender without a timeline has none", () => {
  const timed = [
    { wallMs: 5000, totalMs: 4000, commandMs: 1000, databaseMs: 2800, musterMs: 200 },
    { wallMs: 9000, totalMs: 7500, commandMs: 6000, databaseMs: 1000, musterMs: 500 },
    { wallMs: 6000, totalMs: 5300, commandMs: 2000, databaseMs: 3000, musterMs: 300 },
  ].map(({ wallMs, ...times }) => ({
    ...sample,
    totalMs: wallMs,
    timeline: { times: { ...times, pausedMs: 0, queuedMs: 0, unknownMs: 0 } },
  }));
  const [, , muster, script] = formatSamples([...timed, { ...sample, contender: "script" }]).split("\n");
  expect(muster).toMatch(/\| 1\.0, 2\.0, 2\.8, 0\.3 \|$/);
  expect(script).toMatch(/\| 1\.0 \| +\|$/);
});
