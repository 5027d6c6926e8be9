/**
 * Messages between simulated hosts: each arrives at once, late, twice, or not at all, depending on the conditions.
 */
import type { SimClock } from "./clock.ts";
import type { Dice } from "./dice.ts";

export interface Weather {
  /** Probability that a message is lost, and that it is late. */
  lost: number;
  late: number;
  /** Maximum delay. A socket holds no message for longer. */
  lateMs: number;
  /** Probability that a request waits in a socket and is handled long after its caller gave up. */
  held: number;
  twice: number;
}

export const FAIR: Weather = { lost: 0, late: 0, lateMs: 0, held: 0, twice: 0 };
/** A frozen or disconnected peer may receive earlier messages after this time. */
const HELD_MS = 90_000;
/** The deadline of a call. */
const LOSS_NOTICED_MS = 5_000;

export class SimNetwork {
  weather: Weather = FAIR;
  /** The next command waits in a socket for this long; null if none does. */
  holdsCommandMs: number | null = null;
  /** Until then a message that was lost or is late holds somebody up. */
  troubledUntilMs = -1;
  readonly #clock: SimClock;
  readonly #dice: Dice;
  readonly #cut = new Set<string>();

  constructor(clock: SimClock, dice: Dice) {
    this.#clock = clock;
    this.#dice = dice;
  }

  cut(a: string, b: string): void {
    this.#cut.add(pair(a, b));
  }

  join(a: string, b: string): void {
    this.#cut.delete(pair(a, b));
  }

  heal(): void {
    this.#cut.clear();
  }

  joined(a: string, b: string): boolean {
    return this.#cut.size === 0 || a === b || !this.#cut.has(pair(a, b));
  }

  /** Delivers a command: a delayed one arrives although its sender gave up long before. */
  sendCommand(from: string, to: string, arrive: () => void): void {
    const heldMs = this.holdsCommandMs;
    this.holdsCommandMs = null;
    if (heldMs === null) this.send(from, to, arrive);
    else this.#delay(heldMs, arrive);
  }

  /** Delivers one message. `arrive` is called when it arrives: now, later, twice, or never. */
  send(from: string, to: string, arrive: () => void): void {
    const { lost, late, lateMs, held, twice } = this.weather;
    if (!this.joined(from, to) || (lost > 0 && this.#dice.chance(lost))) {
      this.#noteTrouble(LOSS_NOTICED_MS);
      return;
    }
    if (held > 0 && this.#dice.chance(held)) {
      this.#delay(this.#dice.below(HELD_MS), arrive);
      return;
    }
    if (late > 0 && this.#dice.chance(late)) this.#delay(this.#dice.below(lateMs), arrive);
    else arrive();
    if (twice > 0 && this.#dice.chance(twice)) this.#clock.after(this.#dice.below(lateMs + 1), arrive);
  }

  #delay(forMs: number, arrive: () => void): void {
    this.#noteTrouble(Math.min(forMs, LOSS_NOTICED_MS));
    this.#clock.after(forMs, arrive);
  }

  #noteTrouble(forMs: number): void {
    this.troubledUntilMs = Math.max(this.troubledUntilMs, this.#clock.nowMs + forMs);
  }
}

const pair = (a: string, b: string) => (a < b ? `${a}|${b}` : `${b}|${a}`);
