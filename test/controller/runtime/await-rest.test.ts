import { expect, test } from "vitest";
import { awaitRest } from "../../../controller/runtime/planning/await-rest.ts";

test("a plan waits for a stopping node also if the aborted run had paused before its command", async () => {
  let nowMs = 0;
  const sleep = async (ms: number) => {
    nowMs += ms;
  };
  const clock = { now: () => nowMs, wall: () => nowMs, sleep };
  const last = { pauses: 1, status: { is: "ended", how: "aborted", atMs: 0 } };
  const observe = async () => [{ isNow: nowMs < 3_000 ? "partial" : "stopped" }];
  await awaitRest(clock as never, last as never, { overrides: [], without: [], leader: null }, observe as never);
  expect(nowMs).toBe(3_000);
});
