import { expect, test } from "vitest";
import type { Run } from "../../../../controller/cluster/run/model/run.ts";
import type { RunEvent } from "../../../../controller/cluster/run/model/run-events.ts";
import { learnWantedFromRun } from "../../../../controller/store/desired-state/learn-wanted.ts";
import { NO_WANTED_RECORD, selectStartable } from "../../../../controller/store/desired-state/wanted-record.ts";

const NODES = ["f1", "s1"];

/** The nodes that autostart may start after these events of a roll. */
function listStartable(events: readonly object[], changes: object = {}): string[] {
  const intents = NODES.map((host) => [host, { wanted: "up", who: "", sinceMs: 0, ranIn: { host, boot: "1" } }]);
  const records = new Map([["oc", { nodes: Object.fromEntries(intents), tried: null }]]);
  const cluster = { name: "oc", nodes: NODES.map((name) => ({ name, host: name })) };
  const plan = { verb: "roll", phases: [], without: [] };
  const run = { id: "oc.1", cluster, plan, approval: null, order: null, phases: [], issued: new Map(), ...changes };
  for (const event of events)
    learnWantedFromRun(records, {
      run: run as unknown as Run,
      event: event as RunEvent,
      life: undefined,
      orderVerb: undefined,
    });
  return Object.keys(selectStartable(records.get("oc") ?? NO_WANTED_RECORD).nodes);
}

const STOP = { type: "command-issued", node: "f1" };
const ABORT = { type: "run-ended", how: "aborted", keepsWanted: true };

test("a roll holds only the node of its turn, and not one that cancels a query for it", () => {
  expect(listStartable([STOP, { type: "command-issued", node: "s1", remedy: { node: "f1", of: "7" } }])).toEqual([
    "s1",
  ]);
});

test("an aborted roll leaves its node wanted, unless an earlier release has aborted it", () => {
  expect(listStartable([STOP, ABORT])).toEqual(NODES);
  expect(listStartable([STOP, { ...ABORT, keepsWanted: undefined }])).toEqual(["s1"]);
});

test("a node whose command has an unknown result is not started", () => {
  const steps = new Map([["f1", { is: "ended", ended: { outcome: "unknown" } }]]);
  expect(listStartable([STOP, ABORT], { phases: [{ steps }] })).toEqual(["s1"]);
});
