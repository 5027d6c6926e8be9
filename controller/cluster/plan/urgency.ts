/** What the options of a run say about its urgency. Pure. */
import type { PlanOptions } from "./plan-types.ts";

/** The work has a deadline, or nobody is there to answer. The runs of such an order have `checks: "skip"` in place of both. */
export const isHurried = ({ unattended, withinMs, checks }: Partial<PlanOptions>): boolean =>
  Boolean(unattended) || withinMs !== undefined || checks === "skip";

/** Whether a stop goes without the checks for the next start. No other safeguard depends on this. */
export const skipsStartChecks = (options: Pick<PlanOptions, "checks"> | null | undefined): boolean =>
  options?.checks === "skip" || options?.checks === "midway";
