/** Vitest's default report, without the tests of other stages: "skipped" then means that a test cannot run on this machine. */
import type { RunnerTestFile, RunnerTestSuite } from "vitest";
import { DefaultReporter, type TestModule } from "vitest/node";
import { CURRENT_STAGE, findStage } from "./stages.ts";

const SLOWEST_SHOWN = 15;

export default class StageReporter extends DefaultReporter {
  protected override printTestModule(module: TestModule): void {
    const files = this.ctx.state.getFiles([module.moduleId]);
    if (CURRENT_STAGE) for (const file of files) removeOtherStages(file);
    if (files.some(isReported)) super.printTestModule(module);
  }

  override reportTestSummary(files: RunnerTestFile[], errors: unknown[], leakCount: number): void {
    const reported = files.filter(isReported);
    if (CURRENT_STAGE) {
      this.log("\nThe slowest files; test/setup/stages.ts moves them between stages:");
      for (const file of reported.toSorted((a, b) => countSeconds(b) - countSeconds(a)).slice(0, SLOWEST_SHOWN))
        this.log(`${countSeconds(file).toFixed(0).padStart(5)} s  ${file.name}`);
    }
    super.reportTestSummary(reported, errors, leakCount);
  }
}

const isReported = ({ tasks, result }: RunnerTestFile): boolean => tasks.length > 0 || result?.state === "fail";

const countSeconds = ({ collectDuration = 0, result }: RunnerTestFile): number =>
  (collectDuration + (result?.duration ?? 0)) / 1000;

/** Later reporters do not see them either. */
function removeOtherStages(suite: RunnerTestSuite): void {
  suite.tasks = suite.tasks.filter(
    ({ type, mode, file, tags = [] }) =>
      type === "suite" || mode !== "skip" || findStage(file.name, tags.includes("long")) === CURRENT_STAGE,
  );
  for (const task of suite.tasks) if (task.type === "suite") removeOtherStages(task);
  suite.tasks = suite.tasks.filter((task) => task.type !== "suite" || task.mode !== "skip" || task.tasks.length > 0);
}
