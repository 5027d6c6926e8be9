/**
 * Lets a simulated cluster live on real hosts: what happens to them becomes faults and commands of the pure model, which judges them.
 */
import type { AnyConfig } from "../../../controller/rehearsal/simulator/config.ts";
import type { WorldEvent } from "../../../controller/rehearsal/simulator/model.ts";
import type { AnyEffect, ProcessNews, Simulator } from "../../../controller/rehearsal/simulator/simulator.ts";
import { parseFault } from "../../../controller/rehearsal/simulator/world/faults.ts";
import type { AnyWorld } from "../../../controller/rehearsal/simulator/world/state.ts";

const FAULT = "(a fault of the host)";

/** What a machine reports beside its processes. */
export interface RealEvents {
  /** `on`: whether it begins or ends. One of the product's faults. */
  fault(node: string, name: string, on: boolean): void;
  /** As if it had been typed there. */
  command(node: string, command: string, ...argv: readonly string[]): void;
}

export function realEvents(news: ProcessNews): RealEvents {
  let count = 0;
  const command = (node: string, name: string, ...argv: readonly string[]) => {
    count += 1;
    news.called({ id: `real-${count}`, node, command: name, argv, pid: 0, uid: 0 });
  };
  return { command, fault: (node, name, on) => command(node, FAULT, name, on ? "on" : "off") };
}

/** The simulator with faults that its machine reports. */
export function hearingFaults<W extends AnyWorld, C extends AnyConfig, X extends AnyEffect>(
  simulator: Simulator<W, C, X>,
): Simulator<W, C, X> {
  const translated = (event: WorldEvent): WorldEvent => {
    if (event.type !== "called" || event.request.command !== FAULT) return event;
    const { argv, node } = event.request;
    const fault = parseFault(simulator.faults, `${node}:${argv[0]}`, [node]);
    if (!fault) throw new RangeError(`the product has no fault ${argv[0]}`);
    return { type: "fault", fault, on: argv[1] === "on" };
  };
  return { ...simulator, step: (world, event, nowMs) => simulator.step(world, translated(event), nowMs) };
}
