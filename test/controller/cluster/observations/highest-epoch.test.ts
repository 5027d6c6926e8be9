import { expect, test } from "vitest";
import { highestEpoch, ignoredEpoch } from "../../../../controller/cluster/observations/highest-epoch.ts";
import { emptyObservations, recordHeartbeat } from "../../../../controller/cluster/observations/observation-store.ts";
import { agentHeartbeatCodec } from "../../../../shared/wire/codecs.ts";

/** Agents that follow "ours", except for those of "another". */
function reported(epochs: Readonly<Record<string, number>>, journal = "ours") {
  const observations = emptyObservations("ours/c1");
  for (const [host, epoch] of Object.entries(epochs)) {
    const heartbeat = agentHeartbeatCodec.decode(agentHeartbeatCodec.encode({ host, journal, epoch }));
    recordHeartbeat(observations, { heartbeat, receivedAt: 0, retained: true });
  }
  return observations;
}
const HUGE = Number.MAX_SAFE_INTEGER;

test("the next leader starts above every epoch that agents of its journal obey, and other journals do not count", () => {
  expect(highestEpoch(emptyObservations(), "ours", 0)).toBe(0);
  expect(highestEpoch(reported({ "bi-01": 3, "bi-02": 7 }), "ours", 0)).toBe(7);
  expect(highestEpoch(reported({ "bi-01": 3, "bi-02": 7 }), "ours", 9)).toBe(9);
  expect(highestEpoch(reported({ "bi-03": 40 }, "another"), "ours", 2)).toBe(2);
});

test("an agent far beyond all others is ignored, and so are a few", () => {
  expect(highestEpoch(reported({ "bi-01": HUGE }), "ours", 5)).toBe(5);
  expect(highestEpoch(reported({ "bi-01": 6, "bi-02": HUGE }), "ours", 5)).toBe(6);
  expect(highestEpoch(reported({ a: 6, b: 6, c: 7, d: HUGE, e: HUGE }), "ours", 5)).toBe(7);
});

test("most agents are believed, however much the controller has forgotten", () => {
  expect(highestEpoch(reported({ a: 5000, b: 5001, c: 5001 }), "ours", 2)).toBe(5001);
});

test("the leader says how to reset an epoch that it ignores", () => {
  const observations = reported({ "bi-01": 6, "bi-02": HUGE });
  expect(ignoredEpoch(observations, "bi-02", { name: "c1", epoch: 7 })).toContain("muster-agent accept-journal ours");
  expect(ignoredEpoch(observations, "bi-01", { name: "c1", epoch: 7 })).toBeNull();
  expect(ignoredEpoch(observations, "bi-02", { name: "c1", epoch: 0 })).toBeNull();
  expect(ignoredEpoch(reported({ x: HUGE }, "another"), "x", { name: "c1", epoch: 7 })).toBeNull();
});
