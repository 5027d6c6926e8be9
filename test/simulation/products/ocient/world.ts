/**
 * A minimal Ocient system: the effects of systemctl on rolehostd and LAT, and when each node becomes ready. Like
 * controller/simulator/products/ocient/world, but without texts and with shorter times.
 */
import type { Yield } from "../../../../shared/state/observation.ts";
import { type AnyOptions, AnyWorld } from "../any-world.ts";
import { rollCallOf, seen, unknown } from "../look-yields.ts";
import type { ProductWorld } from "../model.ts";
import { isAlive, startLatHarms, statementHarms } from "./harms.ts";
import type { OcientNode, OcientRole } from "./node.ts";
import { Queries } from "./queries.ts";
import { Rolehostd } from "./rolehostd.ts";
import { latOf, latProcessesOf, logOf, queriesOf, RUNNING_FOR_MS, rolehostdOf, segmentsOf, unitOf } from "./shown.ts";

export interface OcientOptions extends AnyOptions {
  readonly nodes: Readonly<Record<string, readonly OcientRole[]>>;
  readonly up: boolean;
  /** The unit has Restart=on-failure. */
  readonly restarts: boolean;
  readonly queries: boolean;
  readonly parityWidth: number;
}

const FIRST_PID = 500;

export class OcientWorld extends AnyWorld<OcientNode> implements ProductWorld {
  readonly faults = [
    ...["never-ready", "slow-ready", "start-fails", "slow-lat", "lat-fails", "quiesce-hangs", "process-lingers"],
    ...["systemctl-denied", "slow-looks", "dies", "started-by-hand", "rebuild", "port-shut"],
  ];
  readonly #restarts: boolean;
  readonly #queries: Queries;
  readonly #rolehostd: Rolehostd;

  constructor(options: OcientOptions) {
    super(options);
    const { up, restarts } = options;
    this.#restarts = restarts;
    let pid = FIRST_PID;
    for (const [name, roles] of Object.entries(options.nodes)) {
      pid += 1;
      this.nodes.set(name, {
        name,
        roles,
        unit: up ? "active" : "inactive",
        pid: up ? pid : 0,
        life: 0,
        result: "success",
        sinceMs: -RUNNING_FOR_MS,
        startedMs: -RUNNING_FOR_MS,
        ready: up,
        logBytes: 4_000,
        readyAt: 3_000,
        lat: roles.includes("loader") ? (up ? "active" : "inactive") : null,
        dead: false,
        faults: new Set(),
      });
    }
    this.#queries = new Queries(this, options.parityWidth);
    this.#rolehostd = new Rolehostd(this, this.#queries, restarts, pid);
    if (options.queries) this.#queries.begin(up);
  }

  async run(name: string, action: string, argv: readonly string[] = []): Promise<number> {
    const node = this.node(name);
    if (node.dead) return 137;
    switch (action) {
      case "start-rolehostd":
        return await this.#rolehostd.start(node);
      case "clear-failed":
        await this.pass(20, 60);
        if (node.unit === "failed") node.unit = "inactive";
        return 0;
      case "forbid-restart":
      case "quiesce":
        return await this.#rolehostd.quiesce(node);
      case "kill-rolehostd":
        return await this.#rolehostd.kill(node);
      case "start-lat":
        return await this.#startLat(node);
      case "stop-lat":
      case "rest-lat":
        return await this.#stopLat(node);
      case "cancel-unquoted":
      case "kill-unquoted":
        await this.pass(50, 300);
        return 65; // a syntax error since version 25
      case "cancel-query":
      case "kill-query":
        return await this.#end(node, action.slice(0, action.indexOf("-")), argv.join(" "));
      default:
        throw new TypeError(`the simulation's Ocient has no action ${action}`);
    }
  }

  async probe(name: string, probe: string): Promise<Yield> {
    const node = this.node(name);
    await this.look(node);
    switch (probe) {
      case "rolehostd":
        return systemctl(node, rolehostdOf(node));
      case "lat":
        return systemctl(node, latOf(node));
      case "lat-processes":
        return seen(latProcessesOf(node));
      case "unit":
        return systemctl(node, unitOf(node, this.#restarts));
      case "log":
        return seen(logOf(node));
      case "age":
        return seen({ number: isAlive(node) ? Math.floor((this.clock.nowMs - node.startedMs) / 1_000) : null });
      case "port":
        return seen({ ports: [{ port: 4050, state: listens(node) ? "open" : "closed" }] });
      case "queries":
        return await this.#queries.sql(node, () => queriesOf(this.#queries.running, this.clock.nowMs));
      case "segments":
        return await this.#queries.sql(node, () => segmentsOf(this.all()));
      case "roll-call":
        return rollCallOf(this.definition, "root");
      default:
        return unknown(`Ocient has no probe ${probe}`);
    }
  }

  fault(name: string, fault: string, on: boolean): void {
    const node = this.node(name);
    if (node.faults.has(fault) === on) return;
    if (on) node.faults.add(fault);
    else node.faults.delete(fault);
    if (!on) return;
    this.disturb();
    if (fault === "dies" && isAlive(node)) this.#rolehostd.died(node, "exit-code");
    if (fault === "started-by-hand" && !node.dead && ["inactive", "failed"].includes(node.unit))
      this.#rolehostd.runs(node);
  }

  killed(name: string): void {
    const node = this.node(name);
    this.disturb();
    this.#rolehostd.turn(node, "inactive");
    Object.assign(node, { pid: 0, ready: false, result: "success", dead: true });
    if (node.lat !== null) node.lat = "inactive";
  }

  revived(name: string): void {
    this.node(name).dead = false;
  }

  switchedOff = (): readonly string[] => [];

  summary(): string {
    const told = this.all().map(
      (one) => `${one.name} ${one.unit}${one.ready ? "" : " unready"}${one.lat ? ` lat ${one.lat}` : ""}`,
    );
    return `${told.join(", ")}; ${this.#queries.running.length} queries`;
  }

  async #startLat(node: OcientNode): Promise<number> {
    this.blame(node, startLatHarms(this.#queries.around(), node));
    await (node.faults.has("slow-lat") ? this.pass(20_000, 40_000) : this.pass(200, 800));
    if (node.faults.has("lat-fails")) return 1;
    if (node.dead) return 137;
    node.lat = "active";
    return 0;
  }

  async #stopLat(node: OcientNode): Promise<number> {
    if (node.lat === "deactivating") this.blame(node, [["repeated", `stop of the LAT of ${node.name}, which stops`]]);
    if (node.lat !== "active") return 0;
    node.lat = "deactivating";
    await (node.faults.has("slow-lat") ? this.pass(20_000, 40_000) : this.pass(200, 800));
    if (node.dead) return 137;
    node.lat = "inactive";
    return 0;
  }

  /** CANCEL is a request that is often ignored; KILL ends the query. */
  async #end(node: OcientNode, verb: string, argv: string): Promise<number> {
    const id = /'([^']+)'/.exec(argv)?.[1] ?? "";
    this.blame(node, statementHarms(this.#queries.around(), node, verb, id));
    await this.pass(50, 300);
    if (!listens(node)) return 1;
    if (verb === "kill" || this.dice.chance(0.5)) this.#queries.end(id);
    return 0;
  }
}

const listens = (node: OcientNode): boolean =>
  node.ready && node.roles.includes("sql") && !node.faults.has("port-shut");

const systemctl = (node: OcientNode, value: object): Yield =>
  node.faults.has("systemctl-denied") ? unknown("systemctl: Failed to connect to bus") : seen(value);
