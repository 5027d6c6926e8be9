/** How long a step has waited, and whether that is beyond its limit. Pure. */
import { toTheSecond } from "../../../../shared/duration-text.ts";
import { scaledDeadline } from "../base/deadlines.ts";
import type { Context } from "../base/step-context.ts";
import { readExpression } from "./evaluate-node.ts";

/** Extra time beyond a limit that the node itself reports, because that limit takes a moment to show an effect. */
const REPORTED_LIMIT_GRACE_MS = 60_000;
/** How long a node may stay unseen in a phase without a limit. It is longer than a reboot takes. */
const UNSEEN_WITHIN_MS = 900_000;

/** Whether the step has waited beyond its limit. A step without a limit is never overdue. */
export function overdue(context: Context): boolean {
  const limitMs = readLimitMs(context);
  const graceMs = context.phase.plan.withinSeconds === undefined ? 0 : REPORTED_LIMIT_GRACE_MS;
  return limitMs !== null && waitedOf(context) > scaledDeadline(limitMs + graceMs, context.view.speed);
}

/**
 * Whether the step has waited too long to see its node. A command may take as long as it needs, but the wait for the observations before it
 * always ends.
 */
export function isUnseenTooLong(context: Context): boolean {
  if (readLimitMs(context) !== null) return overdue(context);
  return waitedOf(context) > scaledDeadline(UNSEEN_WITHIN_MS, context.view.speed);
}

/**
 * Whether the step is so close to its limit that a person should be asked. That is `marginMs` before the limit, but not before half of the
 * limit has passed. The time counts from the command, even across a pause or a change of controller. A person is asked only once: after
 * the resume, the step waits for the limit itself.
 */
export function nearlyOverdue(context: Context, marginMs: number): boolean {
  const limitMs = readLimitMs(context);
  const { beforeMs: waitedBeforeMs, asked } = context.run.waited;
  if (limitMs === null || asked) return false;
  const waitedMs = waitedOf(context) + waitedBeforeMs * context.view.speed;
  return waitedMs > scaledDeadline(Math.max(limitMs / 2, limitMs - marginMs), context.view.speed);
}

/**
 * Returns the step's limit in milliseconds: the one that the node reports if the definition can read it, or else the plan's. Null means
 * none.
 */
function readLimitMs({ run, view: input, phase, node }: Context): number | null {
  const { withinMs, withinSeconds } = phase.plan;
  if (withinSeconds === undefined) return withinMs;
  const read = readExpression(run, input, node, withinSeconds, 0);
  return read.known && typeof read.value === "number" ? read.value * 1000 : withinMs;
}

/** Returns the milliseconds since this step's current wait began. */
export function waitedOf({ view: input, node }: Context): number {
  return input.now - (input.timers.steps.get(node)?.sinceMs ?? input.timers.sinceMs);
}

/** Formats for display how long the step has waited, in real time. */
export const waited = (context: Context) => toTheSecond(waitedOf(context) / context.view.speed);

/** Like `waited`, but counted from the command, also across a pause or a change of controller. */
export const waitedInAll = (context: Context): string =>
  toTheSecond(waitedOf(context) / context.view.speed + context.run.waited.beforeMs);
