/** The estimate of a plan in words, for the command line and the console. */

import { inTwoUnits } from "./duration-text.ts";
import type { Estimate } from "./wire/generated/muster/controller/v1/Estimate.ts";

const MAX_NAMED = 4;
/** A shorter minimum consists of little but prescribed waits, and would be taken for an estimate. */
const LEAST_TELLING_MS = 300_000;

export const isTelling = (estimate: Estimate | null | undefined): estimate is Estimate =>
  Boolean(estimate && (estimate.unmeasured.length === 0 || estimate.totalMs >= LEAST_TELLING_MS));

/** "Takes about 12 min; bi-prod is down for about 9 min." What was never measured makes it a minimum. */
export function describeEstimate(estimate: Estimate | null | undefined): string {
  if (!isTelling(estimate)) return "There is no time estimate yet, because Muster has not timed every step here.";
  const { totalMs, outages, unmeasured, excludesWindows } = estimate;
  const format = (ms: number): string =>
    unmeasured.length > 0 ? `at least ${formatRounded(ms, Math.floor)}` : `about ${formatRounded(ms, Math.ceil)}`;
  const longest = outages.filter(({ ms }) => ms >= 1_000).toSorted((a, b) => b.ms - a.ms);
  const down = limitNames(longest.map(({ cluster, ms }) => `${cluster} is down for ${format(ms)}`));
  const total = `Takes ${format(totalMs)}${excludesWindows ? ", and any wait for a window" : ""}`;
  const unknown = unmeasured.length > 0 ? ` Muster has not yet timed ${limitNames(unmeasured).join(", ")} here.` : "";
  return `${[total, ...down].join("; ")}.${unknown}`;
}

const limitNames = (names: readonly string[]): readonly string[] =>
  names.length > MAX_NAMED ? [...names.slice(0, MAX_NAMED - 1), `and ${names.length - MAX_NAMED + 1} more`] : names;

/** Within a tenth or so: precise enough to book a window by. */
export function formatRounded(ms: number, round: (count: number) => number): string {
  const stepMs = ms >= 600_000 ? 60_000 : ms >= 100_000 ? 10_000 : 1_000;
  return inTwoUnits(round(ms / stepMs) * stepMs);
}
