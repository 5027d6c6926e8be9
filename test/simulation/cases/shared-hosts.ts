/** Hosts that carry nodes of several clusters, each on the generic model, and that can be patched and rebooted. */

import type { Definition } from "../../../shared/definition/schema.ts";
import type { Yield } from "../../../shared/state/observation.ts";
import { SimPackages } from "../hosts/packages.ts";
import type { HostRecord } from "../judge/power-causes.ts";
import type { Dice } from "../kernel/dice.ts";
import { type AnyHosts, buildGenericScene, modelDefinition } from "../products/any-product.ts";
import { type Boot, loadBundled, type ProductWorld, writeCluster } from "../products/model.ts";
import { Stage, type StageOptions } from "../stage.ts";

export interface SharedCluster {
  readonly name: string;
  readonly product: string;
  /** Its node on h1 is NAME-h1. */
  readonly hosts: readonly string[];
  readonly needs?: readonly string[];
  readonly windows?: object;
  /** Default: the generic model of its product. */
  readonly definition?: Definition;
}

export function writeSharedCluster({ name, product, hosts, needs = [], windows }: SharedCluster): string {
  const nodes = Object.fromEntries(hosts.map((host) => [`${name}-${host}`, { roles: ["member"], host }]));
  return `${writeCluster(name, product, nodes)}needs: [${needs}]\n${windows ? `windows: ${JSON.stringify(windows)}\n` : ""}`;
}

const SPEED = 6;
const SHUTDOWN_MS = 4_000;
const BOOT_MS = 8_000;
const definitions = new Map<string, Definition>();

export class SharedHosts implements ProductWorld, HostRecord {
  readonly stage: Stage;
  readonly harms = [];
  readonly faults = ["slow-probes", "probes-denied", "commands-fail", "commands-return-late", "takes-over"];
  patchMs = 20_000;
  /** Hosts on which services start at boot, on which a package starts them, and whose next patch fails. */
  readonly startsAtBoot = new Set<string>();
  readonly startsAtPatch = new Set<string>();
  readonly failsOnce = new Set<string>();
  readonly hangsAtShutdown = new Set<string>();
  readonly patched: string[] = [];
  readonly needsReboot = new Set<string>();
  readonly packages = new SimPackages();
  readonly tellsOfUpdates = new Set<string>();
  /** Hosts without updates, and those whose next has-updates fails. */
  readonly current = new Set<string>();
  readonly lacksMirrorOnce = new Set<string>();
  /** Called before a command changes anything. */
  onCommand: (host: string, action: string, node: string | null) => void = () => undefined;
  /** Called when a boot, a package or a person starts a node. */
  onOwnStart: (node: string) => void = () => undefined;
  readonly #stuck = new Set<string>();
  readonly #worlds = new Map<string, AnyHosts>();

  constructor(clusters: readonly SharedCluster[], options: Omit<StageOptions, "model" | "scene">) {
    const parts = clusters.map((cluster) => {
      const model = definitions.get(cluster.product) ?? modelDefinition(loadBundled(cluster.product)).definition;
      definitions.set(cluster.product, model);
      const { definition = model } = cluster;
      return {
        definition,
        scene: buildGenericScene(definition, writeSharedCluster(cluster), options.dice, "roll", SPEED),
      };
    });
    const [first] = parts;
    if (!first) throw new TypeError("no cluster");
    const scene = {
      ...first.scene,
      hosts: Object.assign({}, ...parts.map((part) => part.scene.hosts)),
      world: (clock: Stage["clock"], dice: Dice) => {
        for (const part of parts) {
          const world = part.scene.world(clock, dice.fork()) as AnyHosts;
          for (const node of Object.keys(part.scene.hosts)) this.#worlds.set(node, world);
        }
        return this;
      },
    };
    const model = { name: first.definition.product, definition: first.definition, draw: () => scene, measured: scene };
    const otherProducts = [...new Set(parts.map((part) => part.definition))].slice(1);
    this.stage = new Stage({ ...options, model, scene, otherProducts, snapshotEvery: 50 });
  }

  /** Steps every wall clock, so that the first controller's shows this time. Days pass at no cost. */
  setWall(wallMs: number): void {
    const stepMs = wallMs - this.wallMs;
    for (const one of [...this.stage.controllers, ...this.stage.hosts.values()]) one.wallOffsetMs += stepMs;
    this.stage.say(`it is ${new Date(wallMs).toISOString()}`);
  }

  get wallMs(): number {
    return this.stage.clock.nowMs + (this.stage.controllers[0]?.wallOffsetMs ?? 0);
  }

  findClusterOf = (node: string): string => node.split("-")[0] ?? "";
  nodesOn = (host: string): string[] => [...this.#worlds.keys()].filter((node) => this.#hostOf(node) === host);
  isUp = (node: string): boolean => this.#worldOf(node).shows(node, "up");
  isStopped = (node: string): boolean => this.#worldOf(node).shows(node, "stopped");
  probe = (node: string, probe: string): Promise<Yield> => this.#worldOf(node).probe(node, probe);
  isStuck = (node: string): boolean => this.#stuck.has(node);
  countWrites = (node: string): number => this.#worldOf(node).world.hosts[node]?.writes ?? 0;
  killed = (node: string): void => this.#worldOf(node).killed(node);

  setFault(node: string, name: string, on: boolean): void {
    if (name === "never-reaches") this.#stuck[on ? "add" : "delete"](node);
    this.#worldOf(node).setFault(node, name, on);
  }

  clearFaults(): void {
    this.#stuck.clear();
    for (const world of this.#worlds.values()) world.clearFaults();
  }

  revived(node: string, boot?: Boot): void {
    this.#worldOf(node).revived(node);
    this.needsReboot.delete(this.#hostOf(node));
    if (this.startsAtBoot.has(this.#hostOf(node)) && !boot?.isHeld(node)) this.startByHand(node);
  }

  startByHand(node: string): void {
    if (!this.isStopped(node)) return;
    this.onOwnStart(node);
    void this.#worldOf(node).run(node, "start");
  }

  stopByHand(node: string): void {
    if (!this.isStopped(node)) void this.#worldOf(node).run(node, "stop");
  }

  run(node: string, action: string): Promise<number> {
    this.onCommand(this.#hostOf(node), action, node);
    return this.#worldOf(node).run(node, action);
  }

  async runOnHost(name: string, action: string): Promise<number> {
    const { clock, hosts } = this.stage;
    const host = hosts.get(name);
    const boots = host?.boots;
    this.onCommand(name, action, null);
    if (action === "reboot-needed") return this.needsReboot.has(name) ? 0 : 1;
    if (action === "has-updates") return this.lacksMirrorOnce.delete(name) ? 2 : Number(this.current.has(name));
    if (action === "power-off") {
      if (!this.hangsAtShutdown.has(name)) clock.after(SHUTDOWN_MS, () => host?.boots === boots && host?.switchOff());
      return 0;
    }
    if (action === "reboot") {
      clock.after(500, () => host?.losePower(BOOT_MS));
      return 0;
    }
    await clock.sleep(this.patchMs);
    if (!host?.powered || host.boots !== boots || this.failsOnce.delete(name)) return 100;
    this.patched.push(name);
    this.needsReboot.add(name);
    if (this.startsAtPatch.has(name)) for (const node of this.nodesOn(name)) this.startByHand(node);
    return 0;
  }

  #hostOf = (node: string): string => this.stage.scene.hosts[node] ?? "";
  #worldOf = (node: string): AnyHosts => this.#worlds.get(node) as AnyHosts;
}
