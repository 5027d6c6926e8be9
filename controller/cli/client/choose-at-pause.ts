/** Takes the number of a choice from the person who confirmed a job, when that job pauses. */
import type { Pause } from "../../../shared/wire/generated/muster/controller/v1/Pause.ts";
import { isJobId } from "../../store/jobs/job-events.ts";
import type { CliContext, RunCommandLine } from "../context/cli-context.ts";
import type { RunOrJob } from "../output/run/run-or-job.ts";
import type { FleetSession } from "./session.ts";
import { watchStates } from "./states.ts";

/** The placeholder in a choice's command for the person's own words. */
const REASON = "...";
/** Other choices are commands for a host, or have a part that the person must fill in. */
const RUNNABLE = /^muster (resume|retry|skip|abort|host dead) [^;&|]+$/;

/** `state` is paused, and its choices are on the screen. Returns whether to watch the job again. */
export async function chooseAtPause(
  context: CliContext,
  fleet: FleetSession,
  state: RunOrJob,
  runCommandLine: RunCommandLine,
): Promise<boolean> {
  const { terminal } = context;
  const id = state.pausedRun ?? state.id;
  const shown = await readPause(fleet, id);
  if (!shown?.choices.length) return false;
  const { choices, sinceMs } = shown;
  for (;;) {
    const typed = await askWhilePaused(
      context,
      fleet,
      id,
      `\nType 1 to ${choices.length}, or Enter to leave it paused: `,
    );
    // A number must never answer a pause that the person has not read.
    const now = await readPause(fleet, id);
    if (now?.sinceMs !== sinceMs) return true;
    if (typed === "" || typed === String(choices.length + 1)) return false;
    const command = /^\d+$/.test(typed) ? choices[Number(typed) - 1]?.command : undefined;
    if (command === undefined) terminal.err(`There is no choice ${typed}. Nothing was done.`);
    else if (!RUNNABLE.test(command)) terminal.err(`Run this in another terminal: ${command}`);
    else {
      await runChosen(context, splitCommand(command), runCommandLine);
      return true;
    }
  }
}

async function readPause(fleet: FleetSession, id: string): Promise<Pause | null> {
  const { pause } = await (isJobId(id) ? fleet.call("GetOrder", { order: id }) : fleet.call("GetRun", { run: id }));
  return pause;
}

/** The question ends without an answer once somebody else has decided. */
async function askWhilePaused(
  { terminal }: CliContext,
  fleet: FleetSession,
  id: string,
  text: string,
): Promise<string> {
  const over = new AbortController();
  const follow = async (): Promise<void> => {
    for await (const { state } of watchStates(fleet, id, over.signal)) if (state !== "paused") return over.abort();
  };
  // The call after the answer reports a lost controller.
  const following = follow().catch(() => {});
  const typed = await terminal.ask(text, over.signal);
  over.abort();
  await following;
  return typed.trim();
}

/** Runs a command with this command's session, and first asks for its reason if it needs one. */
export async function runChosen(
  context: CliContext,
  words: readonly string[],
  runCommandLine: RunCommandLine,
): Promise<void> {
  const { terminal } = context;
  const reason = words.includes(REASON) ? await terminal.ask("Why? It is recorded with the run: ") : "";
  await runCommandLine(
    words.map((word) => (word === REASON ? reason : word)),
    terminal,
    (settings, command) => command({ ...context, settings: { ...context.settings, output: settings.output } }),
  );
}

/** The words after `muster`. It supports quotes, but no other shell syntax. */
export function splitCommand(line: string): string[] {
  const words = [...line.matchAll(/"([^"]*)"|'([^']*)'|(\S+)/g)].map(
    ([, double, single, bare]) => double ?? single ?? bare ?? "",
  );
  return words[0] === "muster" ? words.slice(1) : words;
}
