/** `muster pause|resume|retry|skip|abort`: sends the operator request to a run or an order and prints the result. */

import type { ResponseOf } from "../../../shared/wire/fleet-methods.ts";
import { isOrderId } from "../../orders/order-events.ts";
import { type CliContext, printResult } from "../context/cli-context.ts";
import { currentUser } from "../context/current-user.ts";
import { EXIT, UsageError } from "../context/exit-codes.ts";
import type { RunOrOrder } from "../output/run/run-or-order.ts";
import { shownOrder } from "../output/run/shown-order.ts";
import { shownRun } from "../output/run/shown-run.ts";
import type { FleetSession } from "./session.ts";

export type OperatorRequest =
  | { readonly what: "pause" | "abort"; readonly reason: string }
  | { readonly what: "resume"; readonly accept: readonly string[] }
  | { readonly what: "retry"; readonly node: string }
  /** `node`: of an order, the cluster whose next step is left out. */
  | { readonly what: "skip" | "hard-off"; readonly node: string; readonly reason: string };

export async function sendRequest(context: CliContext, name: string, request: OperatorRequest): Promise<number> {
  const { terminal } = context;
  const now = await askRunOrOrder(await context.fleet(), name, request, currentUser(terminal.env));
  printResult(context, now.document, (style) => now.answer(terminal.clock.wall(), style));
  const mayBePaused = request.what === "pause" || request.what === "abort";
  return now.state === "paused" && !mayBePaused ? EXIT.paused : EXIT.done;
}

export async function askRunOrOrder(
  fleet: FleetSession,
  name: string,
  request: OperatorRequest,
  who: string,
): Promise<RunOrOrder> {
  if (!isOrderId(name)) return shownRun(await askRun(fleet, name, request, who));
  const reason = "reason" in request ? request.reason : "";
  const cluster = "node" in request ? request.node : "";
  return shownOrder(await fleet.call("AskOrder", { order: name, what: request.what, who, reason, cluster }));
}

function askRun(
  fleet: FleetSession,
  run: string,
  request: OperatorRequest,
  who: string,
): Promise<ResponseOf<"GetRun">> {
  switch (request.what) {
    case "pause":
      return fleet.call("Pause", { run, who, reason: request.reason });
    case "abort":
      return fleet.call("Abort", { run, who, reason: request.reason });
    case "resume":
      return fleet.call("Resume", { run, who, accept: [...request.accept] });
    case "retry":
      return fleet.call("Retry", { run, node: request.node, who });
    case "hard-off":
      throw new UsageError("--hard-off is for an order", "name it: muster retry order.7 HOST --hard-off");
    case "skip":
      return fleet.call("Skip", { run, node: request.node, reason: request.reason, who });
  }
}
