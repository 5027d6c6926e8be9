/** Limits how many calls are open at a time, and how many begin at once. */
import { setImmediate } from "node:timers/promises";

/** Lets at most `atOnce` calls be open at a time. The others wait in line. */
export class Turns {
  #free: number;
  #waiting: (() => void)[] = [];

  constructor(atOnce: number) {
    this.#free = atOnce;
  }

  async take<T>(call: () => Promise<T>): Promise<T> {
    if (this.#free > 0) this.#free -= 1;
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
    try {
      return await call();
    } finally {
      const next = this.#waiting.shift();
      if (next) next();
      else this.#free += 1;
    }
  }

  /** Drops the calls that still wait. They are never made. */
  end(): void {
    this.#waiting = [];
  }
}

/** Lets at most `perTurn` calls begin in one turn of the event loop. The others wait in line. */
export class CallPace {
  readonly #turns: Turns;

  constructor(perTurn: number) {
    this.#turns = new Turns(perTurn);
  }

  begin<T>(call: () => Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const delayTurn = (): Promise<void> => {
        resolve(call());
        return setImmediate();
      };
      this.#turns.take(delayTurn).catch(reject);
    });
  }

  /** Drops the calls that still wait. They are never made. */
  end(): void {
    this.#turns.end();
  }
}
