/** One attempt to begin a run of an order with a deadline. The order's next turn makes another, until the step is given up. */

import { MusterError } from "../../../shared/errors.ts";
import { describeError } from "../../../shared/text.ts";
import { AGAIN_MS, type BeginStepDependencies, NOT_OURS, refusedFor } from "../execution/begin-step.ts";
import { awaitWithin, PLANNED_WITHIN_MS } from "./plan-within.ts";

/** `waiting`: why the step waits so far. `record` journals another reason; an empty one ends the wait. */
export async function beginWithin(
  { begin, clock, signal }: BeginStepDependencies,
  technical: BeginStepDependencies["clock"],
  waiting: string,
  record: (reason: string) => Promise<void>,
): Promise<null> {
  let recorded = waiting;
  const report = async (reason: string): Promise<void> => {
    if (signal.aborted || dropNumbers(reason) === dropNumbers(recorded)) return;
    recorded = reason;
    await record(reason);
  };
  try {
    const beginning = begin();
    if (waiting === "" && !(await awaitWithin(beginning, PLANNED_WITHIN_MS, technical)))
      await report("its probes have not answered yet");
    const { run, plan } = await beginning;
    await report(refusedFor(plan));
    if (!run) await clock.sleep(AGAIN_MS, signal).catch(() => undefined);
  } catch (error) {
    if (!(error instanceof MusterError && NOT_OURS.includes(error.code))) await report(describeError(error));
  }
  return null;
}

/** Ages and lags change at every attempt. Digits in names stay. */
const dropNumbers = (text: string): string => text.replaceAll(/(?<=[ (])[\d.]+/g, "");
