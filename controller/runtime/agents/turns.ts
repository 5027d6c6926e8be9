/** Limits on the calls to agents. */
import { setImmediate } from "node:timers/promises";

/** Lets so many calls be open at a time. The others wait in line. */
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

  /** Those that still wait never call. */
  end(): void {
    this.#waiting = [];
  }
}

/** Lets so many calls begin in one turn of the event loop. The others wait in line. */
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

  /** Those that still wait never call. */
  end(): void {
    this.#turns.end();
  }
}
