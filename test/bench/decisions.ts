/**
 * npm run bench -- decisions: what a step costs the controller in a phase of 64, 256 and 1,024 nodes, as CPU time. The run executor, the probe
 * scheduler and the observations are the real ones. Agents and journal answer from memory, after a time as on real hosts: what is measured is
 * deciding. Waiting takes no time, and working takes the CPU time that it needs: the result does not depend on what else the machine does.
 */

import { ROLL_CALL_PROBE } from "../../controller/cluster/observations/node-evaluation.ts";
import {
  emptyObservations,
  freshObservations,
  recordObservation,
} from "../../controller/cluster/observations/observation-store.ts";
import { plan } from "../../controller/cluster/plan/create-plan.ts";
import { EMPTY_CLUSTER_RECORD } from "../../controller/cluster/plan/plan-types.ts";
import { begin } from "../../controller/cluster/run/model/evolve-run.ts";
import type { Agents, ProbeRequest, WireCommand } from "../../controller/runtime/agents/agents.ts";
import { ProbeScheduler } from "../../controller/runtime/agents/probe-scheduler.ts";
import { RunExecutor } from "../../controller/runtime/execution/run-executor.ts";
import type { Clock } from "../../shared/clock.ts";
import { readCluster } from "../../shared/cluster/load-cluster.ts";
import { readDefinition } from "../../shared/definition/load-definition.ts";
import { silentLogger } from "../../shared/log.ts";
import { SimClock } from "../simulation/kernel/clock.ts";

export interface DecisionCost {
  readonly nodes: number;
  readonly cpuMsPerStep: number;
}

const SIZES = [64, 256, 1_024];
/** The first runs include compilation. */
const WARM_UP = 12;
const RUNS = 5;
const ENDS_WITHIN_MS = 300_000;

/** A probe takes some milliseconds, a command a second or two: no two nodes answer at the same moment. */
const PROBE_MS = [3, 20] as const;
const COMMAND_MS = [1_000, 2_000] as const;
/** A synced write and an answer of NATS. */
const JOURNAL_MS = 2;

const DEFINITION = `
product: lamps
title: Lamps
source: test/bench
roles: { lamp: { title: Lamp } }
actions:
  on: { run: [/bin/on], goal: lit }
  off: { run: [/bin/off], goal: dark }
probes:
  light: { tcp: ["1"] }
  wire: { tcp: ["2"] }
conditions:
  lit: { says: it shines, all: [{ that: 'light.ports[0].state == "open" && wire.ports[0].state == "open"', says: '"shines"', else: '"is dark"' }] }
  dark: { says: it is dark, all: [{ that: 'light.ports[0].state == "closed" && wire.ports[0].state == "closed"', says: '"is dark"', else: '"shines"' }] }
procedures:
  stop:
    phases:
      - { phase: Roll call, on: all, do: check-roll-call, within: 5m, why: as every product }
      - { phase: All, on: all, do: off, mode: parallel, within: 5m, why: made up }
  start: { phases: [{ phase: All, on: all, do: on, mode: parallel, within: 5m, why: made up }] }
`;

/** The median of some runs of each size, one after the other. */
export async function measureDecisions(): Promise<DecisionCost[]> {
  for (let i = 0; i < WARM_UP; i += 1) await stopAll(SIZES[0] ?? 0);
  const costs: DecisionCost[] = [];
  for (const nodes of SIZES) {
    const measured: number[] = [];
    for (let i = 0; i < RUNS; i += 1) measured.push(await stopAll(nodes));
    costs.push({ nodes, cpuMsPerStep: measured.toSorted((a, b) => a - b)[Math.floor(RUNS / 2)] ?? 0 });
  }
  return costs;
}

/** Stops a cluster of this size in one phase. Returns the CPU time of this process by steps. */
async function stopAll(count: number): Promise<number> {
  const time = new SimClock();
  const { clock, pass } = workingClock(time);
  const definition = readDefinition("lamps.yaml", DEFINITION);
  const names = Array.from({ length: count }, (_, i) => `n-${String(i + 1).padStart(4, "0")}`);
  const text = `cluster: hall\nproduct: lamps\nnodes:\n${names.map((name) => `  ${name}: { roles: [lamp] }`).join("\n")}\n`;
  const { cluster } = readCluster("hall.yaml", text, new Map([["lamps", definition]]));
  const observations = emptyObservations();
  const numbers = new Map(names.map((name, i) => [name, i]));
  const dark = new Set<string>();
  const ends = new Map<string, Promise<void>>();
  let sequence = 0;
  const observed = (node: string, probe: string, token: number) => {
    sequence += 1;
    const about = { cluster: cluster.name, node, host: node, probe, token, asker: "", boot: "b", start: "s", sequence };
    const ports = [{ port: 1, state: dark.has(node) ? "closed" : "open" }];
    const value = probe === ROLL_CALL_PROBE ? rollCall(definition.digest) : { ports };
    const yields = { result: "seen" as const, value };
    const observation = { ...about, atMs: 0, tookMs: 5, digest: definition.digest, yields };
    recordObservation(observations, { observation, receivedAt: clock.now(), retained: false });
  };
  const agents: Agents = {
    ...unused,
    probe: async (_, { token, looks }: ProbeRequest) => {
      for (const { node, probes } of looks)
        for (const probe of probes)
          time.after(between(PROBE_MS, sequence), () => {
            observed(node.node ?? "", probe, token);
            executor.wake();
          });
    },
    execute: async (host, { id }) => {
      const runs = time.sleep(between(COMMAND_MS, numbers.get(host) ?? 0));
      ends.set(
        id,
        runs.then(() => void dark.add(host)),
      );
      return { ...command, id, outcome: "RUNNING" };
    },
    watch: async function* (_, id) {
      await ends.get(id);
      yield { offset: 0, output: Buffer.alloc(0), command: { ...command, id, outcome: "EXITED" } };
    },
  };
  for (const name of names) for (const probe of ["light", "wire", ROLL_CALL_PROBE]) observed(name, probe, 1);
  const readObservation = freshObservations(observations, cluster.name, {
    watermark: 0,
    maxAgeMs: Number.POSITIVE_INFINITY,
    now: clock.now(),
  });
  const options = { overrides: [], without: [], leader: null };
  const about = {
    cluster,
    definition,
    verb: "stop" as const,
    readObservation,
    clusterRecord: EMPTY_CLUSTER_RECORD,
    options,
  };
  const made = plan({ ...about, probing: "live" });
  if (made.refused.length > 0) throw new Error(made.refused.map(({ message }) => message).join("; "));
  let token = 1;
  const log = silentLogger();
  const run = begin({
    ...{
      type: "run-created",
      run: "hall.1",
      cluster,
      clusterText: "",
      digest: definition.digest,
      plan: made,
    },
    ...{ who: "bench", reason: "", ticket: "", onPause: "ask", epoch: 1, token, atMs: Date.now() },
  });
  const executor: RunExecutor = new RunExecutor(run, definition, {
    checkHostPower: async () => [],
    findRebootBlocker: async () => null,
    ...{ agents, observations, log, clock, callClock: clock, speed: 1 },
    probeScheduler: new ProbeScheduler({ agents, observations, clock, log, speed: 1, onLost: fail }),
    journal: {
      append: async () => {
        await time.sleep(JOURNAL_MS);
        return "written";
      },
    },
    nextToken: () => {
      token += 1;
      return token;
    },
    mayIssue: () => true,
    onChange: () => undefined,
  });
  const before = process.cpuUsage();
  void executor.driveRun(new AbortController().signal);
  await time.until(() => {
    pass();
    return executor.run.status.is !== "running";
  }, ENDS_WITHIN_MS);
  const { user, system } = process.cpuUsage(before);
  const { status } = executor.run;
  if (status.is !== "ended" || status.how !== "done" || dark.size !== count) throw new Error(executor.sentence);
  return (user + system) / 1000 / count;
}

/** On which work takes the CPU time of this thread. `pass` adds what was used since the last call. */
function workingClock(time: SimClock): { readonly clock: Clock; readonly pass: () => void } {
  let since = process.threadCpuUsage();
  const usedMs = () => {
    const { user, system } = process.threadCpuUsage(since);
    return (user + system) / 1000;
  };
  const now = () => time.nowMs + usedMs();
  const pass = () => {
    time.nowMs = now();
    since = process.threadCpuUsage();
  };
  return { clock: { now, wall: now, sleep: (ms) => time.sleep(ms) }, pass };
}

/** Spread evenly, and always the same. */
const between = ([low, high]: readonly [number, number], i: number) =>
  low + ((i * 7919) % 1_000) * ((high - low) / 1_000);

const rollCall = (digest: string) => {
  const ready = { ok: true, reason: "", argv: [] };
  return { digest, runner: "systemd", user: { name: null, exists: true }, actions: { on: ready, off: ready } };
};

const fail = (reason: unknown) => {
  throw reason;
};
const unused = {
  describe: () => Promise.reject(new Error("not used")),
  hostFacts: () => Promise.reject(new Error("not used")),
  resolveCommands: () => Promise.reject(new Error("not used")),
  closeRun: () => Promise.resolve(),
  holdUnits: () => Promise.resolve(),
  liftHolds: () => Promise.resolve(),
  findServers: async () => ({ servers: null, open: [] }),
  end: () => undefined,
};
const command: WireCommand = {
  ...{ id: "", outcome: "OUTCOME_UNSPECIFIED", exitCode: 0, signal: "", reason: "", code: "" },
  ...{ startedMs: 0, endedMs: 0, outputBytes: 0, outputCapped: false, boot: "" },
};

if (import.meta.main)
  for (const { nodes, cpuMsPerStep } of await measureDecisions())
    console.log(`${String(nodes).padStart(5)} nodes in one phase: ${cpuMsPerStep.toFixed(2)} ms of CPU a step`);
