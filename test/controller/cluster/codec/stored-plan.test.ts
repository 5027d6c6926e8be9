import { expect, test } from "vitest";
import { decodePhase, encodePhase, type StoredPhase } from "../../../../controller/cluster/codec/stored-plan.ts";

/** As journals hold it, in the order of its fields. */
function storePhase(action: string, kind: string | undefined, more: object = {}): StoredPhase {
  const gate = { condition: "", why: "", source: "" };
  const phase = { name: "A phase", part: "roll", action, kind, on: "all", nodes: ["a"], gate, ...more, turn: "a" };
  return JSON.parse(JSON.stringify(phase));
}

const STORED = [
  ["roll-call", storePhase("check-roll-call", "check")],
  ["check", storePhase("check-members", "check")],
  ["check", storePhase("check-soak", "check")],
  ["action", storePhase("stop", "act")],
  ["hook", storePhase("drain", "act", { hook: true, follows: true })],
  ["hook-check", storePhase("check-space", "check", { hook: true })],
  ["task", storePhase("task.upgrade", "act", { hook: true, task: { name: "upgrade" } })],
  ["soak", storePhase("check-soak", "check", { soakMs: 60_000 })],
] as const;

test.for(STORED)("a stored phase is read as a %s, and written again with the same bytes", ([kind, stored]) => {
  const phase = decodePhase(stored);
  expect(phase.kind).toBe(kind);
  expect(phase).not.toHaveProperty("hook");
  expect(JSON.stringify(encodePhase(phase))).toBe(JSON.stringify(stored));
});

test("in an older log, which has no kinds, the action tells the kind", () => {
  const kinds = ["check-roll-call", "check-members", "stop"].map(
    (action) => decodePhase(storePhase(action, undefined)).kind,
  );
  expect(kinds).toEqual(["roll-call", "check", "action"]);
});
