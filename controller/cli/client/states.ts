/** The states of a run or an order, by its name: only here does it matter which of the two it is. */
import { isOrderId } from "../../store/jobs/order-events.ts";
import type { RunOrOrder } from "../output/run/run-or-order.ts";
import { shownOrder } from "../output/run/shown-order.ts";
import { shownRun } from "../output/run/shown-run.ts";
import type { FleetSession } from "./session.ts";

/** `present`: of a cluster without an open run, also how it stands now. */
export async function latestState(fleet: FleetSession, name: string, present = false): Promise<RunOrOrder> {
  if (isOrderId(name)) return shownOrder(await fleet.call("GetOrder", { order: name }));
  return shownRun(await fleet.call("GetRun", { run: name, present }));
}

/** Each state as it changes. Ends silently when the signal aborts. */
export async function* watchStates(fleet: FleetSession, name: string, signal: AbortSignal): AsyncGenerator<RunOrOrder> {
  if (isOrderId(name)) {
    for await (const order of fleet.watch("WatchOrder", { order: name }, signal)) yield shownOrder(order);
  } else {
    for await (const run of fleet.watch("WatchRun", { run: name }, signal)) yield shownRun(run);
  }
}

export const kindOf = (name: string): "run" | "order" => (isOrderId(name) ? "order" : "run");
