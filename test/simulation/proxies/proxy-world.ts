/**
 * HAProxy and PgBouncer in front of a modelled cluster, as measured on real ones. They answer the bundled definitions' commands and probes,
 * and record what their clients would suffer.
 */
import { seen } from "../../../agent/probes/probe-answer.ts";
import type { ProxyObstacle } from "../../../shared/definition/schema/proxy-schema.ts";
import type { Yield } from "../../../shared/state/observation.ts";
import type { SimClock } from "../kernel/clock.ts";
import type { AnyHosts } from "../products/any-product.ts";

export const PROXY_HOST = "proxy";
const CHECK_MS = 3_000;
const [RISE, FALL] = [2, 3];
const PAUSE_WITHIN_MS = 2_000;
/** An observation is good for 30 s, and so is the command that was decided by it. */
const DECIDED_WITHIN_MS = 65_000;
/** A probe's result and the command that follows from it may each take 5 s to arrive. */
const UNNOTICED_MS = 10_000;

interface Server {
  readonly backend: string;
  readonly name: string;
  /** HAProxy's counter: up from RISE on. */
  health: number;
  drained: boolean;
  excluded?: string;
  /** Its connections end at this time. */
  busyUntilMs: number;
  /** When a probe last showed that no client would miss it. */
  spareMs: number;
  /** When its node last lost power while it was up. */
  fellMs?: number;
}

const isUp = ({ health }: Server): boolean => health === RISE + FALL - 1;

export interface Mishap {
  /** `unseen`: a harm, but a recent probe showed the proxy ready for the command. The later ones are delays. */
  readonly kind: "harm" | "unseen" | "timer" | "misrouted" | "unpaused" | "just-fallen" | "early";
  readonly proxy: "lb" | "pool";
  readonly text: string;
}

export class ProxyWorld {
  onMishap: (mishap: Mishap) => void = () => undefined;
  onPause: () => void = () => undefined;
  /** What must not happen, however rough the storm. */
  readonly harms: string[] = [];
  /** What must not happen while Muster is undisturbed. */
  readonly delays: string[] = [];
  readonly servers: Server[];
  /** What the proxies say of their set-up. */
  obstacles: ProxyObstacle[] = [];
  /** The pooler's database leads to the balancer, unless a test names a node. */
  readonly database = { host: "127.0.0.1", cannotPause: "", isWritable: true };
  isPaused = false;
  pauses = 0;
  /** A transaction is open until then. */
  transactionUntilMs = 0;
  /** How long connections outlive a drain. */
  lingerMs = 0;
  #pausedMs = Number.NEGATIVE_INFINITY;
  #cancelTimer: (() => void) | null = null;
  readonly #clock: SimClock;
  readonly #cluster: AnyHosts;

  constructor(clock: SimClock, cluster: AnyHosts, nodes: readonly string[], backends: readonly string[]) {
    this.#clock = clock;
    this.#cluster = cluster;
    const begin = { drained: false, busyUntilMs: 0, spareMs: Number.NEGATIVE_INFINITY };
    this.servers = backends.flatMap((backend) =>
      nodes.map((name) => ({ backend, name, health: this.#passes(backend, name) ? RISE + FALL - 1 : 0, ...begin })),
    );
    const check = () => {
      for (const server of this.servers) {
        const next = server.health + (this.#passes(server.backend, server.name) ? 1 : -1);
        server.health =
          next >= RISE && next > server.health ? RISE + FALL - 1 : next < RISE && next < server.health ? 0 : next;
      }
      clock.after(CHECK_MS, check);
    };
    clock.after(CHECK_MS, check);
  }

  /** The new process knows no drain, shows none of the old connections, and takes every server for up until its first check. */
  reload(): void {
    for (const server of this.servers) Object.assign(server, { drained: false, busyUntilMs: 0, health: RISE });
  }

  /** Call this right before the node loses power. */
  noteFall(node: string): void {
    for (const server of this.servers)
      if (server.name === node && this.#cluster.isRunning(node)) server.fellMs = this.#clock.nowMs;
  }

  findLeader = (): string | undefined => this.servers.find(({ name }) => this.#passes("primary", name))?.name;

  listDrained = (): string[] =>
    this.servers.flatMap(({ backend, name, drained }) => (drained ? `${backend}/${name}` : []));

  async run(action: string, argv: readonly string[]): Promise<number> {
    await this.#clock.sleep(20);
    const [first = "", second = ""] = argv.slice(argv.lastIndexOf(action) + 1);
    const select = (ids: string) => this.servers.filter((one) => ids.split(",").includes(`${one.backend}/${one.name}`));
    if (action === "pause") return await this.#pause(Number(second) * 1000);
    if (action === "resume") this.#resume();
    if (action === "route" && first === "shop") {
      if (!this.database.isWritable) return 1;
      this.database.host = second;
      if (argv.at(-1) === "shop") this.#resumeTowards(second);
    }
    for (const server of select(first)) {
      if (action === "route") server.health = 0;
      if (action === "drain" && !server.drained) server.busyUntilMs = this.#clock.nowMs + this.lingerMs;
      if (action !== "route") server.drained = action === "drain";
      if (action === "undrain" && !this.#cluster.isRunning(server.name))
        this.#record(
          this.#hasJustFallen(server) ? "just-fallen" : "early",
          "lb",
          `${server.name} was put back while down`,
        );
    }
    for (const server of action === "route" ? select(second) : []) server.health = RISE + FALL - 1;
    return 0;
  }

  #resumeTowards(node: string): void {
    if (!this.#passes("primary", node)) this.#record("misrouted", "pool", `resumed while writes went to ${node}`);
    this.isPaused = false;
  }

  async probe(proxy: string, probe: string): Promise<Yield> {
    await this.#clock.sleep(20);
    const { nowMs } = this.#clock;
    if (probe === "setup") return seen({ obstacles: this.obstacles });
    if (proxy === "pool") {
      const { host, cannotPause } = this.database;
      const row = { name: "shop", host, port: 5000, pool_mode: null, paused: Number(this.isPaused) };
      return seen({
        servers: [
          { backend: "shop", name: host, address: `${host}:5000`, health: "up", paused: this.isPaused, cannotPause },
        ],
        // For the definition of d380e60.
        results: [[row], [{ key: "pool_mode", value: "transaction" }]],
      });
    }
    for (const server of this.servers) if (this.#isSpare(server)) server.spareMs = nowMs;
    const servers = this.servers.map((server) => {
      const { backend, name, drained, health, busyUntilMs, excluded = "" } = server;
      const state = { drained, excluded, health: isUp(server) ? "up" : health === 0 ? "down" : "changing" };
      return { backend, name, address: "", ...state, connections: Number(!drained || nowMs < busyUntilMs) };
    });
    return seen({ servers });
  }

  /** Call this when a command begins to take the node down. */
  judgeStop(node: string): void {
    const { nowMs } = this.#clock;
    const server = this.servers.find((one) => one.backend === "all" && one.name === node);
    if (!server || !this.#cluster.isRunning(node)) return;
    const wasSeenSpare = nowMs - server.spareMs <= DECIDED_WITHIN_MS;
    if (wasSeenSpare ? !this.#isSpare(server) : !server.drained)
      this.#record(wasSeenSpare ? "unseen" : "harm", "lb", `${node} was stopped without a drain`);
    if (server.drained && nowMs < server.busyUntilMs && this.lingerMs < 10_000)
      this.#record("early", "lb", `${node} was stopped with connections`);
  }

  /** Call this when a command begins to interrupt the leader. */
  judgeInterruption(node: string): void {
    if (this.isPaused) return;
    const kind = this.#clock.nowMs - this.#pausedMs > DECIDED_WITHIN_MS ? "harm" : "unpaused";
    this.#record(kind, "pool", `the leader ${node} was interrupted without a pause`);
  }

  async #pause(limitMs: number): Promise<number> {
    this.pauses += 1;
    this.isPaused = true;
    this.onPause();
    this.#cancelTimer?.();
    this.#cancelTimer = this.#clock.after(limitMs - 3_000, () => {
      this.isPaused = false;
      this.#record("timer", "pool", "only the timer ended a pause");
    });
    const leftMs = Math.max(0, this.transactionUntilMs - this.#clock.nowMs);
    const wasRouted = this.#leadsToLeader();
    await this.#clock.sleep(Math.min(leftMs, PAUSE_WITHIN_MS));
    if (leftMs <= PAUSE_WITHIN_MS) this.#pausedMs = this.#clock.nowMs;
    // A pause that has failed leaves clients where they were.
    else if (wasRouted) this.#resume();
    else this.#release();
    return Number(leftMs > PAUSE_WITHIN_MS);
  }

  #listRouted = (): Server[] => this.servers.filter(({ backend, health }) => backend === "primary" && health >= RISE);

  #leadsToLeader(): boolean {
    const [first, ...others] = this.#listRouted();
    return first !== undefined && others.length === 0 && this.#passes("primary", first.name);
  }

  #resume(): void {
    const routed = this.#listRouted().map(({ name }) => name);
    if (this.isPaused && !this.#leadsToLeader())
      this.#record("misrouted", "pool", `resumed while writes went to ${routed.join(", ") || "no server"}`);
    this.#release();
  }

  #release(): void {
    this.isPaused = false;
    this.#cancelTimer?.();
  }

  /** Whether no client would miss it, or none has another server to go to. */
  #isSpare(server: Server): boolean {
    const hasOther = this.servers.some(
      (one) => one !== server && one.backend === server.backend && isUp(one) && !one.drained,
    );
    return server.drained || server.health === 0 || !hasOther;
  }

  #record(kind: Mishap["kind"], proxy: Mishap["proxy"], text: string): void {
    if (kind !== "unseen") (kind === "harm" ? this.harms : this.delays).push(text);
    this.onMishap({ kind, proxy, text });
  }

  #hasJustFallen = ({ fellMs }: Server): boolean => fellMs !== undefined && this.#clock.nowMs - fellMs <= UNNOTICED_MS;

  #passes = (backend: string, node: string): boolean =>
    this.#cluster.isRunning(node) && (backend === "all" || this.#cluster.leads(node));
}
