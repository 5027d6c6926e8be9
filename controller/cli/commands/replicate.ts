/** `muster controller replicate`: asks for the group, and follows it through the controllers' restart. */
import { systemClock } from "../../../shared/clock.ts";
import { MusterError } from "../../../shared/errors.ts";
import type { ReplicateResponse } from "../../../shared/wire/generated/muster/controller/v1/ReplicateResponse.ts";
import { type CliContext, printResult } from "../context/cli-context.ts";
import { currentUser } from "../context/current-user.ts";
import { EXIT } from "../context/exit-codes.ts";
import { sanitizeMessage } from "../output/text/sanitize-message.ts";

const ASK_AGAIN_MS = 1_000;
/** By state. A controller that has just joined needs some seconds for its copy. */
const PATIENCE_MS: Readonly<Record<string, number>> = { refused: 10_000, forming: 5 * 60_000 };

export async function replicateControllers(context: CliContext, confirmed: boolean): Promise<number> {
  const fleet = await context.fleet();
  const request = { confirmed, who: currentUser(context.terminal.env) };
  const ask = async (): Promise<ReplicateResponse> => sanitizeMessage(await fleet.call("Replicate", request));
  const beganMs = systemClock.now();
  const said = new Set<string>();
  let answer = await ask();
  const changed = confirmed && answer.state !== "done";
  while (confirmed && systemClock.now() - beganMs < (PATIENCE_MS[answer.state] ?? 0)) {
    const [reason = ""] = answer.reasons;
    if (answer.state === "forming" && !said.has(reason)) context.terminal.err(`Waiting: ${reason}`);
    said.add(reason);
    await systemClock.sleep(ASK_AGAIN_MS);
    try {
      answer = await ask();
    } catch (error) {
      if (!(error instanceof MusterError && error.code === "controller-away")) throw error;
    }
  }
  const { state } = answer;
  printResult(context, { ...answer, changed: changed && state !== "refused" }, () => describeAnswer(answer));
  if (state === "forming") return EXIT.ended;
  return state === "refused" ? EXIT.refused : EXIT.done;
}

function describeAnswer({ state, reasons, redundancy }: ReplicateResponse): string {
  const names = redundancy?.controllers.flatMap((one) => (one.state === "removed" ? [] : one.name)).join(", ");
  if (state === "done") return `DONE: NATS runs on ${names}. ${redundancy?.sentence}`;
  if (state === "ready")
    return `NATS can run on ${names}. Muster restarts for that; databases are not touched.\nNothing was changed. To do it: muster controller replicate --yes`;
  const title =
    state === "refused"
      ? "REFUSED: nothing was changed."
      : "The group is not complete. It continues by itself once this is resolved:";
  return [title, ...reasons.map((reason) => `  ${reason}`)].join("\n");
}
