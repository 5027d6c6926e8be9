/** Rehearses products that have no simulator of their own, with each fault. Judged by the simulator's record. */
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { describe, expect, test } from "vitest";
import { rehearseAny, TIERS_CLUSTER } from "../support/any-product.ts";

const EXAMPLES = fileURLToPath(new URL("../../docs/examples/", import.meta.url));
const ETCD_CLUSTER = readFileSync(`${EXAMPLES}etcd-lab.yaml`, "utf8");
const PATRONI_CLUSTER =
  "cluster: pg\nproduct: patroni\nnodes: { a: { roles: [member] }, b: { roles: [member] }, c: { roles: [member] } }\n";
const timeout = 240_000;
const CLEAN = { harm: [], twice: [] };

describe("without a fault", () => {
  test.each(["stop", "start", "restart", "roll"])("%s of each is done and does no harm", { timeout }, async (verb) => {
    for (const cluster of [PATRONI_CLUSTER, ETCD_CLUSTER, TIERS_CLUSTER])
      expect(await rehearseAny(cluster, verb)).toMatchObject({ ...CLEAN, exitCode: 0, result: "done" });
  });
});

test("a leader that moves during a stop pauses it before the new one is stopped", { timeout }, async () => {
  const told = await rehearseAny(PATRONI_CLUSTER, "stop", ["c:takes-over"]);
  expect(told).toMatchObject({ ...CLEAN, result: "paused", pause: { rule: "roles-changed" } });
  // The lead moves soon after the checkpoint: before or after the first stop.
  expect(told.commands).toBeOneOf([["a take-checkpoint"], ["a take-checkpoint", "b stop"]]);
});

test("a member that falls silent is waited for, and the next one is left alone", { timeout }, async () => {
  const told = await rehearseAny(ETCD_CLUSTER, "roll", ["etcd-2:silent"]);
  expect(told).toMatchObject({ ...CLEAN, result: "paused", commands: ["etcd-2 stop"], pause: { node: "etcd-2" } });
});

test.each(["command-fails", "never-reaches"])(
  "%s: the run pauses, and nothing runs after it",
  { timeout },
  async (fault) => {
    const told = await rehearseAny(TIERS_CLUSTER, "restart", [`s1:${fault}`]);
    expect(told).toMatchObject({ ...CLEAN, result: "paused", commands: ["d1 stop", "s1 stop"], pause: { node: "s1" } });
  },
);
