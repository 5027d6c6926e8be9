/**
 * Keeps a run and its log in step. An event that only records what was seen changes the run at once and is written soon after; until then,
 * only probes may follow from it. Every other event changes the run only when it is in the journal.
 */
import type { Clock } from "../../../shared/clock.ts";
import { MusterError } from "../../../shared/errors.ts";
import type { Logger } from "../../../shared/log.ts";
import { trace } from "../../../shared/trace.ts";
import { encodeEvent } from "../../cluster/codec/stored-events.ts";
import type { UnstampedEvent } from "../../cluster/run/base/decision.ts";
import { copyOnce } from "../../cluster/run/model/edit-maps.ts";
import { acknowledge } from "../../cluster/run/model/evolve-command.ts";
import { evolve } from "../../cluster/run/model/evolve-run.ts";
import type { Run } from "../../cluster/run/model/run.ts";
import type { RunEvent } from "../../cluster/run/model/run-events.ts";
import type { Journal } from "../../journal/journal-api.ts";
import { stampEvent } from "../../store/event-store.ts";
import { StallDetector } from "./pacing.ts";

/** Encoding and applying the events of thousands of nodes at once would block the event loop. */
export const EVENTS_PER_WRITE = 256;

const LEAST_CLOCK_STEP_MS = 2_000;

export interface JournalledRunDependencies {
  readonly journal: Pick<Journal, "append">;
  readonly clock: Clock;
  readonly speed: number;
  readonly nextToken: () => number;
  readonly log: Logger;
}

/** An event that has changed the run already, and the run after it. */
interface Unwritten {
  readonly event: RunEvent;
  readonly run: Run;
}

export class JournalledRun {
  /** Set when an event could not be written: this controller may do nothing more. */
  failure: unknown = null;
  readonly #dependencies: JournalledRunDependencies;
  readonly #onEvent: (event: RunEvent) => void;
  readonly #onFailure: () => void;
  /** Includes the events that are not written yet. */
  #run: Run;
  /** The run as the journal has it. */
  #journalled: Run;
  readonly #unwritten: Unwritten[] = [];
  #writing: Promise<void> | null = null;
  #waits = false;
  #waitedUntilMs = 0;
  /** Wall time minus monotonic time, at the last event. */
  #offsetMs: number;

  /** `onEvent` is called after each event that is in the journal, and `onFailure` if a write of `writeBehind` fails. */
  constructor(
    run: Run,
    dependencies: JournalledRunDependencies,
    onEvent: (event: RunEvent) => void,
    onFailure: () => void,
  ) {
    this.#run = run;
    this.#journalled = run;
    this.#dependencies = dependencies;
    this.#offsetMs = dependencies.clock.wall() - dependencies.clock.now();
    this.#onEvent = onEvent;
    this.#onFailure = onFailure;
  }

  /** The run with the events that are not written yet. Decisions use this one. */
  get current(): Run {
    return this.#run;
  }

  /** The run as the journal has it. Everything but decisions uses this one. */
  get journalled(): Run {
    return this.#unwritten.length > 0 || this.#writing ? this.#journalled : this.#run;
  }

  get isWriting(): boolean {
    return this.#writing !== null;
  }

  /** Changes the run at once. The events are written by the next `append` or `writeBehind`. */
  note(drafts: readonly UnstampedEvent[]): void {
    this.#journalled = this.journalled;
    const edit = copyOnce();
    for (const draft of drafts) {
      const event = this.#stamp(draft);
      this.#run = evolve(this.#run, event, edit);
      this.#unwritten.push({ event, run: this.#run });
    }
  }

  /** Begins to write the events given to `note` in the background, and goes on until none is left. */
  writeBehind(): void {
    if (this.#writing || this.#unwritten.length === 0 || this.failure) return;
    this.#writing = this.#write([])
      .catch((error: unknown) => {
        this.failure = error;
        this.#onFailure();
      })
      .finally(() => {
        this.#writing = null;
        this.writeBehind();
      });
  }

  /** Resolves when nothing is being written. Rejects if another controller leads. */
  async written(): Promise<void> {
    // The end of one write begins the next, for what was noted meanwhile.
    while (this.#writing) await this.#writing;
    if (this.failure) throw this.failure;
  }

  /**
   * Writes these events after all that were noted before, and resolves when they are on disk, after one fsync for each write. Nothing may
   * follow from the events before that.
   */
  async append(drafts: readonly UnstampedEvent[]): Promise<void> {
    if (drafts.length === 0) return;
    if (this.#unwritten.length > EVENTS_PER_WRITE) this.writeBehind();
    await this.written();
    for (let i = 0; i < drafts.length; i += EVENTS_PER_WRITE)
      await this.#write(drafts.slice(i, i + EVENTS_PER_WRITE).map((draft) => this.#stamp(draft)));
  }

  /** Notes whether the run waits for the database from now on. The next event records until when it did. */
  noteWait(waits: boolean): void {
    if (this.#waits) this.#waitedUntilMs = this.#dependencies.clock.wall();
    this.#waits = waits;
  }

  /** Only observations requested from now on count. */
  ignoreEarlierObservations(resultWatermark?: number): void {
    this.#run = { ...this.#run, resultWatermark, watermark: this.#dependencies.nextToken() };
  }

  /** Notes that an agent has answered for this command. No event says so, because the next leader asks the agent again. */
  acknowledge(command: string): void {
    this.#run = acknowledge(this.#run, command);
  }

  /** Writes what was noted, and then these events, which change the run only now. */
  async #write(events: readonly RunEvent[]): Promise<void> {
    const { journal, log, clock, speed } = this.#dependencies;
    const noted = this.#unwritten.slice(0, events.length === 0 ? EVENTS_PER_WRITE : undefined);
    const all = [...noted.map(({ event }) => event), ...events];
    const { id, events: known } = this.#run;
    const next = known - this.#unwritten.length + 1;
    const stalls = new StallDetector(clock, speed);
    stalls.turn();
    const began = performance.now();
    const written = await journal.append(id, next, ...all.map(encodeEvent));
    if (written === "stale")
      throw new MusterError("lease-lost", `another controller wrote event ${next} of ${id}, or one soon after`);
    const tookMs = (performance.now() - began) / all.length;
    const edit = copyOnce();
    for (const [i, event] of all.entries()) {
      trace({ at: "journalled", run: id, type: event.type, ...placeOf(event), tookMs });
      const before = noted[i];
      if (before) {
        this.#journalled = before.run;
        this.#unwritten.shift();
      } else {
        const { watermark, resultWatermark = watermark } = this.#run;
        this.#run = evolve(this.#run, event, edit);
        // During the write, other code may have requested probes with a higher token than this event's.
        if (this.#run.watermark !== watermark)
          this.ignoreEarlierObservations(event.type === "phase-ended" ? resultWatermark : undefined);
      }
      log.info({ run: id, event: next + i, type: event.type }, describe(event));
      this.#onEvent(event);
    }
    // Observations that arrived during a stalled write may be older than their arrival time says.
    if (stalls.turn()) this.ignoreEarlierObservations();
  }

  #stamp(draft: UnstampedEvent): RunEvent {
    const { clock, nextToken, speed } = this.#dependencies;
    const clockStepMs = Math.round(clock.wall() - clock.now() - this.#offsetMs);
    this.#offsetMs += clockStepMs;
    this.noteWait(false);
    const databaseMs = Math.max(0, Math.round(this.#waitedUntilMs - this.#run.lastAtMs));
    this.#waitedUntilMs = 0;
    const wasStepped = speed === 1 && Math.abs(clockStepMs) > LEAST_CLOCK_STEP_MS;
    return {
      ...stampEvent(draft, clock.wall(), nextToken),
      ...(wasStepped ? { databaseMs: 0, clockStepMs } : { databaseMs }),
    };
  }
}

function describe(event: RunEvent): string {
  return "node" in event && event.node !== null ? `${event.type} ${event.node}` : event.type;
}

const placeOf = (event: RunEvent) => ({
  phase: "phase" in event ? event.phase : null,
  node: "node" in event ? event.node : null,
});
