/** `muster abort --undo`: shows the plan that undoes a job's tasks, and only then ends its run. Repeating it continues with what is left. */

import { MusterError } from "../../../shared/errors.ts";
import { askRunOrJob } from "../client/operator-request.ts";
import type { CliContext } from "../context/cli-context.ts";
import { currentUser } from "../context/current-user.ts";
import { EXIT } from "../context/exit-codes.ts";
import { wrap } from "../output/text/wrap.ts";
import type { FollowUpFlags } from "./change-flags.ts";
import { confirmAndStart } from "./confirm-and-start.ts";
import { planFollowUp } from "./plan-follow-up.ts";
import type { PlannedChange } from "./planned-change.ts";

const ENDS_WITHIN_MS = 15 * 60_000;
const POLL_MS = 2_000;

export async function undoRun(context: CliContext, name: string, flags: FollowUpFlags): Promise<number> {
  const { terminal } = context;
  const fleet = await context.fleet();
  const say = (text: string): void => terminal.err(wrap(text, terminal.style().width).join("\n"));
  let undo = await fleet.call("GetUndo", { run: name });
  const reason = flags.reason || `undo of ${undo.options?.undo}`;
  const askOpenWork = async (what: "pause" | "abort", isOver: () => boolean): Promise<void> => {
    for (const id of undo.open) await askUnlessEnded(fleet, id, { what, reason }, currentUser(terminal.env));
    for (const untilMs = terminal.clock.now() + ENDS_WITHIN_MS; ; await terminal.clock.sleep(POLL_MS)) {
      undo = await fleet.call("GetUndo", { run: name });
      if (isOver()) return;
      if (terminal.clock.now() > untilMs)
        throw new MusterError(
          "run-open",
          `a command of ${undo.open.at(-1)} still runs, so the undo has not begun; repeat this once it has ended`,
        );
    }
  };
  if (undo.isMoving) {
    say(`Pausing ${undo.open.join(" and ")}. The undo is planned once its commands have ended.`);
    await askOpenWork("pause", () => !undo.isMoving);
  }

  const chosen = undo;
  const planNow = async (): Promise<PlannedChange> => {
    // Its job may still be open, so the plan is not asked for as one that runs at once.
    const planned = await planFollowUp(fleet, chosen, flags.override ?? [], "operator");
    const start: PlannedChange["start"] = async (asked) => {
      if (undo.open.length > 0) await askOpenWork("abort", () => undo.open.length === 0);
      return await planned.start(asked);
    };
    return { ...planned, start };
  };
  const yes = flags.yes || (!terminal.interactive && !chosen.stopsService);
  const exit = await confirmAndStart(context, fleet, planNow, { reason, ticket: chosen.ticket, onPause: "ask", yes });
  if (exit === EXIT.refused && undo.open.length > 0) say(`${undo.open.at(-1)} was not aborted.`);
  return exit === EXIT.done && chosen.hasMore ? await undoRun(context, name, flags) : exit;
}

async function askUnlessEnded(...request: Parameters<typeof askRunOrJob>): Promise<void> {
  try {
    await askRunOrJob(...request);
  } catch (error) {
    if (!(error instanceof MusterError && error.code === "wrong-run-state")) throw error;
  }
}
