/** Decides what an order with a deadline stops waiting for. Such an order never pauses by itself, and kills nothing. Pure. */

import { inTwoUnits } from "../../../shared/duration-text.ts";
import type { RunOutline } from "../../run/earlier/run-outline.ts";
import { stepNow } from "../decide-order.ts";
import type { Order } from "../order.ts";
import type { OrderEventBody } from "../order-events.ts";
import type { Deadline } from "./deadline.ts";
import type { ClusterTiming } from "./estimate.ts";

/** However late it is, a step may be stuck for so long: elections end and agents reconnect. */
const PATIENCE_MS = 30_000;
/** A stop that was never measured is not taken for stuck before this. */
const UNMEASURED_STOP_MS = 120_000;

type RunOf = (step: number) => RunOutline | null;

/** The next event to record, if any. */
export function decideDeadline(order: Order, runOf: RunOf, wallMs: number): OrderEventBody | null {
  const { deadline, steps, life } = order;
  if (!deadline || life.is !== "running") return null;
  const isLost = (index: number) => stepNow(order, runOf, index).is === "given-up";
  for (const [step, { cluster, after }] of steps.entries()) {
    const now = stepNow(order, runOf, step);
    const giveUp = (reason: string): OrderEventBody => ({ type: "order-gave-up", step, reason });
    if (now.is === "broken" && now.run.life.is === "ended") return giveUp(now.run.life.verdict);
    if (now.is !== "ahead" && now.is !== "open") continue;
    // Only among clusters: a power-off checks its own nodes, and a start its own hosts.
    const lost = after.find((i) => cluster && steps[i]?.cluster && isLost(i) && !mayOvertake(order, i));
    if (now.is === "ahead" && lost !== undefined)
      return giveUp(`${steps[lost]?.cluster} is not ${order.verb === "stop" ? "stopped" : "up"}`);
    const stuck = findStuck(order, step, runOf(step), wallMs);
    if (stuck && wallMs >= deadline.atMs) return giveUp(stuck);
    const reason = stuck ?? findOverrun(runOf(step), deadline.clusters[cluster], wallMs);
    if (reason && mustOvertake(order, deadline, step, wallMs)) return { type: "order-overtook", step, reason };
  }
  return null;
}

/** At the last moment at which the rest still fits; at half-time if that is unknown. */
function mustOvertake(order: Order, { clusters, atMs }: Deadline, step: number, wallMs: number): boolean {
  const { steps, overtaken, options } = order;
  const afterMs = clusters[steps[step]?.cluster ?? ""]?.afterMs ?? null;
  const neededMs = afterMs === null ? (options.withinMs ?? 0) / 2 : afterMs + PATIENCE_MS;
  const isAwaited = !overtaken?.includes(step) && steps.some(({ cluster, after }) => cluster && after.includes(step));
  return isAwaited && mayOvertake(order, step) && wallMs >= atMs - neededMs;
}

/** Whether the clusters that this one needs may stop under it, rather than lose their power while they run. */
function mayOvertake({ steps, options: { unattended, overrides } }: Order, index: number): boolean {
  const { verb, cluster } = steps[index] ?? {};
  return (
    verb === "stop" && (unattended || overrides.includes("needed-by") || overrides.includes(`needed-by:${cluster}`))
  );
}

function findStuck(
  { waiting, waitingSince }: Order,
  step: number,
  run: RunOutline | null,
  wallMs: number,
): string | null {
  const isLong = (sinceMs = wallMs) => Math.abs(wallMs - sinceMs) >= PATIENCE_MS;
  if (!run) return isLong(waitingSince?.[step]) ? waiting?.[step] || null : null;
  const { id, life, pauses } = run;
  if (life.is === "paused" && (pauses > 1 || isLong(life.atMs))) return `${id} is paused: ${life.reason}`;
  return life.is === "aborting" && isLong(life.atMs)
    ? `${id} was aborted by ${life.who}, and a command still runs`
    : null;
}

function findOverrun(run: RunOutline | null, timing: ClusterTiming | undefined, wallMs: number): string | null {
  const usualMs = timing?.fullMs ?? timing?.shortestMs ?? null;
  const limitMs = usualMs === null ? UNMEASURED_STOP_MS : 1.5 * usualMs + PATIENCE_MS;
  if (!run || wallMs - run.startedAtMs < limitMs) return null;
  return `${run.id} has not ended after ${inTwoUnits(wallMs - run.startedAtMs)}`;
}
