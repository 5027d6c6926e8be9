/**
 * Parses `systemctl show UNIT`. Source: systemctl(1), org.freedesktop.systemd1(5).
 */

import type { FORMAT_RESULTS } from "../results/format-results.ts";
import type { Result } from "../results/result.ts";
import type { RawOutput } from "../state/observation.ts";
import { propertyPairs } from "./fields.ts";
import { firstOutputLine } from "./first-output-line.ts";
import type { ParseResult } from "./parser.ts";
import { ACTIVE_STATES, LOAD_STATES } from "./state-words.ts";

/** The requested properties, in this order. */
export const UNIT_PROPERTIES = [
  "Id",
  "LoadState",
  "ActiveState",
  "SubState",
  "MainPID",
  "Result",
  "NRestarts",
  "TimeoutStopUSec",
] as const;

export type UnitShown = Result<(typeof FORMAT_RESULTS)["systemctl-show"]>;

/** One unit. A missing unit (`not-found`) is a result; output without ActiveState is unreadable. */
export function readSystemctlShow(raw: RawOutput): ParseResult<UnitShown> {
  if (raw.exit !== 0) return { ok: false, reason: `systemctl exited with ${raw.exit}: ${firstOutputLine(raw)}` };
  const pairs = propertyPairs(raw.stdout);
  const states = pairs.filter(([key]) => key === "ActiveState").length;
  if (states > 1) return { ok: false, reason: "the output is of several units" };
  const of = new Map(pairs);
  const active = of.get("ActiveState") ?? "";
  if (active === "") return { ok: false, reason: `no ActiveState in the output: ${firstOutputLine(raw)}` };
  return {
    ok: true,
    value: {
      unit: of.get("Id") || null,
      loaded: word(of.get("LoadState"), LOAD_STATES),
      active: word(active, ACTIVE_STATES),
      sub: of.get("SubState") || "unknown",
      mainPid: count(of.get("MainPID")),
      result: of.get("Result") || "unknown",
      restarts: count(of.get("NRestarts")),
      stopTimeoutSeconds: timespanSeconds(of.get("TimeoutStopUSec") ?? ""),
    },
  };
}

const word = <Word extends string>(text: string | undefined, known: readonly Word[]): Word | "unknown" =>
  known.find((one) => one === text) ?? "unknown";

/** Null for `[not set]` and anything else that is not a number. */
const count = (text: string | undefined) => (text !== undefined && /^\d{1,15}$/.test(text) ? Number(text) : null);

/** systemd.time(7); months and years are averages there. */
const UNIT_SECONDS = {
  us: 1e-6,
  ms: 1e-3,
  s: 1,
  min: 60,
  h: 3600,
  d: 86_400,
  w: 604_800,
  month: 2_629_800,
  y: 31_557_600,
} as const;
const PART = /(\d{1,12}(?:\.\d{1,9})?)(us|ms|min|month|s|h|d|w|y)(?:\s+|$)/y;

/** `1h 30min`, `500ms`, `0`; a bare number is in microseconds. Null for `infinity` and anything that is not a time span. */
function timespanSeconds(text: string): number | null {
  if (/^\d{1,15}$/.test(text)) return Number(text) / 1e6;
  let total = 0;
  let at = 0;
  while (at < text.length) {
    PART.lastIndex = at;
    const match = PART.exec(text);
    if (!match) return null;
    total += Number(match[1]) * UNIT_SECONDS[match[2] as keyof typeof UNIT_SECONDS];
    at = PART.lastIndex;
  }
  return text === "" ? null : Math.round(total * 1e6) / 1e6;
}
