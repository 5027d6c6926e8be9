/**
 * A run as a tree of phases that is redrawn: what is done, what is in progress with the age of each observation, what
 * is ahead, and what it waits for.
 */

import { formatSteering } from "../../../../shared/advice/format-request.ts";
import { isCheckAction } from "../../../../shared/definition/procedures.ts";
import { between, took } from "../../../../shared/duration-text.ts";
import { formatNumbers } from "../../../../shared/plan-text.ts";
import { groupNeighbours } from "../../../../shared/text.ts";
import type { Run } from "../../../../shared/wire/generated/muster/controller/v1/Run.ts";
import type { RunPhase as Phase } from "../../../../shared/wire/generated/muster/controller/v1/RunPhase.ts";
import { hasReachedGoal } from "../../../../shared/wire/step-states.ts";
import { listed, shortList } from "../../../cluster/run/model/truncate-evidence.ts";
import { type Numbered, namesItsNodes, numbered } from "../text/phase-number.ts";
import { sanitizeMessage } from "../text/sanitize-message.ts";
import { paint, type TextStyle } from "../text/style.ts";
import { joinParts, padTo, wrap, wrapInTone } from "../text/wrap.ts";
import { renderManual } from "./manual-lines.ts";
import { gateLines, hindranceLines, runHeader } from "./run-blocks.ts";
import { todoOf } from "./run-line.ts";
import { stepLines } from "./steps.ts";

export interface TreeFrame {
  /** Time since this view of the run arrived; added to every age in it. */
  readonly sinceMs: number;
  /** Lines of the screen. 0: no limit. */
  readonly rows: number;
  /** Why the controller does not answer, empty if it does. */
  readonly away: string;
  /** Replaces the usual hint about what the user can do. */
  readonly hint?: string;
}

export function renderRunTree(message: Run, frame: TreeFrame, style: TextStyle): string {
  const run = sanitizeMessage(message);
  const foot = footOf(run, frame, style);
  const head = runHeader(run, frame.sinceMs, style);
  const list = numbered(run.phases);
  const groups = foldTurns(list, style);
  const room =
    frame.rows === 0
      ? Number.POSITIVE_INFINITY
      : Math.max(3, frame.rows - head.length - foot.length - groups.length - 2);
  const phases = groups.flatMap((group) =>
    group.length > 1
      ? turnLines(group, style)
      : phaseLines(run, group[0], list.slice(0, list.indexOf(group[0])), frame.sinceMs, room, style),
  );
  return [...head, ...phases, ...foot].join("\n");
}

/** The turns before the current one share a line, and so do those after it. A phase that left a node out keeps its own. */
function foldTurns(list: readonly Numbered<Phase>[], style: TextStyle): [Numbered<Phase>, ...Numbered<Phase>[]][] {
  const current = list.find(({ phase }) => phase.state !== "done")?.phase.turn;
  return groupNeighbours(list, ({ phase: { turn, state, steps }, number }) => {
    const isPlain = state === "ahead" || steps.every(hasReachedGoal);
    return !style.isWide && turn && turn !== current && isPlain ? state : number;
  });
}

function turnLines(phases: readonly Numbered<Phase>[], style: TextStyle): string[] {
  const [tone, mark] = phases[0]?.phase.state === "done" ? (["good", "✔"] as const) : (["dim", "·"] as const);
  const turns = shortList([...new Set(phases.map(({ phase }) => phase.turn))]);
  return wrapInTone(style, tone, `${mark} ${formatNumbers(phases)} `, turns);
}

function footOf(run: Run, { away: unavailable, hint: unusual }: TreeFrame, style: TextStyle): string[] {
  if (isEnded(run)) return [];
  const said = unavailable === "" ? waitedFor(run, style) : wrapInTone(style, "bad", "", unavailable);
  const usual = `Ctrl-C detaches, the run continues · ${formatSteering({ do: "pause", target: run.cluster })} · muster why ${run.cluster}`;
  const hint = unusual ?? usual;
  return [...said, ...wrapInTone(style, "dim", "", hint)];
}

/** What the run waits for, how long that usually takes, and what to do about it. */
function waitedFor(run: Run, style: TextStyle): string[] {
  const usual = run.usual ? ` The run usually takes ${between(run.usual.lowMs, run.usual.highMs)}.` : "";
  return [
    ...hindranceLines(run, style),
    ...wrap(`${run.sentence}${usual} ${todoOf(run)}`, style.width),
    ...renderManual(run, style.width),
  ];
}

function phaseLines(
  run: Run,
  { phase, number, name }: Numbered<Phase>,
  before: readonly Numbered<Phase>[],
  sinceMs: number,
  room: number,
  style: TextStyle,
): string[] {
  const verified = phase.steps.filter(hasReachedGoal).length;
  const tally = `${verified}/${phase.steps.length}`;
  switch (phase.state) {
    case "done": {
      const skipped = phase.steps.filter(({ state }) => state === "skipped" || state === "overruled");
      const [tone, mark] = skipped.length > 0 ? (["warn", "!"] as const) : (["good", "✔"] as const);
      const line = row(mark, number, name, tally, `took ${took(phase.elapsedMs)}`, "", style);
      return [paint(style, tone, line), ...stepLines(skipped, sinceMs, style)];
    }
    case "begun": {
      const ticking = run.state === "running" || run.state === "aborting" || run.state === "paused";
      const lasted = `for ${took(phase.elapsedMs + (ticking ? sinceMs : 0))}`;
      const steps = stepLines(omitSaid(phase.steps, run.sentence), sinceMs, style, MAX_SAID);
      const shown =
        steps.length > room ? [...steps.slice(0, room - 1), `    and ${steps.length - room + 1} more lines`] : steps;
      return [
        paint(
          style,
          "bold",
          row(run.state === "paused" ? "‖" : "▶", number, name, tally, lasted, usually(phase), style),
        ),
        ...shown,
        ...gateLines(phase, false, style.width).map((line) => paint(style, "dim", line)),
      ];
    }
    default: {
      const names = shortList(phase.steps.map((step) => step.node));
      const rest = joinParts([namesItsNodes(name, names) ? "" : names, usually(phase), describeBlocked(phase, before)]);
      const lead = `· ${number} ${name}`;
      return wrapInTone(
        style,
        "dim",
        rest === "" ? lead : `${padTo(lead, style.width < NARROW ? 0 : NAME_WIDTH)}  `,
        rest,
      );
    }
  }
}

/** Leaves out the evidence that the sentence below the tree quotes. */
const omitSaid = (steps: Phase["steps"], sentence: string): Phase["steps"] =>
  steps.map((step) => (!hasReachedGoal(step) && sentence.includes(step.says) ? { ...step, says: "" } : step));

/** The tree must be readable at a glance; `muster why -o wide` shows all evidence. */
const MAX_SAID = 160;

/** "took 1:02:03" */
const TIME_WIDTH = 12;
const NAME_WIDTH = 34;
/** A narrower screen has no room for columns. */
const NARROW = 60;

/** Name on the left, count in the middle, time on the right. On a narrow screen one after the other. */
function row(
  mark: string,
  number: number,
  name: string,
  tally: string,
  time: string,
  usual: string,
  style: TextStyle,
): string {
  const left = `${mark} ${number} ${name}`;
  if (style.width < NARROW) return `${left}  ${tally}  ${time}`;
  return `${padTo(left, NAME_WIDTH)}  ${padTo(tally, 8)}${time.padStart(TIME_WIDTH)}${usual === "" ? "" : `   ${usual}`}`;
}

/** Which preceding checks an action waits for. */
function describeBlocked({ action, turn }: Phase, before: readonly Numbered<Phase>[]): string {
  if (isCheckAction(action) || turn) return "";
  const gates = before.filter(({ phase }) => phase.state !== "done" && !phase.turn && isCheckAction(phase.action));
  if (gates.length === 0) return "";
  const numbers = listed(gates.map(({ number }) => String(number)));
  return `after ${gates.length === 1 ? "phase" : "phases"} ${numbers}`;
}

const usually = ({ usualMs }: Phase) => (usualMs < 0 ? "" : `usually ${took(usualMs)}`);

const isEnded = ({ state }: Run) => state === "done" || state === "failed" || state === "aborted";
