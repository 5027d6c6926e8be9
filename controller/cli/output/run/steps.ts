/** The steps of a phase in progress: the evidence of each node and its age. */

import { age } from "../../../../shared/duration-text.ts";
import { shortenText } from "../../../../shared/shorten-text.ts";
import type { RunStep as Step } from "../../../../shared/wire/generated/muster/controller/v1/RunStep.ts";
import { shortList } from "../../../cluster/run/model/truncate-evidence.ts";
import { type TextStyle, toneOf } from "../text/style.ts";
import { textWidth } from "../text/text-width.ts";
import { joinParts, padTo, wrapInTone } from "../text/wrap.ts";

export const isOver = ({ state }: Step) => ["seen", "already", "skipped", "without", "overruled"].includes(state);

/** Wider names would leave no room for the rest. */
const MAX_LEAD = 24;

/** Nodes with the same finding share a line. Of a node in progress, at most `maxSaid` characters of evidence are shown. */
export function stepLines(
  steps: readonly Step[],
  sinceMs: number,
  style: TextStyle,
  maxSaid = Number.POSITIVE_INFINITY,
): string[] {
  const own = steps.filter(isWorkedOn);
  const widest = Math.min(MAX_LEAD, Math.max(0, ...own.map((step) => textWidth(step.node))));
  return [
    ...grouped(steps.filter(isOver)).flatMap((group) => groupLines(group, sinceMs, style)),
    ...grouped(own).flatMap((group) => {
      const oldest = findOldest(group);
      const node = shortList(
        group.map((step) => step.node),
        " ",
      );
      return stepLine({ ...oldest, node, says: clipped(oldest.says, maxSaid) }, widest, sinceMs, style);
    }),
    ...grouped(steps.filter((step) => !isOver(step) && !isWorkedOn(step))).flatMap((group) =>
      groupLines(group, sinceMs, style),
    ),
  ];
}

const isWorkedOn = ({ state }: Step) => ["looking", "shown", "commanded", "ended"].includes(state);

function stepLine(step: Step, widest: number, sinceMs: number, style: TextStyle): string[] {
  const text = joinParts([SAID[step.state] ?? step.state, step.outcome, checkedAge(step, sinceMs), step.says]);
  return renderRow(step, padTo(step.node, widest), text, style);
}

function groupLines(group: readonly Step[], sinceMs: number, style: TextStyle): string[] {
  const [first] = group;
  if (!first) return [];
  const oldest = findOldest(group);
  const text = joinParts([SAID[first.state] ?? first.state, first.outcome, first.says, checkedAge(oldest, sinceMs)]);
  const names = shortList(
    group.map((step) => step.node),
    " ",
  );
  return renderRow(first, names, text, style);
}

const renderRow = ({ state }: Step, names: string, text: string, style: TextStyle): string[] =>
  textWidth(names) <= MAX_LEAD
    ? wrapInTone(style, toneOf(state), `    ${names}  `, text)
    : wrapInTone(style, toneOf(state), "    ", `${names}: ${text}`);

/** The one with the oldest check, of a group that is not empty. */
const findOldest = (group: readonly Step[]): Step => group.reduce((a, b) => (b.lookAgeMs > a.lookAgeMs ? b : a));

function grouped(steps: readonly Step[]): Step[][] {
  return [...Map.groupBy(steps, ({ state, outcome, says }) => [state, outcome, says].join("\n")).values()];
}

const clipped = (text: string, max: number) => shortenText(text, max, "...");

const checkedAge = ({ lookAgeMs }: Step, sinceMs: number) =>
  lookAgeMs < 0 ? "" : `checked ${age(lookAgeMs + sinceMs)} ago`;

const SAID: Readonly<Record<string, string>> = {
  ahead: "waiting",
  already: "already done",
  looking: "being checked",
  commanded: "command running",
  ended: "command ended",
  shown: "waiting for you",
  overruled: "not verified, overruled",
  seen: "verified",
  skipped: "skipped",
  without: "left out",
  untouched: "not touched",
};
