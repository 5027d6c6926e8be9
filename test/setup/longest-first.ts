/** Starts the test files that run whole systems before all others, so that no long one is left alone at the end. */
import { relative } from "node:path";
import { BaseSequencer, type TestSpecification } from "vitest/node";
import { buildTagsFilter, CURRENT_STAGE } from "./stages.ts";

/** Files and folders that take most of the time, the longest first. */
const LONG = [
  "test/screens/screens",
  "test/console/",
  "test/long/",
  "test/fuzz/",
  "test/simulation/crash-points",
  "test/scenarios/",
  "test/lab/",
  "test/security/",
  "test/controller/cli/rehearsal/",
  "test/demo/",
  "test/screens/",
  "test/simulation/",
  "test/agent/api/",
  "test/controller/cli/offline/",
];

export default class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    // Only here can each file get a filter of its own.
    if (CURRENT_STAGE)
      for (const file of files)
        file.testTagsFilter = [buildTagsFilter(relative(this.ctx.config.root, file.moduleId), CURRENT_STAGE)];
    const sorted = await super.sort(files);
    return sorted.toSorted((a, b) => rank(a.moduleId) - rank(b.moduleId));
  }
}

function rank(file: string): number {
  const at = LONG.findIndex((folder) => file.includes(folder));
  return at < 0 ? LONG.length : at;
}
