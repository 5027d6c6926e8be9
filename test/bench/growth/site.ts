/** A real controller and NATS on loopback, with the clusters of one shape, whose agents this process plays. */
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type FleetSession, openSession } from "../../../controller/cli/client/session.ts";
import { openJournal } from "../../../controller/journal/journal.ts";
import type { Daemon } from "../../../controller/rehearsal/daemon.ts";
import type { Bus } from "../../../shared/bus/bus.ts";
import { readCluster } from "../../../shared/cluster/load-cluster.ts";
import type { TlsConfig } from "../../../shared/config/parts.ts";
import { makeAuthority } from "../../support/certificates.ts";
import { fillJournal } from "../../support/finished-runs.ts";
import { type NatsScene, natsScene } from "../../support/nats.ts";
import { ActingAgents } from "../acting-agents.ts";
import { answeringAgents } from "../answering-agents.ts";
import { startController } from "../controller-memory.ts";
import { readCpuMs } from "./cpu-time.ts";
import { CLUSTER, type Shape } from "./shapes.ts";

export interface Site extends AsyncDisposable {
  readonly controller: Daemon;
  /** The controller and NATS. */
  readonly pids: readonly number[];
  readonly root: FleetSession;
  readonly login: TlsConfig;
  readonly agents: ActingAgents;
  /** The file of the cluster that rows name. */
  readonly file: { readonly path: string; readonly text: string };
}

/** With these commands a patch can be planned. */
const DESCRIPTION = {
  runner: "systemd",
  hostCommands: ["patch", "reboot-needed", "reboot"].map((action) => ({ action, argv: ["true"], withinMs: 60_000 })),
  servers: {},
};

const WAIT_MS = 300_000;
const POLL_MS = 20;
/** A controller rests once it takes less than a twentieth of a core for this long. */
const REST_MS = 400;

export async function waitUntil(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
  const until = Date.now() + WAIT_MS;
  while (!(await holds())) {
    if (Date.now() > until) throw new Error(`not seen within ${WAIT_MS / 1000} s: ${what}`);
    await sleep(POLL_MS);
  }
}

const waitForRest = ({ pid }: Daemon): Promise<void> =>
  waitUntil("a controller at rest", async () => {
    const beforeMs = readCpuMs([pid]);
    await sleep(REST_MS);
    return readCpuMs([pid]) - beforeMs < REST_MS / 20;
  });

export async function openSite({ name, product, writeFiles }: Shape, size: number): Promise<Site> {
  await using stack = new AsyncDisposableStack();
  const scene = stack.use(await natsScene());
  const authority = stack.use(await makeAuthority());
  const nats = await scene.start();
  const bus = await scene.connect(nats);
  if (name === "history") await writeHistory(scene, bus, size);
  const definitions = new Map([[product.definition.product, product.definition]]);
  const files = writeFiles(size).map((text) => ({ text, ...readCluster("cluster.yaml", text, definitions) }));
  const folder = join(scene.directory, "clusters");
  await mkdir(folder);
  for (const { cluster, text } of files) await writeFile(join(folder, `${cluster.name}.yaml`), text);
  const clusters = files.map(({ cluster }) => cluster);
  const hosts = [...new Set(clusters.flatMap(({ nodes }) => nodes.map(({ host }) => host)))];
  const agents = new ActingAgents(bus, clusters, true, product);
  const answers = { ...agents.answers, Describe: () => DESCRIPTION };
  const { addresses } = stack.use(await answeringAgents(join(scene.directory, "agents"), hosts, answers));
  agents.sendHeartbeats(scene.signal);
  const tls = await authority.issue("controller/bench");
  const setup = {
    nats: nats.url,
    addresses,
    tls,
    http: { listen: "127.0.0.1:0" },
    ...(product.folder && { products: [product.folder] }),
  };
  const controller = stack.adopt(await startController(scene, setup), (one) => one.kill());
  const root = stack.adopt(openSession(`unix:${join(scene.directory, "api.sock")}`, undefined), (one) => one.close());
  await waitUntil("all clusters up", async () => {
    await sleep(REST_MS);
    const { epoch, clusters: shown } = await root.call("GetStatus", {});
    const isSeen = ({ up, declared }: (typeof shown)[number]): boolean =>
      up >= (name === "degraded" ? declared - Math.floor(declared / 5) : declared);
    return epoch > 0 && shown.filter(isSeen).length === clusters.length;
  });
  await root.call("Invite", { kind: "user", name: "bench", role: "admin", who: "root" });
  await waitForRest(controller);
  const login = await authority.issue("user/bench");
  const file = { path: join(folder, `${CLUSTER}.yaml`), text: files[0]?.text ?? "" };
  const owned = stack.move();
  const pids = [controller.pid, nats.pid];
  return { controller, pids, root, login, agents, file, [Symbol.asyncDispose]: () => owned.disposeAsync() };
}

async function writeHistory({ directory, log, signal }: NatsScene, bus: Bus, runs: number): Promise<void> {
  // Opening a journal creates its stream.
  const journal = await openJournal({ bus, replicas: 1, log, signal, directory: join(directory, "writer") });
  await journal.close();
  await fillJournal(bus, 1, runs, null);
}
