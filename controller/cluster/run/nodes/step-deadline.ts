/** How long a step has waited, and whether that is beyond its limit. Pure. */
import { toTheSecond } from "../../../../shared/duration-text.ts";
import { scaledDeadline } from "../base/deadlines.ts";
import type { Context } from "../base/step-context.ts";
import { readExpression } from "./evaluate-node.ts";

/** Extra time beyond a limit that the node itself reports, because that limit takes a moment to show an effect. */
const AT_ITS_LIMIT_MS = 60_000;
/** How long a node may stay unseen in a phase without a limit. It is longer than a reboot takes. */
const UNSEEN_WITHIN_MS = 900_000;

export function overdue(context: Context): boolean {
  const limitMs = limitOf(context);
  const graceMs = context.phase.plan.withinSeconds === undefined ? 0 : AT_ITS_LIMIT_MS;
  return limitMs !== null && waitedOf(context) > scaledDeadline(limitMs + graceMs, context.view.speed);
}

/**
 * Whether the step has waited too long to see its node. A command may take as long as it needs, but the wait for the observations before it
 * always ends.
 */
export function isUnseenTooLong(context: Context): boolean {
  if (limitOf(context) !== null) return overdue(context);
  return waitedOf(context) > scaledDeadline(UNSEEN_WITHIN_MS, context.view.speed);
}

/**
 * Whether to ask a person now: `beforeMs` before the node's own limit, or at half of a shorter one. The limit counts
 * from the command, whichever controller leads and even during a pause. After a person has resumed, the limit itself is
 * waited for.
 */
export function nearlyOverdue(context: Context, beforeMs: number): boolean {
  const limitMs = limitOf(context);
  const { beforeMs: waitedBeforeMs, asked } = context.run.waited;
  if (limitMs === null || asked) return false;
  const waitedMs = waitedOf(context) + waitedBeforeMs * context.view.speed;
  return waitedMs > scaledDeadline(Math.max(limitMs / 2, limitMs - beforeMs), context.view.speed);
}

/**
 * Returns the step's limit in milliseconds: the one that the node reports if the definition can read it, or else the plan's. Null means
 * none.
 */
function limitOf({ run, view: input, phase, node }: Context): number | null {
  const { withinMs, withinSeconds } = phase.plan;
  if (withinSeconds === undefined) return withinMs;
  const read = readExpression(run, input, node, withinSeconds, 0);
  return read.known && typeof read.value === "number" ? read.value * 1000 : withinMs;
}

/** Returns the milliseconds since this step's current wait began. */
export function waitedOf({ view: input, node }: Context): number {
  return input.now - (input.timers.steps.get(node)?.sinceMs ?? input.timers.sinceMs);
}

/** Formats the time that the step has waited for people, in real time. */
export const waited = (context: Context) => toTheSecond(waitedOf(context) / context.view.speed);
