/** Starts the run of one step of an order, and says why if a person must look first. */

import type { Clock } from "../../../shared/clock.ts";
import { MusterError } from "../../../shared/errors.ts";
import type { OrderEventBody } from "../../orders/order-events.ts";
import type { Plan } from "../../plan/plan-types.ts";

/** A step whose plan is refused this often in a row needs a person. */
const MOST_TRIES = 3;
/** After a boot, agents reconnect and services start by themselves: that takes minutes rather than seconds. */
const MOST_TRIES_IN_PATCH = 36;
/** The refusal that waits for a whole start: about 20 minutes. */
export const STILL_STARTING = "still-starting";
const MOST_TRIES_FOR_START = 240;
/** Interval between these attempts: longer than a slow probe takes. */
export const AGAIN_MS = 5_000;
/** Errors that say nothing about the step: the next leader will start it. */
export const NOT_OURS: readonly string[] = ["not-leader", "lease-lost"];

export interface BeginStepDependencies {
  readonly clock: Pick<Clock, "sleep">;
  readonly signal: AbortSignal;
  /** Plans the step and starts its run. `run` is null if the plan is refused. */
  readonly begin: () => Promise<BegunStep>;
  readonly isPatch?: boolean;
  /** False once somebody has paused or ended the order. */
  readonly isWanted: () => boolean;
}

export interface BegunStep {
  readonly run: unknown;
  readonly plan: Pick<Plan, "refused">;
  /** Instead of a run: what the order records next. */
  readonly event?: OrderEventBody;
}

/** Null if the run has started, or if the next leader has to start it. */
export async function beginStep(
  dependencies: BeginStepDependencies,
): Promise<{ readonly rule: string; readonly why: string } | null> {
  try {
    const { run, plan, event } = await tryAgain(dependencies);
    return run || event ? null : { rule: plan.refused[0]?.rule ?? "plan-refused", why: refusedFor(plan) };
  } catch (error) {
    if (!(error instanceof MusterError)) throw error;
    return NOT_OURS.includes(error.code) ? null : { rule: error.code, why: error.message };
  }
}

/** A late observation can refuse a plan too, so a refused step is planned again before a person is asked. */
async function tryAgain({ clock, signal, begin, isWanted, isPatch }: BeginStepDependencies): Promise<BegunStep> {
  for (let tries = 1; ; tries += 1) {
    const begun = await begin();
    const patience = begun.plan.refused[0]?.rule === STILL_STARTING ? MOST_TRIES_FOR_START : MOST_TRIES_IN_PATCH;
    if (begun.run || begun.event || tries >= (isPatch ? patience : MOST_TRIES) || !isWanted()) return begun;
    await clock.sleep(AGAIN_MS, signal).catch(() => undefined);
    if (signal.aborted) return begun;
  }
}

export const refusedFor = ({ refused }: BegunStep["plan"]) =>
  refused.map(({ rule, message, passesWhen }) => `${rule}: ${message} (passes when ${passesWhen})`).join("; ");
