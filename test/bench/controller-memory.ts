/**
 * npm run bench -- memory: the memory of a controller. How much more it holds after each finished run, and how much memory and CPU time the
 * whole process takes with 5,000 nodes at rest.
 */

import { readFileSync } from "node:fs";
import { mkdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { execa } from "execa";
import { PULSE_MS } from "../../agent/report/heartbeat.ts";
import { openJournal } from "../../controller/journal/journal.ts";
import { type Daemon, startDaemon } from "../../controller/rehearsal/daemon.ts";
import { EventStore } from "../../controller/store/event-store.ts";
import type { TlsConfig } from "../../shared/config/parts.ts";
import { encodeObservation } from "../../shared/state/observation.ts";
import { agentSubject, pulseSubject, stateSubject } from "../../shared/subjects.ts";
import { agentHeartbeatCodec } from "../../shared/wire/codecs.ts";
import { makeAuthority } from "../support/certificates.ts";
import { finishRuns } from "../support/finished-runs.ts";
import { heldMb } from "../support/heap.ts";
import { type NatsScene, natsScene } from "../support/nats.ts";
import { answeringAgents } from "./answering-agents.ts";
import { BEAT_S, idleCluster, NODES_EACH, reportOf } from "./idle-fleet.ts";

const NODES = 5_000;
/** Runs before the first look: they fill what is limited, and until then Node still compiles what they need, 1 MB. */
const FIRST_RUNS = 1_000;
/** With a noise of some tenths of a MB, this tells 1 KB a run. */
const MORE_RUNS = 1_000;
/** So many heartbeats of every agent pass before the memory is read. */
const BEATS = 3;
/** On a busy machine some calls to hosts are lost. */
const REACHED = 0.9;
const PULSE_S = PULSE_MS / 1000;
/** Of the times in /proc/PID/stat: USER_HZ is 100 on every Linux that Node runs on. */
const TICKS_PER_S = 100;
const LAUNCHER = fileURLToPath(new URL("../../systemd/bin/muster-controller", import.meta.url));
const BUNDLER = fileURLToPath(new URL("../../systemd/bundle.ts", import.meta.url));
const PROGRAMS = fileURLToPath(new URL("../../.tools/bench-programs", import.meta.url));

interface AtRest {
  readonly restMb: number;
  /** Share of a core while everybody's heartbeats, observations and pulses arrive. */
  readonly restCpu: number;
}

export async function measureMemory(): Promise<AtRest & { perFinishedRunMb: number }> {
  return { perFinishedRunMb: await perFinishedRun(), ...(await atRest()) };
}

async function perFinishedRun(): Promise<number> {
  await using scene = await natsScene();
  const bus = await scene.connect(await scene.start());
  const journal = await openJournal({ ...scene, bus, replicas: 1, directory: join(scene.directory, "controller") });
  await journal.begin(1);
  const store = new EventStore({ journal, log: scene.log, onLost: () => undefined });
  await finishRuns(journal, store, 1, FIRST_RUNS);
  const before = await heldMb();
  await finishRuns(journal, store, FIRST_RUNS + 1, FIRST_RUNS + MORE_RUNS);
  const after = await heldMb();
  await journal.close();
  return (after - before) / MORE_RUNS;
}

/** A real controller process, while all agents report in their usual interval. */
async function atRest(): Promise<AtRest> {
  await using scene = await natsScene();
  await using authority = await makeAuthority();
  const { directory: dir, signal } = scene;
  const nats = await scene.start();
  const clusters = Array.from({ length: NODES / NODES_EACH }, (_, i) => idleCluster(`bi-${i}`));
  await mkdir(join(dir, "clusters"));
  await Promise.all(
    clusters.map(({ cluster, text }) => writeFile(join(dir, "clusters", `${cluster.name}.yaml`), text)),
  );
  const hosts = clusters.flatMap(({ cluster }) => cluster.nodes.map(({ host }) => host));
  await using agents = await answeringAgents(join(dir, "agents"), hosts);
  const tls = await authority.issue("controller/bench");
  const controller = await startController(scene, { nats: nats.url, addresses: agents.addresses, tls });
  try {
    const bus = await scene.connect(nats);
    // From then on it leads and knows all clusters.
    while (agents.asked.size === 0) await sleep(100, undefined, { signal });
    const nodes = clusters.flatMap(({ cluster }) => cluster.nodes.map((node) => [cluster.name, node] as const));
    const each = Math.ceil(nodes.length / BEAT_S);
    let cpuS = 0;
    for (let second = 0; second < BEATS * BEAT_S; second += 1) {
      // The first time everything is new.
      if (second === BEAT_S) cpuS = cpuSecondsOf(controller.pid);
      for (const [i, [, node]] of nodes.entries())
        if (i % PULSE_S === second % PULSE_S) bus.publish(pulseSubject(node.host), new Uint8Array());
      const first = (second % BEAT_S) * each;
      for (const [cluster, node] of nodes.slice(first, first + each)) {
        const { observations, heartbeat } = reportOf(cluster, node, second + 1);
        for (const one of observations)
          bus.publish(stateSubject(one.host, one.cluster, one.node, one.probe), encodeObservation(one));
        bus.publish(agentSubject(node.host), agentHeartbeatCodec.encode(heartbeat));
      }
      await sleep(1_000, undefined, { signal });
    }
    // A starved controller that leads nobody takes less memory.
    if (agents.asked.size < REACHED * NODES)
      throw new Error(`the machine is too busy: ${agents.asked.size} of ${NODES} agents were reached`);
    const restMb = await readMemoryMb(controller.pid);
    return { restMb, restCpu: (cpuSecondsOf(controller.pid) - cpuS) / ((BEATS - 1) * BEAT_S) };
  } finally {
    await controller.stop();
  }
}

interface ControllerSetup {
  readonly nats: string;
  readonly addresses: Readonly<Record<string, string>>;
  readonly tls: TlsConfig;
  readonly http?: { readonly listen: string };
  /** Folders of definitions, in place of the bundled ones. */
  readonly products?: readonly string[];
}

/** It listens on api.sock in the scene's folder. `options`: for Node. */
export async function startController(
  { directory: dir, signal }: NatsScene,
  { nats, addresses, tls, http, products }: ControllerSetup,
  options: readonly string[] = [],
): Promise<Daemon> {
  const settings = {
    agents: { addresses },
    ...{ name: "bench", socket: join(dir, "api.sock"), listen: "localhost:0", state: join(dir, "state") },
    ...{ nats: { servers: [nats], tls: false }, clusters: join(dir, "clusters"), logLevel: "error" },
    http: http ?? false,
    products,
    tls,
  };
  await writeFile(join(dir, "controller.yaml"), JSON.stringify(settings));
  const argv = [
    ...(await asInstalled()),
    ...options,
    join(await bundleController(), "controller/main.js"),
    "--config",
    join(dir, "controller.yaml"),
  ];
  return await startDaemon({ name: "controller", argv, dir, logName: "controller", signal });
}

let programs = process.env.MUSTER_PROGRAMS;

/** Returns the folder of what hosts run. Started from its sources, a controller also holds the memory for stripping types and checking the definitions. */
export async function bundleController(): Promise<string> {
  if (programs === undefined) {
    await rm(PROGRAMS, { recursive: true, force: true });
    await execa(process.execPath, [BUNDLER, PROGRAMS, "controller"]);
    programs = PROGRAMS;
  }
  return programs;
}

export async function readMemoryMb(pid: number): Promise<number> {
  const status = await readFile(`/proc/${pid}/status`, "utf8");
  return Number(/VmRSS:\s+(\d+) kB/.exec(status)?.[1]) / 1024;
}

/** Of all its threads. */
export function cpuSecondsOf(pid: number): number {
  const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ").at(-1)?.split(" ") ?? [];
  return (Number(fields[11]) + Number(fields[12])) / TICKS_PER_S;
}

/** The options for Node with which an installed controller starts. Sets the variables of its environment here, which the daemon inherits. */
async function asInstalled(): Promise<readonly string[]> {
  const launcher = await readFile(LAUNCHER, "utf8");
  const [, variables = ""] = /^export (.+)$/m.exec(launcher) ?? [];
  for (const [name = "", value = ""] of variables.split(" ").map((one) => one.split("="))) process.env[name] = value;
  const [, options = ""] = /^exec "\$lib\/node" (.*)"\$lib\/controller/m.exec(launcher) ?? [];
  return options.split(" ").filter((option) => option !== "");
}

if (import.meta.main) {
  const { perFinishedRunMb, restMb, restCpu } = await measureMemory();
  console.log(`${perFinishedRunMb.toFixed(4)} MB more after each finished run`);
  console.log(`${restMb.toFixed(0)} MB and ${(restCpu * 100).toFixed(1)} % of a core with ${NODES} nodes at rest`);
}
