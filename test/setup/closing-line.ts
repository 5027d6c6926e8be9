/**
 * A vitest reporter that ends with one line: `N passed, N failed`, and the number of skipped tests, if any.
 */
import type { Reporter, TestModule, TestRunEndReason } from "vitest/node";

export default class ClosingLine implements Reporter {
  private line: string | null = null;

  /** Printed when the process ends, after everything else that vitest prints. */
  onInit(): void {
    process.once("exit", () => {
      if (this.line !== null) process.stdout.write(`${this.line}\n`);
    });
  }

  onTestRunEnd(modules: readonly TestModule[], unhandled: readonly unknown[], reason: TestRunEndReason): void {
    const counts = modules.map(countOf);
    const sum = (key: keyof Counts) => counts.reduce((total, count) => total + count[key], 0);
    const failed = sum("failed") + unhandled.length;
    // A run that failed outside of any test (an interruption) must not look clean.
    this.line = closingLine(sum("passed"), failed === 0 && reason !== "passed" ? 1 : failed, sum("skipped"));
  }
}

export function closingLine(passed: number, failed: number, skipped: number): string {
  return `${passed} passed, ${failed} failed${skipped > 0 ? `, ${skipped} skipped` : ""}`;
}

interface Counts {
  readonly passed: number;
  readonly failed: number;
  readonly skipped: number;
}

/** A file that does not load and a failing hook count as one failure each, because no test may report them. */
function countOf(module: TestModule): Counts {
  const states = [...module.children.allTests()].map((test) => test.result().state);
  const hooks = [...module.children.allSuites()].filter((suite) => suite.errors().length > 0).length;
  const broken = module.errors().length > 0 ? 1 : 0;
  return {
    passed: states.filter((state) => state === "passed").length,
    failed: states.filter((state) => state === "failed").length + hooks + broken,
    skipped: states.filter((state) => state === "skipped" || state === "pending").length,
  };
}
