/**
 * Asks what to do when a rehearsal pauses, as a real pause would: choose an option by its number, or type any command.
 * It also offers to clear each fault. Decisions at another terminal count too.
 */
import { type Clock, trySleep } from "../../../shared/clock.ts";
import type { Pause } from "../../../shared/wire/generated/muster/controller/v1/Pause.ts";
import { readFaults } from "../../rehearsal/staged-faults.ts";
import { isJobId } from "../../store/jobs/job-events.ts";
import { runChosen, splitCommand } from "../client/choose-at-pause.ts";
import type { FleetSession } from "../client/session.ts";
import { watch } from "../client/watch.ts";
import type { CliContext, RunCommandLine } from "../context/cli-context.ts";
import { wrap } from "../output/text/wrap.ts";
import { listRepairs, type Repair } from "./clear-faults.ts";
import { addRunPause, type Progress } from "./recording-session.ts";

/** Within this time, this terminal shows a decision made at another one. */
const LOOK_EVERY_MS = 500;
const PLAN_AGAIN = "p";

export interface Practice {
  readonly shell: CliContext;
  readonly cluster: string;
  readonly stageDir: string;
  /** The run as last shown. */
  readonly shown: () => Progress | null;
  readonly signal: AbortSignal;
  readonly runCommandLine: RunCommandLine;
}

/** Returns when the run has ended by itself or the person ends the rehearsal. */
export async function practise(practice: Practice): Promise<void> {
  const { shell: context, cluster, shown, signal } = practice;
  const fleet = await context.fleet();
  for (;;) {
    const run = shown();
    if (!run || signal.aborted || !waitsForPerson(run)) return;
    const answer = await askPerson(practice, {
      pause: run.pause,
      example: run.pause?.choices.length ? `muster why ${cluster}` : `muster status ${cluster}`,
      hasMoved: async () => standing(await latest(fleet, cluster, run)) !== standing(run),
    });
    if (answer === "end") return;
    const now = await latest(fleet, cluster, run);
    if (standing(now) !== standing(shown() ?? run))
      await watch(context, fleet, { name: now.id, known: true, endsAtPause: true });
  }
}

/** An aborted run may be reversed, so that both directions can be practised. */
const waitsForPerson = ({ state }: Progress) => state === "paused" || state === "aborted";

/** After the plan of `verb` was refused. Also follows a run that the person starts. Returns whether to plan `verb` again. */
export async function practiseRefusal(practice: Practice, verb: string): Promise<boolean> {
  const { shell: context, cluster, shown, signal } = practice;
  const fleet = await context.fleet();
  const findOpen = async (): Promise<string | null> => {
    const run = await fleet.call("GetRun", { run: cluster }).catch(() => null);
    return run?.id && run.endedMs === 0 ? run.order || run.id : null;
  };
  while (!shown() && !signal.aborted) {
    const answer = await askPerson(practice, {
      pause: null,
      example: `muster status ${cluster}`,
      mayPlanAgain: true,
      hasMoved: async () => (await findOpen()) !== null,
    });
    if (answer !== "continue") return answer === "plan-again";
    const name = shown()?.state === "paused" ? null : await findOpen();
    if (name !== null) await watch(context, fleet, { name, known: true, endsAtPause: true });
  }
  await practise(practice);
  // Another procedure was part of the repair, such as the start of a node whose host is back.
  return shown()?.state === "done" && shown()?.verb !== verb;
}

interface Question {
  /** Its choices are on the screen, with their numbers. */
  readonly pause: Pause | null;
  /** A command that works now. */
  readonly example: string;
  readonly mayPlanAgain?: boolean;
  /** Whether the question is obsolete, as after a decision at another terminal. */
  readonly hasMoved: () => Promise<boolean>;
}

/** Asks once, and runs the command that the answer stands for. */
export async function askPerson(practice: Practice, question: Question): Promise<"continue" | "plan-again" | "end"> {
  const { terminal } = practice.shell;
  const { width } = terminal.style();
  const repairs = listRepairs(readFaults(practice.stageDir));
  if (repairs.length > 0) terminal.out(renderRepairs(repairs, width));
  const over = new AbortController();
  const asking = AbortSignal.any([practice.signal, over.signal]);
  const moved = untilMoved(question, terminal.clock, asking).finally(() => over.abort());
  const offer = wrap(describeAnswers(question, repairs), width).join("\n");
  const typed = (await terminal.ask(`\n${offer}\nEnter alone ends the rehearsal: `, asking)).trim();
  over.abort();
  if (await moved) return "continue";
  if (typed === "") return "end";
  if (question.mayPlanAgain && typed.toLowerCase() === PLAN_AGAIN) return "plan-again";
  await act(practice, commandOf(typed, question.pause?.choices.map(({ command }) => command) ?? [], repairs));
  return "continue";
}

function renderRepairs(repairs: readonly Repair[], width: number): string {
  const lines = repairs.map(({ key, fault, command }) => {
    const does = `  ${key} clear ${fault}`;
    return does.length + 3 + command.length <= width ? `${does}   ${command}` : `${does}\n      ${command}`;
  });
  return ["", "Repair the simulated cluster", ...lines].join("\n");
}

function describeAnswers({ pause, example, mayPlanAgain }: Question, repairs: readonly Repair[]): string {
  const choices = pause?.choices.length ?? 0;
  const short = [
    // The last number leaves the run paused.
    ...(choices > 0 ? [`a number from 1 to ${choices + 1}`] : []),
    ...(repairs.length > 0 ? [`${repairs.map(({ key }) => key).join(" or ")} to repair`] : []),
    ...(mayPlanAgain ? [`${PLAN_AGAIN} to plan again`] : []),
  ];
  return `Type ${short.length > 0 ? `${short.join(", ")}, or ` : ""}a command such as "${example}".`;
}

async function act({ shell: context, runCommandLine }: Practice, chosen: Choice): Promise<void> {
  if (chosen.is === "unclear") context.terminal.err(chosen.says);
  else await runChosen(context, chosen.words, runCommandLine);
}

async function untilMoved({ hasMoved }: Question, clock: Clock, signal: AbortSignal): Promise<boolean> {
  while (await trySleep(clock, LOOK_EVERY_MS, signal)) if (await hasMoved()) return true;
  return false;
}

/**
 * The newest run of the cluster. Keeps the known one if the newest plan made no run, or the controller does not answer
 * for a moment.
 */
async function latest(fleet: FleetSession, cluster: string, known: Progress): Promise<Progress> {
  if (isJobId(known.id))
    return await fleet
      .call("GetOrder", { order: known.id })
      .then((job) => addRunPause(fleet, job))
      .catch(() => known);
  const run = await fleet.call("GetRun", { run: cluster }).catch(() => known);
  return run.id === "" ? known : run;
}

/** Two pauses of a run differ in their start time. */
const standing = ({ id, state, pause }: Progress) => `${id} ${state} ${pause?.sinceMs ?? ""}`;

// Turns what a person typed at a pause into the words of a command. Pure.

type Choice =
  | { readonly is: "command"; readonly words: readonly string[] }
  | { readonly is: "unclear"; readonly says: string };

/** `listed`: the commands of the options, in order. */
function commandOf(typed: string, listed: readonly string[], repairs: readonly Repair[]): Choice {
  const isNumber = /^\d+$/.test(typed);
  const written = /^c\d*$/i.test(typed) ? repairs.find(({ key }) => key === typed.toLowerCase())?.command : typed;
  const line = isNumber ? listed[Number(typed) - 1] : written;
  if (isNumber && listed.length > 0 && Number(typed) === listed.length + 1)
    return { is: "unclear", says: "It stays paused." };
  if (line === undefined) return { is: "unclear", says: `There is no choice ${typed}. Nothing was done.` };
  return { is: "command", words: splitCommand(line) };
}
