/** Secondaries that receive every write and cannot apply it. test/lab/mysql/locked-secondary.test.ts locks real ones. */
import { expect, test } from "vitest";
import { Recorded } from "../recorded.ts";

const THIRD = "c3cba4b4-0917-11f2-a5ac-864efae2da5c";
const record = (): Recorded => new Recorded("mysql", "locked-secondaries");
const unlock = (recorded: Recorded, node: string): Recorded => recorded.edit(node, "sql", '"locks":5', '"locks":0');

test("the primary may not stop while every secondary is locked", () => {
  const refused = [expect.stringContaining("successor-applies: my-2 may hand over to my-1 or my-3,")];
  expect([record().listRefusals("roll"), record().listStopRefusals("drain", "my-2")]).toEqual([refused, refused]);
});

test("a hand-over passes over the locked secondary in spite of its weight, which an election would not", () => {
  const recorded = unlock(record(), "my-3");
  expect(recorded.listRefusals("roll")).toEqual([]);
  expect(recorded.readGiven("hand-over", "successor")).toBe(THIRD);
  expect(recorded.listStopRefusals("ok-to-stop", "my-2")).toEqual([expect.stringContaining("hand over to my-1,")]);
});

test("a long queue is a problem, except under a lock and below the threshold of flow control", () => {
  const queue = (count: number): Recorded => record().edit("my-1", "sql", '"backlog":32', `"backlog":${count}`);
  expect(queue(24_999).listProblems()).toEqual([]);
  expect(queue(25_000).listProblems()).toEqual([expect.stringMatching(/^behind: .*my-1: it has 25000 transactions/)]);
  expect(unlock(queue(1001), "my-1").listProblems()).toEqual([expect.stringMatching(/^behind: /)]);
});
