/** What agents and controllers must agree on about probes that open a stopped node's data. */
import type { CommandProbe, ProbeDefinition } from "../definition/schema.ts";
import type { FailureCode } from "./failure-code.ts";

export type IntrusiveProbe = CommandProbe & { readonly intrusive: string };

export const isIntrusive = (probe: ProbeDefinition | undefined): probe is IntrusiveProbe =>
  probe !== undefined && "run" in probe && probe.intrusive !== undefined;

/** How the reason of such a probe begins while its result is still to come. */
export const NOT_RUN_YET = "not run yet: ";
export const STILL_RUNNING = "still running: ";

export const isPending = (code: FailureCode | undefined): boolean => code === "not-run-yet" || code === "still-running";
