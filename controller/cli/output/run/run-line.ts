/**
 * A run as one plain line for logs and pipes: `03:33:48Z wh-prod.31 phase=2/6 done=5/8 leaf-3=commanded | sentence`.
 */
import type { Run } from "../../../../shared/wire/generated/muster/controller/v1/Run.ts";
import type { RunPhase as Phase } from "../../../../shared/wire/generated/muster/controller/v1/RunPhase.ts";
import type { RunStep as Step } from "../../../../shared/wire/generated/muster/controller/v1/RunStep.ts";
import { hasReachedGoal } from "../../../../shared/wire/step-states.ts";
import { MAX_ROWS } from "../text/alike.ts";
import { numbered } from "../text/phase-number.ts";
import { sanitizeMessage } from "../text/sanitize-message.ts";
import { timeOfDay } from "../text/times.ts";
import { isOver } from "./steps.ts";

/** `wallMs`: now. */
export function renderRunLine(message: Run, wallMs: number): string {
  const run = sanitizeMessage(message);
  const sentence = run.endedMs > 0 ? "" : omitError(run).replaceAll(/\s+/g, " ").trim();
  const next = run.state === "paused" ? [`See: muster why ${run.id}`] : [];
  const said = sentence === "" ? "" : ` | ${[...run.hindrances, sentence.replace(/[^.]$/, "$&."), ...next].join(" ")}`;
  return `${timeOfDay(wallMs)} ${run.id} ${formatFields(run)}${said}`;
}

/** The screen of the pause quotes it. */
const omitError = ({ sentence, pause }: Run): string => sentence.replace(pause?.error?.quote ?? "", "");

/**
 * What to do while a run waits: nothing, if every node it waits for answers and it takes no longer than usual, because
 * Muster pauses when it needs a person. Empty if that is not certain.
 */
export function todoOf({ id, state, hindrances, phases, overdue, mode, hasCountdown }: Run): string {
  if (state === "paused") return `See: muster why ${id}`;
  if (mode === "manual") return "";
  const begun = phases.find((phase) => phase.state === "begun");
  const late = begun !== undefined && begun.usualMs >= 0 && begun.elapsedMs > MUCH_LONGER * begun.usualMs;
  const silent = begun?.steps.some(({ progress }) => progress.startsWith("unknown")) === true;
  return state === "running" && hindrances.length === 0 && !late && !overdue && !silent && !hasCountdown
    ? "Nothing to do."
    : "";
}

/** A person should check a phase that takes more than this many times its typical duration. */
const MUCH_LONGER = 2;

function formatFields(run: Run): string {
  const phases = numbered(run.phases);
  const last = phases.at(-1)?.number ?? 0;
  const current =
    phases.find(({ phase }) => phase.state === "begun") ?? phases.findLast(({ phase }) => phase.state === "done");
  if (!current) return `${run.state} phase=0/${last}`;
  return `${run.state === "running" ? "" : `${run.state} `}${formatPhaseFields(current.phase, current.number, last)}`;
}

/** "phase=2/6 done=5/8 leaf-3=commanded"; of many nodes "commanded=997 ended:exited-0=3". */
export function formatPhaseFields({ steps }: Phase, number: number, last: number): string {
  const open = steps.filter((step) => !isOver(step) && step.state !== "ahead");
  const nodes =
    open.length > MAX_ROWS
      ? [...Map.groupBy(open, stateOf)].map(([state, { length }]) => `${state}=${length}`)
      : open.map((step) => `${step.node}=${howFar(step)}`);
  return [`phase=${number}/${last}`, `done=${steps.filter(hasReachedGoal).length}/${steps.length}`, ...nodes].join(" ");
}

const stateOf = ({ state, outcome }: Step) => `${state}${outcome === "" ? "" : `:${inOneWord(outcome)}`}`;
const howFar = (step: Step) => (step.progress === "" ? stateOf(step) : inOneWord(step.progress));
const inOneWord = (text: string) => text.replaceAll(/\s+/g, "-");
