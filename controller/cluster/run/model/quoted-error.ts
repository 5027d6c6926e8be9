/** How a pause quotes a node's error, and how that quote is found again. Pure. */

import { pickErrors } from "../../../../shared/parsers/error-lines.ts";
import { sanitize } from "../../../../shared/parsers/sanitize.ts";
import { nameCommandPlace } from "../../../../shared/text.ts";
import { currentPhase, type Run, type Step } from "./run.ts";

export const quoteLog = (text: string): string => `Its log says: ${text}`;
export const quoteCommand = (text: string): string => `The command says: ${text}`;

/**
 * Returns the error in the output of a step's ended command, or "" if there is none. Some tools exit with 0 after a failure, so the output
 * is always searched. Some fail without calling it an error, so the last line stands in after a failure.
 */
export function findPrintedError(step: Step | undefined): string {
  if (step?.is !== "ended") return "";
  const { first, excerpts } = pickErrors([{ source: "", text: step.tail.join("\n") }]);
  const wentWell = step.ended.outcome === "exited" && step.ended.code === 0;
  return first || (wentWell ? "" : (excerpts[0]?.lines.at(-1)?.trim() ?? ""));
}

interface QuotedError {
  readonly source: "log" | "command";
  readonly place: string;
  readonly text: string;
  /** The part of the pause's reason that quotes the error. */
  readonly quote: string;
}

/** The error that a pause quotes, for screens that show it first. Null if the run is not paused, or quotes none. */
export function findQuotedError(run: Run): QuotedError | null {
  if (run.status.is !== "paused" || run.status.node === null) return null;
  const { node, reason, excerpts = [] } = run.status;
  const step = currentPhase(run)?.phase.steps.get(node);
  const place = step?.is === "ended" ? nameCommandPlace({ node, command: step.command }) : node;
  const printed = findPrintedError(step);
  const logged = excerpts.flatMap(({ lines }) => listPassages(lines)).toSorted((a, b) => b.length - a.length);
  const candidates: QuotedError[] = [
    ...logged.map((text) => ({ source: "log" as const, place: node, text, quote: quoteLog(text) })),
    { source: "command", place, text: printed, quote: quoteCommand(printed) },
  ];
  const quoted = candidates.map((one) => ({ ...one, quote: `. ${one.quote.replace(/\.$/, "")}` }));
  return quoted.find(({ text, quote }) => text !== "" && `${reason}. `.includes(`${quote}. `)) ?? null;
}

/** An error in a log has at most this many lines. */
const ERROR_LINES = 4;

/** Lists every sequence of up to `ERROR_LINES` consecutive lines, joined in the way in which an error is quoted. */
function listPassages(lines: readonly string[]): string[] {
  const trimmed = lines.map((line) => sanitize(line).trim());
  return trimmed.flatMap((_, from) =>
    Array.from({ length: ERROR_LINES }, (_, more) => trimmed.slice(from, from + more + 1).join(" ")),
  );
}
