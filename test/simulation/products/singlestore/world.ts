/**
 * A minimal SingleStore cluster: the effects of memsqlctl, the recovery of leaves, and the results of probes. Like
 * controller/simulator/products/singlestore/world, but without texts and with shorter times: the attach delay is two seconds.
 */
import { dirname } from "node:path";
import type { Yield } from "../../../../shared/state/observation.ts";
import { type AnyOptions, AnyWorld } from "../any-world.ts";
import { rollCallOf, seen, unknown } from "../look-yields.ts";
import type { ProductWorld } from "../model.ts";
import { startHarms, stopHarms } from "./harms.ts";
import { DATABASES, Master } from "./master.ts";
import type { SingleStoreNode, SingleStoreRole } from "./node.ts";
import { configOf, databaseOf, idOf, listed, processesOf, recoveryOf } from "./shown.ts";

export interface SingleStoreOptions extends AnyOptions {
  /** Node to role and host. */
  readonly nodes: Readonly<Record<string, { readonly role: SingleStoreRole; readonly host: string }>>;
  readonly redundancy: 1 | 2;
  readonly up: boolean;
  /** Hosts start their nodes at boot. */
  readonly autostart: boolean;
}

/** memsqld ends at most this long after its tool has reported it stopped: long enough to detect code that trusts the tool. */
const LINGERS_MS = 3_000;
const HANGS_MS = 1_500;

export class SingleStoreWorld extends AnyWorld<SingleStoreNode> implements ProductWorld {
  readonly faults = [
    ...["start-fails", "stop-fails", "slow-start", "slow-recovery", "recovery-failed", "crash-loops", "stop-lingers"],
    ...["stop-hangs", "tool-denied", "sql-denied", "slow-looks", "dies", "no-connections"],
  ];
  readonly #options: SingleStoreOptions;
  /** By host: whether its unit is enabled. */
  readonly #autostart = new Map<string, boolean>();
  readonly #master: Master;
  #pids = 20_000;

  constructor(options: SingleStoreOptions) {
    super(options);
    this.#options = options;
    this.#master = new Master(this, options.redundancy);
    const { up, autostart } = options;
    for (const [i, [name, { role, host }]] of Object.entries(options.nodes).entries()) {
      this.#autostart.set(host, autostart);
      this.#pids += 10;
      this.nodes.set(name, {
        name,
        role,
        host,
        id: idOf(name),
        port: 3306 + i,
        phase: up ? "up" : "off",
        connectable: up,
        life: 0,
        data: up ? "online" : "away",
        pid: up ? this.#pids : 0,
        dead: false,
        faults: new Set(),
      });
    }
  }

  async run(name: string, action: string): Promise<number> {
    const node = this.node(name);
    if (node.dead) return 137;
    switch (action) {
      case "start-node":
        return await this.#start(node);
      case "stop-node":
        return await this.#stop(node);
      case "snapshot":
      case "sync-replicas":
        await this.pass(300, 1_000);
        return node.connectable && !node.dead ? 0 : 1;
      case "hold-autostart":
      case "restore-autostart":
        await this.pass(50, 200);
        this.#autostart.set(node.host, action === "restore-autostart");
        return 0;
      default:
        throw new TypeError(`the simulation's SingleStore has no action ${action}`);
    }
  }

  async probe(name: string, probe: string): Promise<Yield> {
    const node = this.node(name);
    await this.look(node);
    switch (probe) {
      case "nodes":
        if (node.faults.has("tool-denied")) return unknown("memsqlctl: permission denied");
        return seen({ nodes: this.#onHost(node).map(listed) });
      case "processes":
        return seen({ visible: "all", processes: this.#processes(node), others: [] });
      case "config":
        if (node.faults.has("tool-denied")) return unknown("memsqlctl: permission denied");
        return seen({ path: configOf(node), folder: dirname(configOf(node)) });
      case "databases":
        return await this.#sql(node, () => ({ databases: DATABASES.map((one) => databaseOf(node, one)) }));
      case "recovery":
        return await this.#sql(node, () => ({ lmv: [], databases: DATABASES.map((one) => recoveryOf(node, one)) }));
      case "log":
        return seen({ exists: true, file: "1:1", size: 100, lastAt: null, line: null, searchedFrom: 0 });
      case "cluster":
        return await this.#sql(node, () => this.#master.cluster());
      case "numbers":
        return seen({ numbers: this.#onHost(node).map(({ id, port }) => ({ number: String(port), id, port })) });
      case "placement":
        return await this.#sql(node, () => ({ status: this.#master.placement() }));
      case "needs":
        return await this.#sql(node, () => ({
          consensus: [{ value: "OFF" }],
          redundancy: [{ value: String(this.#options.redundancy) }],
          databases: this.#master.databases(),
          restore: [],
          rebalance: [],
        }));
      case "unit":
        return seen({ LoadState: "loaded", UnitFileState: this.#autostart.get(node.host) ? "enabled" : "disabled" });
      case "roll-call":
        return rollCallOf(this.definition, "memsql");
      default:
        return unknown(`SingleStore has no probe ${probe}`);
    }
  }

  fault(name: string, fault: string, on: boolean): void {
    const node = this.node(name);
    if (node.faults.has(fault) === on) return;
    if (on) node.faults.add(fault);
    else node.faults.delete(fault);
    // Somebody repairs it, and its recovery starts over.
    if (!on && fault === "recovery-failed" && node.data === "failed") this.#recovers(node);
    if (!on) return;
    // A lingering process changes nothing by itself: whoever continues before it has ended is responsible.
    if (fault !== "stop-lingers") this.disturb();
    if ((fault === "dies" || fault === "crash-loops") && node.pid > 0) this.#crashes(node);
  }

  killed(name: string): void {
    const node = this.node(name);
    this.disturb();
    this.#turn(node, "off");
    Object.assign(node, { pid: 0, connectable: false, data: "away", dead: true });
    this.#master.leafWent(node);
  }

  revived(name: string): void {
    const node = this.node(name);
    node.dead = false;
    this.disturb();
    if (this.#autostart.get(node.host)) this.#begin(node);
  }

  switchedOff(): readonly string[] {
    if (!this.#options.autostart) return [];
    return this.all()
      .filter(({ host }) => !this.#autostart.get(host))
      .map(({ name }) => name);
  }

  summary = (): string =>
    this.all()
      .map((one) => `${one.name} ${one.phase} ${one.data}${one.dead ? " DEAD" : ""}`)
      .join(", ");

  async #start(node: SingleStoreNode): Promise<number> {
    this.blame(node, startHarms(this.all(), node));
    await this.pass(200, 500);
    if (node.faults.has("start-fails") || node.phase === "stopping" || node.phase === "lingering") return 1;
    if (node.dead) return 137;
    if (node.phase === "off") this.#begin(node);
    return 0;
  }

  #begin(node: SingleStoreNode): void {
    this.#turn(node, "starting");
    this.#pids += 10;
    Object.assign(node, { pid: this.#pids, connectable: false, data: "away" });
    const takesMs = node.faults.has("slow-start") ? 40_000 : this.dice.between(400, 1_500);
    this.later(node, takesMs, () => {
      node.phase = "up";
      node.connectable = true;
      if (node.role === "leaf") this.#recovers(node);
      else if (node.role === "master") this.#master.isUp();
      else node.data = this.#master.node().data === "online" ? "online" : "recovering";
    });
  }

  #recovers(node: SingleStoreNode): void {
    node.data = "recovering";
    const takesMs = node.faults.has("slow-recovery") ? 60_000 : this.dice.between(500, 4_000);
    this.later(node, takesMs, () => {
      node.data = node.faults.has("recovery-failed") ? "failed" : "recovered";
      if (node.data === "recovered") this.#master.attachesSoon();
    });
  }

  async #stop(node: SingleStoreNode): Promise<number> {
    this.blame(node, stopHarms(this.all(), node));
    if (node.faults.has("stop-fails")) {
      await this.pass(100, 500);
      return 1;
    }
    if (["off", "stopping", "lingering"].includes(node.phase)) return 0;
    const life = this.#turn(node, "stopping");
    node.connectable = false;
    node.data = "away";
    if (node.role === "master") this.#master.went();
    await this.pass(300, 1_500);
    while (node.life === life && node.faults.has("stop-hangs")) await this.pass(1_000, 1_001);
    if (node.life !== life) return 137;
    this.#master.leafWent(node);
    this.#turn(node, "lingering");
    const lingersMs = node.faults.has("stop-lingers") ? 20_000 : this.dice.below(LINGERS_MS);
    this.later(node, lingersMs, () => {
      this.#turn(node, "off");
      node.pid = 0;
    });
    return 0;
  }

  /** memsqld ends, and memsqld_safe restarts it. */
  #crashes(node: SingleStoreNode): void {
    this.#turn(node, "starting");
    Object.assign(node, { connectable: false, data: "away" });
    this.#master.leafWent(node);
    if (node.role === "master") this.#master.went();
    this.#begin(node);
    this.later(node, 6_000, () => {
      if (!node.faults.has("crash-loops")) return;
      this.disturb();
      this.#crashes(node);
    });
  }

  async #sql(node: SingleStoreNode, value: () => unknown): Promise<Yield> {
    if (node.faults.has("tool-denied")) return unknown("cannot be told from nodes: memsqlctl: permission denied");
    if (!node.connectable || node.faults.has("no-connections"))
      return unknown("not asked in the state that nodes shows");
    if (node.faults.has("sql-denied")) {
      await this.clock.sleep(HANGS_MS);
      return unknown("did not answer within 15000 ms");
    }
    return seen(value());
  }

  #processes(node: SingleStoreNode) {
    const probe = this.definition.probes.processes;
    const options = probe && "processes" in probe ? probe.processes.arguments : {};
    return this.#onHost(node).flatMap((one) => processesOf(one, options));
  }

  #onHost = ({ host }: SingleStoreNode) => this.all().filter((one) => one.host === host);

  #turn(node: SingleStoreNode, phase: SingleStoreNode["phase"]): number {
    node.phase = phase;
    node.life += 1;
    return node.life;
  }
}
