import { join } from "node:path";
import { expect, test } from "vitest";
import { buildTagsFilter, DEFERRED, GUARANTEES, listStageFiles, NEVER_DEFERRED } from "./stages.ts";

test("every listed path has tests, so that a renamed file cannot drop out of CI", () => {
  const files = listStageFiles(join(import.meta.dirname, "../.."), "guarantees");
  expect([...GUARANTEES, ...DEFERRED].filter((path) => !files.some((file) => file.startsWith(path)))).toEqual([]);
  expect(listStageFiles(join(import.meta.dirname, "../.."), "test")).toEqual(expect.arrayContaining(NEVER_DEFERRED));
});

test.each([
  ["test/new.test.ts", "!long", ""],
  ["test/long/new.test.ts", "", ""],
  ["test/demo/new.test.ts", "!long", "long"],
  ["test/console/new.test.ts", "", "!long"],
  ["test/controller/cluster/run/ocient/new.test.ts", "", "!long"],
  ["test/controller/cluster/run/ocient/order.test.ts", "!long", ""],
])("of %s the first stage runs %j and the second %j", (file, first, second) => {
  expect([buildTagsFilter(file, "test"), buildTagsFilter(file, "guarantees")]).toEqual([first, second]);
});
