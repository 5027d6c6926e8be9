/** Asks the person at the terminal what a stepwise or manual run waits for: a go-ahead, or the confirmation of a command. */
import type { CliContext } from "../context/cli-context.ts";
import { currentUser } from "../context/current-user.ts";
import type { Question } from "../output/run/run-or-order.ts";
import type { FleetSession } from "./session.ts";
import { watchStates } from "./states.ts";

/** Returns whether to keep watching. The question ends by itself once the run no longer asks it, or cannot be followed. */
export async function askAttendant(
  { terminal }: CliContext,
  fleet: FleetSession,
  run: string,
  { key, text, accept }: Question,
): Promise<boolean> {
  const over = new AbortController();
  const follow = async (): Promise<void> => {
    for await (const { question } of watchStates(fleet, run, over.signal)) if (question?.key !== key) return;
  };
  // The watch that follows reports a lost controller.
  const following = follow()
    .catch(() => {})
    .finally(() => over.abort());
  const answer = await terminal.ask(`${text} [y/N] `, over.signal);
  const isObsolete = over.signal.aborted;
  over.abort();
  await following;
  if (isObsolete) return true;
  if (!/^y(es)?$/i.test(answer.trim())) return false;
  await fleet.call("Resume", { run, who: currentUser(terminal.env), accept: [...accept] });
  return true;
}
