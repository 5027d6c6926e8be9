import { expect, test } from "vitest";
import { findLoweredLimits } from "../../../../controller/cluster/plan/server-limits.ts";
import { buildProcess } from "../../../support/process-limits.ts";

const withFiles = (...counts: number[]) => counts.map((nofile) => buildProcess({ nofile }));
const withDefault = (nproc: number) => [buildProcess({ nproc }, { fromMemory: ["nproc"] })];

test.each([
  ["a higher limit", withFiles(1024), withFiles(4096)],
  ["a runtime that stays just below the hard limit", withFiles(65_536), withFiles(65_535)],
  ["the default of a host that has less memory now", withDefault(96_000), withDefault(48_000)],
  ["namesakes in another order", withFiles(9000, 1024), withFiles(1024, 9000)],
  ["a new namesake with less", withFiles(9000), withFiles(1024, 9000)],
  ["a namesake with more that has ended", withFiles(9000, 1024), withFiles(1024)],
])("no alarm for %s", (_, before, after) => {
  expect(findLoweredLimits(before, after)).toEqual([]);
});

test("a limit that has fallen back to the host's default is lower", () => {
  expect(findLoweredLimits([buildProcess()], withDefault(96_000))).toEqual([
    { process: "db", resource: "nproc", before: 128_000, after: 96_000 },
  ]);
});

test("one of two namesakes is enough", () => {
  expect(findLoweredLimits(withFiles(9000, 9000), withFiles(9000, 1024))).toMatchObject([{ after: 1024 }]);
});

test("processes of other names are not called equal", () => {
  expect(findLoweredLimits([buildProcess()], [buildProcess({}, { name: "other" })])).toBeNull();
});
