/** What has happened to each node in a power cut that Muster cannot prevent. A cause ends when Muster has had its chance to make up for it. */
import type { RunEvent } from "../../../controller/cluster/run/model/run-events.ts";
import type { UpsEvent } from "../../../controller/store/ups-state.ts";
import type { ExcuseName } from "../excuses/catalogue.ts";
import type { Stage } from "../stage.ts";

/** What really happens on the hosts. */
export interface HostRecord {
  readonly stage: Stage;
  /** `kind`: start, stop, or any other action. `node` is null for a command of the host. */
  onCommand: (host: string, kind: string, node: string | null, action?: string) => void;
  /** Called when a boot starts a node. */
  onOwnStart: (node: string) => void;
  findClusterOf(node: string): string;
  /** Those that its copy has. */
  countWrites(node: string): number;
  /** Its commands succeed, and never take effect. */
  isStuck(node: string): boolean;
  nodesOn(host: string): string[];
  isUp(node: string): boolean;
  isStopped(node: string): boolean;
}

/** Three idle heartbeats: the simulated agents send no pulses. */
const NOTICED_MS = 90_000;

export class PowerCauses {
  /** Hosts whose BMC refuses every call. */
  unswitchable: ReadonlySet<string> = new Set();
  readonly #world: HostRecord;
  /** By node: when a crash of its host took it down. */
  readonly #fellMs = new Map<string, number>();
  /** By node: when a boot started it. */
  readonly #roseMs = new Map<string, number>();
  /** Nodes that lost power before any stop was decided. */
  readonly #unnoticed = new Set<string>();
  /** Nodes whose last start has failed, or met a fault of the product. */
  readonly #failed = new Map<string, ExcuseName>();
  /** The runs that start a cluster. */
  readonly #starts = new Set<string>();
  /** By cluster that this outage must start: the nodes that were down before it. */
  readonly #owed = new Map<string, readonly string[]>();

  constructor(world: HostRecord) {
    this.#world = world;
    world.stage.witness.onEvent.add((log, _n, event) => this.#takeRunEvent(log, event));
    world.stage.witness.onUpsEvent.add((event) => this.#takeUpsEvent(event));
  }

  /** Right before the host crashes. */
  noteCrash(host: string): void {
    const { nodesOn, isStopped, stage } = this.#world;
    for (const node of nodesOn(host)) if (!isStopped(node)) this.#fellMs.set(node, stage.clock.nowMs);
  }

  noteStartAtBoot(node: string): void {
    this.#roseMs.set(node, this.#world.stage.clock.nowMs);
  }

  noteUnnoticedCut(nodes: readonly string[] = this.#listNodes()): void {
    for (const node of nodes) this.#unnoticed.add(node);
  }

  noteStuck(node: string): void {
    if (!this.#world.isUp(node) && !this.#world.isStopped(node)) this.#failed.set(node, "start-command-failed");
  }

  noteCommand(action: string, node: string): void {
    if (action !== "start" && action !== "stop") return;
    for (const causes of [this.#fellMs, this.#roseMs, this.#unnoticed, this.#failed]) causes.delete(node);
    if (action === "start" && this.#world.isStuck(node)) this.#failed.set(node, "start-command-failed");
  }

  /** Why the node is down, and nobody owes it a start. */
  explainDown(node: string): ExcuseName | null {
    if (this.#unnoticed.has(node)) return "cut-before-decision";
    return this.#fellMs.has(node) ? "crashed-on-its-own" : null;
  }

  /** Why the node cannot be started, which also holds up those that follow it. */
  explainBlocked(node: string): ExcuseName | null {
    const { hosts, scene } = this.#world.stage;
    const host = scene.hosts[node] ?? "";
    if (hosts.get(host)?.isOff && this.unswitchable.has(host)) return "bmc-refuses";
    return this.#failed.get(node) ?? this.explainDown(node);
  }

  /** Whether only nodes that a boot has started run, and a stopped one has writes that they lack. */
  hasBootedOldCopy(cluster: string): boolean {
    const { isStopped, countWrites } = this.#world;
    const nodes = this.#listNodes().filter((node) => this.#world.findClusterOf(node) === cluster);
    const running = nodes.filter((node) => !isStopped(node));
    const newest = Math.max(...nodes.map(countWrites));
    return running.length > 0 && running.every((node) => this.#roseMs.has(node) && countWrites(node) < newest);
  }

  /** Why the node runs in spite of a stop that was ordered at this time. */
  explainRunning(node: string, orderedMs: number): ExcuseName | null {
    return (this.#roseMs.get(node) ?? Number.NEGATIVE_INFINITY) > orderedMs ? "booted-during-stop" : null;
  }

  #takeRunEvent(log: string, event: RunEvent): void {
    if (event.type === "run-created" && event.plan.verb === "start") this.#starts.add(log);
    if (event.type !== "command-ended") return;
    const [, , node = "", action] = event.id.split("/");
    const { ended } = event;
    const isHarmless = ["void", "refused"].includes(ended.outcome) || (ended.outcome === "exited" && ended.code === 0);
    if ((this.#starts.has(log) || /^(start|vouch|bootstrap|join)/.test(action ?? "")) && !isHarmless)
      this.#failed.set(node, "start-command-failed");
  }

  #takeUpsEvent(event: UpsEvent): void {
    if (event.type === "ups-outage-ended") this.#owed.clear();
    for (const { cluster, without, was } of event.type === "ups-stop-decided" ? event.clusters : [])
      if (was === "running") this.#owed.set(cluster, without);
    if (event.type !== "ups-start-decided") return;
    const { stage, isStopped } = this.#world;
    for (const node of this.#listNodes()) {
      if (this.#owed.get(this.#world.findClusterOf(node))?.includes(node) !== false) continue;
      if (stage.clock.nowMs - (this.#fellMs.get(node) ?? 0) > NOTICED_MS) this.#fellMs.delete(node);
      if (isStopped(node)) this.#failed.delete(node);
      this.#unnoticed.delete(node);
    }
  }

  #listNodes = (): string[] => Object.keys(this.#world.stage.scene.hosts);
}
