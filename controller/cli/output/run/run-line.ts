/**
 * A run as one plain line for logs and pipes: `03:33:48Z wh-prod.31 phase=2/6 done=5/8 leaf-3=commanded | sentence`.
 */
import type { Run } from "../../../../shared/wire/generated/muster/controller/v1/Run.ts";
import type { RunStep as Step } from "../../../../shared/wire/generated/muster/controller/v1/RunStep.ts";
import { MOST_ROWS } from "../text/alike.ts";
import { numbered } from "../text/phase-number.ts";
import { sanitizeMessage } from "../text/sanitize-message.ts";
import { timeOfDay } from "../text/times.ts";
import { isOver } from "./steps.ts";

/** `wallMs`: now. */
export function renderRunLine(message: Run, wallMs: number): string {
  const run = sanitizeMessage(message);
  const sentence = run.endedMs > 0 ? "" : run.sentence.replaceAll(/\s+/g, " ").trim();
  const next = run.state === "paused" ? [`See: muster why ${run.id}`] : [];
  const said = sentence === "" ? "" : ` | ${[...run.hindrances, sentence.replace(/[^.]$/, "$&."), ...next].join(" ")}`;
  return `${timeOfDay(wallMs)} ${run.id} ${progress(run, howFar)}${said}`;
}

/**
 * What to do while a run waits: nothing, if every node it waits for answers and it takes no longer than usual, because
 * Muster pauses when it needs a person. Empty if that is not certain.
 */
export function todoOf({ id, state, hindrances, phases }: Run): string {
  if (state === "paused") return `See: muster why ${id}`;
  const begun = phases.find((phase) => phase.state === "begun");
  const late = begun !== undefined && begun.usualMs >= 0 && begun.elapsedMs > MUCH_LONGER * begun.usualMs;
  const silent = begun?.steps.some(({ progress }) => progress.startsWith("unknown")) === true;
  return state === "running" && hindrances.length === 0 && !late && !silent ? "Nothing to do." : "";
}

/** A person should check a phase that takes more than this many times its typical duration. */
const MUCH_LONGER = 2;

/** Changes only when something happened. Ages are left out, because they would print a line every second. */
export function runLineKey(run: Run): string {
  return `${run.state} ${run.pause?.rule ?? ""} ${run.hindrances.length} ${progress(run, stateOf, inTenths)}`;
}

/** In a phase of a thousand nodes, not every node is worth a line. */
const inTenths = (count: number, of: number) => (of > MOST_ROWS ? Math.floor((count * 10) / of) : count);

function progress(run: Run, textOf: (step: Step) => string, round = (count: number, _of: number) => count): string {
  const phases = numbered(run.phases);
  const last = phases.at(-1)?.number ?? 0;
  const current =
    phases.find(({ phase }) => phase.state === "begun") ?? phases.findLast(({ phase }) => phase.state === "done");
  if (!current) return `${run.state} phase=0/${last}`;
  const { phase, number } = current;
  const open = phase.steps.filter((step) => !isOver(step) && step.state !== "ahead");
  const state = run.state === "running" ? [] : [run.state];
  const steps =
    open.length > MOST_ROWS
      ? counted(open, (count) => round(count, phase.steps.length))
      : open.map((step) => `${step.node}=${textOf(step)}`);
  return [
    ...state,
    `phase=${number}/${last}`,
    `done=${round(phase.steps.filter(isOver).length, phase.steps.length)}/${phase.steps.length}`,
    ...steps,
  ].join(" ");
}

/** "commanded=997 ended:exited-0=3" */
function counted(steps: readonly Step[], round: (count: number) => number): string[] {
  return [...Map.groupBy(steps, stateOf)].map(([state, alike]) => `${state}=${round(alike.length)}`);
}

const stateOf = ({ state, outcome }: Step) => `${state}${outcome === "" ? "" : `:${inOneWord(outcome)}`}`;
const howFar = (step: Step) => (step.progress === "" ? stateOf(step) : inOneWord(step.progress));
const inOneWord = (text: string) => text.replaceAll(/\s+/g, "-");
