/** Reads how a validator ended. Unlike in other formats a failure is a value, and its words are published without secrets. */
import type { FORMAT_RESULTS } from "../results/format-results.ts";
import type { Result } from "../results/result.ts";
import type { RawOutput } from "../state/observation.ts";
import type { ParseResult } from "./parser.ts";
import { sanitizeLines } from "./sanitize.ts";
import { withoutSecrets } from "./without-secrets.ts";

export type Outcome = Result<(typeof FORMAT_RESULTS)["outcome"]>;

/** EX_TEMPFAIL: a script says so that it could not check. */
export const CANNOT_TELL = 75;
/** From here on the status is a shell's: the program could not be run, or was killed. */
const NOT_RUN = 126;
const SHELL_LAST = 192;
const KEPT_LINES = 20;
const SAID_LINES = 3;
const LINE_CHARACTERS = 300;

export function readOutcome({ exit, stdout, stderr }: RawOutput): ParseResult<Outcome> {
  const [output, errors] = [listLastLines(stdout), listLastLines(stderr)];
  const says = (errors.length > 0 ? errors : output).slice(-SAID_LINES).join("; ") || `it exited with ${exit}`;
  if (exit === CANNOT_TELL || (exit >= NOT_RUN && exit <= SHELL_LAST)) return { ok: false, reason: says };
  return { ok: true, value: { ok: exit === 0, exit, says, lines: [...output, ...errors] } };
}

/** For checks in TypeScript: it passes if there are no faults. */
export function toOutcome(faults: readonly string[]): Outcome {
  const lines = listLastLines(faults.slice(0, KEPT_LINES).join("\n"));
  return {
    ok: faults.length === 0,
    exit: Math.min(faults.length, 1),
    says: lines.slice(0, SAID_LINES).join("; "),
    lines,
  };
}

const listLastLines = (text: string): string[] =>
  withoutSecrets(sanitizeLines(text).join("\n"))
    .split("\n")
    .filter((line) => line.trim() !== "")
    .slice(-KEPT_LINES)
    .map((line) => line.trim().slice(0, LINE_CHARACTERS));
