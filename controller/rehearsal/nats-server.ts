/**
 * Runs a private nats-server on this machine, for rehearsals, the demo and tests. In production, NATS has its own unit.
 */

import { mkdir, readFile, writeFile } from "node:fs/promises";
import { basename, join } from "node:path";
import { execa, type Subprocess } from "execa";
import { systemClock } from "../../shared/clock.ts";
import { MusterError, tryOr } from "../../shared/errors.ts";
import type { Logger } from "../../shared/log.ts";
import { obtainNatsServer } from "./find-nats-server.ts";

/** It starts in about 30 ms; a loaded machine or a big store takes longer. */
const READY_WITHIN_MS = 15_000;
/** Time after SIGTERM until it is killed. */
const STOP_WITHIN_MS = 5_000;
const POLL_MS = 20;

type ServerProcess = Pick<Subprocess, "pid" | "kill"> & Promise<{ readonly originalMessage?: string | undefined }>;

interface NatsServerOptions {
  /** Folder for its settings, store, log, pid and ports. Two servers never share one. */
  readonly dir: string;
  /** 0: any free port. */
  readonly port?: number;
  readonly cluster?: ClusterOptions;
  /** Adopt the running server of this directory, if there is one. */
  readonly adopt?: boolean;
  /** Let it outlive this process, however that ends. The signal then only aborts the start. */
  readonly detached?: boolean;
  readonly log: Logger;
  readonly signal: AbortSignal;
}

export interface NatsServer {
  readonly pid: number;
  readonly port: number;
  readonly url: string;
  readonly adopted: boolean;
  /** Ends it (SIGTERM, then SIGKILL; or SIGKILL at once) and waits until it is gone. Keeps its store. */
  stop(signal?: "SIGTERM" | "SIGKILL"): Promise<void>;
}

/** Resolves once clients can connect. Fails with `no-nats-server` if the binary is missing or does not start. */
export async function startNatsServer(options: NatsServerOptions): Promise<NatsServer> {
  const { dir, port = 0, cluster, adopt = false, detached = false, log, signal } = options;
  signal.throwIfAborted();
  const files = serverFiles(dir);
  const living = adopt ? await runningServer(files) : null;
  if (living) {
    log.info({ pid: living.pid, port: living.port }, "adopted the running nats-server");
    return handle(living, files, { adopted: true });
  }
  await mkdir(dir, { recursive: true });
  await writeFile(files.settings, serverSettings(dir, port, cluster));
  const program = await obtainNatsServer(signal);
  const child = execa(program, ["-c", files.settings], {
    env: cluster && (await hasStartRace(program)) ? { GOMAXPROCS: "1" } : {},
    stdio: "ignore",
    detached,
    reject: false,
    cleanup: false,
  });
  const server = await ready(child, files, signal);
  if (detached) child.nodeChildProcess.unref();
  const started = handle(server, files, { adopted: false });
  if (!detached) signal.addEventListener("abort", () => void started.stop(), { once: true });
  log.info({ pid: server.pid, port: server.port }, "started nats-server");
  return started;
}

/** On several cores, 2.10 sometimes never joins its cluster. It is used where no newer one can be fetched. */
async function hasStartRace(program: string): Promise<boolean> {
  const { failed, stdout } = await execa(program, ["--version"], { timeout: READY_WITHIN_MS, reject: false });
  return !failed && stdout.includes("v2.10.");
}

async function ready(child: ServerProcess, files: ServerFiles, signal: AbortSignal): Promise<RunningServer> {
  const failed = child.then(async ({ originalMessage }) => {
    if (child.pid === undefined) throw new MusterError("no-nats-server", `nats-server: ${originalMessage}`);
    throw new MusterError("no-nats-server", `nats-server did not start: ${await tail(files.log)}`);
  });
  failed.catch(() => {});
  const decided = new AbortController();
  const over = AbortSignal.any([signal, decided.signal, AbortSignal.timeout(READY_WITHIN_MS)]);
  try {
    return await Promise.race([failed, portWritten(child, files, over)]);
  } catch (error) {
    child.kill("SIGKILL");
    throw error;
  } finally {
    decided.abort();
  }
}

async function portWritten(child: ServerProcess, files: ServerFiles, over: AbortSignal): Promise<RunningServer> {
  for (;;) {
    const port = child.pid === undefined ? null : await readPort(files, child.pid);
    if (child.pid !== undefined && port !== null) return { pid: child.pid, port };
    await systemClock.sleep(POLL_MS, over);
  }
}

function handle({ pid, port }: RunningServer, files: ServerFiles, { adopted }: { adopted: boolean }): NatsServer {
  return {
    pid,
    port,
    url: `nats://127.0.0.1:${port}`,
    adopted,
    stop: async (first = "SIGTERM") => {
      if (!(await send(pid, files, first))) return;
      if (await gone(pid, files, STOP_WITHIN_MS)) return;
      await send(pid, files, "SIGKILL");
      await gone(pid, files, STOP_WITHIN_MS);
    },
  };
}

/** Checks /proc, so that an adopted server ends like a child process, and another process with its id is never killed. */
async function send(pid: number, files: ServerFiles, signal: NodeJS.Signals): Promise<boolean> {
  if (!(await isServer(pid, files))) return false;
  return tryOr(() => process.kill(pid, signal), false);
}

async function gone(pid: number, files: ServerFiles, withinMs: number): Promise<boolean> {
  const until = systemClock.now() + withinMs;
  while (await isServer(pid, files)) {
    if (systemClock.now() > until) return false;
    await systemClock.sleep(POLL_MS);
  }
  return true;
}

async function tail(file: string): Promise<string> {
  const text = await readFile(file, "utf8").catch(() => "");
  return text.trim().split("\n").slice(-3).join(" | ") || "it wrote no log";
}

interface RunningServer {
  readonly pid: number;
  readonly port: number;
}

/**
 * Checks in /proc whether a process is the nats-server of one directory, because a pid file may be older than the last
 * boot.
 * The server of this directory's pid file and ports file, if it is running.
 */
async function runningServer(files: ServerFiles): Promise<RunningServer | null> {
  const pid = Number(await readText(files.pid));
  if (!Number.isSafeInteger(pid) || pid <= 1 || !(await isServer(pid, files))) return null;
  const port = await readPort(files, pid);
  return port === null ? null : { pid, port };
}

/** A zombie has no command line, and a process that reused the pid has another one. */
async function isServer(pid: number, files: ServerFiles): Promise<boolean> {
  const commandLine = await readText(`/proc/${pid}/cmdline`);
  return commandLine?.split("\0").includes(files.settings) ?? false;
}

/** The client port from nats-server_PID.ports: `{"nats": ["nats://127.0.0.1:40123"]}`; null until it is written. */
async function readPort(files: ServerFiles, pid: number): Promise<number | null> {
  const text = await readText(join(files.ports, `nats-server_${pid}.ports`));
  try {
    const { nats } = JSON.parse(text ?? "") as { nats?: string[] };
    return nats?.[0] ? Number(new URL(nats[0]).port) : null;
  } catch {
    return null;
  }
}

async function readText(file: string): Promise<string | null> {
  return await readFile(file, "utf8").catch(() => null);
}

// Generates the configuration file of a nats-server that Muster starts itself. Pure.

interface ClusterOptions {
  /** The same on all servers of the cluster. */
  readonly name: string;
  /** Port for the other servers. Fixed in advance, because JetStream refuses to start without routes to known ports. */
  readonly port: number;
  /** Cluster ports of the other servers on 127.0.0.1. */
  readonly routes: readonly number[];
}

type ServerFiles = ReturnType<typeof serverFiles>;

const serverFiles = (directory: string) => ({
  settings: join(directory, "nats.conf"),
  pid: join(directory, "nats.pid"),
  log: join(directory, "nats.log"),
  /** nats-server writes its ports here, as nats-server_PID.ports. */
  ports: directory,
  store: join(directory, "store"),
});

/** Loopback only. Port 0 lets the system choose (nats-server writes that as -1). */
function serverSettings(directory: string, port: number, cluster?: ClusterOptions): string {
  const files = serverFiles(directory);
  const lines = [
    `server_name: ${JSON.stringify(`${basename(directory)}-${cluster?.port ?? 0}`)}`,
    "host: 127.0.0.1",
    `port: ${port === 0 ? -1 : port}`,
    `ports_file_dir: ${JSON.stringify(files.ports)}`,
    `pid_file: ${JSON.stringify(files.pid)}`,
    `log_file: ${JSON.stringify(files.log)}`,
    `jetstream { store_dir: ${JSON.stringify(files.store)} }`,
  ];
  if (cluster) {
    const routes = cluster.routes.map((route) => `nats-route://127.0.0.1:${route}`);
    lines.push(
      `cluster { name: ${JSON.stringify(cluster.name)}, host: 127.0.0.1, port: ${cluster.port}, routes: ${JSON.stringify(routes)} }`,
    );
  }
  return `${lines.join("\n")}\n`;
}
