/**
 * A cache for parsed JSON: thousands of nodes report the same values, and most report them again and again. Equal texts share one value,
 * which must not be changed. Pure, except for the cache.
 */
import { parseJson } from "../../../shared/document/parse-json.ts";

/** The cache's size limit. The values of 5,000 nodes have about 10 million characters if they all differ. */
const MAX_CHARACTERS = 16 * 1024 * 1024;
/** Longer texts are not cached, because they are listings that differ each time. */
const LONGEST = 8 * 1024;

export class ParsedValues {
  #recent = new Map<string, unknown>();
  /** The previous contents of `#recent`. A text that is not parsed again is forgotten when `#recent` fills up the next time. */
  #earlier: ReadonlyMap<string, unknown> = new Map();
  #characters = 0;

  /** Parses a text, or returns its cached value. Throws as `parseJson` does. */
  parse = (text: string): unknown => {
    const known = this.#recent.get(text);
    if (known !== undefined) return known;
    const value = this.#earlier.get(text) ?? parseJson(text);
    if (text.length <= LONGEST) this.#keep(text, value);
    return value;
  };

  #keep(text: string, value: unknown): void {
    this.#recent.set(text, value);
    this.#characters += text.length;
    if (this.#characters < MAX_CHARACTERS / 2) return;
    this.#earlier = this.#recent;
    this.#recent = new Map();
    this.#characters = 0;
  }
}
