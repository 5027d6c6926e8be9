/** Reads the commands of a page with the output that it shows for them, and compares that with real output. */
import { read } from "../architecture/source-files.ts";

interface Example {
  /** The host that the page names after `sh`, if any. */
  readonly on: string;
  /** What a person types at the prompt. */
  readonly types: string;
  readonly commands: readonly string[];
  /** The `text` block that follows directly; empty without one. */
  readonly shown: string;
}

const EXAMPLE = /^```sh ?(\S*)(?: types=(\S+))?\n([\s\S]*?)\n```$(?:\n\n```text\n([\s\S]*?)\n```$)?/gm;

/** Times, durations, digests and builds differ from run to run. Counts do not. */
const VARYING = /\b\d+:\d\d(:\d\dZ?)?|\b\d+(\.\d+)? (ms|s|min)\b|\b\d+\.\d+\.\d+(\+\S+)?|\b[\da-f]{6,}\b/g;

export function listExamples(page: string): Example[] {
  return [...read(page).matchAll(EXAMPLE)].map(([, on = "", types = "", commands = "", shown = ""]) => ({
    on,
    types,
    commands: commands.split("\n"),
    shown,
  }));
}

/** The parts of `shown` that `printed` lacks, or has in another order. `...` stands for any text; line breaks do not count. */
export function listMissing(shown: string, printed: string): string[] {
  const normalize = (text: string): string => text.replaceAll(/\s+/g, " ").replaceAll(VARYING, "#").trim();
  let rest = normalize(printed);
  return shown
    .split("...")
    .map(normalize)
    .filter((part) => {
      const at = rest.indexOf(part);
      if (at >= 0) rest = rest.slice(at + part.length);
      return at < 0;
    });
}
