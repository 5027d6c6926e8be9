/**
 * Virtual time for the simulation: a heap of scheduled callbacks. It jumps from one to the next once all promises that wait only for other
 * promises have settled.
 */
import type { Clock } from "../../../shared/clock.ts";

export class SimClock implements Clock {
  nowMs = 0;
  /** Number of times at which something happened, for statistics. */
  instants = 0;
  readonly #heap: Appointment[] = [];
  #startJob = 0;

  /** Calls `due` after this time; the returned function cancels it. */
  after(ms: number, due: () => void): () => void {
    const one: Appointment = { atMs: this.nowMs + Math.max(0, ms), order: this.#startJob, due };
    this.#startJob += 1;
    push(this.#heap, one);
    return () => {
      one.due = null;
    };
  }

  now = (): number => this.nowMs;
  wall = (): number => this.nowMs;

  sleep(ms: number, signal?: AbortSignal): Promise<void> {
    if (signal?.aborted) return Promise.reject(signal.reason);
    return new Promise((resolve, reject) => {
      const cancel = this.after(ms, () => {
        signal?.removeEventListener("abort", abort);
        resolve();
      });
      const abort = () => {
        cancel();
        reject(signal?.reason);
      };
      signal?.addEventListener("abort", abort, { once: true });
    });
  }

  /** Advances time up to `untilMs`; calls `each` whenever something has happened. */
  async run(untilMs: number, each: () => void = () => {}): Promise<void> {
    await this.until(
      () => {
        each();
        return false;
      },
      Math.max(0, untilMs - this.nowMs),
    );
    each();
  }

  /** Advances time until the condition holds, which is checked after every event; false if `withinMs` pass first. */
  async until(condition: () => boolean, withinMs: number): Promise<boolean> {
    const endMs = this.nowMs + withinMs;
    // The first wait ensures that a promise, not a timer of the process, resumed this code: then one tick is enough.
    for (await tick(), await tick(); !condition(); await tick()) {
      const next = this.#next();
      if (!next || next.atMs > endMs) {
        this.nowMs = endMs;
        return false;
      }
      this.nowMs = Math.max(this.nowMs, next.atMs);
      this.instants += 1;
      // Everything that is due at the same time runs before the condition is checked.
      for (let same: Appointment | undefined = next; same && same.atMs <= this.nowMs; same = this.#next()) {
        pop(this.#heap);
        same.due?.();
      }
    }
    return true;
  }

  #next(): Appointment | undefined {
    while (this.#heap[0] && this.#heap[0].due === null) pop(this.#heap);
    return this.#heap[0];
  }
}

interface Appointment {
  readonly atMs: number;
  /** Of two at the same time, the one created first. */
  readonly order: number;
  /** Null once cancelled. */
  due: (() => void) | null;
}

/**
 * Simulated code waits only for promises, never for disks, sockets or timers: a tick requested within a promise comes after all of them.
 */
const tick = (): Promise<void> => new Promise((resolve) => process.nextTick(resolve));

const earlier = (a: Appointment, b: Appointment) => a.atMs - b.atMs || a.order - b.order;

function push(heap: Appointment[], one: Appointment): void {
  let at = heap.length;
  heap.push(one);
  while (at > 0) {
    const above = (at - 1) >> 1;
    const parent = heap[above];
    if (!parent || earlier(parent, one) <= 0) break;
    heap[at] = parent;
    at = above;
  }
  heap[at] = one;
}

function pop(heap: Appointment[]): void {
  const last = heap.pop();
  if (!last || heap.length === 0) return;
  let at = 0;
  for (;;) {
    const left = 2 * at + 1;
    const [a, b] = [heap[left], heap[left + 1]];
    if (!a) break;
    const lesser = b && earlier(b, a) < 0 ? left + 1 : left;
    const child = heap[lesser];
    if (!child || earlier(last, child) <= 0) break;
    heap[at] = child;
    at = lesser;
  }
  heap[at] = last;
}
