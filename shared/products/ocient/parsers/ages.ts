/** Parses `ps -o pid= -o etimes= -C NAME`: how long each process of that name has run, in containers too. */

import { firstOutputLine } from "../../../parsers/first-output-line.ts";
import type { ParseResult } from "../../../parsers/parser.ts";
import type { Result } from "../../../results/result.ts";
import type { RawOutput } from "../../../state/observation.ts";
import type { formats } from "../results.ts";

export type ProcessAge = Result<(typeof formats)["ps-ages"]>["processes"][number];

/** ps exits with 1 and prints nothing if there is none. */
export function readAges(raw: RawOutput): ParseResult<{ readonly processes: readonly ProcessAge[] }> {
  const text = raw.stdout.trim();
  if (text === "" && raw.stderr.trim() === "" && raw.exit === 1) return { ok: true, value: { processes: [] } };
  const processes: ProcessAge[] = [];
  for (const line of text.split("\n")) {
    const [, pid, seconds] = /^(?:(\d{1,10})\s+)?(\d{1,15})$/.exec(line.trim()) ?? [];
    if (seconds === undefined) return { ok: false, reason: `no list of processes: ${firstOutputLine(raw)}` };
    processes.push({ pid: pid === undefined ? null : Number(pid), seconds: Number(seconds) });
  }
  return { ok: true, value: { processes } };
}
