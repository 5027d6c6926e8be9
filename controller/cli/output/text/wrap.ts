/** Wraps text at spaces to the width of the screen. Only `clip` cuts anything off. */

import { paint, type TextStyle, type Tone } from "./style.ts";
import { textWidth } from "./text-width.ts";

/** Lines of at most `width` columns. Longer words are broken. Empty text gives one empty line. */
export function wrap(text: string, width: number): string[] {
  const max = Math.max(8, width);
  const lines: string[] = [];
  let line = "";
  for (const word of text
    .split(/\s+/)
    .filter((w) => w !== "")
    .flatMap((w) => broken(w, max))) {
    const joined = line === "" ? word : `${line} ${word}`;
    if (textWidth(joined) <= max) line = joined;
    else {
      lines.push(line);
      line = word;
    }
  }
  return [...lines, line];
}

/** Like `wrap`, but indents later lines to the text after `lead`. */
export function wrapUnder(lead: string, text: string, width: number): string[] {
  const indent = textWidth(lead);
  const [first = "", ...rest] = wrap(text, width - indent);
  return [`${lead}${first}`, ...rest.map((line) => `${" ".repeat(indent)}${line}`)];
}

/** Like `wrapUnder`, with each line in this tone. */
export const wrapInTone = (style: TextStyle, tone: Tone, lead: string, text: string): string[] =>
  wrapUnder(lead, text, style.width).map((line) => paint(style, tone, line));

/** One line, for a summary whose whole text `-o wide` has. */
export function clip(text: string, width: number): string {
  const lines = wrap(text, width);
  return lines.length === 1 ? (lines[0] ?? "") : `${wrap(text, width - 4)[0]} ...`;
}

/** A block with an empty line above it, unless it is empty. */
export const apart = (lines: readonly string[]): string[] => (lines.length > 0 ? ["", ...lines] : []);

export function padTo(text: string, width: number): string {
  return text + " ".repeat(Math.max(0, width - textWidth(text)));
}

function broken(word: string, max: number): string[] {
  if (textWidth(word) <= max) return [word];
  const parts: string[] = [];
  let part = "";
  for (const character of word) {
    if (part !== "" && textWidth(part + character) > max) {
      parts.push(part);
      part = "";
    }
    part += character;
  }
  return [...parts, part];
}

// Short facts on one line: "STOP bi-prod · run bi-prod.42".

/** Leaves out those that are empty. */
export const joinParts = (parts: readonly string[]): string => parts.filter((part) => part !== "").join(" · ");

export const titleLines = (parts: readonly string[], style: TextStyle): string[] =>
  wrapInTone(style, "bold", "", joinParts(parts));

/** A person's reason in quotes. Empty if there is none. */
export const quotedReason = (reason: string): string => (reason === "" ? "" : `"${reason}"`);
