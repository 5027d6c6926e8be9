/**
 * Which tests run in each stage of `.ci/run`: first `npm test`, then `npm run guarantees`. No test runs in both.
 * An entry of these lists is the beginning of a path. Each stage ends with its slowest files.
 */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** Their long tests run in the second stage. Only `npm run long` runs the other long tests. */
export const GUARANTEES = [
  // Crashes
  "test/controller/cluster/run/behaviour/crash.test.ts",
  "test/controller/cluster/run/ocient/halfway.test.ts",
  "test/controller/cluster/run/singlestore/halfway.test.ts",
  "test/simulation/crash-points.test.ts",
  "test/scenarios/atscale-crash.test.ts",
  "test/agent/api/agent.test.ts",
  "test/controller/journal/race.test.ts",
  "test/long/nats-power-cut.test.ts",
  // The order
  "test/states/sample.test.ts",
  // Pauses
  "test/controller/cluster/run/behaviour/operator-requests.test.ts",
  "test/controller/cluster/run/behaviour/checks.test.ts",
  "test/scenarios/atscale-halfway.test.ts",
  // Access
  "test/security/lock-outs.test.ts",
  "test/security/standby.test.ts",
  // Upgrades
  "test/simulation/upgrades.test.ts",
  "test/released/",
  "test/shared/products/released-definitions.test.ts",
  // The demo
  "test/demo/",
];

/** Their ordinary tests run in the second stage, which keeps `npm test` within ten minutes. Only the second stage fetches a browser. */
export const DEFERRED = [
  "test/console/",
  "test/screens/",
  "test/fuzz/",
  "test/lab/agent.test.ts",
  "test/lab/transient-units.test.ts",
  "test/products/layouts/",
  "test/states/judges.test.ts",
  "test/controller/cli/offline/",
  "test/agent/host/kept-passes.test.ts",
  // Whole systems
  "test/scenarios/",
  "test/simulation/",
  "test/security/",
  "test/released/",
  "test/controller/jobs/power/autostart/",
  "test/controller/jobs/power/ups/",
  "test/controller/jobs/patch/download.test.ts",
  "test/controller/journal/snapshots.test.ts",
  "test/controller/api/metrics/monitoring/monitoring.test.ts",
  "test/controller/cluster/run/attended/",
  "test/controller/cluster/run/behaviour/",
  "test/controller/cluster/run/ocient/",
  "test/controller/cluster/run/preconditions/",
  "test/controller/cluster/run/singlestore/",
  "test/controller/runtime/planning/deferred-probes.test.ts",
  "test/controller/store/newer-events.test.ts",
  "test/products/patroni/restarts.test.ts",
  "test/agent/api/agent.test.ts",
];

/** These tests of the vendors' orders stay in the first stage, although their folders are deferred. */
export const NEVER_DEFERRED = [
  "test/controller/cluster/run/behaviour/order.test.ts",
  "test/controller/cluster/run/ocient/order.test.ts",
  "test/controller/cluster/run/singlestore/order.test.ts",
];

/** Undefined where all tests run, or the files that were named. */
export const CURRENT_STAGE: string | undefined = process.env.MUSTER_STAGE;

/** The npm script that runs a test. `file` is relative to the project. */
export function findStage(file: string, hasLongTag: boolean): "test" | "guarantees" | "long" {
  const isIn = (paths: readonly string[]): boolean => paths.some((path) => file.startsWith(path));
  if (hasLongTag || file.startsWith("test/long/")) return isIn(GUARANTEES) ? "guarantees" : "long";
  return isIn(DEFERRED) && !isIn(NEVER_DEFERRED) ? "guarantees" : "test";
}

/** Vitest's filter for the tests of a file in a stage. Empty if it can have none. */
export function buildTagsFilter(file: string, stage: string): string {
  return ["long", "!long"].filter((tag) => findStage(file, tag === "long") === stage).join(" or ");
}

/** The files that a stage has to load. */
export function listStageFiles(root: string, stage: string): string[] {
  return globSync("test/**/*.test.ts", { cwd: root }).filter((file) => {
    const filter = buildTagsFilter(file, stage);
    return filter === "!long" ? !/\* @module-tag long\b/.test(readFileSync(join(root, file), "utf8")) : filter !== "";
  });
}
