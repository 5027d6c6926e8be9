/**
 * The runs' logs as they are in the stream, and what a judge needs from each. Events that the stream loses are removed here too.
 */

import type { PlannedPhase } from "../../../controller/cluster/plan/plan-types.ts";
import type { RunEvent } from "../../../controller/cluster/run/model/run-events.ts";
import { hashOf } from "../../../controller/journal/chain.ts";
import { parseSubject } from "../../../controller/journal/journal-entry.ts";
import type { SimClock } from "../kernel/clock.ts";

interface Noted {
  readonly event: RunEvent;
  readonly atMs: number;
  readonly life: string;
  readonly body: string;
  /** Its writer saw the event before it as an orphan. */
  readonly knewOrphan: boolean;
}

export class LogBook {
  readonly #clock: SimClock;
  readonly #logs = new Map<string, Log>();

  constructor(clock: SimClock) {
    this.#clock = clock;
  }

  of(name: string): Log {
    const known = this.#logs.get(name) ?? new Log(name, this.#clock);
    this.#logs.set(name, known);
    return known;
  }

  all = (): Log[] => [...this.#logs.values()];

  /** The run that started last. */
  newest = (): Log | undefined =>
    this.all()
      .toSorted((a, b) => a.createdMs - b.createdMs)
      .at(-1);

  /** The stream lost these events. */
  lost(subjects: readonly string[]): void {
    for (const subject of subjects) {
      const place = parseSubject(subject);
      if (place) this.#logs.get(place.log)?.lose(place.n);
    }
  }
}

export class Log {
  readonly name: string;
  /** Ids that were ever in it. */
  readonly ever = new Set<string>();
  issued = new Map<string, Pick<Noted, "event" | "atMs" | "life">>();
  ended = new Map<string, string>();
  /** The highest token of the results so far, and when the last one was journalled. */
  floor = 0;
  resultMs = 0;
  /** The last command of a manual run that has taken effect. */
  performed: { readonly id: string; readonly atMs: number; readonly resultBeforeMs: number } | undefined;
  pausedMs: number | null = null;
  isOpen = false;
  createdMs = 0;
  /** Nodes on which something was switched off. */
  debts = new Set<string>();
  readonly #clock: SimClock;
  readonly #events = new Map<number, Noted>();
  /** Texts of all events that were ever in it: one that is restored from a file was already checked. */
  readonly #known = new Map<string, Noted>();
  #created: Extract<RunEvent, { type: "run-created" }> | null = null;
  #phases: readonly PlannedPhase[] = [];
  #phasesEnded = new Set<number>();
  /** All events up to this one exist and were processed. */
  #folded = 0;
  #newest = 0;
  #hasLost = false;
  readonly #orphans = new Set<number>();

  constructor(name: string, clock: SimClock) {
    this.name = name;
    this.#clock = clock;
  }

  /** True if it was never here before. The token limits are those before it, so check it first. */
  take(n: number, event: RunEvent, body: string, life: string): boolean {
    const text = `${n} ${body}`;
    const before = this.#known.get(text);
    const isNew = before === undefined;
    const noted = before ?? {
      event,
      atMs: this.#clock.nowMs,
      life,
      body,
      knewOrphan: this.#orphans.has(n - 1) && this.#events.get(n - 1)?.life !== life,
    };
    this.#known.set(text, noted);
    this.#events.set(n, noted);
    this.#newest = n;
    if (event.type === "command-issued") this.ever.add(event.id);
    if (!isNew) this.settle();
    return isNew;
  }

  lose(n: number): void {
    this.#events.delete(n);
    this.#hasLost = true;
    this.#orphans.clear();
    this.issued = new Map();
    this.ended = new Map();
    Object.assign(this, { floor: 0, resultMs: 0, pausedMs: null, isOpen: false });
    this.#phasesEnded = new Set();
    this.debts = new Set();
    this.#folded = 0;
    this.#foldOn();
  }

  /**
   * Whether earlier events are missing. Then the newest one is not part of the log yet, and never will be if the log continues differently.
   */
  get isBehindGap(): boolean {
    return this.#newest > this.#folded + 1;
  }

  /** Whether this event was written after other events than those that now stand before it. */
  isOrphan(n: number): boolean {
    const [before, own] = [this.#events.get(n - 1), this.#events.get(n)];
    if (!this.#hasLost || !before || !own) return false;
    return !own.body.includes(hashOf(before.body)) || (this.#orphans.has(n - 1) && !own.knewOrphan);
  }

  /** All that were ever in it, lost ones too. */
  listEvents = (): RunEvent[] => [...this.#known.values()].map(({ event }) => event);

  /** Whether an event that was once in the stream has not come back. */
  get lacksEvents(): boolean {
    return this.#known.size > this.#events.size;
  }

  /** Processes the newest event; an event after a gap is processed once the gap is filled. */
  settle(): void {
    if (this.#newest === this.#folded + 1) this.#foldOn();
  }

  #foldOn(): void {
    for (let next = this.#events.get(this.#folded + 1); next; next = this.#events.get(this.#folded + 1)) {
      this.#folded += 1;
      if (this.isOrphan(this.#folded)) this.#orphans.add(this.#folded);
      else this.#fold(next);
    }
  }

  events = (): RunEvent[] => [...this.#events].toSorted(([a], [b]) => a - b).map(([, { event }]) => event);

  untilOf = (phase: number): string | null => this.#phases[phase]?.until ?? null;
  actionOf = (phase: number): string => this.#phases[phase]?.action ?? "";

  /** A command without a goal depends on what its phase requires, which other nodes may show, and not on its own node's state. */
  restsOnRequirements = (phase: number): boolean =>
    this.untilOf(phase) === null && (this.#phases[phase]?.requires?.length ?? 0) > 0;

  /** The following phase may start on a node that has already reached this phase's goal. */
  mayFollow(phase: number, node: string): boolean {
    if (this.#phases[phase]?.follows !== true) return false;
    return [...this.#known.values()].some(
      ({ event }) =>
        (event.type === "step-seen" || event.type === "step-already") &&
        event.phase === phase - 1 &&
        event.node === node,
    );
  }

  /** Earlier phases that have not ended. If the stream has just lost events, their writer restores them before it acts. */
  phasesAhead(phase: number, writer: string): number[] {
    const unfinished = Array.from({ length: phase }, (_, i) => i).filter((i) => !this.#phasesEnded.has(i));
    if (unfinished.length === 0) return [];
    const byWriter = [...this.#known.values()].filter(({ life }) => life === writer);
    const ended = new Set(byWriter.flatMap(({ event }) => (event.type === "phase-ended" ? [event.phase] : [])));
    return unfinished.filter((i) => !ended.has(i));
  }

  #fold({ event, atMs, life }: Noted): void {
    switch (event.type) {
      case "run-created":
        this.#created = event;
        this.#phases = event.plan.phases;
        this.createdMs = atMs;
        for (const { node } of event.owed ?? []) this.debts.add(node);
        this.isOpen = true;
        break;
      case "command-issued":
        this.issued.set(event.id, { event, atMs, life });
        break;
      case "command-ended":
        this.ended.set(event.id, event.ended.outcome);
        this.#result(event.token, atMs);
        break;
      case "command-performed":
        this.performed = { id: event.id, atMs, resultBeforeMs: this.resultMs };
        this.#result(event.token, atMs);
        break;
      case "epoch-began":
        this.#result(event.token, atMs);
        break;
      case "host-dead":
        // A person has declared that these outcomes will never be known.
        for (const id of this.issued.keys()) {
          const node = this.#created?.cluster.nodes.find(({ name }) => name === id.split("/")[2]);
          if (node?.host === event.host && !this.ended.has(id)) this.ended.set(id, "unknown");
        }
        break;
      case "turns-replanned":
        for (const index of this.#phases.keys()) this.#phasesEnded.add(index);
        this.#phases = [...this.#phases, ...event.phases];
        break;
      case "phase-ended":
        this.#phasesEnded.add(event.phase);
        break;
      case "debt-owed":
        this.debts.add(event.node);
        break;
      case "debt-paid":
        this.debts.delete(event.node);
        break;
      case "paused":
        this.pausedMs ??= atMs;
        break;
      case "resumed":
      case "retry-asked":
      case "skipped":
      case "abort-asked":
        this.pausedMs = null;
        break;
      case "run-ended":
        this.isOpen = false;
        break;
      default:
        break;
    }
  }

  #result(token: number, atMs: number): void {
    this.floor = Math.max(this.floor, token);
    this.resultMs = atMs;
  }
}
