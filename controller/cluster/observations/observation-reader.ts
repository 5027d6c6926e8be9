/**
 * An observation reader returns the reading of one probe on one node, or why there is none. Plans and gates see the
 * world only through it, so live data, captures and tests are interchangeable.
 */
import type { FailureCode } from "../../../shared/state/failure-code.ts";

export type Reading =
  | {
      readonly seen: true;
      readonly value: unknown;
      /** Milliseconds since it was received, null in a capture. */
      readonly ageMs: number | null;
      /** Identifies the observation (agent instance and sequence number). */
      readonly id: string;
      /** The options that its agent has found or pinned. */
      readonly options?: Readonly<Record<string, unknown>> | undefined;
    }
  | {
      readonly seen: false;
      /**
       * `not-looked`: no observation, for example missing in a capture. `not-asked`: the definition does not allow the
       * probe in that state. `cannot-ask`: the host cannot answer until somebody changes it or its configuration.
       * `unknown`: the probe had no result. `stale`: no observation is recent enough or was requested late enough.
       */
      readonly why: "not-looked" | "not-asked" | "cannot-ask" | "unknown" | "stale";
      readonly reason: string;
      readonly code?: FailureCode | undefined;
    };

export type ObservationReader = (node: string, probe: string) => Reading;

/** A reader that has no observations, for use before anything was observed. */
export const noObservations: ObservationReader = (node, probe) => ({
  seen: false,
  why: "not-looked",
  reason: `${node} was not checked (${probe})`,
});

/** Whether the probe has ended, with or without a result: nobody needs to wait for this request any more. */
export const hasEnded = (reading: Reading): boolean =>
  reading.seen || reading.why === "unknown" || reading.why === "not-asked" || reading.why === "cannot-ask";

export const describeNoResult = (node: string): string => `no result from ${node} yet`;

export const describeNoNewResult = (node: string): string => `no new result from ${node} yet`;

export const describeSilence = (host: string): string => `the agent on ${host} is silent`;
