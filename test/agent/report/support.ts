import type { ReportBus } from "../../../agent/report/report-types.ts";
import type { BusMessage } from "../../../shared/bus/bus.ts";
import type { Clock } from "../../../shared/clock.ts";

/** A clock that the test moves. */
export class HandClock implements Clock {
  #now = 0;
  #sleepers: { at: number; wake: () => void }[] = [];
  now = () => this.#now;
  wall = () => 1_700_000_000_000 + this.#now;

  sleep = (ms: number, signal?: AbortSignal): Promise<void> =>
    new Promise((resolve, reject) => {
      if (signal?.aborted) return reject(signal.reason);
      const stop = () => {
        this.#sleepers = this.#sleepers.filter((s) => s !== sleeper);
        reject(signal?.reason);
      };
      const wake = () => {
        signal?.removeEventListener("abort", stop);
        resolve();
      };
      const sleeper = { at: this.#now + ms, wake };
      this.#sleepers.push(sleeper);
      signal?.addEventListener("abort", stop);
    });

  /** Moves the clock, waking each sleeper at its time and letting it run before the next. */
  async advance(ms: number): Promise<void> {
    const end = this.#now + ms;
    for (;;) {
      await settled();
      const next = this.#sleepers.filter((s) => s.at <= end).sort((a, b) => a.at - b.at)[0];
      if (!next) break;
      this.#sleepers = this.#sleepers.filter((s) => s !== next);
      this.#now = Math.max(this.#now, next.at);
      next.wake();
    }
    this.#now = end;
    await settled();
  }
}

/** Runs everything that is ready. */
export const settled = () => new Promise<void>((resolve) => setImmediate(resolve));

export class FakeBus implements ReportBus {
  connected = true;
  unavailableSince: number | null = null;
  readonly sent: { subject: string; bytes: Uint8Array }[] = [];
  #listeners = new Set<() => void>();
  readonly #handlers = new Map<string, (message: BusMessage) => void>();

  publish(subject: string, bytes: Uint8Array): void {
    if (!this.connected) throw new Error("published while away");
    this.sent.push({ subject, bytes });
  }
  subscribe(subject: string, handler: (message: BusMessage) => void): void {
    this.#handlers.set(subject, handler);
  }
  /** Simulates a publication by somebody else. */
  hear(subject: string): void {
    this.#handlers.get(subject)?.({ subject, bytes: new Uint8Array() });
  }
  onReconnect(listener: () => void, signal?: AbortSignal): void {
    this.#listeners.add(listener);
    signal?.addEventListener("abort", () => this.#listeners.delete(listener));
  }
  leave(now = 0): void {
    this.connected = false;
    this.unavailableSince = now;
  }
  comeBack(): void {
    this.connected = true;
    this.unavailableSince = null;
    for (const listener of this.#listeners) listener();
  }
}

/** A promise that the test settles. */
export function gate<T = void>() {
  let open: (value: T) => void = () => {};
  const opened = new Promise<T>((resolve) => {
    open = resolve;
  });
  return { opened, open };
}
