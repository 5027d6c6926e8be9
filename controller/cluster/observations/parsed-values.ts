/**
 * Parses each text once: thousands of nodes report the same values, and most report them again and again. Equal texts share one value, which
 * nobody changes (pure, but for its memory).
 */
import { parseJson } from "../../../shared/document/parse-json.ts";

/** The values of 5,000 nodes have about 10 million characters where each is different. */
const MAX_CHARACTERS = 16 * 1024 * 1024;
/** Long ones are listings that differ each time. */
const LONGEST = 8 * 1024;

export class ParsedValues {
  #recent = new Map<string, unknown>();
  /** What was not asked for again since the last change is forgotten with the next one. */
  #earlier: ReadonlyMap<string, unknown> = new Map();
  #characters = 0;

  /** Throws as `parseJson` does. */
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
