/** The steps of a run that are done, in progress and not done, phase by phase. */
import { took } from "../../../../shared/duration-text.ts";
import type { Run } from "../../../../shared/wire/generated/muster/controller/v1/Run.ts";
import type { RunPhase as Phase } from "../../../../shared/wire/generated/muster/controller/v1/RunPhase.ts";
import type { RunStep as Step } from "../../../../shared/wire/generated/muster/controller/v1/RunStep.ts";
import { shortList } from "../../../run/model/truncate-evidence.ts";
import { LABEL } from "../plan/binding-lines.ts";
import { numbered } from "../text/phase-number.ts";
import type { TextStyle } from "../text/style.ts";
import { timeOfDay } from "../text/times.ts";
import { padTo, wrapUnder } from "../text/wrap.ts";
import { gateLines } from "./gate-lines.ts";
import { isOver, stepLines } from "./steps.ts";

export function progressLines(run: Run, style: TextStyle): string[] {
  const phases = numbered(run.phases);
  const say = (state: string, also: (phase: Phase) => string) =>
    phases
      .filter(({ phase }) => phase.state === state)
      .map(({ phase, number, name }) => {
        const nodes = shortList(phase.steps.map((step) => step.node));
        return `${number} ${name}: ${nodes || "no node"}${also(phase)}`;
      });
  const begun = phases.filter(({ phase }) => phase.state === "begun");
  const ended = run.endedMs > 0;
  return [
    ...labelled("Done", say("done", verified), style),
    ...labelled(ended ? "Cut short" : "Under way", say("begun", tally), style),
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

const verified = ({ endedMs, elapsedMs }: Phase) =>
  endedMs > 0 ? ` (verified ${timeOfDay(endedMs)}, took ${took(elapsedMs)})` : "";

const tally = ({ steps, elapsedMs }: Phase) =>
  ` (${steps.filter(isOver).length}/${steps.length}, for ${took(elapsedMs)})`;

const labelled = (label: string, texts: readonly string[], style: TextStyle) =>
  texts.flatMap((text, i) => wrapUnder(padTo(i === 0 ? label : "", LABEL), text, style.width));
