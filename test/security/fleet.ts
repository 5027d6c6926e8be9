/**
 * A small fleet of real processes for the security tests: a controller, agents, and a nats-server with the configuration that Muster installs.
 * Everybody has a certificate of the fleet's own authority, and everything is in one temporary folder.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { closeSync, existsSync, mkdirSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, vi } from "vitest";
import { authorityKeyFile, FleetIdentity } from "../../controller/access/fleet-identity.ts";
import { natsUsers } from "../../controller/access/nats-users-file.ts";
import { type FleetSession, openSession } from "../../controller/cli/client/session.ts";
import { type Daemon, startDaemon } from "../../controller/rehearsal/daemon.ts";
import { findNatsServer } from "../../controller/rehearsal/find-nats-server.ts";
import { neededProgram } from "../../controller/rehearsal/programs.ts";
import type { TlsConfig } from "../../shared/config/parts.ts";
import type { IdentityKind } from "../../shared/identity/identity.ts";
import { parseToken } from "../../shared/identity/join-token.ts";
import { joinedFiles, ownCertificates } from "../../shared/identity/own-certificates.ts";
import type { Rights } from "../../shared/roles.ts";
import type { Authority } from "../support/certificates.ts";
import { freePorts } from "../support/nats.ts";

const file = (path: string) => fileURLToPath(new URL(path, import.meta.url));
/** A busy machine may be many times slower than a quiet one. */
export const PATIENTLY = { timeout: 90_000, interval: 50 };

/** A database that is up while its file is there. */
export const PRODUCT = `
product: door
title: Door
source: made up
roles: { main: { title: Main } }
options: { root: { type: path, default: /var/empty, why: "folder of the nodes' files" } }
actions:
  stop: { run: [rm, "-f", "{root}/{node}"], goal: stopped }
  start: { run: [touch, "{root}/{node}"], goal: up }
probes: { there: { file: "{root}/{node}" } }
conditions:
  up: { says: its file is there, all: [{ that: there.exists }] }
  stopped: { says: its file is gone, all: [{ that: "!there.exists" }] }
procedures:
  stop: { phases: [{ phase: Stop, on: all, do: stop, within: 1m, why: test }] }
  start: { phases: [{ phase: Start, on: all, do: start, within: 1m, why: test }] }
  restart: { parts: [stop, start] }
`;

export interface StartOptions {
  readonly leadsWithinMs?: number;
  /** How far the process's clock is off. */
  readonly clockMs?: number;
  /** Replaces keys of its configuration. */
  readonly config?: object;
}

export class TestFleet {
  readonly dir = mkdtempSync(join(tmpdir(), "muster-fleet-"));
  readonly #hosts: readonly string[];
  readonly #ports = new Map<string, number>();
  readonly #daemons = new Map<string, Daemon>();
  readonly #sessions: FleetSession[] = [];
  readonly #ending = new AbortController();
  #nats: ChildProcess | null = null;

  readonly #authority: Authority | null;
  readonly #issued = new Map<string, TlsConfig>();

  private constructor(hosts: readonly string[], authority: Authority | null) {
    this.#hosts = hosts;
    this.#authority = authority;
  }

  /**
   * Each host has one node of the cluster "shop": n-HOST, which is up. Nothing runs yet; `c1` has made the fleet. `authority`: the operator's
   * own, which issues all certificates.
   */
  static async create(hosts: readonly string[], authority: Authority | null = null): Promise<TestFleet> {
    const fleet = new TestFleet(hosts, authority);
    const names = ["nats", "routes", "c1", "c2", "c3", "c1-http", "c2-http", "c3-http", ...hosts];
    for (const [i, port] of (await freePorts(names.length)).entries()) fleet.#ports.set(names[i] ?? "", port);
    mkdirSync(join(fleet.dir, "products/door"), { recursive: true });
    writeFileSync(join(fleet.dir, "products/door/product.yaml"), PRODUCT);
    mkdirSync(join(fleet.dir, "clusters"));
    mkdirSync(join(fleet.dir, "world"));
    const nodes = Object.fromEntries(hosts.map((host) => [`n-${host}`, { host, roles: ["main"] }]));
    const cluster = { cluster: "shop", product: "door", nodes, options: { root: join(fleet.dir, "world") } };
    writeFileSync(join(fleet.dir, "clusters/shop.yaml"), JSON.stringify(cluster));
    for (const node of Object.keys(nodes)) writeFileSync(join(fleet.dir, "world", node), "");
    if (authority) await fleet.enrol("controller", "c1");
    else await new FleetIdentity(fleet.stateOf("c1")).create("c1", Date.now());
    for (const host of hosts) await fleet.enrol("agent", host);
    // Daemons check the users of NATS with this program.
    process.env.PATH = `${dirname(findNatsServer())}:${process.env.PATH}`;
    return fleet;
  }

  stateOf = (name: string): string => join(this.dir, name);
  addressOf = (name: string): string => `127.0.0.1:${this.#ports.get(name)}`;
  certificateOf = (name: string): TlsConfig => this.#issued.get(name) ?? joinedFiles(this.stateOf(name));
  /** Whether a host's node is up, by its file. */
  isUp = (host: string): boolean => existsSync(join(this.dir, "world", `n-${host}`));
  logOf = (name: string): string => readFileSync(join(this.dir, `${name}.log`), "utf8");
  get journal(): string {
    return readFileSync(join(this.stateOf("c1"), "journal/id"), "utf8").trim();
  }

  /** Gives a certificate as `join` would: only before a controller runs, which would not notice. */
  async enrol(kind: IdentityKind, name: string, rights: Rights | null = null, by = "c1"): Promise<TlsConfig> {
    if (this.#authority) {
      const issued = await this.#authority.issue(`${kind}/${name}`);
      this.#issued.set(name, issued);
      return issued;
    }
    const fleet = new FleetIdentity(this.stateOf(by));
    const { role = null, clusters = null } = rights ?? {};
    const { token } = fleet.invite({ kind, name, role, clusters, who: "test" }, Date.now());
    const { publicKey, privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
    const key = publicKey.export({ type: "spki", format: "der" });
    const joined = await fleet.join({ secret: parseToken(token).secret, kind, name, publicKey: key }, Date.now());
    const files = this.certificateOf(name);
    mkdirSync(dirname(files.cert), { recursive: true, mode: 0o700 });
    writeFileSync(files.ca, joined.authority);
    writeFileSync(files.cert, joined.certificate);
    writeFileSync(files.key, privateKey.export({ type: "pkcs8", format: "pem" }).toString(), { mode: 0o600 });
    if (kind === "controller") writeFileSync(authorityKeyFile(this.stateOf(name)), joined.authorityKey);
    return files;
  }

  /** With the configuration that Muster installs, in this folder instead of the system's. */
  async startNats(by = "c1"): Promise<void> {
    const users = join(this.dir, "users.conf");
    const fleet = ownCertificates(undefined, this.stateOf(by))?.identity.fleet ?? "";
    if (!existsSync(users)) writeFileSync(users, natsUsers(new FleetIdentity(this.stateOf(by)).members.all, fleet));
    writeFileSync(join(this.dir, "nats.conf"), this.natsSettings(by));
    const log = openSync(join(this.dir, "nats.log"), "w");
    const words = [findNatsServer(), join(this.dir, "nats.conf"), this.dir];
    this.#nats = spawn(file("../../systemd/nats/run-nats-server"), words, { stdio: ["ignore", log, log] });
    closeSync(log);
    await vi.waitFor(() => expect(this.logOf("nats")).toContain("Server is ready"), PATIENTLY);
  }

  natsSettings(by = "c1"): string {
    const { ca, cert, key } = this.certificateOf(by);
    return readFileSync(file("../../systemd/nats/muster-nats.conf"), "utf8")
      .replaceAll("/var/lib/muster/identity/certificate.pem", cert)
      .replaceAll("/var/lib/muster/identity/certificate.key", key)
      .replaceAll("/var/lib/muster/identity/authority.pem", ca)
      .replace("../../var/lib/muster/nats-users.conf", "users.conf")
      .replace("/var/lib/muster/nats", join(this.dir, "jetstream"))
      .replace("/run/muster/nats/nats.pid", join(this.dir, "nats.pid"))
      .replace("0.0.0.0:4222", this.addressOf("nats"));
  }

  /** As its unit does. */
  async restartNatsIfKilled(): Promise<void> {
    if (this.#nats?.signalCode) await this.startNats();
  }

  async stopNats(): Promise<void> {
    if (!this.#nats || this.#nats.exitCode !== null || this.#nats.signalCode !== null) return;
    const gone = once(this.#nats, "exit");
    this.#nats.kill("SIGKILL");
    await gone;
  }

  /** Returns when it leads. */
  async startController(name = "c1", options: StartOptions = {}): Promise<void> {
    await this.#startController(name, options);
    await this.leads(name, options.leadsWithinMs);
  }

  async #startController(name: string, options: StartOptions): Promise<void> {
    const settings = {
      ...{ name, listen: this.addressOf(name), socket: join(this.dir, `${name}.sock`), state: this.stateOf(name) },
      http: { listen: this.addressOf(`${name}-http`) },
      nats: { servers: [`nats://${this.addressOf("nats")}`] },
      natsUsers: { file: join(this.dir, "users.conf"), pidFile: join(this.dir, "nats.pid") },
      clusters: join(this.dir, "clusters"),
      products: [join(this.dir, "products")],
      agents: { addresses: Object.fromEntries(this.#hosts.map((host) => [host, this.addressOf(host)])) },
    };
    await this.#start(name, "controller/main.ts", settings, options);
  }

  async leads(name = "c1", timeout = PATIENTLY.timeout): Promise<void> {
    const root = this.root(name);
    await vi.waitFor(
      async () => {
        const { epoch, degraded, clusters } = await root.call("GetStatus", { cluster: "" });
        expect({ leads: Number(epoch) > 0, degraded, clusters: clusters.length }).toEqual({
          ...{ leads: true, degraded: "", clusters: 1 },
        });
      },
      { ...PATIENTLY, timeout },
    );
  }

  async startAgent(host: string, options: StartOptions = {}): Promise<void> {
    const settings = {
      ...{ host, listen: this.addressOf(host), state: this.stateOf(host), runner: "detached" },
      nats: { servers: [`nats://${this.addressOf("nats")}`] },
      products: [join(this.dir, "products")],
    };
    await this.#start(host, "agent/main.ts", settings, options);
  }

  async #start(
    name: string,
    main: string,
    settings: object,
    { clockMs = 0, config: more }: StartOptions,
  ): Promise<void> {
    const config = join(this.dir, `${name}.yaml`);
    writeFileSync(config, JSON.stringify({ ...settings, tls: this.#issued.get(name), ...more }));
    const clock = clockMs === 0 ? [] : ["--import", `${new URL("shift-clock.ts", import.meta.url)}?ms=${clockMs}`];
    const argv = [...clock, neededProgram(main), "--config", config];
    const daemon = await startDaemon({ name, argv, dir: this.dir, logName: name, signal: this.#ending.signal });
    this.#daemons.set(name, daemon);
  }

  async stop(name: string): Promise<void> {
    await this.#daemons.get(name)?.kill();
    this.#daemons.delete(name);
  }

  /** What root can call on the controller's host. */
  root = (name = "c1"): FleetSession => this.#keep(openSession(`unix:${join(this.dir, `${name}.sock`)}`, undefined));
  /** Over TLS, with somebody's certificate. */
  as = (who: string, controller = "c1"): FleetSession =>
    this.#keep(openSession(this.addressOf(controller), this.certificateOf(who)));

  /** Over TLS, with a bearer token. */
  withToken = (token: string, controller = "c1"): FleetSession =>
    this.#keep(
      openSession(this.addressOf(controller), { token, authority: readFileSync(this.certificateOf("c1").ca, "utf8") }),
    );
  urlOf = (controller = "c1"): string => `https://${this.addressOf(`${controller}-http`)}`;

  /** Adds these keys to the cluster's file. */
  async changeCluster(keys: object): Promise<void> {
    const text = JSON.stringify({ ...JSON.parse(readFileSync(join(this.dir, "clusters/shop.yaml"), "utf8")), ...keys });
    await this.root().call("Apply", { file: "shop.yaml", text, who: "test" });
  }

  /** Starts a controller while another one leads. Returns once it knows the cluster. */
  async startStandby(name: string, options: StartOptions = {}): Promise<void> {
    await this.#startController(name, options);
    const root = this.root(name);
    await vi.waitFor(async () => expect((await root.call("ListClusters", {})).clusters).toHaveLength(1), PATIENTLY);
  }

  #keep(session: FleetSession): FleetSession {
    this.#sessions.push(session);
    return session;
  }

  /** Runs a procedure of the cluster to its end. */
  async run(session: FleetSession, verb: "start" | "stop"): Promise<void> {
    const options = { overrides: [], without: [], leader: "" };
    const request = { cluster: "shop", verb, options, pin: "", who: "test", reason: "test", ticket: "" };
    const started = await vi.waitFor(async () => {
      const { run, plan } = await session.call("StartRun", { ...request, onPause: "abort" });
      // A host that has just started may not have been checked yet.
      expect(run, JSON.stringify(plan?.refused.map(({ message }) => message))).not.toBeNull();
      return run;
    }, PATIENTLY);
    let last = started;
    const watched = { run: started?.id ?? "", who: "test", reason: "" };
    for await (const view of session.watch("WatchRun", watched, AbortSignal.timeout(PATIENTLY.timeout))) last = view;
    expect(last, last?.sentence).toMatchObject({ state: "done" });
    expect(this.#hosts.filter(this.isUp)).toEqual(verb === "stop" ? [] : this.#hosts);
  }

  async remove(): Promise<void> {
    for (const session of this.#sessions) session.close();
    this.#ending.abort(new Error("the test is over"));
    await Promise.all([...this.#daemons.keys()].map((name) => this.stop(name)));
    await this.stopNats();
    rmSync(this.dir, { recursive: true, force: true, maxRetries: 5 });
  }
}
