/** The report of what was tried on a lab's cluster. */
import { expect, test } from "vitest";
import type { Results, Trial } from "./report/results.ts";
import { overviewOf, summary } from "./report/table.ts";
import { formatVariantTable, mergeResults, type VariantResults } from "./report/variant-results.ts";

const trial: Trial = {
  ...{ procedure: "stop", flags: "", besides: "", ended: "done", harm: [], pauses: [], seconds: 60, fault: null },
  phases: [
    { name: "Replicas", action: "stop" },
    { name: "Leader, db-1: announce", action: "announce" },
  ],
};
const results: Results = {
  ...{ product: "some", database: "a stand-in", judge: "its harm log", again: "npm run lab -- test --seed 7" },
  ...{ day: "2026-01-02", version: "1.0.0", minutes: 3, endSeenMs: null, memory: null },
  trials: [trial],
};
const rows = (tried: Partial<Results>) => summary({ ...results, ...tried }).split("\n");

test("a fault stands at the phase that it struck, with what it did", () => {
  const fault = { blow: "cable", phase: { name: "Leader", action: "stop" }, host: "db-2", seenMs: 6_240 } as const;
  const listed = rows({ trials: [trial, { ...trial, fault, harm: ["row 7 is missing"] }] });
  expect(listed).toContain("- stop: done");
  expect(listed).toContain("- stop, cable of db-2 cut in Leader, seen after 6.2 s: done, **harm**");
  expect(listed.join("\n")).toContain("**row 7 is missing** in 2 runs");
});

test("the overview counts what was promised to a client, and shows what is missing", () => {
  const fault = { blow: "power", phase: { name: "Leader", action: "stop" }, host: "db-2" } as const;
  const trials = [trial, { ...trial, fault, ended: "paused", harm: ["write 7 is missing"] }];
  const all = [{ ...results, trials, writes: { acknowledged: 900, missing: 1 } }];
  expect(overviewOf(all).split("\n").at(-1)).toBe("| some | 2 | 1 | 1 | 900 | 1 | 1 |");
  expect(rows({ trials })).toContain("- stop, power of db-2 cut in Leader: paused, **harm**");
});

test("running one test again hides neither another's failure, nor a lost write, nor a silent probe", () => {
  const failed = { passed: false, commit: "aaa" };
  const whole: VariantResults = {
    ...{ product: "some", flags: "--release 13", system: "Debian 13", server: "Some 2.1", day: "2026-01-02" },
    ...{ partial: false, tests: { stop: failed, roll: failed }, writes: { acknowledged: 900, missing: 1 } },
    silentProbes: { left: null },
  };
  const again: VariantResults = {
    ...whole,
    ...{ partial: true, tests: { roll: { passed: true, commit: "bbb" } }, writes: { acknowledged: 50, missing: 0 } },
    silentProbes: { left: null, saved: null },
  };
  expect(formatVariantTable([mergeResults(whole, again)])).toContain("| 1 of 2 | 1 of 900 | **left** | aaa, bbb |");
  expect(formatVariantTable([again])).toContain("| 1 of 1 selected |");
});
