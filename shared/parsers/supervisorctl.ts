/**
 * Parses `supervisorctl status`: one row per service, or that no supervisor is running. Source: Supervisor's supervisorctl and states;
 * products that wrap it print the same format.
 */

import type { FORMAT_RESULTS } from "../results/format-results.ts";
import type { Result } from "../results/result.ts";
import { shortenText } from "../shorten-text.ts";
import type { RawOutput } from "../state/observation.ts";
import type { ParseResult } from "./parser.ts";
import { sanitizeLines } from "./sanitize.ts";
import { SERVICE_STATES } from "./state-words.ts";

export type SupervisorStatus = Result<(typeof FORMAT_RESULTS)["supervisorctl"]>;

type SupervisedService = SupervisorStatus["services"][number];

/** Always yields a value. Ignores the exit code: some versions exit 0 for STARTING, BACKOFF and STOPPING. */
export function readSupervisorctl(raw: RawOutput): ParseResult<SupervisorStatus> {
  const lines = sanitizeLines(raw.stdout).map((line) => line.trim());
  const candidates = lines.map(candidateOf).filter((row) => row !== null);
  const collapsed = isCollapsed(candidates);
  const services = candidates.filter((row) => row.known || row.padded || collapsed).map((row) => row.service);
  if (services.length > 0) return { ok: true, value: { supervisor: "up", services } };
  if (lines.some((line) => NO_SUCH_SERVICE.test(line))) return { ok: true, value: { supervisor: "up", services: [] } };
  const said = [...lines, ...sanitizeLines(raw.stderr).map((line) => line.trim())];
  if (said.some(isUnreachable)) return { ok: true, value: { supervisor: "down", services: [] } };
  const first = said.find((line) => line !== "") ?? "it printed nothing";
  return {
    ok: true,
    value: { supervisor: "unknown", services: [] },
    doubt: `the supervisor cannot be asked: ${shortenText(first, 200)}`,
  };
}

interface Candidate {
  readonly service: SupervisedService;
  /** Whether the state belongs to Supervisor's own set. */
  readonly known: boolean;
  /** Whether name and state are separated as in Supervisor's padded columns. */
  readonly padded: boolean;
}

function candidateOf(line: string): Candidate | null {
  const match = /^(\S+)(\s+)([A-Z][A-Z_]+)(?:\s+(.*))?$/s.exec(line);
  if (!match) return null;
  const [, name = "", gap = "", word = "", detail = ""] = match;
  if (name.endsWith(":") || LOG_LEVEL.test(name) || DATE.test(name)) return null;
  const state = SERVICE_STATES.find((known) => known === word);
  const pid = /^pid (\d{1,10})\b/.exec(detail)?.[1];
  return {
    service: { name, state: state ?? "UNKNOWN", pid: pid ? Number(pid) : null, detail: detail.trim() },
    known: state !== undefined,
    padded: gap.length > 1 || gap === "\t",
  };
}

/**
 * A row with an unknown state counts, so that it is never taken for stopped. But prose such as "Using JVM 17" looks like a row if the
 * columns are collapsed. So such a row counts if it is padded like a table, or next to known rows that are collapsed too.
 */
function isCollapsed(all: readonly Candidate[]): boolean {
  const known = all.filter((row) => row.known);
  return known.length > 0 && known.every((row) => !row.padded);
}

const LOG_LEVEL = /^\[?(?:TRACE|DEBUG|INFO|NOTICE|WARN|WARNING|ERROR|CRITICAL)\]?$/;
const DATE = /^\[?\d{4}-\d\d-\d\d/;
/** The supervisor answered but does not know the requested name. */
const NO_SUCH_SERVICE = /^\S+: ERROR \(no such (?:process|group)\)$/;

/**
 * The two messages with which supervisorctl says that there is no supervisord: its socket is missing, its port refuses. "Permission
 * denied", errors during its shutdown and tracebacks do not prove that.
 */
const isUnreachable = (line: string) => /^(?:unix|https?):\/\/.+\s(?:no such file|refused connection)$/.test(line);
