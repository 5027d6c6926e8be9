/** Picks the lines that say what went wrong from what a server or a command wrote. Pure. */

import type { countedError, errorsResult, excerpt } from "../results/kind-results.ts";
import type { Result } from "../results/result.ts";
import { groupNeighbours } from "../text.ts";
import { sanitizeLines } from "./sanitize.ts";
import { withoutSecrets } from "./without-secrets.ts";

/** Literal texts; case does not matter. */
export interface ErrorTexts {
  /** An error line has one of them. The most telling comes first. */
  readonly find?: readonly string[] | undefined;
  /** A line with one of them is no error. */
  readonly except?: readonly string[] | undefined;
  /** A line with one of them is an error even so, and the least telling. */
  readonly always?: readonly string[] | undefined;
}

export type Excerpt = Result<typeof excerpt>;

export type Errors = Pick<ErrorsValue, "first" | "excerpts">;

export type CountedError = Result<typeof countedError>;

export type ErrorsValue = Result<typeof errorsResult>;

const USUAL = ["fatal", "panic", "critical", "error", "exception", "fail", "denied", "cannot", "can't", "unable"];
/** Together they fill a screen. */
const MAX_SOURCES = 3;
const MAX_LINES = 10;
/** Longer lines contain a stack trace or a statement, with the cause at the beginning. */
const MAX_CHARACTERS = 400;
/** The lines after an error that belong to it, and the last lines of a log without an error. */
const FEW = 3;

/** A new entry of a log begins with its time or a process id, or is JSON or a stack trace. */
const ENTRY = /^(?:\W{0,2}\d+[-:/ ]|\{|Traceback )/;
const NOISE = /^\s+(?:File "|at |\^+$)|^[\s=*-]*$|^(?:(?:Start|Stopp)(?:ing|ed)|Failed to start) \S+\.service\b/;
/** What systemd says of a unit. */
const OF_SYSTEMD = /^\S+\.service: /;
const ROUTINE =
  /: (?:Scheduled restart|Consumed|Deactivated|Found left-over|Unit process|This usually|Got notification|Sending signal|Killing process)/;

/** Sanitized and without secrets. Logs without an error are quoted only if no log has one. */
export function pickErrors(
  logs: readonly { readonly source: string; readonly text: string }[],
  texts: ErrorTexts = {},
): Errors {
  const rankOf = createRanking(texts);
  const picked = logs
    .map(({ source, text }) => ({ source, ...pickLines(text, rankOf) }))
    .filter(({ lines }) => lines.length > 0)
    .toSorted((a, b) => a.rank - b.rank);
  const telling = picked.filter(({ first }) => first !== "");
  const excerpts = (telling.length > 0 ? telling : picked).slice(0, MAX_SOURCES);
  return { first: telling[0]?.first ?? "", excerpts: excerpts.map(({ source, lines }) => ({ source, lines })) };
}

/** The few most telling errors, each once with its count. Of equal ones the most frequent comes first. */
export function countErrors(logs: readonly { readonly text: string }[], texts: ErrorTexts = {}): CountedError[] {
  const errors = logs.flatMap(({ text }) => listErrors(splitLines(text), createRanking(texts)));
  const groups = [...Map.groupBy(errors, ({ lines }) => lines[0]?.replaceAll(/\d+/g, "0")).values()];
  return groups
    .flatMap((same) => same.slice(-1).map((last) => ({ ...last, count: same.length })))
    .sort((a, b) => a.rank - b.rank || b.count - a.count)
    .slice(0, FEW)
    .map(({ lines, count }) => ({ text: joinError(lines), count }));
}

/** In a log without times, the lines after a complete error are other entries. */
function joinError([first = "", ...rest]: readonly string[]): string {
  const isComplete = !ENTRY.test(first) && first.length > 40 && !first.endsWith(":");
  return shorten([first, ...(isComplete ? [] : rest)].map((line) => line.trim()).join(" "));
}

function createRanking({ find = USUAL, except = [], always = [] }: ErrorTexts): (line: string) => number {
  const [wanted, ignored, kept] = [find.map(lower), except.map(lower), always.map(lower)];
  return (line) => {
    const text = lower(line);
    if (kept.some((one) => text.includes(one))) return wanted.length;
    return ignored.some((one) => text.includes(one)) ? -1 : wanted.findIndex((one) => text.includes(one));
  };
}

const splitLines = (text: string): string[] =>
  joinMessages(withoutSecrets(sanitizeLines(text).join("\n")).split("\n"))
    .filter((line) => !NOISE.test(line))
    .map((line) => shorten(line.trimEnd().replace(MANY_FIELDS, "$1 …")));

/** Redis describes a client in some thirty fields, and only then says what is wrong with it. The first two identify it. */
const MANY_FIELDS = /((?: [\w-]{1,32}=[^\s"]{0,256}){2})(?: [\w-]{1,32}=[^\s"]{0,256}){16,64}(?= [^\s=]{1,32} )/;

/** A time in microseconds, a level and a process, which some servers repeat on each line of one message. */
const PREFIX = /^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d{6}\S{0,6} \[\w{1,12}\] <[\d.]{1,32}>/;

function joinMessages(lines: readonly string[]): string[] {
  return groupNeighbours([...lines.entries()], ([i, line]) => PREFIX.exec(line)?.[0] ?? i).map((message) => {
    const [[, first]] = message;
    const prefix = PREFIX.exec(first)?.[0];
    if (prefix === undefined || message.length === 1) return first;
    const parts = message.map(([, line]) => line.slice(prefix.length).trim());
    return [prefix, ...parts.filter((part) => !/^[=*-]*$/.test(part))].join(" ");
  });
}

function pickLines(text: string, rankOf: (line: string) => number): { rank: number; first: string; lines: string[] } {
  const all = splitLines(text);
  const systemd = distinct(
    all.filter((line) => OF_SYSTEMD.test(line) && !ROUTINE.test(line)),
    String,
  ).slice(0, FEW);
  const own = all.filter((line) => !OF_SYSTEMD.test(line));
  const errors = distinct(listErrors(all, rankOf), ({ lines }) => lines.join("\n"));
  // Of equal ones the earliest: later errors mostly follow from it.
  const [cause] = errors.toSorted((a, b) => a.rank - b.rank);
  if (!cause)
    return { rank: Number.MAX_SAFE_INTEGER, first: systemd[0] ?? "", lines: [...own.slice(-FEW), ...systemd] };
  const kept = new Set([cause]);
  let room = MAX_LINES - cause.lines.length;
  for (const error of errors.toReversed()) {
    if (error !== cause) room -= error.lines.length;
    if (room >= 0) kept.add(error);
  }
  const lines = errors.flatMap((error) => (kept.has(error) ? error.lines : []));
  const first = shorten(cause.lines.map((line) => line.trim()).join(" "));
  return { rank: cause.rank, first, lines: [...lines, ...systemd] };
}

interface LoggedError {
  readonly rank: number;
  readonly lines: string[];
}

function listErrors(lines: readonly string[], rankOf: (line: string) => number): LoggedError[] {
  const errors: LoggedError[] = [];
  let open: LoggedError | null = null;
  for (const line of lines) {
    if (OF_SYSTEMD.test(line)) open = null;
    const rank = OF_SYSTEMD.test(line) ? -1 : rankOf(line);
    const continues = open !== null && !ENTRY.test(line) && open.lines.length <= FEW && (rank < 0 || rank > open.rank);
    if (continues) open?.lines.push(line);
    else {
      open = rank < 0 ? null : { rank, lines: [line] };
      if (open) errors.push(open);
    }
  }
  return errors;
}

/** A server that restarts repeats itself, with other times and process ids. */
function distinct<T>(items: readonly T[], textOf: (item: T) => string): T[] {
  const groups = Map.groupBy(items, (item) => textOf(item).replaceAll(/\d+/g, "0"));
  return [...groups.values()].flatMap((same) => same.slice(0, 1));
}

const lower = (text: string): string => text.toLowerCase();
const shorten = (text: string): string =>
  text.length > MAX_CHARACTERS
    ? `${text
        .slice(0, MAX_CHARACTERS - 1)
        .replace(/ \S{0,40}$/, " ")
        .toWellFormed()}…`
    : text;
