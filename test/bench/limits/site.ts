/** A real controller on loopback, with a viewer, an admin, and clusters whose agents this process plays. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type FleetSession, openSession } from "../../../controller/cli/client/session.ts";
import type { Daemon } from "../../../controller/rehearsal/daemon.ts";
import type { TlsConfig } from "../../../shared/config/parts.ts";
import { makeAuthority } from "../../support/certificates.ts";
import { natsScene } from "../../support/nats.ts";
import { ActingAgents } from "../acting-agents.ts";
import { answeringAgents } from "../answering-agents.ts";
import { readMemoryMb, startController } from "../controller-memory.ts";
import { idleCluster } from "../idle-fleet.ts";
import type { Block } from "../record-blocks.ts";

export const ROLES = ["viewer", "admin"] as const;
export type Role = (typeof ROLES)[number];

const UNIT = readFileSync(new URL("../../../systemd/muster-controller.service", import.meta.url), "utf8");
export const UNIT_MB = Number(/^MemoryMax=(\d+)G$/m.exec(UNIT)?.[1]) * 1024;

const NODE_OPTIONS = [
  // Node gives its heap half of the memory of its control group.
  `--max-old-space-size=${UNIT_MB / 2}`,
  ...["--import", new URL("../record-blocks.ts", import.meta.url).href],
  ...["--expose-gc", "--import", "data:text/javascript,process.on('SIGUSR2',()=>gc())"],
];

/** bi-0 has the run, and bi-1 and bi-2 the order. bi-3 and bi-4 are free, bi-5 needs an approval, and the last is applied and removed. */
const CLUSTERS = ["bi-0", "bi-1", "bi-2", "bi-3", "bi-4", "bi-5", "spare"].map(idleCluster);
export const SPARE_FILE = idleCluster("spare").text;
export const HOSTS = CLUSTERS.flatMap(({ cluster }) => cluster.nodes.map(({ host }) => host));

export interface Site extends AsyncDisposable {
  readonly controller: Daemon;
  readonly root: FleetSession;
  readonly logins: Readonly<Record<Role, TlsConfig>>;
}

export async function openSite(): Promise<Site> {
  await using stack = new AsyncDisposableStack();
  const scene = stack.use(await natsScene());
  const authority = stack.use(await makeAuthority());
  const nats = await scene.start();
  const clusters = CLUSTERS.map(({ cluster }) => cluster);
  const agents = new ActingAgents(await scene.connect(nats), clusters, true);
  const { addresses } = stack.use(await answeringAgents(join(scene.directory, "agents"), HOSTS, agents.answers));
  agents.sendHeartbeats(scene.signal);
  const tls = await authority.issue("controller/bench");
  const setup = { nats: nats.url, addresses, tls, http: { listen: "127.0.0.1:0" } };
  const controller = stack.adopt(await startController(scene, setup, NODE_OPTIONS), (one) => one.kill());
  const root = stack.adopt(openSession(`unix:${join(scene.directory, "api.sock")}`, undefined), (one) => one.close());
  while ((await root.call("GetStatus", {})).epoch === 0) await sleep(200, undefined, { signal: scene.signal });
  for (const { cluster, text } of CLUSTERS)
    await root.call("Apply", { file: "bi.yaml", text: `${text}approval: ${cluster.name === "bi-5"}\n`, who: "root" });
  for (const role of ROLES) await root.call("Invite", { kind: "user", name: role, role, who: "root" });
  const logins = { viewer: await authority.issue("user/viewer"), admin: await authority.issue("user/admin") };
  const owned = stack.move();
  return { controller, root, logins, [Symbol.asyncDispose]: () => owned.disposeAsync() };
}

/** The controller has collected it once it has answered. */
export async function collectGarbage({ controller, root }: Site): Promise<void> {
  process.kill(controller.pid, "SIGUSR2");
  for (let i = 0; i < 2; i += 1) await sleep(10).then(() => root.call("WhoAmI", {}));
}

/** Returns a function that reads the highest resident memory since now, of all threads. */
export async function watchMemory(pid: number): Promise<() => { readonly peakMb: number; readonly addedMb: number }> {
  // This resets the peak (proc_pid_clear_refs(5)).
  writeFileSync(`/proc/${pid}/clear_refs`, "5");
  const beforeMb = await readMemoryMb(pid);
  return () => {
    const peakMb = Number(/VmHWM:\s+(\d+) kB/.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1]) / 1024;
    return { peakMb, addedMb: Math.max(0, peakMb - beforeMb) };
  };
}

export const readErrors = ({ logFile }: Daemon): string =>
  readFileSync(logFile, "utf8")
    .replaceAll(/^\{"blockMs".*\n/gm, "")
    .slice(-2000);

export const readBlocks = ({ logFile }: Daemon): Block[] =>
  (readFileSync(logFile, "utf8").match(/^\{"blockMs".*\}$/gm) ?? []).map((line) => JSON.parse(line) as Block);
