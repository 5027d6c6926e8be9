/**
 * Keeps an error in the decisions of one run from ending the controller. Every controller that took over would meet the same error, and no
 * cluster could be stopped.
 */

import { describeError } from "../../../../shared/text.ts";
import type { Decision, DecisionInput } from "../base/decision.ts";
import { pause } from "../base/pause-run.ts";
import type { Run } from "../model/run.ts";
import type { decide } from "./decide-run.ts";

/** Wraps `decider` so that it returns a decision, such as a pause, instead of throwing. `report` is called once for each new error. */
export function containErrors(decider: typeof decide, report: (error: unknown) => void): typeof decide {
  let reported = "";
  return (run, input) => {
    try {
      return decider(run, input);
    } catch (error) {
      const text = describeError(error);
      if (text !== reported) report(error);
      reported = text;
      return decideAfterError(run, input, `Muster has met an internal error (${text}); please report it`);
    }
  };
}

function decideAfterError({ status, open }: Run, input: DecisionInput, reason: string): Decision {
  if (status.is === "running") return pause(input, "internal-error", reason, null);
  const { timers } = input;
  if (status.is !== "aborting" || (open.size > 0 && !status.leavesCommands))
    return { sentence: `${reason}.`, timers, effects: [] };
  const verdict = `Aborted by ${status.who}, without a summary: ${reason}`;
  const event = { type: "run-ended", how: "aborted", verdict, keepsDesiredState: true } as const;
  return { sentence: verdict, timers, effects: [{ do: "append", event }] };
}
