/**
 * Prints an order of several clusters as it progresses, one line whenever a cluster's state or phase changes.
 */
import type { Order } from "../../shared/wire/generated/muster/controller/v1/Order.ts";
import { sayUnder } from "./screen.ts";

/** Called with each state of the order. */
export function orderNarrator(time: () => string): (order: Order) => void {
  const told = new Map<string, string>();
  return (order) => {
    for (const { cluster, verb, state, runPhase, runPhases, sentence } of order.steps) {
      const phase = state === "running" ? ` ${runPhase}/${runPhases}` : "";
      const now = `${verb} ${cluster} ${state}${phase}`;
      if (told.get(`${verb} ${cluster}`) === now) continue;
      told.set(`${verb} ${cluster}`, now);
      const why = state === "waiting" || state === "done" ? `: ${sentence}` : "";
      sayUnder(`${time()}${cluster.padEnd(4)}`, `${verb} ${state}${phase}${why}`);
    }
  };
}
