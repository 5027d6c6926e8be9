/** Asks the person at the terminal what a stepwise or manual run waits for: a go-ahead, or the confirmation of a command. */
import type { CliContext } from "../context/cli-context.ts";
import { currentUser } from "../context/current-user.ts";
import type { Question, RunOrJob } from "../output/run/run-or-job.ts";
import type { FleetSession } from "./session.ts";
import { watchStates } from "./states.ts";

/** None if nobody can be asked. */
export function findQuestion({ terminal, settings, attendant }: CliContext, state: RunOrJob): Question | undefined {
  if (attendant) return attendant.findQuestion(state);
  return terminal.interactive && terminal.redraws && settings.output !== "json" ? state.question : undefined;
}

/** Returns whether to keep watching. */
export async function askAttendant(context: CliContext, fleet: FleetSession, state: RunOrJob): Promise<boolean> {
  const question = findQuestion(context, state);
  if (!question) return false;
  const answer = context.attendant?.asksFirst === false ? "yes" : await readAnswer(context, fleet, state.id, question);
  if (answer !== "yes") return answer === "obsolete";
  const { onYes, accept = [] } = question;
  if (onYes) onYes();
  else await fleet.call("Resume", { run: state.id, who: currentUser(context.terminal.env), accept: [...accept] });
  return true;
}

/** The question ends by itself once the run no longer asks it, or cannot be followed. */
async function readAnswer(
  context: CliContext,
  fleet: FleetSession,
  run: string,
  { key, text, onYes }: Question,
): Promise<"yes" | "no" | "obsolete"> {
  const over = new AbortController();
  const follow = async (): Promise<void> => {
    for await (const state of watchStates(fleet, run, over.signal))
      if (findQuestion(context, state)?.key !== key) return;
  };
  // The watch that follows reports a lost controller.
  const following = follow()
    .catch(() => {})
    .finally(() => over.abort());
  let typed = await context.terminal.ask(`${text} [y/N] `, over.signal);
  // Nobody else can type on a simulated host.
  while (onYes && /^no?$/i.test(typed.trim()))
    typed = await context.terminal.ask(`The run keeps waiting; Ctrl-C ends the rehearsal. ${text} [y/n] `, over.signal);
  const isObsolete = over.signal.aborted;
  over.abort();
  await following;
  if (isObsolete) return "obsolete";
  return /^y(es)?$/i.test(typed.trim()) ? "yes" : "no";
}
