import { expect, test } from "vitest";
import { type ClusterRecord, EMPTY_CLUSTER_RECORD } from "../../../../controller/cluster/plan/plan-types.ts";
import { evolveClusterRecord } from "../../../../controller/cluster/run/model/cluster-record.ts";
import { bindingChanges } from "../../../../controller/runtime/planning/binding-recorder.ts";
import { atscale, clusterOf, sightOf, stoppedWorld, upWorld, type World } from "../../../support/atscale-sight.ts";

const HOUR_MS = 3_600_000;

/** A controller that probes every minute; the cluster is up until the given hour, and then unreachable. */
function watched(hours: number, upUntil: number): { clusterRecord: ClusterRecord; written: number } {
  const lastSeen = new Map<string, number>();
  const dark: World = Object.fromEntries(Object.keys(upWorld()).map((node) => [node, {}]));
  const [cluster, up] = [clusterOf(), upWorld()];
  let clusterRecord = EMPTY_CLUSTER_RECORD;
  let written = 0;
  for (let atMs = 0; atMs <= hours * HOUR_MS; atMs += 60_000) {
    const readObservation = sightOf(atMs <= upUntil * HOUR_MS ? up : dark);
    for (const event of bindingChanges(cluster, atscale, clusterRecord, readObservation, atMs, lastSeen)) {
      clusterRecord = evolveClusterRecord(clusterRecord, event);
      written += 1;
    }
  }
  return { clusterRecord, written };
}

test("the age of the last leader counts from when it was last seen, not from when it last changed", () => {
  const { clusterRecord, written } = watched(9, 7);
  const { node, atMs } = clusterRecord.bindings.leader ?? {};
  expect(node).toBe("bi-02");
  expect(Math.abs((atMs ?? 0) - 7 * HOUR_MS)).toBeLessThan(60_000);
  expect(written).toBe(2);
});

test("while the same node leads for weeks the journal gets one event a day", () => {
  expect(watched(14 * 24, 14 * 24).written).toBeLessThanOrEqual(15);
});

test("hosts that are down do not weaken what a finished stop confirmed", () => {
  const fact = { binding: "leader", node: "bi-02", identity: null, detail: "TL 3", atMs: HOUR_MS, run: "bi-prod.1" };
  const clusterRecord: ClusterRecord = {
    ...EMPTY_CLUSTER_RECORD,
    bindings: { leader: { ...fact, standing: "confirmed-at-stop" } },
  };
  const lastSeen = new Map([["leader", HOUR_MS / 2]]);
  expect(bindingChanges(clusterOf(), atscale, clusterRecord, sightOf(stoppedWorld()), 9 * HOUR_MS, lastSeen)).toEqual(
    [],
  );
});
