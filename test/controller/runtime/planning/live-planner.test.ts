/** How long a plan and a capture wait for probes. In virtual time. */

import { expect, test } from "vitest";
import {
  emptyObservations,
  type ReceivedHeartbeat,
  recordHeartbeat,
  recordObservation,
} from "../../../../controller/cluster/observations/observation-store.ts";
import { EMPTY_CLUSTER_RECORD } from "../../../../controller/cluster/plan/plan-types.ts";
import type { ProbeScheduler } from "../../../../controller/runtime/agents/probe-scheduler.ts";
import { liveNodes } from "../../../../controller/runtime/planning/live-planner.ts";
import { liveCapture } from "../../../../controller/runtime/planning/probe-all.ts";
import { systemClock } from "../../../../shared/clock.ts";
import { readCluster } from "../../../../shared/cluster/load-cluster.ts";
import { readDefinition } from "../../../../shared/definition/load-definition.ts";

const TOY = `
product: toy
title: Toy
source: none
roles: { main: { title: Main } }
actions: { start: { run: [/bin/true], goal: up } }
conditions: { up: { says: up, all: [{ that: pid.exists }] } }
procedures: { start: { phases: [{ phase: Start, on: all, do: start, why: . }] } }
`;
const FILE = "cluster: toys\nproduct: toy\nnodes: { a: { roles: [main] } }";

test.each([
  ["30s", 25_000, "up"],
  ["30s", 29_000, "up"],
  ["2m", 110_000, "up"],
  ["5s", 25_000, "unknown"],
  ["30s", 80_000, "unknown"],
  ["30s", 15_000, "up", "timed out"],
  ["30s", 15_000, "unknown", "was refused"],
])(
  "a probe with a deadline of %s that answers after %i ms shows the node as %s",
  async (within, takesMs, isNow, call = "") => {
    const toy = readDefinition("toy.yaml", `${TOY}probes: { pid: { file: /run/toy.pid, within: ${within} } }`);
    const { cluster, definition } = readCluster("toys.yaml", FILE, new Map([["toy", toy]]));
    const observations = emptyObservations();
    const observation = {
      ...{ cluster: "toys", node: "a", host: "a", asker: "", boot: "b", start: "s", digest: toy.digest },
      ...{ atMs: 0, tookMs: 0, probe: "pid", token: 1, sequence: 1 },
      yields: { result: "seen", value: { exists: true } } as const,
      raw: { exit: 0, stdout: "{}", stderr: "" },
    };
    let time = 0;
    const now = () => time;
    const sleep = async () => {
      time += 1_000;
      if (time === takesMs) recordObservation(observations, { observation, receivedAt: time, retained: false });
    };
    const request: ProbeScheduler["request"] = () => 0;
    const heartbeat = { host: "a", start: "s", beatMs: 30_000 } as ReceivedHeartbeat["heartbeat"];
    if (call) recordHeartbeat(observations, { heartbeat, receivedAt: 0, retained: false });
    const silent = new Map(call ? [["a", `no answer within the call: it ${call}`]] : []);
    const dependencies = {
      probeScheduler: { request, silent, late: new Set(call === "timed out" ? ["a"] : []) } as ProbeScheduler,
      observations,
      now,
      realTime: { ...systemClock, now, sleep },
      onChange: () => () => {},
      nextToken: () => 1,
      signal: new AbortController().signal,
    };
    expect(await liveNodes(dependencies, cluster, definition, EMPTY_CLUSTER_RECORD)).toMatchObject([{ isNow }]);
    time = 0;
    observations.observations.clear();
    const [captured] = await liveCapture(dependencies, cluster, definition);
    expect(captured?.probes[0]?.output).toEqual(
      isNow === "up" ? observation.raw : { missing: expect.stringContaining("no answer within") },
    );
  },
);

test("the deadline of a round of 1,000 hosts allows for the queue of their calls", async () => {
  const toy = readDefinition("toy.yaml", `${TOY}probes: { pid: { file: /run/toy.pid, within: 5s } }`);
  const nodes = Object.fromEntries(Array.from({ length: 1000 }, (_, i) => [`n${i}`, { roles: ["main"] }]));
  const text = JSON.stringify({ cluster: "toys", product: "toy", nodes });
  const { cluster } = readCluster("toys.yaml", text, new Map([["toy", toy]]));
  let time = 0;
  const now = () => time;
  const sleep = async (ms: number) => {
    time += ms > 1 ? 1_000 : 0;
  };
  const dependencies = {
    probeScheduler: { request: () => 0, silent: new Map() } as unknown as ProbeScheduler,
    observations: emptyObservations(),
    now,
    realTime: { ...systemClock, now, sleep },
    onChange: () => () => {},
    nextToken: () => 1,
    signal: new AbortController().signal,
  };
  const captured = await liveCapture(dependencies, cluster, toy);
  expect(captured.at(-1)?.probes[0]?.output).toEqual({ missing: "no answer within 41 s" });
});
