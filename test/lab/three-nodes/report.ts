/**
 * Keeps what a product's tests did and found, and shows it in docs/lab.md.
 */
import { VERSION } from "../../../shared/version.ts";
import { keepResults, type Trial } from "../report/results.ts";
import type { Database } from "./database.ts";
import type { Verdict } from "./judge.ts";

export function report({ product, says }: Database, trials: readonly Trial[], verdicts: readonly Verdict[]): void {
  const last = verdicts.at(-1);
  if (!last || trials.length === 0) return;
  keepResults({
    ...{ product, trials, untried: {}, endSeenMs: null, memory: null },
    database: says,
    judge: "the client's notes, what the database holds, and the commands in each host's log",
    writes: { acknowledged: last.acknowledged, missing: last.missing.length },
    again: `npm run lab -- test ${product}`,
    day: new Date().toISOString().slice(0, 10),
    version: VERSION,
    minutes: Math.round(performance.now() / 60_000),
  });
}
