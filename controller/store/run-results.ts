/** How many runs of a cluster have ended, and how: for metrics, which count what lists no longer remember. Pure. */
import type { RunSummary } from "../cluster/run/earlier/summarize-run.ts";

export type RunResult = "done" | "failed" | "aborted";

/** The counts of results, by procedure. */
export type RunResults = Readonly<Record<string, Readonly<Partial<Record<RunResult, number>>>>>;

export function countResult(results: RunResults, { verb, status }: RunSummary): RunResults {
  if (status.is !== "ended") return results;
  const known = results[verb] ?? {};
  return { ...results, [verb]: { ...known, [status.how]: (known[status.how] ?? 0) + 1 } };
}
