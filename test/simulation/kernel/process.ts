/**
 * A simulated process: it has external effects only through its dependencies, and can be killed or frozen at any such call, before or after
 * the effect. Results never reach a dead process; they reach a frozen one when it resumes.
 */
import type { Clock } from "../../../shared/clock.ts";
import type { SimClock } from "./clock.ts";

export type When = "before" | "after";

/** Called for every external call; may kill or freeze the process. */
export type PortWatch = (process: SimProcess, kind: string, when: When) => void;

export interface ProcessOptions {
  readonly name: string;
  readonly clock: SimClock;
  /** The host's wall clock in milliseconds; it may be minutes off, and jump. */
  readonly wall: () => number;
  readonly watch: PortWatch;
}

export class SimProcess {
  readonly name: string;
  alive = true;
  /** Time as seen by this process. */
  readonly clock: Clock;
  readonly #options: ProcessOptions;
  #thawed: PromiseWithResolvers<void> | null = null;

  constructor(options: ProcessOptions) {
    this.name = options.name;
    this.#options = options;
    this.clock = { now: () => options.clock.nowMs, wall: options.wall, sleep: (ms, signal) => this.#sleep(ms, signal) };
  }

  get frozen(): boolean {
    return this.#thawed !== null;
  }

  kill(): void {
    this.alive = false;
  }

  freeze(): void {
    this.#thawed ??= Promise.withResolvers();
  }

  thaw(): void {
    this.#thawed?.resolve();
    this.#thawed = null;
  }

  /** One external call. */
  call<T>(kind: string, effect: () => T | Promise<T>): Promise<T> {
    this.#options.watch(this, kind, "before");
    if (!this.alive || this.#thawed) return this.#passes().then(() => this.#carryOut(kind, effect));
    return this.#carryOut(kind, effect);
  }

  #carryOut<T>(kind: string, effect: () => T | Promise<T>): Promise<T> {
    let running: T | Promise<T>;
    try {
      running = effect();
    } catch (error) {
      running = Promise.reject(error);
    }
    const isHeard = () => {
      this.#options.watch(this, kind, "after");
      return this.alive && !this.#thawed;
    };
    return Promise.resolve(running).then(
      (value) => (isHeard() ? value : this.#passes().then(() => value)),
      // A dead process does not learn of failed calls either.
      (error: unknown) => {
        if (isHeard()) throw error;
        return this.#passes().then(() => {
          throw error;
        });
      },
    );
  }

  /** Delivers something to the process; does nothing if it is dead. */
  async reached(): Promise<void> {
    if (!this.alive || this.#thawed) await this.#passes();
  }

  async #passes(): Promise<void> {
    while (this.alive && this.#thawed) await this.#thawed.promise;
    if (!this.alive) await never();
  }

  #sleep(ms: number, signal?: AbortSignal): Promise<void> {
    return this.#options.clock.sleep(ms, signal).then(() => (this.alive && !this.#thawed ? undefined : this.#passes()));
  }
}

const never = <T>() => new Promise<T>(() => undefined);
