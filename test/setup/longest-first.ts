/** Starts the test files that run whole systems before all others, so that no long one is left alone at the end. */
import { BaseSequencer, type TestSpecification } from "vitest/node";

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
    const sorted = await super.sort(files);
    return sorted.toSorted((a, b) => rank(a.moduleId) - rank(b.moduleId));
  }
}

function rank(file: string): number {
  const at = LONG.findIndex((folder) => file.includes(folder));
  return at < 0 ? LONG.length : at;
}
