/** Which plans let an agent run an intrusive probe, and what they tell the operator. In virtual time. */
import { expect, test } from "vitest";
import { emptyObservations, recordObservation } from "../../../../controller/cluster/observations/observation-store.ts";
import { EMPTY_CLUSTER_RECORD } from "../../../../controller/cluster/plan/plan-types.ts";
import type { ProbeScheduler } from "../../../../controller/runtime/agents/probe-scheduler.ts";
import { livePlan } from "../../../../controller/runtime/planning/live-planner.ts";
import { systemClock } from "../../../../shared/clock.ts";
import { readCluster } from "../../../../shared/cluster/load-cluster.ts";
import { readDefinition } from "../../../../shared/definition/load-definition.ts";
import type { Yield } from "../../../../shared/state/observation.ts";
import { readVerb } from "../../../../shared/verbs.ts";

const toy = readDefinition(
  "toy.yaml",
  `
product: toy
title: Toy
source: none
roles: { main: { title: Main } }
actions: { start: { run: [/bin/true], goal: up }, stop: { run: [/bin/true], goal: stopped } }
probes:
  pid: { file: /run/toy.pid }
  recovered: { run: [/bin/true], format: text, intrusive: replays its log, keptUntilChanged: [/data], askIf: { probe: pid, that: "!pid.exists" } }
conditions: { up: { says: up, all: [{ that: pid.exists }] }, stopped: { says: down, all: [{ that: "!pid.exists" }] } }
procedures:
  start: { phases: [{ phase: Start, on: all, do: start, why: . }] }
  stop: { phases: [{ phase: Stop, on: all, do: stop, why: . }] }
  restart: { parts: [stop, start] }
`,
);
const FILE = "cluster: toys\nproduct: toy\nnodes: { crashed: { roles: [main] }, other: { roles: [main] } }";

async function planWith(verb: string, otherIsUp: boolean, takesMs: number) {
  const { cluster, definition } = readCluster("toys.yaml", FILE, new Map([["toy", toy]]));
  const { digest } = definition;
  const observations = emptyObservations();
  let [time, count] = [0, 0];
  let startedMs: number | null = null;
  const ready = { ok: true, reason: "", argv: [] };
  const answer = (node: string, probe: string): Yield => {
    if (probe === "roll-call")
      return {
        result: "seen",
        value: {
          digest,
          runner: "systemd",
          user: { name: null, exists: true },
          actions: { start: ready, stop: ready },
        },
      };
    if (probe === "pid") return { result: "seen", value: { exists: node === "other" && otherIsUp } };
    if (node === "other") return { result: "unknown", reason: "not asked", notAsked: true };
    if (startedMs === null) return { result: "unknown", reason: "not run yet: .", code: "not-run-yet", notAsked: true };
    return time < startedMs + takesMs
      ? { result: "unknown", reason: "still running: .", code: "still-running" }
      : { result: "seen", value: {} };
  };
  const request: ProbeScheduler["request"] = (_cluster, _definition, wanted, _beat, mode) => {
    if (mode?.forStart) startedMs ??= time;
    for (const { node, probes, watermark: floor } of wanted)
      for (const probe of probes) {
        const from = {
          cluster: "toys",
          node,
          host: node,
          asker: "",
          boot: "b",
          start: "s",
          digest,
          atMs: 0,
          tookMs: 0,
        };
        const observation = { ...from, probe, token: floor, sequence: ++count, yields: answer(node, probe) };
        recordObservation(observations, { observation, receivedAt: time, retained: false });
      }
    return 0;
  };
  const now = () => time;
  const realTime = {
    ...systemClock,
    now,
    sleep: async (ms: number) => {
      time += ms;
    },
  };
  const probeScheduler = { request, silent: new Map() } as ProbeScheduler;
  const dependencies = {
    probeScheduler,
    observations,
    now,
    realTime,
    nextToken: () => ++count,
    signal: new AbortController().signal,
  };
  const plan = await livePlan(dependencies, cluster, definition, readVerb(verb), EMPTY_CLUSTER_RECORD, {
    overrides: [],
    without: [],
    leader: null,
  });
  return { ...plan, started: startedMs !== null, startedMs };
}

test("a start of a stopped cluster waits for it, and says where it ran", async () => {
  const { refused, warnings, startedMs } = await planWith("start", false, 30_000);
  expect(startedMs).toBe(0);
  expect(refused).toEqual([]);
  expect(warnings).toContain("The probe recovered has run on crashed: it replays its log.");
});

test("a plan that cannot wait says to plan again, and offers no override", async () => {
  const { refused } = await planWith("start", false, 600_000);
  expect(refused).toMatchObject([
    { rule: "probe-running", passesWhen: expect.stringContaining("plan again"), override: null },
  ]);
});

test.each([
  ["stop", false],
  ["stop", true],
  ["restart", true],
  ["start", true],
])("%s does not run it (another node is up: %s)", async (verb, otherIsUp) => {
  expect((await planWith(verb, otherIsUp, 0)).started).toBe(false);
});
