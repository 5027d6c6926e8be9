/** How many runs of a cluster have ended, and how: for metrics, which count what lists no longer remember. Pure. */
import type { RunOutline } from "../cluster/run/earlier/run-outline.ts";

export type RunResult = "done" | "failed" | "aborted";

/** By procedure. */
export type RunResults = Readonly<Record<string, Readonly<Partial<Record<RunResult, number>>>>>;

export function countResult(results: RunResults, { verb, life }: RunOutline): RunResults {
  if (life.is !== "ended") return results;
  const known = results[verb] ?? {};
  return { ...results, [verb]: { ...known, [life.how]: (known[life.how] ?? 0) + 1 } };
}
