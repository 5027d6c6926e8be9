/** A timeline for the terminal: the totals, a bar for each node, and the longest phases. */

import {
  areBarsTiny,
  findLongestMs,
  formatShare,
  formatSpan,
  keepLongest,
  rasterizeSpans,
  readTime,
  stackTimes,
  TIME_KINDS,
  TIME_LABELS,
  type TimeKind,
  UNKNOWN_NOTE,
} from "../../../../shared/timeline/spans.ts";
import type { Timeline } from "../../../../shared/wire/generated/muster/controller/v1/Timeline.ts";
import { columns } from "../text/columns.ts";
import { sanitizeMessage } from "../text/sanitize-message.ts";
import { paint, type TextStyle, type Tone } from "../text/style.ts";
import { textWidth } from "../text/text-width.ts";
import { dateAndTime } from "../text/times.ts";
import { padTo, titleLines, wrap } from "../text/wrap.ts";

const MARKS: Readonly<Record<TimeKind, readonly [Tone, string]>> = {
  command: ["plain", "#"],
  database: ["good", "="],
  muster: ["bold", "+"],
  paused: ["warn", "."],
  queued: ["dim", "~"],
  unknown: ["dim", "?"],
};
const MAX_PHASES = 20;
/** In columns. If less is left for a bar, its name gets a line of its own. */
const NARROWEST_BAR = 24;
const WIDEST_BAR = 120;

export function renderTimeline(message: Timeline, style: TextStyle): string {
  const timeline = sanitizeMessage(message);
  const { run, verb, state, startedMs, times, rows, totalRows } = timeline;
  const totalMs = readTime(timeline, "total");
  const kinds = TIME_KINDS.filter((kind) => [timeline, ...rows].some((row) => readTime(row, kind) > 0));
  const legend = kinds.map((kind) => {
    const ms = readTime(timeline, kind);
    return `${paint(style, ...MARKS[kind])} ${TIME_LABELS[kind]}: ${formatSpan(ms)} (${formatShare(ms, totalMs)})`;
  });
  const notes = [
    ...(areBarsTiny(timeline)
      ? ["The bars below the first compare durations; they are too short for its time axis."]
      : []),
    ...(rows.length < totalRows
      ? [`The ${rows.length} longest of ${totalRows}. Others: --match TEXT, or -o json.`]
      : []),
    ...(times?.unknownMs ? [UNKNOWN_NOTE] : []),
  ];
  return [
    titleLines([`${verb.toUpperCase()} ${run}`, state, formatSpan(totalMs), `began ${dateAndTime(startedMs)}`], style),
    [...renderBars(timeline, style), ...notes.flatMap((note) => wrap(note, style.width))],
    legend,
    renderPhases(timeline, style),
  ]
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join("\n"))
    .join("\n\n");
}

function renderBars(timeline: Timeline, style: TextStyle): string[] {
  const rows = [{ ...timeline, name: "whole run" }, ...timeline.rows];
  const nameWidth = Math.max(...rows.map(({ name }) => textWidth(name))) + 1;
  const timeWidth = Math.max(...rows.map((row) => formatSpan(readTime(row, "total")).length)) + 1;
  const free = style.width - timeWidth - "||".length;
  const isStacked = free - nameWidth < NARROWEST_BAR;
  const width = Math.max(1, Math.min(WIDEST_BAR, isStacked ? free : free - nameWidth));
  const compares = areBarsTiny(timeline);
  return rows.flatMap((row, i) => {
    const cells =
      compares && i > 0
        ? rasterizeSpans(stackTimes(row), findLongestMs(timeline.rows), width)
        : rasterizeSpans(row.spans, readTime(timeline, "total"), width);
    const marks = cells.map((kind) => (kind === null ? " " : paint(style, ...MARKS[kind]))).join("");
    const bar = `|${marks}|${formatSpan(readTime(row, "total")).padStart(timeWidth)}`;
    return isStacked ? [...wrap(row.name, style.width), bar] : [padTo(row.name, nameWidth) + bar];
  });
}

function renderPhases(timeline: Timeline, style: TextStyle): string[] {
  const begun = timeline.phases.filter((phase) => readTime(phase, "total") > 0);
  if (begun.length === 0) return [];
  const kinds = (["total", ...TIME_KINDS] as const).filter((kind) => readTime(timeline, kind) > 0);
  const rows = keepLongest(begun, MAX_PHASES, (phase) => readTime(phase, "total")).map((phase) => ({
    cells: [...kinds.map((kind) => (readTime(phase, kind) > 0 ? formatSpan(readTime(phase, kind)) : "")), phase.name],
  }));
  return [
    ...columns([...kinds.map((kind) => kind.toUpperCase()), "PHASE"], rows, style),
    ...(rows.length < begun.length ? [`The ${rows.length} longest of ${begun.length} phases.`] : []),
  ];
}
