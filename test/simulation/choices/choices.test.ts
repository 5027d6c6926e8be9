/**
 * Single rows of the table of bad nights. test/long/choices.test.ts has all of them.
 * @module-tag long
 */
import { expect, test } from "vitest";
import { playRow } from "./play-row.ts";
import { TABLES } from "./rows.ts";

test("after an aborted roll of SingleStore, the printed commands finish the roll", async () => {
  const played = await playRow({ table: TABLES.singlestore, procedure: "roll db", node: "l1", fault: "attach-fails" });
  expect(played).toMatchObject({ pauses: 1, findings: [] });
});

test("after a stop of AtScale that failed halfway, the printed commands bring the node back", async () => {
  const played = await playRow({ table: TABLES.atscale, procedure: "stop db", node: "q1", fault: "disk-full" });
  expect(played.findings).toEqual([]);
});

test("the table fails if a choice does not name its cost", async () => {
  const { definition } = TABLES.singlestore;
  const { failover: _removed, ...risks } = definition.risks ?? {};
  const table = { ...TABLES.singlestore, definition: { ...definition, risks } };
  const { findings } = await playRow({ table, procedure: "start db", node: "l1", fault: "recovery-failed" });
  expect(findings).toContainEqual(expect.stringMatching(/skip db.2 l1.*unnamed harm failover/));
});
