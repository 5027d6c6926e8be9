/** For `muster why`: what is done, what is in progress, and what lies ahead. */

import { took } from "../../../../shared/duration-text.ts";
import { formatNumbers } from "../../../../shared/plan-text.ts";
import { formatCount, groupNeighbours } from "../../../../shared/text.ts";
import type { Run } from "../../../../shared/wire/generated/muster/controller/v1/Run.ts";
import type { RunPhase as Phase } from "../../../../shared/wire/generated/muster/controller/v1/RunPhase.ts";
import type { RunStep as Step } from "../../../../shared/wire/generated/muster/controller/v1/RunStep.ts";
import { describeProgress, hasReachedGoal, isVerified } from "../../../../shared/wire/step-states.ts";
import { shortList } from "../../../cluster/run/model/truncate-evidence.ts";
import { LABEL } from "../plan/binding-lines.ts";
import { type Numbered, namesItsNodes, numbered } from "../text/phase-number.ts";
import type { TextStyle } from "../text/style.ts";
import { timeOfDay } from "../text/times.ts";
import { clip, padTo, wrapUnder } from "../text/wrap.ts";
import { gateLines } from "./run-blocks.ts";
import { stepLines } from "./steps.ts";

/** Nodes of the current phase that get a line. */
const MAX_NODES = 3;
/** More names fit on no line. */
const MAX_NAMED = 20;

/** One line each. The sentence of the run has the evidence, so nodes get a line only for their measured progress. */
export function foldProgress(run: Run, style: TextStyle): string[] {
  const { done = [], begun = [], ahead = [] } = Object.groupBy(numbered(run.phases), ({ phase }) => phase.state);
  const unverified = done.flatMap(({ phase }) => phase.steps.filter((step) => !isVerified(step)));
  const open = begun.flatMap(({ phase }) => (phase.steps.length > 1 && run.state === "running" ? phase.steps : []));
  const waiting = open.filter((step) => !hasReachedGoal(step) && step.progress);
  const current = begun.map(({ phase, number, name }) => `phase ${number}: ${name}${tally(phase)}`);
  const currentTurn = (begun[0] ?? ahead[0])?.phase.turn;
  const line = (label: string, text: string): string[] =>
    text === "" ? [] : [padTo(label, LABEL) + clip(text, style.width - LABEL)];
  return [
    ...line("Done", namePhases(done, currentTurn, style.width - LABEL)),
    ...labelled(
      "Unverified",
      unverified.length > 0 ? [shortList([...new Set(unverified.map(({ node }) => node))])] : [],
      style,
    ),
    ...labelled(run.endedMs > 0 ? "Unfinished" : "Current", current, style),
    ...waiting.slice(0, MAX_NODES).flatMap(({ node, progress }) => line("", `${node}: ${describeProgress(progress)}`)),
    ...line(
      "",
      waiting.length > MAX_NODES ? `and ${formatCount(waiting.length - MAX_NODES, "more node")}: see -o wide` : "",
    ),
    ...line("Not done", namePhases(ahead, begun[0]?.phase.turn, style.width - LABEL)),
  ];
}

/** "phases 0-2: Roll call · Query engines · Leader". A turn is named by its node. Of too many, the middle is left out. */
function namePhases(phases: readonly Numbered<Phase>[], currentTurn: string | undefined, width: number): string {
  const names = phases.map(({ phase: { turn, state }, name }) => {
    if (!turn || turn !== currentTurn) return turn || name;
    return `the ${state === "done" ? "earlier" : "later"} steps of ${turn}`;
  });
  const distinct = groupNeighbours(names, (name) => name).map(([name]) => name);
  const join = (shown: readonly string[]): string =>
    `${phases.length === 1 ? "phase" : "phases"} ${formatNumbers(phases)}: ${shown.join(" · ")}`;
  let text = phases.length === 0 ? "" : join(distinct);
  for (let kept = Math.min(distinct.length - 2, MAX_NAMED); text.length > width && kept > 0; kept -= 1)
    text = join([...distinct.slice(0, kept), "...", ...distinct.slice(-1)]);
  return text;
}

/** The steps of a run that are done, in progress and not done, phase by phase. For `-o wide`. */
export function listProgress(run: Run, style: TextStyle): string[] {
  const phases = numbered(run.phases);
  const say = (state: string, also: (phase: Phase) => string) =>
    phases
      .filter(({ phase }) => phase.state === state)
      .map(({ phase, number, name }) => {
        const named = state === "done" ? phase.steps.filter(isVerified) : phase.steps;
        const nodes = shortList(named.map((step) => (step.state === "skipped" ? `${step.node} (skipped)` : step.node)));
        return `${number} ${name}${namesItsNodes(name, nodes) ? "" : `: ${nodes || "no node"}`}${also(phase)}`;
      });
  const begun = phases.filter(({ phase }) => phase.state === "begun");
  const ended = run.endedMs > 0;
  return [
    ...labelled("Done", say("done", describeEnd), style),
    ...labelled(ended ? "Unfinished" : "Current", say("begun", tally), style),
    ...begun.flatMap(({ phase }) => [
      ...stepLines(ended ? phase.steps.map(brokenOff) : phase.steps, 0, style),
      ...(ended ? [] : gateLines(phase, true, style.width)),
    ]),
    ...labelled(
      "Not done",
      say("ahead", () => ""),
      style,
    ),
  ];
}

/** Nothing waits any more in a run that has ended. */
const brokenOff = (step: Step): Step => (step.state === "ahead" ? { ...step, state: "untouched" } : step);

function describeEnd({ endedMs, elapsedMs, steps }: Phase): string {
  if (endedMs === 0) return "";
  const others = steps.filter((step) => !isVerified(step)).map(({ node }) => node);
  const when = `${steps.some(isVerified) ? "verified" : "ended"} ${timeOfDay(endedMs)}, took ${took(elapsedMs)}`;
  return ` (${when})${others.length === 0 ? "" : `; not verified: ${shortList(others)}`}`;
}

const tally = ({ steps, elapsedMs }: Phase) =>
  ` (${steps.filter(hasReachedGoal).length}/${steps.length} done after ${took(elapsedMs)})`;

const labelled = (label: string, texts: readonly string[], style: TextStyle) =>
  texts.flatMap((text, i) => wrapUnder(padTo(i === 0 ? label : "", LABEL), text, style.width));
