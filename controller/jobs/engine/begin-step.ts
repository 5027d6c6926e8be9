/** Tries to begin one step of a job as often as its policy allows, and says what stands in the way. */

import type { Clock } from "../../../shared/clock.ts";
import { MusterError } from "../../../shared/errors.ts";
import { describeError } from "../../../shared/text.ts";
import type { Refusal } from "../../cluster/plan/plan-types.ts";
import { readPauseRule } from "../../cluster/run/model/pause-reasons.ts";
import { awaitWithin } from "../../runtime/await-within.ts";
import type { JobStep } from "../../store/jobs/job.ts";
import type { JobEventBody } from "../../store/jobs/job-events.ts";
import type { Blocker } from "../../store/jobs/steps.ts";
import type { Policy } from "./policy.ts";

/** The time between two attempts. It is longer than a slow probe takes. */
const AGAIN_MS = 5_000;
/** How long the other clusters wait for the plan of one, whose probe may hang for minutes. This is real time, even in a rehearsal. */
export const PLANNED_WITHIN_MS = 15_000;
/** How many refusals are quoted. A silent host causes one for each rule and node. */
const MAX_REFUSALS = 3;
/** Errors that say nothing about the step: the next leader will begin it. */
const NOT_OURS: readonly string[] = ["not-leader", "lease-lost"];

/** The result of one attempt to begin a step. If it has neither a refusal nor an event, the step's run has begun. */
export interface Attempt {
  readonly refused: readonly Refusal[];
  /** What the job records next. */
  readonly event?: JobEventBody;
}

export interface AttemptClocks {
  readonly clock: Pick<Clock, "wall" | "sleep">;
  /** Real time, even in a rehearsal. */
  readonly realTime: Pick<Clock, "sleep">;
  readonly signal: AbortSignal;
}

interface Beginning {
  readonly step: number;
  /** For each step of this job, the rules that caused its last journalled wait. */
  readonly causes: Map<number, string>;
  readonly attempt: () => Promise<Attempt>;
  /** False once somebody has paused or ended the job. */
  readonly isWanted: () => boolean;
  /** Journals why the step waits. An empty reason ends the wait. */
  readonly recordWait: (reason: string) => Promise<void>;
}

/** Tries to begin a step, and returns its blocker. Null if the step has begun, or if the job's next turn or the next leader tries again. */
export const beginStep = (
  clocks: AttemptClocks,
  policy: Policy,
  step: JobStep,
  beginning: Beginning,
): Promise<Blocker | null> =>
  policy.persists && step.kind === "run"
    ? attemptOnce(clocks, step, beginning)
    : attemptRepeatedly(clocks, policy, beginning);

async function attemptRepeatedly(
  { clock, signal }: AttemptClocks,
  { countTries }: Policy,
  { attempt, isWanted }: Beginning,
): Promise<Blocker | null> {
  try {
    for (let tries = 1; !signal.aborted; tries += 1) {
      const { refused } = await attempt();
      if (!refused[0]) break;
      const rule = readPauseRule(refused[0].rule);
      if (tries >= countTries(rule) || !isWanted()) return { rule, why: describeRefusals(refused) };
      await clock.sleep(AGAIN_MS, signal).catch(() => undefined);
    }
    return null;
  } catch (error) {
    if (!(error instanceof MusterError)) throw error;
    return NOT_OURS.includes(error.code) ? null : { rule: readPauseRule(error.code), why: error.message };
  }
}

/** Makes one attempt, and journals why the step waits. Each later turn of the job makes another, until the step is given up. */
async function attemptOnce(
  { clock, realTime, signal }: AttemptClocks,
  { waiting }: JobStep,
  { attempt, recordWait, causes, step: key }: Beginning,
): Promise<null> {
  let recorded = waiting?.reason ?? "";
  /** Journals a new reason to wait. `cause` is the same for reasons that differ only in ages and lags, which change at every attempt. */
  const report = async (reason: string, cause = reason): Promise<void> => {
    if (signal.aborted || reason === recorded || (recorded !== "" && cause === causes.get(key))) return;
    recorded = reason;
    if (reason === "") causes.delete(key);
    else causes.set(key, cause);
    await recordWait(reason);
  };
  try {
    const attempting = attempt();
    if (!waiting && !(await awaitWithin(attempting, PLANNED_WITHIN_MS, realTime)))
      await report("its probes have not answered yet");
    const { refused } = await attempting;
    await report(describeRefusals(refused), refused.map(({ rule, override }) => override ?? rule).join());
    if (refused.length > 0) await clock.sleep(AGAIN_MS, signal).catch(() => undefined);
  } catch (error) {
    if (!(error instanceof MusterError && NOT_OURS.includes(error.code))) await report(describeError(error));
  }
  return null;
}

export function describeRefusals(refused: readonly Refusal[]): string {
  const shown = refused
    .slice(0, MAX_REFUSALS)
    .map(({ rule, message, passesWhen }) => `${rule}: ${message.replace(/\.$/, "")}. Passes when ${passesWhen}`);
  const more = refused.length - shown.length;
  return [...shown, ...(more > 0 ? [`Its plan lists ${more} more`] : [])].join(". ");
}

/** Creates a refusal that no override lifts. */
export const refuse = (rule: string, message: string, passesWhen: string): Refusal => ({
  rule,
  message,
  passesWhen,
  override: null,
});
