/** `--at`: the time before which a job takes nothing down. Pure. */
import { inTwoUnits } from "../../../shared/duration-text.ts";
import type { PlanOptions } from "../plan/plan-types.ts";
import { formatInstant } from "./calendar.ts";
import type { WindowedCluster } from "./window-rule.ts";

/** A job that has not begun this long after its time, as after an outage of the controller, has missed it. */
const LATE_MS = 15 * 60_000;

/** In milliseconds since 1970; 0 if the job has no time. */
export const readStartTime = ({ at }: Pick<PlanOptions, "at">): number => (at ? Date.parse(at) : 0);

export const isLate = (options: Pick<PlanOptions, "at">, wallMs: number): boolean =>
  Boolean(options.at) && wallMs > readStartTime(options) + LATE_MS;

/** In the time zone of the clusters' windows, or else in UTC. */
export const formatStartTime = (options: Pick<PlanOptions, "at">, clusters: readonly WindowedCluster[]): string =>
  formatInstant(readStartTime(options), clusters.find(({ windows }) => windows)?.windows?.zone ?? "UTC");

export const describeLateness = (options: Pick<PlanOptions, "at">, clusters: readonly WindowedCluster[]): string =>
  `its time, ${formatStartTime(options, clusters)}, passed more than ${inTwoUnits(LATE_MS)} ago`;
