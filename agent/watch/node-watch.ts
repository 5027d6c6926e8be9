/**
 * Notices at once that something of a node has started or ended, so that the node is probed then and not at the next heartbeat. Decides
 * nothing: what a change means is for the ordinary probes to show.
 */

import { readFileSync } from "node:fs";
import { type Clock, trySleep } from "../../shared/clock.ts";
import { tryOr } from "../../shared/errors.ts";
import type { Observation } from "../../shared/state/observation.ts";
import { ProcessEnds } from "./process-ends.ts";

const PID = /^(main)?pid$/i;
const UNIT = /^[A-Za-z0-9][\w@:.\\-]{0,250}\.service$/;
/** Other processes of the product's user, such as an administrator's shell: they come and go. */
const NOT_THE_PRODUCT = "others";
/** Entries that are visited. A listing of all processes of a large node has some thousand. */
const VISITED = 10_000;
/** How often the watched processes are looked at: some microseconds for each. */
const POLL_MS = 250;
/** Units that one node is known to have run in. */
const MAX_UNITS = 64;
/** Nobody follows the progress of a shorter command. */
const QUICK_COMMAND_MS = 2_000;

/** Hears of changes of systemd units. */
export interface UnitWatch {
  /** Replaces the units that are listened to. */
  listen(units: ReadonlySet<string>): void;
  close(): void;
}

export interface NodeWatchDependencies {
  readonly clock: Clock;
  /** Null on a host without systemd. */
  readonly watchUnits: ((changed: (unit: string) => void) => UnitWatch) | null;
  /** Whether a command of Muster runs for the node CLUSTER/NODE. */
  readonly hasCommand?: ((node: string) => boolean) | undefined;
  /** Probes the node CLUSTER/NODE now. */
  readonly look: (node: string) => void;
}

interface Known {
  readonly byProbe: Map<string, Running>;
  /** Also those that do not run now: their start is to be noticed. */
  readonly units: Set<string>;
}

export class NodeWatch {
  readonly #nodes = new Map<string, Known>();
  readonly #ends = new ProcessEnds();
  readonly #units: UnitWatch | null;
  readonly #looks: PacedLooks;
  readonly #clock: Clock;
  readonly #awaited = new Set<string>();
  readonly #hasCommand: (node: string) => boolean;
  readonly #signal: AbortSignal;
  #timer: NodeJS.Timeout | null = null;

  constructor({ clock, watchUnits, hasCommand = () => false, look }: NodeWatchDependencies, signal: AbortSignal) {
    this.#signal = signal;
    this.#clock = clock;
    this.#hasCommand = hasCommand;
    this.#looks = new PacedLooks(clock, look, signal);
    this.#units = watchUnits?.((unit) => this.#changed(({ units }) => units.has(unit))) ?? null;
    signal.addEventListener("abort", () => this.#close(), { once: true });
  }

  /** Learns from each observation what there is to watch. One without a value changes nothing. */
  learn({ cluster, node, probe, yields }: Pick<Observation, "cluster" | "node" | "probe" | "yields">): void {
    if (yields.result === "unknown" || this.#signal.aborted) return;
    const name = `${cluster}/${node}`;
    const known = this.#nodes.get(name) ?? { byProbe: new Map(), units: new Set() };
    const running = whatRuns(yields.value);
    const before = known.byProbe.get(probe);
    if (before ? same(before, running) : running.pids.size + running.units.size === 0) return;
    this.#nodes.set(name, known);
    known.byProbe.set(probe, running);
    const fresh = [...running.pids].filter((pid) => !before?.pids.has(pid));
    const units = [...running.units, ...fresh.flatMap(unitOf)];
    for (const unit of units) if (known.units.size < MAX_UNITS) known.units.add(unit);
    this.#watch();
  }

  #watch(): void {
    const all = [...this.#nodes.values()];
    const pids = all.flatMap(({ byProbe }) => [...byProbe.values()].flatMap((running) => [...running.pids]));
    const ended = this.#ends.watch(new Set(pids));
    this.#units?.listen(new Set(all.flatMap(({ units }) => [...units])));
    this.#timer ??= setInterval(() => this.#ended(this.#ends.ended()), POLL_MS);
    this.#ended(ended);
  }

  #ended(pids: readonly number[]): void {
    if (pids.length === 0) return;
    this.#changed(({ byProbe }) => [...byProbe.values()].some((running) => pids.some((pid) => running.pids.has(pid))));
  }

  #changed(concerns: (node: Known) => boolean): void {
    if (this.#signal.aborted) return;
    for (const [name, node] of this.#nodes) {
      if (!concerns(node)) continue;
      if (this.#hasCommand(name)) void this.#awaitCommand(name);
      else this.#looks.changed(name);
    }
  }

  /** A run probes the node itself when its command ends. So a change during the command needs a look only if the command goes on. */
  async #awaitCommand(name: string): Promise<void> {
    // The next poll may come after the command, and would take the processes that it has ended for another change.
    this.#ended(this.#ends.ended());
    if (this.#awaited.has(name)) return;
    this.#awaited.add(name);
    const hasSlept = await trySleep(this.#clock, QUICK_COMMAND_MS, this.#signal);
    this.#awaited.delete(name);
    if (hasSlept && this.#hasCommand(name)) this.#looks.changed(name);
  }

  #close(): void {
    if (this.#timer) clearInterval(this.#timer);
    this.#ends.close();
    this.#units?.close();
  }
}

/** The systemd service that a process belongs to. Not Muster's own, which stay as they are when a database ends that a command left. */
function unitOf(pid: number): string[] {
  const units = tryOr(() => readFileSync(`/proc/${pid}/cgroup`, "utf8"), "").match(/[^/\n]+\.service(?=\/|$)/gm) ?? [];
  return units.filter((unit) => !/^(muster-|user@)/.test(unit)).slice(0, 1);
}

const same = (a: Running, b: Running) => equal(a.pids, b.pids) && equal(a.units, b.units);
const equal = <T>(a: ReadonlySet<T>, b: ReadonlySet<T>) => a.size === b.size && [...a].every((each) => b.has(each));

interface Running {
  readonly pids: ReadonlySet<number>;
  readonly units: ReadonlySet<string>;
}

/**
 * Finds in the value of a probe which processes and systemd units run for its node (pure). Definitions need not name
 * them a second time.
 */
function whatRuns(value: unknown): Running {
  const pids = new Set<number>();
  const units = new Set<string>();
  const waiting = [value];
  for (let visited = 0; visited < waiting.length && visited < VISITED; visited += 1) {
    const each = waiting[visited];
    if (typeof each !== "object" || each === null) continue;
    for (const [key, child] of Object.entries(each)) {
      if (typeof child === "object") {
        if (key !== NOT_THE_PRODUCT) waiting.push(child);
      } else if (PID.test(key) && Number(child) > 1) pids.add(Number(child));
      else if (typeof child === "string" && UNIT.test(child)) units.add(child);
    }
  }
  return { pids, units };
}

// Decides when a node that has changed is probed: at once, and again a little later for what the change set off. A node that changes all the
// time is probed at a bearable rate.

/** A restart by systemd, a new leader: what follows a change shows within seconds. */
const AGAIN_AFTER_MS = [2_000, 10_000] as const;
/** So many looks may follow each other at once. A stop by hand ends one service after the other. */
export const LOOKS_AT_ONCE = 6;
/** After these, one look in this time: a listing may take a third of a second of CPU time. */
export const LOOK_EVERY_MS = 5_000;

interface Pace {
  /** Looks that may still follow at once, as of `at`. */
  left: number;
  at: number;
  /** When the next looks are due, in order. */
  due: number[];
  waits: boolean;
}

class PacedLooks {
  readonly #clock: Clock;
  readonly #look: (node: string) => void;
  readonly #signal: AbortSignal;
  readonly #paces = new Map<string, Pace>();

  constructor(clock: Clock, look: (node: string) => void, signal: AbortSignal) {
    this.#clock = clock;
    this.#look = look;
    this.#signal = signal;
  }

  changed(node: string): void {
    const now = this.#clock.now();
    const pace = this.#paces.get(node) ?? { left: LOOKS_AT_ONCE, at: now, due: [], waits: false };
    this.#paces.set(node, pace);
    pace.due = [now, ...AGAIN_AFTER_MS.map((ms) => now + ms)];
    this.#lookIfDue(node, pace);
    if (!pace.waits) void this.#follow(node, pace);
  }

  async #follow(node: string, pace: Pace): Promise<void> {
    pace.waits = true;
    while (pace.due.length > 0 && !this.#signal.aborted) {
      const waitMs = Math.max((pace.due[0] ?? 0) - this.#clock.now(), this.#restMs(pace), 1);
      // Another change may have made a look due earlier.
      await trySleep(this.#clock, Math.min(waitMs, LOOK_EVERY_MS), this.#signal);
      if (!this.#signal.aborted) this.#lookIfDue(node, pace);
    }
    pace.waits = false;
  }

  #lookIfDue(node: string, pace: Pace): void {
    const now = this.#clock.now();
    if ((pace.due[0] ?? Number.POSITIVE_INFINITY) > now || this.#restMs(pace) > 0) return;
    pace.due = pace.due.filter((at) => at > now);
    pace.left -= 1;
    this.#look(node);
  }

  /** How long until another look is allowed. */
  #restMs(pace: Pace): number {
    const now = this.#clock.now();
    const earned = Math.floor((now - pace.at) / LOOK_EVERY_MS);
    if (earned > 0) {
      pace.left = Math.min(LOOKS_AT_ONCE, pace.left + earned);
      pace.at = pace.left === LOOKS_AT_ONCE ? now : pace.at + earned * LOOK_EVERY_MS;
    }
    return pace.left > 0 ? 0 : pace.at + LOOK_EVERY_MS - now;
  }
}
