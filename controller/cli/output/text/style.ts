/** The text style of a screen, and its colours. */
import { styleText } from "node:util";

export interface TextStyle {
  /** In columns. */
  readonly width: number;
  readonly colour: boolean;
  /** With `-o wide`, nothing is folded or shortened. */
  readonly isWide?: boolean;
}

export type Tone = "plain" | "dim" | "bold" | "good" | "warn" | "bad";

const STYLES = { dim: "dim", bold: "bold", good: "green", warn: "yellow", bad: "red" } as const;

/** Matches what `paint` writes, in a group. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: a colour code begins with one.
export const COLOUR_CODES = /(\x1b\[(?:[12]|22|3[1239])m)/;

/** Colour only repeats what the words say. */
export function paint(style: TextStyle, tone: Tone, text: string): string {
  if (!style.colour || tone === "plain" || text === "") return text;
  return styleText(STYLES[tone], text, { validateStream: false });
}

/** The colour for a state of a node, cluster, step or run. */
export function toneOf(state: string): Tone {
  switch (state) {
    case "up":
    case "done":
    case "seen":
    case "already":
      return "good";
    case "not verified":
    case "paused":
    case "partial":
    case "serving":
    case "moving":
    case "starting":
    case "stopping":
    case "aborting":
      return "warn";
    case "failed":
    case "aborted":
    case "down":
    case "unknown":
      return "bad";
    default:
      return "plain";
  }
}
