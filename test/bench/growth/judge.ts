/** Judges and prints the measurements (pure). */

export interface Measured {
  readonly name: string;
  /** Milliseconds of CPU time at the usual size and at ten times that, or why the call failed. */
  readonly costs: readonly (number | string)[];
}

export const MAX_RATIO = 15;
/** A smaller cost counts as this one, since a heartbeat or a garbage collection takes as long. */
const NOISE_MS = 2;

/** Infinite if either size has no cost. */
export function findRatio({ costs: [usual, large] }: Measured): number {
  const isKnown = typeof usual === "number" && typeof large === "number" && usual + large >= 0;
  return isKnown ? Math.max(large, NOISE_MS) / Math.max(usual, NOISE_MS) : Number.POSITIVE_INFINITY;
}

export const isMissed = (row: Measured): boolean => findRatio(row) > MAX_RATIO;

export function formatRow(row: Measured): string {
  const costs = row.costs.map((cost) => (typeof cost === "number" ? cost.toFixed(0) : "failed").padStart(8));
  const failure = row.costs.find((cost) => typeof cost === "string");
  const verdict = failure ? `  ${failure.replaceAll(/\s+/g, " ").slice(0, 200)}` : isMissed(row) ? "  MISSED" : "";
  return `${row.name.padEnd(48)}${costs.join("")}${(failure ? "" : findRatio(row).toFixed(1)).padStart(7)}${verdict}`;
}
