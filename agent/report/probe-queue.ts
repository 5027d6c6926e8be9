/**
 * Schedules probes: one at a time per node and probe, different ones in parallel. Requested probes go before periodic ones.
 */
import type { NodeRef } from "../node-ref.ts";

/**
 * Vendor listings that one agent runs at the same time. In-process probes (ports, processes) do not queue behind them, because a listing
 * can hang. For the same reason, a requested probe waits only for other requested ones.
 */
export const COMMANDS_AT_ONCE = 4;

export interface ProbeJob {
  readonly node: NodeRef;
  readonly probe: string;
  /** Also publish the raw output. */
  readonly raw: boolean;
  /** An intrusive probe may run. */
  readonly forStart?: boolean;
  /** Only a watch wants it, so an unchanged result need not be sent. */
  readonly repeated?: boolean;
}

interface Slot {
  job: ProbeJob;
  asked: boolean;
  running: boolean;
  /** Requests that arrived while the probe ran: exactly one more probe, started after them. */
  again: { readonly job: ProbeJob; readonly asked: boolean } | null;
}

export interface ProbeWork {
  /** Must not reject. Called when the probe starts. `asked`: false if it is only periodic. */
  readonly run: (job: ProbeJob, asked: boolean) => Promise<void>;
  readonly runsCommand: (job: ProbeJob) => boolean;
}

export class ProbeQueue {
  readonly #work: ProbeWork;
  readonly #slots = new Map<string, Slot>();
  readonly #running = new Set<Promise<void>>();
  #commands = 0;
  #askedCommands = 0;
  #stopped = false;

  constructor(work: ProbeWork) {
    this.#work = work;
  }

  /** Requests a probe that starts after this call: a queued one will do, a running one will not. */
  request(job: ProbeJob): void {
    this.#startAfterThis(job, true);
  }

  /** Requests a periodic probe that starts after this call, because something has changed. */
  renew(job: ProbeJob): void {
    this.#startAfterThis(job, false);
  }

  /** Requests a periodic or repeated probe: a queued or running one will do. */
  beat(job: ProbeJob): void {
    if (!this.#slots.has(key(job))) this.#slots.set(key(job), { job, asked: false, running: false, again: null });
    this.#startWhatMay();
  }

  /** Starts no more probes and waits for running ones; the caller aborts them. */
  async stop(): Promise<void> {
    this.#stopped = true;
    await Promise.all(this.#running);
  }

  #startAfterThis(job: ProbeJob, asked: boolean): void {
    const slot = this.#slots.get(key(job));
    if (!slot) this.#slots.set(key(job), { job, asked, running: false, again: null });
    else if (slot.running)
      slot.again = { job: merged(slot.again?.job ?? null, job), asked: asked || (slot.again?.asked ?? false) };
    else Object.assign(slot, { job: merged(slot.job, job), asked: asked || slot.asked });
    this.#startWhatMay();
  }

  #startWhatMay(): void {
    if (this.#stopped) return;
    const waiting = [...this.#slots.values()].filter((slot) => !slot.running);
    for (const slot of [...waiting.filter((s) => s.asked), ...waiting.filter((s) => !s.asked)]) {
      const command = this.#work.runsCommand(slot.job);
      if (command && (slot.asked ? this.#askedCommands : this.#commands) >= COMMANDS_AT_ONCE) continue;
      const run = this.#run(slot, command);
      this.#running.add(run);
      void run.finally(() => this.#running.delete(run));
    }
  }

  async #run(slot: Slot, command: boolean): Promise<void> {
    slot.running = true;
    const isAsked = command && slot.asked;
    if (command) this.#commands += 1;
    if (isAsked) this.#askedCommands += 1;
    try {
      await this.#work.run(slot.job, slot.asked);
    } finally {
      if (command) this.#commands -= 1;
      if (isAsked) this.#askedCommands -= 1;
      this.#slots.delete(key(slot.job));
      if (slot.again) this.#slots.set(key(slot.job), { ...slot.again, running: false, again: null });
      this.#startWhatMay();
    }
  }
}

const key = (job: ProbeJob) => `${job.node.cluster}/${job.node.node}/${job.probe}`;

/** The node as last requested; raw, or for a start, if either request wants it. */
const merged = (earlier: ProbeJob | null, later: ProbeJob): ProbeJob => ({
  ...later,
  raw: later.raw || (earlier?.raw ?? false),
  ...(earlier?.forStart ? { forStart: true } : {}),
});
