/**
 * What the simulation needs from a product: a generator for clusters, a minimal model of each, and the model's definition of harm. A
 * product is one file in this folder, with a folder for its world, independent of Muster except for its definition.
 */
import type { Definition } from "../../../shared/definition/schema.ts";
import type { Yield } from "../../../shared/state/observation.ts";
import type { SimClock } from "../kernel/clock.ts";
import type { Dice } from "../kernel/dice.ts";

export interface ProductModel {
  readonly name: string;
  readonly definition: Definition;
  draw(dice: Dice): ProductScene;
  /** Always the same cluster: for measuring speed, and for the run that tests every crash point. */
  readonly measured: ProductScene;
  /** The probes that must have been seen before a node counts as having reached the condition, according to the vendor. */
  reads(scene: ProductScene, node: string, condition: string): readonly string[];
}

export interface ProductScene {
  readonly cluster: string;
  /** The cluster file. */
  readonly text: string;
  /** Another version of the same cluster file, for an `apply` during the run. */
  readonly otherText: string;
  /** Node to host. */
  readonly hosts: Readonly<Record<string, string>>;
  readonly verb: string;
  readonly leader: string | null;
  world(clock: SimClock, dice: Dice): ProductWorld;
}

export interface Harm {
  readonly atMs: number;
  readonly harm: string;
  readonly node: string;
  readonly message: string;
}

/** The data volumes of a product whose nodes follow the copy that starts first. */
export interface DataDisks {
  /** Replaces, unmounts or rolls back one volume or more. Only once, and only while no copy is in use. */
  damage(): readonly { readonly node: string; readonly fault: string }[];
  mountVolumes(): void;
  removeForeignData(): void;
  /** Called when a node's start command begins. May make it fail. */
  onStart: (holdsCopy: boolean) => "fail" | undefined;
}

export interface ProductWorld {
  readonly disks?: DataDisks;
  /**
   * Runs a vendor's command; resolves with its exit code when its process ends. `argv`: the complete command line that the host received.
   */
  run(node: string, action: string, argv: readonly string[]): Promise<number>;
  /** Runs one probe; a hanging one ends at its own limit. */
  probe(node: string, probe: string): Promise<Yield>;
  readonly harms: readonly Harm[];
  /** Faults that a storm may inject into a node, besides those of its host. */
  readonly faults: readonly string[];
  fault(node: string, name: string, on: boolean): void;
  /** All processes of the node are gone, as after a power loss or reboot. */
  killed(node: string): void;
  /** Its host is back, without any of them. */
  revived?(node: string): void;
  /** Nodes on which something is switched off. */
  switchedOff(): readonly string[];
  /** State of each node, for the trace. */
  summary(): string;
}
