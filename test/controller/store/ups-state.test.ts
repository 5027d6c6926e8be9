import { expect, test } from "vitest";
import { evolveUps, type UpsEvent, type UpsState } from "../../../controller/store/ups-state.ts";

const DECIDED = { type: "ups-stop-decided", reason: "low battery", clusters: [], afterJob: 0 };
const ENDED = { type: "ups-stop-ended", verdict: "Stopped: db", stopped: ["db"], running: [], unknown: [] };
const MAINS = { type: "ups-power-changed", source: "mains", runtimeMs: 0 };
const BATTERY = { ...MAINS, source: "battery" };

test.each([
  ["after the stop has ended", [DECIDED, ENDED, MAINS], true],
  ["before the stop has ended", [DECIDED, MAINS, ENDED], true],
  ["only before the outage", [MAINS, BATTERY, DECIDED, ENDED], undefined],
])("whether hosts may have booted at the next cut, if mains power was back %s", (_when, events, expected) => {
  const state = [...events, BATTERY, DECIDED].reduce(
    (before, event) => evolveUps(before, { ...event, atMs: 0 } as UpsEvent),
    {} as UpsState,
  );
  expect(state.outage?.mayHaveBooted).toBe(expected);
});
