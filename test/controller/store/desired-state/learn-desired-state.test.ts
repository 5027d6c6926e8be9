import { expect, test } from "vitest";
import type { Run } from "../../../../controller/cluster/run/model/run.ts";
import type { RunEvent } from "../../../../controller/cluster/run/model/run-events.ts";
import { NO_DESIRED_STATE, selectStartable } from "../../../../controller/store/desired-state/desired-state.ts";
import { learnDesiredStateFromRun } from "../../../../controller/store/desired-state/learn-desired-state.ts";

const NODES = ["f1", "s1"];

/** The nodes that autostart may start after these events of a roll. */
function listStartable(events: readonly object[], changes: object = {}): string[] {
  const intents = NODES.map((host) => [host, { desired: "up", who: "", sinceMs: 0, ranIn: { host, boot: "1" } }]);
  const records = new Map([["oc", { nodes: Object.fromEntries(intents), tried: null }]]);
  const cluster = { name: "oc", nodes: NODES.map((name) => ({ name, host: name })) };
  const plan = { verb: "roll", phases: [], without: [] };
  const run = { id: "oc.1", cluster, plan, approval: null, parentJob: null, phases: [], issued: new Map(), ...changes };
  for (const event of events)
    learnDesiredStateFromRun(records, {
      run: run as unknown as Run,
      event: event as RunEvent,
      status: undefined,
      jobVerb: undefined,
    });
  return Object.keys(selectStartable(records.get("oc") ?? NO_DESIRED_STATE).nodes);
}

const STOP = { type: "command-issued", node: "f1" };
const ABORT = { type: "run-ended", how: "aborted", keepsDesiredState: true };

test("a roll holds only the node of its turn, and not one that cancels a query for it", () => {
  expect(listStartable([STOP, { type: "command-issued", node: "s1", remedy: { node: "f1", of: "7" } }])).toEqual([
    "s1",
  ]);
});

test("an aborted roll leaves its node wanted, unless an earlier release has aborted it", () => {
  expect(listStartable([STOP, ABORT])).toEqual(NODES);
  expect(listStartable([STOP, { ...ABORT, keepsDesiredState: undefined }])).toEqual(["s1"]);
});

test("a node whose command has an unknown result is not started", () => {
  const steps = new Map([["f1", { is: "ended", ended: { outcome: "unknown" } }]]);
  expect(listStartable([STOP, ABORT], { phases: [{ steps }] })).toEqual(["s1"]);
});
