/** One or three nats-servers on loopback, started as muster-nats.service does, on hosts that can lose power. */
import { randomInt } from "node:crypto";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execa } from "execa";
import { findNatsServer } from "../../controller/rehearsal/find-nats-server.ts";
import type { Bus } from "../../shared/bus/bus.ts";
import { connect } from "../../shared/bus/nats.ts";
import { tryOr } from "../../shared/errors.ts";
import { silentLogger } from "../../shared/log.ts";
import { until } from "../lab/until.ts";
import { freePorts } from "./nats.ts";
import { findSynced, loseTails, readFiles, STRACE } from "./unsynced-files.ts";

const RUN = join(import.meta.dirname, "../../systemd/nats/run-nats-server");
const READY_WITHIN_MS = 90_000;

interface HostOptions {
  /** Records the writes and syncs, which a power cut needs. */
  readonly traced?: boolean;
  /** A line for the block `jetstream` of nats.conf. */
  readonly setting?: string;
}

class NatsHost {
  readonly dir: string;
  readonly store: string;
  log = "";
  isRunning = false;
  readonly #traced: boolean;
  #ended: Promise<void> = Promise.resolve();
  #atStart = new Map<string, Buffer>();

  constructor(dir: string, lines: readonly string[], { traced = false, setting = "" }: HostOptions) {
    this.dir = dir;
    this.store = join(dir, "store");
    this.#traced = traced;
    for (const folder of [this.store, join(dir, "run")]) mkdirSync(folder, { recursive: true });
    writeFileSync(
      join(dir, "nats.conf"),
      [...lines, "jetstream {", `store_dir: "${this.store}"`, "max_file_store: 2GB", setting, "}\n"].join("\n"),
    );
  }

  /** Returns when it is ready or has ended. */
  async start(server = findNatsServer()): Promise<void> {
    const tracer = this.#traced ? [...STRACE, join(this.dir, "calls")] : [];
    const [program = "", ...words] = [...tracer, RUN, server, join(this.dir, "nats.conf"), join(this.dir, "run")];
    this.#atStart = readFiles(this.store);
    this.log = "";
    this.isRunning = true;
    const child = execa(program, words, { reject: false, buffer: false });
    child.stderr.on("data", (text) => {
      this.log += text;
    });
    this.#ended = child.then(() => {
      this.isRunning = false;
    });
    await until("NATS is ready", READY_WITHIN_MS, async () => !this.isRunning || this.log.includes("Server is ready"));
  }

  async stop(signal: NodeJS.Signals = "SIGKILL"): Promise<void> {
    const pid = Number(/^\[(\d+)\]/m.exec(this.log)?.[1]);
    if (this.isRunning) tryOr(() => process.kill(pid, signal), false);
    await this.#ended;
  }

  readCalls(): string {
    return readFileSync(join(this.dir, "calls"), "utf8");
  }

  async cutPower(drawShare: () => number): Promise<string[]> {
    await this.stop();
    return loseTails(this.store, findSynced(this.readCalls(), this.#atStart), drawShare);
  }
}

export interface NatsHosts extends AsyncDisposable {
  readonly dir: string;
  readonly all: readonly NatsHost[];
  readonly urls: string[];
  start(): Promise<unknown>;
  connect(): Promise<Bus>;
  /** All at once. One host loses everything unsynced, and the others a random part of it in each file. Returns each host's losses. */
  cutPower(): Promise<string[][]>;
}

/** Nothing runs yet. */
export async function createNatsHosts(count: 1 | 3, options: HostOptions = {}): Promise<NatsHosts> {
  const dir = mkdtempSync(join(tmpdir(), "muster-nats-hosts-"));
  const [ports, routes] = [await freePorts(count), await freePorts(count)];
  const listUrls = (of: number[]): string[] => of.map((port) => `nats://127.0.0.1:${port}`);
  const all = ports.map((port, i) => {
    const cluster = `cluster { name: muster, listen: "127.0.0.1:${routes[i]}", routes: ${JSON.stringify(listUrls(routes))} }`;
    const lines = [`server_name: n${i}`, `listen: "127.0.0.1:${port}"`, count === 3 ? cluster : ""];
    return new NatsHost(join(dir, `n${i}`), lines, options);
  });
  const ending = new AbortController();
  const urls = listUrls(ports);
  return {
    dir,
    all,
    urls,
    start: () => Promise.all(all.map((host) => host.start())),
    connect: () => connect({ servers: urls, replicas: count }, { log: silentLogger(), signal: ending.signal }),
    cutPower: () => {
      const worst = randomInt(count);
      return Promise.all(all.map((host, i) => host.cutPower(i === worst ? () => 1 : Math.random)));
    },
    [Symbol.asyncDispose]: async () => {
      ending.abort();
      await Promise.all(all.map((host) => host.stop()));
      rmSync(dir, { recursive: true, force: true });
    },
  };
}
