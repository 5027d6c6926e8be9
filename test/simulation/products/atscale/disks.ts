/**
 * The data volumes of the simulated AtScale: what happens to them while the cluster is down, and the harm of starting from the wrong one.
 * The harm follows from the writes that each copy really has, not from what a probe shows.
 */
import type { Yield } from "../../../../shared/state/observation.ts";
import type { AnyWorld } from "../any-world.ts";
import { seen, unknown } from "../look-yields.ts";
import type { DataDisks } from "../model.ts";
import type { AtscaleNode } from "./node.ts";
import { controldataOf } from "./shown.ts";

const HOUR_MS = 3_600_000;
/** Before the cluster's first write. */
const NO_WRITES_MS = -48 * HOUR_MS;
/** Snapshots that are older were taken on the timeline before. */
const TIMELINE_HOURS = 12;

export class AtscaleDisks implements DataDisks {
  onStart: DataDisks["onStart"] = () => undefined;
  isDamaged = false;
  readonly #world: AnyWorld<AtscaleNode>;
  readonly #volumes = new Map<AtscaleNode, "empty" | "foreign" | "unmounted">();

  constructor(world: AnyWorld<AtscaleNode>) {
    this.#world = world;
  }

  damage(): { node: string; fault: string }[] {
    const { dice } = this.#world;
    const engines = this.#listEngines();
    if (this.isDamaged || engines.some(({ phase }) => phase !== "down")) return [];
    this.isDamaged = true;
    const first = (dice.chance(0.7) && engines.find(({ led }) => led)) || dice.pick(engines);
    const victims = engines.filter((one) => one === first || dice.chance(0.25));
    // One copy always survives, if only as a snapshot.
    const survivor = dice.pick(engines.filter((one) => one !== first));
    const formerLeader = dice.pick(engines);
    return victims.map((node) => {
      const kind = dice.pick(
        node === survivor
          ? (["unmounted", "snapshot"] as const)
          : (["unmounted", "snapshot", "snapshot", "empty", "foreign"] as const),
      );
      if (kind === "snapshot") this.#restoreSnapshot(node, formerLeader);
      else this.#volumes.set(node, kind);
      if (kind === "empty" || kind === "foreign") Object.assign(node, { asOfMs: NO_WRITES_MS, timeline: 1, led: true });
      return { node: node.name, fault: kind };
    });
  }

  #restoreSnapshot(node: AtscaleNode, formerLeader: AtscaleNode): void {
    const { dice } = this.#world;
    const hours = dice.between(1, 2 * TIMELINE_HOURS);
    Object.assign(node, { asOfMs: -hours * HOUR_MS, crashed: dice.chance(0.5) });
    if (hours > TIMELINE_HOURS) Object.assign(node, { timeline: node.timeline - 1, led: node === formerLeader });
  }

  mountVolumes(): void {
    for (const [node, is] of this.#volumes) if (is === "unmounted") this.#volumes.delete(node);
  }

  removeForeignData(): void {
    for (const [node, is] of this.#volumes) if (is === "foreign") this.#volumes.set(node, "empty");
  }

  readControlFile(node: AtscaleNode): Yield {
    const is = this.#volumes.get(node);
    if (is === "empty" || is === "unmounted")
      return unknown('could not open file "global/pg_control" for reading: No such file or directory');
    return seen({
      ...controldataOf(node),
      ...(is === "foreign" ? { systemId: `74000000000000000${node.name.slice(1)}` } : {}),
    });
  }

  /** An engine starts: the first one from what its volume shows, a later one as a copy of the first. */
  startFrom(node: AtscaleNode): void {
    if (!this.isDamaged || node.role !== "engine") return;
    const engines = this.#listEngines();
    const asOfMs = this.#volumes.has(node) ? NO_WRITES_MS : node.asOfMs;
    const newer = engines.find((one) => one.asOfMs > asOfMs);
    if (newer && engines.every(({ phase }) => phase === "down")) {
      const message = `${node.name} starts first without writes that the copy on ${newer.name} has`;
      this.#world.harms.push({ atMs: this.#world.clock.nowMs, harm: "writes-lost", node: node.name, message });
    }
    node.asOfMs = asOfMs;
    this.#volumes.delete(node);
  }

  #listEngines = (): AtscaleNode[] => this.#world.all().filter(({ role }) => role === "engine");
}
