/** What the simulation needs from a product: its definition, clusters to try, and hosts that run its commands and probes. */

import { join } from "node:path";
import type { RollCallValue } from "../../../agent/probes/kinds/roll-call.ts";
import type { Cluster } from "../../../shared/cluster/cluster.ts";
import { readCluster } from "../../../shared/cluster/load-cluster.ts";
import { BUNDLED_PRODUCTS } from "../../../shared/config/parts.ts";
import { loadDefinition } from "../../../shared/definition/load-definition.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { expandWords } from "../../../shared/definition/template.ts";
import { type ErrorsValue, pickErrors } from "../../../shared/parsers/error-lines.ts";
import type { Yield } from "../../../shared/state/observation.ts";
import type { RunningServer } from "../../../shared/wire/generated/muster/agent/v1/RunningServer.ts";
import type { SimPackages } from "../hosts/packages.ts";
import type { Witness } from "../judge/witness.ts";
import type { SimClock } from "../kernel/clock.ts";
import type { Dice } from "../kernel/dice.ts";

export interface ProductModel {
  readonly name: string;
  readonly definition: Definition;
  draw(dice: Dice): ProductScene;
  /** Always the same cluster: for measuring speed, and for the run that tests every crash point. */
  readonly measured: ProductScene;
}

export interface ProductScene {
  readonly cluster: string;
  readonly declared: Cluster;
  /** The cluster file. */
  readonly text: string;

  /** Node to host. */
  readonly hosts: Readonly<Record<string, string>>;
  /** By node, where the clusters have different products. */
  readonly definitionOf?: Readonly<Record<string, Definition>>;
  /** Hosts with an agent and no node. */
  readonly otherHosts?: readonly string[];
  /** The model is no faster than the product. */
  readonly isRealTime?: boolean;
  readonly verb: string;
  readonly leader: string | null;
  world(clock: SimClock, dice: Dice): ProductWorld;
}

export interface Harm {
  readonly atMs: number;
  readonly harm: string;
  readonly node: string;
  readonly message: string;
  /** Other nodes that it is about, if the message does not name them. */
  readonly involves?: readonly string[];
}

/** The data volumes of a product whose nodes follow the copy that starts first. */
export interface DataDisks {
  /** Replaces, unmounts or rolls back one volume or more. Only once, and only while no copy is in use. */
  damage(withSnapshots?: boolean): readonly { readonly node: string; readonly fault: string }[];
  mountVolumes(): void;
  removeForeignData(): void;
  /** Called when a node's start command begins. May make it fail. */
  onStart: (holdsCopy: boolean) => "fail" | undefined;
}

/** What the host itself knows of its boot. */
export interface Boot {
  /** Whether a drop-in keeps the node's units from starting. */
  isHeld(node: string): boolean;
  /** Muster has rebooted the host. */
  readonly isOrdered: boolean;
}

/** Hosts that a test scripts need none of the optional members. */
export interface ProductWorld {
  readonly disks?: DataDisks;
  /**
   * Runs a vendor's command; resolves with its exit code when its process ends. `argv`: the complete command line that the host received.
   */
  run(node: string, action: string, argv: readonly string[]): Promise<number>;
  /** The hosts that have a command `has-updates`. */
  readonly tellsOfUpdates?: ReadonlySet<string>;
  readonly packages?: SimPackages;
  /** What a search of that host's processes finds. Left out: nothing. */
  findServers?(host: string): RunningServer[];
  /** Runs has-updates, patch, reboot-needed or reboot. */
  runOnHost?(host: string, action: string): Promise<number>;
  /** Runs one probe; a hanging one ends at its own limit. */
  probe(node: string, probe: string): Promise<Yield>;
  /** Set by the stage. */
  witness?: Witness;
  /** Those that the storm does not excuse. */
  readonly harms: readonly Harm[];
  /** Faults that a storm may inject into a node, besides those of its host. */
  readonly faults?: readonly string[];
  setFault?(node: string, name: string, on: boolean): void;
  /** When somebody else last moved the lead. */
  readonly leadMovedMs?: number;
  hasStormFault?(node: string, name: string): boolean;
  /** Ends all faults that `setFault` began. */
  clearFaults?(): void;
  /** A run with this verb begins, and leaves these nodes out. */
  beginRun?(verb: string, without?: readonly string[]): void;
  /** Whether the node's server runs, by the model's own state. */
  isRunning?(node: string): boolean;
  /** How often a fault has started its stopped server, as a boot would. */
  countOwnStarts?(node: string): number;
  /** The nodes that are up take a write, which the others miss. */
  takeWrite?(): void;
  /** All processes of the node are gone, as after a power loss or reboot. */
  killed?(node: string): void;
  /** Its host is back, without any of them. */
  revived?(node: string, boot?: Boot): void;
  /** The node's units are held during the reboot that its model is about to get. */
  holdNextBoot?(node: string): void;
  /** Nodes on which something is switched off. */
  switchedOff?(): readonly string[];
  /** State of each node, for the trace. */
  summary?(): string;
}

/** Throws InputError for an invalid cluster file. */
export function buildScene(
  definition: Definition,
  {
    text,
    verb,
    leader = null,
    isRealTime = false,
  }: Pick<ProductScene, "text" | "verb" | "isRealTime"> & { readonly leader?: string | null },
  build: (site: Site) => ProductWorld,
): ProductScene {
  const { cluster } = readCluster("cluster.yaml", text, new Map([[definition.product, definition]]));
  const hosts = Object.fromEntries(cluster.nodes.map(({ name, host }) => [name, host]));
  const world: ProductScene["world"] = (clock, dice) => build({ cluster, definition, clock, dice });
  return { cluster: cluster.name, declared: cluster, text, verb, leader, hosts, isRealTime, world };
}

/** Where a product's hosts are. */
export interface Site {
  readonly cluster: Cluster;
  readonly definition: Definition;
  readonly clock: SimClock;
  readonly dice: Dice;
}

/** `nodes`: the roles of each, or its whole entry. */
export function writeCluster(
  cluster: string,
  product: string,
  nodes: Readonly<Record<string, object>>,
  options: object = {},
): string {
  const lines = Object.entries(nodes).map(
    ([name, node]) => `  ${name}: ${JSON.stringify(Array.isArray(node) ? { roles: node } : node)}\n`,
  );
  return `cluster: ${cluster}\nproduct: ${product}\noptions: ${JSON.stringify(options)}\nnodes:\n${lines.join("")}`;
}

export const loadBundled = (product: string): Definition =>
  loadDefinition(join(BUNDLED_PRODUCTS, product, "product.yaml"));

/** Most storms run the product faster than real time, so that a run needs fewer probes. */
export const drawSpeed = (dice: Dice, usual: number): number => (dice.chance(0.04) ? 1 : usual);

/** The host can run every action. */
export function answerRollCall(
  { digest, actions }: Definition,
  expand = (template: string): string => template,
): RollCallValue {
  const ready = Object.entries(actions).map(([name, { run }]) => [
    name,
    { ok: true, reason: "", argv: expandWords(run, expand) },
  ]);
  return { digest, runner: "systemd", user: { name: null, exists: true }, actions: Object.fromEntries(ready) };
}

/** The value of an `errors` probe. The simulated agent adds the command. */
export function describeErrors(...picked: Parameters<typeof pickErrors>): Omit<ErrorsValue, "command"> {
  const errors = pickErrors(...picked);
  const text = errors.excerpts.flatMap(({ lines }) => lines).join("\n");
  const counted = errors.first === "" ? [] : [{ text: errors.first, count: 1 }];
  return { ...errors, text, unread: [], counted, recent: [] };
}

/** The key under which a result carries the output that it was parsed from, for captures. */
export const PRINTED = Symbol("printed");
