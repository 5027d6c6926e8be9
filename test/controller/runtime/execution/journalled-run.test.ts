import { expect, test } from "vitest";
import type { RunEvent } from "../../../../controller/cluster/run/model/run-events.ts";
import { JournalledRun } from "../../../../controller/runtime/execution/journalled-run.ts";
import { systemClock } from "../../../../shared/clock.ts";
import { silentLogger } from "../../../../shared/log.ts";
import { planned, runOf } from "../../api/fake-orchestrator.ts";

/** A journal that answers when the test says so. */
function rig() {
  const writes: { n: number; types: string[]; answer: (how: "written" | "stale") => void }[] = [];
  const append = (_: string, n: number, ...events: readonly object[]) =>
    new Promise<"written" | "stale">((answer) => {
      writes.push({ n, types: events.map((event) => (event as RunEvent).type), answer });
    });
  let token = 100;
  const nextToken = () => {
    token += 1;
    return token;
  };
  const told: string[] = [];
  const failed: string[] = [];
  const run = new JournalledRun(
    runOf(planned("stop"), []),
    { journal: { append }, clock: systemClock, speed: 1, nextToken, log: silentLogger() },
    (event) => told.push(`${event.type} ${run.journalled.events}`),
    () => failed.push("failed"),
  );
  return { run, writes, told, failed };
}

const began = { type: "phase-began", phase: 0, nodes: ["bi-04"], bound: null } as const;
const seen = { type: "step-seen", phase: 0, node: "bi-04", evidence: "" } as const;
const ended = { type: "phase-ended", phase: 0 } as const;
const turn = () => new Promise((resolve) => setImmediate(resolve));

test("what was seen is decided by at once, and others are told only when the journal has it", async () => {
  const { run, writes, told } = rig();
  run.note([began]);
  run.writeBehind();
  run.note([seen]);
  expect([run.current.events, run.journalled.events, run.isWriting, told]).toEqual([3, 1, true, []]);
  writes[0]?.answer("written");
  await turn();
  expect(told).toEqual(["phase-began 2"]);
  expect(writes.map(({ n, types }) => [n, types])).toEqual([
    [2, ["phase-began"]],
    [3, ["step-seen"]],
  ]);
});

test("a result is written together with what was seen before it, and only then changes the run", async () => {
  const { run, writes, told } = rig();
  run.note([began, seen]);
  const appended = run.append([ended]);
  await turn();
  expect(writes.map(({ n, types }) => [n, types])).toEqual([[2, ["phase-began", "step-seen", "phase-ended"]]]);
  expect(run.current.phases[0]?.state).toBe("begun");
  const { watermark: floor } = run.current;
  writes[0]?.answer("written");
  await appended;
  expect(run.current.phases[0]?.state).toBe("done");
  expect(run.current.watermark).toBeGreaterThan(floor);
  expect(told).toEqual(["phase-began 2", "step-seen 3", "phase-ended 4"]);
});

test("nothing is written after an event that another controller has written", async () => {
  const { run, writes, failed } = rig();
  run.note([began]);
  run.writeBehind();
  run.note([seen]);
  const appended = run.append([ended]);
  writes[0]?.answer("stale");
  await expect(appended).rejects.toMatchObject({ code: "lease-lost" });
  expect([writes.length, failed]).toEqual([1, ["failed"]]);
});

test("an append waits for what was noted during an earlier write, so that no event is written twice", async () => {
  const { run, writes } = rig();
  run.note([began]);
  run.writeBehind();
  run.note([seen]);
  const appended = run.append([ended]);
  for (const write of writes) {
    write.answer("written");
    await turn();
  }
  await appended;
  expect(writes.flatMap(({ types }) => types)).toEqual(["phase-began", "step-seen", "phase-ended"]);
});

test("what was seen of hundreds of nodes is written in parts, in order and before the next result", async () => {
  const { run, writes } = rig();
  run.note([began, ...Array.from({ length: 599 }, () => seen)]);
  const appended = run.append([ended]);
  await turn();
  for (const write of writes) {
    write.answer("written");
    await turn();
  }
  await appended;
  expect(writes.map(({ n, types }) => `${n}+${types.length}`)).toEqual(["2+256", "258+256", "514+88", "602+1"]);
});
