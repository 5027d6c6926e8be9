import { expect, test } from "vitest";
import { type BootRecords, learnBoots } from "../../../controller/autostart/boot-record.ts";
import type { Run } from "../../../controller/run/model/run.ts";
import type { RunEvent } from "../../../controller/run/model/run-events.ts";

test("a node that only cancels a query for another node's drain is still started after a reboot", () => {
  const nodes = { f1: { host: "f1", boot: "1" }, s1: { host: "s1", boot: "1" } };
  const records: BootRecords = new Map([["oc", { nodes, tried: null }]]);
  const run = { cluster: { name: "oc" }, plan: { verb: "drain" }, approval: null } as unknown as Run;
  learnBoots(records, run, { type: "command-issued", node: "s1", remedy: { node: "f1", of: "7" } } as RunEvent);
  expect(records.get("oc")?.nodes).toEqual({ s1: nodes.s1 });
});
