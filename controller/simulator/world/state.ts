/**
 * The part of a simulated world that is the same for all products.
 */
import type { Call, Fault } from "../model.ts";
import type { Scheduled } from "./agenda.ts";

/** `D`: the kinds of events that can be due. `C`: its calls. Times are simulated milliseconds since the world began. */
export interface AnyWorld<D = unknown, C extends Call = Call> extends Scheduled<D> {
  /** Running commands, by id. */
  readonly calls: Record<string, C>;
  /** Number of calls so far. */
  callCount: number;
  faults: Fault[];
}

export const beginState = () => ({ nowMs: 0, calls: {}, callCount: 0, agenda: [], appointmentCount: 0, faults: [] });
