/** The errors for somebody who wants to change a cluster that a run or an order already has. Pure. */

import type { Procedure } from "../../shared/definition/procedures.ts";
import { MusterError } from "../../shared/errors.ts";
import type { Run } from "../run/model/run.ts";
import type { Order } from "./order.ts";
import { listOpenCommands } from "./order.ts";
import type { SequencedStep } from "./sequence.ts";

/** Who wants a cluster: a new order, or a run, possibly as a step of the order with this id. */
export type Wanting = "an order" | "a return" | "a removal" | { readonly order: string | null };

/**
 * Null if the cluster is free. A paused order does not block its clusters for others, so that a person can fix what
 * paused it.
 */
export function occupied(
  cluster: string,
  open: Run | null,
  held: { readonly order: Order; readonly step: SequencedStep; readonly rests?: boolean } | null,
  wanting: Wanting,
): MusterError | null {
  if (open) return runHasIt(open);
  if (!held || (held.rests && wanting !== "a removal")) return null;
  const { order, step } = held;
  // A person may stop by hand what an order with a deadline cannot.
  if (
    order.deadline &&
    !order.options.unattended &&
    order.waiting?.[order.steps.indexOf(step)] &&
    typeof wanting !== "string" &&
    wanting.order === null
  )
    return null;
  if (wanting === "a return" && order.life.is === "paused" && listOpenCommands(order).length === 0) return null;
  if (wanting === "a removal" && order.life.is === "paused") return null;
  if (typeof wanting !== "string" && (order.id === wanting.order || order.life.is === "paused")) return null;
  return orderHasIt(order, cluster, order.verb === "patch" ? "patch" : step.verb);
}

/** Times are in UTC, as everywhere. */
export function runHasIt({ id, cluster, plan, who, startedAtMs, life }: Run): MusterError {
  const doing = DOING[plan.verb] ?? `running "${plan.verb}" on this cluster`;
  const next =
    life.is === "paused"
      ? `it is paused and needs a person: muster why ${cluster.name}`
      : `follow it: muster watch ${cluster.name}`;
  return new MusterError("run-open", `${id} is ${doing} since ${clock(startedAtMs)}, started by ${who}; ${next}`);
}

function orderHasIt({ id, who, startedAtMs }: Order, cluster: string, verb: string): MusterError {
  const text = `${id} will ${verb} ${cluster} in its turn, started at ${clock(startedAtMs)} by ${who}`;
  return new MusterError("in-order", `${text}; follow it: muster watch ${id}`);
}

const DOING: Readonly<Record<string, string>> = {
  stop: "stopping this cluster",
  start: "starting this cluster",
  restart: "restarting this cluster",
  roll: "restarting this cluster node by node",
  quiesce: "quiescing a node of this cluster",
} satisfies Record<Procedure, string>;

const clock = (wallMs: number) => new Date(wallMs).toISOString().slice(11, 16);
