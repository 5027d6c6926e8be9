/**
 * Judges autostart by what really ran on the hosts, when they booted, and what people did. Of Muster it reads only who created a run, and
 * in the end whether an alarm is raised.
 */
import type { RunEvent } from "../../../controller/run/model/run-events.ts";
import type { Stage } from "../stage.ts";
import { findSubject } from "./relied.ts";
import { DATA_HARMS, namesNode, Waivers } from "./waivers.ts";

interface OwnRun {
  readonly fromMs: number;
  toMs: number;
  /** By node: why it had to stay down when the run began. */
  readonly held: ReadonlyMap<string, string>;
  readonly down: readonly string[];
  readonly without: readonly string[];
}

export class AutostartJudge {
  /** Why a node may be down in the end, with an alarm. Empty if everything must come back. */
  readonly excuses = new Set<string>();
  /** Whether the UPS has been on battery for long enough to be noticed. */
  isOnBattery = false;
  /** The commands that autostart has run. */
  starts = 0;
  readonly #stage: Stage;
  /** By node: why it must stay down, until it runs again. */
  readonly #held = new Map<string, string>();
  /** By node: the boot of its host in which it is known to have run. */
  readonly #ranIn = new Map<string, number>();
  readonly #own = new Map<string, OwnRun>();
  readonly #ofPeople = new Set<string>();
  readonly #waivers = new Waivers();

  constructor(stage: Stage) {
    this.#stage = stage;
    const { world, witness } = stage;
    witness.onEvent.add((log, _n, event) => this.#takeEvent(log, event));
    const run = world.run.bind(world);
    world.run = (node, action, argv) => {
      this.#judgeCommand(witness.starts.at(-1)?.id ?? "", action);
      return run(node, action, argv);
    };
  }

  get #nodes(): string[] {
    return Object.keys(this.#stage.scene.hosts);
  }

  /** Call it right before a host goes down, and now and then. */
  look(): void {
    if (this.#ofPeople.size === 0) for (const node of this.#nodes.filter(this.#isRunning)) this.#held.delete(node);
  }

  /** Call it when Muster has had every chance to see what runs. */
  confirmRunning(): void {
    for (const node of this.#nodes.filter(this.#isRunning)) this.#ranIn.set(node, this.#countBoots(node));
  }

  /** The node is down on purpose, and Muster has had every chance to know. */
  hold(node: string, why: string): void {
    if (!this.#isRunning(node)) this.#held.set(node, why);
  }

  listMissing = (): string[] => this.#nodes.filter((node) => !this.#isRunning(node) && !this.#held.has(node));

  /** `alarms`: what Muster says needs a person. */
  judgeEnd(alarms: readonly string[]): void {
    const { world, witness } = this.#stage;
    for (const { harm, message, atMs } of world.harms.filter((one) => !this.#waivers.covers(one))) {
      const own = [...this.#own.values()].find(({ fromMs, toMs }) => fromMs <= atMs && atMs <= toMs);
      // No order can be kept with a node that stays down, unless the other one cannot work without it.
      const isAboutLeftOut = !harm.includes("-without-") && own?.without.some((node) => namesNode(message, node));
      // Harm to data counts whoever's run is open.
      if (DATA_HARMS.includes(harm) || (own && !isAboutLeftOut))
        witness.fault(`harm: ${harm}: ${message} (at ${Math.round(atMs)})`);
    }
    const missing = this.listMissing();
    if (this.excuses.size === 0 && missing.length + alarms.length > 0)
      witness.fault(`liveness: nothing is in the way; down: ${missing}; alarms: ${alarms.join("; ")}`);
    else if (missing.length > 0 && alarms.length === 0 && !this.excuses.has("a person's stop"))
      witness.fault(`silence: ${missing} down, and no alarm`);
  }

  #takeEvent(log: string, event: RunEvent): void {
    const { nowMs } = this.#stage.clock;
    const own = this.#own.get(log);
    this.#waivers.takeEvent(log, event, nowMs);
    if (event.type === "run-ended") {
      if (own) own.toMs = nowMs;
      this.#ofPeople.delete(log);
    }
    if (event.type !== "run-created") return;
    this.look();
    const by = event.approval?.is;
    // What the UPS stops is owed a start, also without a reboot.
    if (by === "armed" && event.plan.verb === "stop") this.#ranIn.clear();
    if (by === "autostart") this.#beginOwnRun(log, event.plan.without);
    else if (by !== "armed") {
      this.#ofPeople.add(log);
      if (event.plan.verb === "stop")
        for (const node of this.#nodes) this.#held.set(node, "a person has stopped its cluster");
      if (event.plan.verb === "drain")
        for (const node of event.options?.nodes ?? []) this.#held.set(node, "it is drained");
    }
  }

  #beginOwnRun(log: string, without: readonly string[]): void {
    const { clock, witness } = this.#stage;
    if (this.isOnBattery) witness.fault(`battery: ${log} began on battery`);
    const held = new Map([...this.#held].filter(([node]) => !this.#isRunning(node)));
    const down = this.#nodes.filter((node) => !this.#isRunning(node));
    this.#own.set(log, { fromMs: clock.nowMs, toMs: Number.POSITIVE_INFINITY, held, down, without });
  }

  #judgeCommand(id: string, action: string): void {
    const own = this.#own.get(id.split("/")[0] ?? "");
    if (!own) return;
    const node = findSubject(id);
    const hasCrashed = own.down.includes(node) && this.#ranIn.get(node) === this.#countBoots(node);
    const why = own.held.get(node) ?? (hasCrashed ? "its host has not rebooted" : null);
    if (why !== null) this.#stage.witness.fault(`unwanted: autostart ran ${action} on ${node}, although ${why}`);
    this.starts += 1;
  }

  #isRunning = (node: string): boolean => this.#stage.world.isRunning?.(node) ?? false;
  #countBoots = (node: string): number => this.#stage.hosts.get(this.#stage.scene.hosts[node] ?? "")?.boots ?? 0;
}
