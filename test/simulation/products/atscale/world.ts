/**
 * A minimal AtScale cluster: the effects of the vendor's commands and the results of probes. Like controller/simulator/products/atscale/world, but
 * without texts and with shorter times: a minute of settling takes two seconds, so that a run needs fewer probes.
 */
import type { Yield } from "../../../../shared/state/observation.ts";
import { type AnyOptions, AnyWorld } from "../any-world.ts";
import type { AtscaleNodes } from "../atscale.ts";
import { rollCallOf, seen, unknown } from "../look-yields.ts";
import type { ProductWorld } from "../model.ts";
import { AtscaleDisks } from "./disks.ts";
import { startHarms, stopHarms } from "./harms.ts";
import type { AtscaleNode } from "./node.ts";
import { FIRST_TIMELINE, Postgres, type PostgresOptions } from "./postgres.ts";
import { portsOf, processesOf, RUNNING_FOR_MS, receiverOf, servicesOf } from "./shown.ts";

export interface AtscaleOptions extends AnyOptions, PostgresOptions {
  readonly nodes: AtscaleNodes;
  /** A node that somebody has already stopped. */
  readonly downFirst: string | null;
  readonly balancer: boolean;
}

export class AtscaleWorld extends AnyWorld<AtscaleNode> implements ProductWorld {
  readonly faults = [
    ...["stop-fails", "start-fails", "fatal-service", "slow-stop", "slow-start", "supervisor-denied", "store-down"],
    ...["leader-moves", "stop-lingers", "stop-hangs", "extra-process", "slow-looks"],
  ];
  readonly disks: AtscaleDisks = new AtscaleDisks(this);
  readonly #postgres: Postgres;

  constructor(options: AtscaleOptions) {
    super(options);
    const { balancer, downFirst, leader } = options;
    for (const [name, [role = "engine"]] of Object.entries(options.nodes)) {
      const up = options.up && name !== downFirst;
      this.nodes.set(name, {
        name,
        role,
        phase: up ? "up" : "down",
        life: 0,
        sinceMs: -RUNNING_FOR_MS,
        lingers: false,
        fatal: false,
        warm: up,
        postgres: up && role === "engine",
        timeline: FIRST_TIMELINE,
        crashed: false,
        faults: new Set(),
        asOfMs: name === leader ? -1000 : -2000,
        led: name === leader,
        balancer: balancer && role === "query-engine" ? (up ? "in" : "out") : null,
      });
    }
    this.#postgres = new Postgres(this, options);
  }

  async run(name: string, action: string): Promise<number> {
    const node = this.node(name);
    switch (action) {
      case "stop":
        return await this.#stop(node);
      case "start":
        return await this.#start(node);
      case "drain":
      case "undrain":
        if (action === "undrain" && !node.warm)
          this.blame(node, [["cold-undrain", `${name} put back while its /ping gives no OK`]]);
        await this.pass(200, 600);
        if (node.balancer !== null) node.balancer = action === "drain" ? "out" : "in";
        return 0;
      default:
        throw new TypeError(`AtScale has no action ${action}`);
    }
  }

  fault(name: string, fault: string, on: boolean): void {
    const { faults } = this.node(name);
    if (fault === "leader-moves") {
      if (on) this.#postgres.switchOver();
      return;
    }
    if (on) faults.add(fault);
    else faults.delete(fault);
    if (fault === "store-down") this.#postgres.elect();
    if (fault === "maintenance-mode" && !on) this.#postgres.endMaintenance();
  }

  killed(name: string): void {
    const node = this.node(name);
    if (node.phase === "down" && !node.lingers) return;
    this.disturb();
    this.#postgres.settleCopies();
    this.#turn(node, "down");
    const crashed = node.crashed || node.postgres;
    Object.assign(node, { lingers: false, fatal: false, warm: false, postgres: false, crashed });
    this.#postgres.went(node, "a power loss");
  }

  switchedOff = (): string[] =>
    this.all()
      .filter((one) => one.balancer === "out")
      .map((one) => one.name);

  summary(): string {
    const told = this.all().map(
      (one) =>
        `${one.name} ${one.phase}${one.fatal ? " FATAL" : ""}${one.lingers ? " lingering" : ""}${one.balancer ? ` ${one.balancer}` : ""}`,
    );
    return `${told.join(", ")}; ${this.#postgres.leader ?? "nobody"} leads`;
  }

  async probe(name: string, probe: string): Promise<Yield> {
    const node = this.node(name);
    await this.look(node);
    switch (probe) {
      case "services":
        return seen(servicesOf(node, this.clock.nowMs));
      case "processes":
        return seen({ visible: "all", processes: processesOf(node), others: [] });
      case "ports":
        return seen({ ports: portsOf(node) });
      case "ping":
        return seen(
          node.warm ? { status: 200, body: "OK", reachable: "yes" } : { status: null, body: "", reachable: "refused" },
        );
      case "postgres":
        return await this.#postgres.listing(node);
      case "controldata":
        return this.disks.readControlFile(node);
      case "receiver":
        return receiverOf(node, this.all());
      case "balancer":
        return seen({ state: node.balancer });
      case "config":
        return seen({ exists: true, sha256: "0".repeat(64) });
      case "owned":
        return seen({ strangers: [] });
      case "roll-call":
        return rollCallOf(this.definition, "atscale");
      default:
        return unknown(`AtScale has no probe ${probe}`);
    }
  }

  async #stop(node: AtscaleNode): Promise<number> {
    this.blame(node, stopHarms(this.nodes, node, this.#postgres.leader, this.#postgres.inMaintenance()));
    if (node.faults.has("stop-fails")) {
      await this.pass(100, 500);
      return 1;
    }
    if (node.phase === "down") return 0;
    const life = this.#turn(node, "stopping");
    node.warm = false;
    await (node.faults.has("slow-stop") ? this.pass(40_000, 120_000) : this.pass(500, 3_000));
    while (node.life === life && node.faults.has("stop-hangs")) await this.pass(1_000, 1_001);
    if (node.life !== life) return 137;
    this.#postgres.settleCopies();
    this.#turn(node, "down");
    Object.assign(node, { fatal: false, lingers: true });
    this.later(node, node.faults.has("stop-lingers") ? 20_000 : this.dice.below(800), () => {
      const stays = node.postgres && this.#postgres.inMaintenance();
      if (!stays) Object.assign(node, { lingers: false, postgres: false });
    });
    this.#postgres.went(node, "a stop");
    return 0;
  }

  async #start(node: AtscaleNode): Promise<number> {
    this.blame(node, startHarms(this.nodes, node));
    if (this.disks.onStart(node.role === "engine") === "fail" || node.faults.has("start-fails")) {
      await this.pass(100, 500);
      return 1;
    }
    const mends = node.phase === "up" && node.fatal && !node.faults.has("fatal-service");
    if (node.phase !== "down" && !mends) return 0;
    node.fatal = false;
    this.disks.startFrom(node);
    if (this.disks.isDamaged) this.#postgres.allowFailover();
    const life = this.#turn(node, "starting");
    Object.assign(node, { lingers: false, postgres: false });
    const takesMs = node.faults.has("slow-start") ? 60_000 : this.dice.between(700, 2_500);
    this.later(node, takesMs, () => this.#runs(node));
    await this.pass(300, 600);
    return node.life === life ? 0 : 137;
  }

  #runs(node: AtscaleNode): void {
    node.phase = "up";
    node.sinceMs = this.clock.nowMs;
    if (node.faults.has("fatal-service")) {
      node.fatal = true;
      return;
    }
    this.later(node, this.dice.between(200, 1_500), () => {
      node.warm = true;
      this.#postgres.start(node);
    });
  }

  #turn(node: AtscaleNode, phase: AtscaleNode["phase"]): number {
    node.phase = phase;
    node.life += 1;
    node.sinceMs = this.clock.nowMs;
    return node.life;
  }
}
