/** What is measured of a restart or roll, and the table of medians (pure). */
import type { TimeTotals } from "../../../shared/wire/generated/muster/controller/v1/TimeTotals.ts";
import { figures } from "../figures.ts";
import { markdownTable } from "../table/markdown.ts";

export interface Trial {
  readonly product: string;
  readonly verb: string;
  /** One member was stopped beforehand. */
  readonly down: boolean;
  readonly contender: string;
}

export interface Sample extends Trial {
  readonly outcome: "done" | "refused" | "failed";
  readonly beganMs: number;
  readonly totalMs: number;
  /** The longest time between two acknowledged writes. After a blackout both times count from the last agent's start. */
  readonly gapMs: number;
  /** Attempts to connect or write. */
  readonly failed: number;
  readonly acknowledged: number;
  /** Acknowledged, and not in the database afterwards. */
  readonly lost: number;
  /** The machine's load average over the last minute. */
  readonly load: number;
  /** For profiles: what the contender printed, and Muster's log of the run. */
  readonly output: string;
  readonly log?: unknown;
  readonly timeline?: { readonly times: TimeTotals } | null;
}

/** By each node's main process before and after; "0" where it has none. */
export function judgeOutcome(
  exitCode: number | undefined,
  before: readonly string[],
  after: readonly string[],
): Sample["outcome"] {
  if (exitCode === 0) return after.every((pid, i) => pid !== "0" && pid !== before[i]) ? "done" : "failed";
  return exitCode !== undefined && after.every((pid, i) => pid === before[i]) ? "refused" : "failed";
}

/** A gap that overlaps the period counts whole: a contender gains nothing by returning before writes work again. */
export function findLongestGap(writtenMs: readonly number[], fromMs: number, toMs: number): number {
  return writtenMs.reduce((longest, at, i) => {
    const next = writtenMs[i + 1] ?? Number.POSITIVE_INFINITY;
    return at <= toMs && next > fromMs ? Math.max(longest, Math.round(next - at)) : longest;
  }, 0);
}

const HEAD = [
  "",
  "by",
  "outcome",
  "total s (range)",
  "write gap s (range)",
  "failed writes (most)",
  "lost writes",
  "load",
  "startup, commands, database, Muster s",
];

/** Medians of the samples with the same outcome; lost writes are summed. */
export function formatSamples(all: readonly Sample[]): string {
  const { runs, blackouts } = Object.groupBy(all, ({ verb }) => (verb === "blackout" ? "blackouts" : "runs"));
  return [runs && formatRuns(runs), blackouts && formatBlackouts(blackouts)].filter(Boolean).join("\n\n");
}

function formatBlackouts(samples: readonly Sample[]): string {
  const rows = [...Map.groupBy(samples, ({ product, outcome }) => `${product} ${outcome}`).values()].map((group) => {
    const [, outcome = "", total = "", gap = "", , lost = "", load = ""] = formatGroup(group);
    return [group[0]?.product ?? "", outcome, gap, total, lost, load];
  });
  return markdownTable(
    ["", "outcome", "first write s (range)", "every node up s (range)", "lost writes", "load"],
    rows,
  );
}

function formatRuns(samples: readonly Sample[]): string {
  const cases = Map.groupBy(samples, ({ product, verb, down }) => `${product} ${verb}${down ? ", one down" : ""}`);
  const rows = [...cases].flatMap(([title, ofCase]) =>
    [...Map.groupBy(ofCase, ({ contender, outcome }) => `${contender} ${outcome}`).values()].map((group, i) => [
      i === 0 ? title : "",
      ...formatGroup(group),
      formatParts(group),
    ]),
  );
  return markdownTable(HEAD, rows);
}

/** Startup includes the plan: it is the time outside the run's timeline. Only Muster has a timeline. */
function formatParts(group: readonly Sample[]): string {
  const parts = group.flatMap(({ totalMs, timeline }) => {
    const times = timeline?.times;
    return times ? [[totalMs - times.totalMs, times.commandMs, times.databaseMs, times.musterMs]] : [];
  });
  const medians = parts[0]?.map((_, i) => figures(parts.map((ofSample) => ofSample[i] ?? 0)).p50) ?? [];
  return medians.map((ms) => (ms / 1000).toFixed(1)).join(", ");
}

function formatGroup(group: readonly Sample[]): string[] {
  const sum = (key: "lost" | "acknowledged") => group.reduce((total, sample) => total + sample[key], 0);
  const median = (key: "failed" | "load") => figures(group.map((sample) => sample[key])).p50;
  const formatTimes = (key: "totalMs" | "gapMs", digits: number) => {
    const values = group.map((sample) => sample[key] / 1000);
    const range = values.length > 1 ? ` (${Math.min(...values).toFixed(1)}–${Math.max(...values).toFixed(1)})` : "";
    return figures(values).p50.toFixed(digits) + range;
  };
  return [
    ...[
      `${group[0]?.contender}`,
      `${group.length} ${group[0]?.outcome}`,
      formatTimes("totalMs", 1),
      formatTimes("gapMs", 2),
    ],
    ...[
      `${median("failed")} (${Math.max(...group.map(({ failed }) => failed))})`,
      `${sum("lost")} of ${sum("acknowledged")}`,
      median("load").toFixed(1),
    ],
  ];
}
