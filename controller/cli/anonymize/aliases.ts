/** Made-up words and addresses. Each keeps the length and the case of its original, so that tables stay aligned. */

const LETTERS = "abcdefghijklmnopqrstuvwxyz";
const DIGITS = "0123456789";
const HEX_LETTERS = "abcdef";
/** After so many taken aliases, a longer one is tried. */
const TRIES_PER_LENGTH = 200;

/** Returns a whole number from 0 up to, but without, `limit`. */
export type Draw = (limit: number) => number;

export class Aliases {
  readonly #draw: Draw;
  readonly #reserved: ReadonlySet<string>;
  readonly #words = new Map<string, string>();
  readonly #taken = new Set<string>();
  readonly #shifts = new Map<string, number>();

  /** No alias of a word is one of `reserved`. */
  constructor(draw: Draw, reserved: ReadonlySet<string>) {
    this.#draw = draw;
    this.#reserved = reserved;
  }

  /** Digits stay, so that numbered hosts keep their order. */
  replaceLetters(text: string): string {
    return text.replaceAll(/[\p{L}\p{M}]+/gu, (word) => copyCase(word, this.#findWord(word.toLowerCase())));
  }

  /** The alias of a shortened id is the beginning of the whole id's alias. */
  replaceHex(text: string): string {
    const lower = text.toLowerCase();
    const replaced = lower.replaceAll(/[\da-f]/g, (digit, at: number) => {
      const kind = DIGITS.includes(digit) ? DIGITS : HEX_LETTERS;
      return kind.charAt(this.#shift(lower.slice(Math.max(0, at - 64), at), kind.indexOf(digit), 0, kind.length - 1));
    });
    return copyCase(text, replaced);
  }

  /** Addresses of one subnet stay in one subnet, and none becomes a loopback address. */
  replaceOctets(octets: readonly number[]): number[] {
    return octets.map((octet, at) => {
      const ends = at === 0 ? [0, 9, 99, 126, 127, 255] : [9, 99, 255];
      const lowest = (ends.findLast((end) => end < octet) ?? -1) + 1;
      return this.#shift(`ip ${octets.slice(0, at).join()}`, octet, lowest, ends.find((end) => end >= octet) ?? 255);
    });
  }

  #shift(after: string, value: number, lowest: number, highest: number): number {
    const size = highest - lowest + 1;
    const key = `${after} ${size}`;
    const shift = this.#shifts.get(key) ?? 1 + this.#draw(Math.max(1, size - 1));
    this.#shifts.set(key, shift);
    return lowest + ((value - lowest + shift) % size);
  }

  #findWord(word: string): string {
    let alias = this.#words.get(word);
    for (let tries = 0; alias === undefined; tries++) {
      const length = word.length + Math.floor(tries / TRIES_PER_LENGTH);
      const drawn = Array.from({ length }, () => LETTERS[this.#draw(LETTERS.length)]).join("");
      if (drawn !== word && !this.#taken.has(drawn) && (length === 1 || !this.#reserved.has(drawn))) alias = drawn;
    }
    this.#words.set(word, alias);
    this.#taken.add(alias);
    return alias;
  }
}

const copyCase = (from: string, to: string): string =>
  to.replaceAll(/[a-z]/g, (letter, at: number) => (/\p{Lu}/u.test(from.charAt(at)) ? letter.toUpperCase() : letter));
