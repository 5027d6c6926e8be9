/** Measures several ways to do the same work in turns, so that the machine's load is the same for all, and judges each time what was done. */
import { readFile, rm } from "node:fs/promises";
import { setTimeout as after } from "node:timers/promises";
import { type Figures, figures } from "../figures.ts";
import { judge, type OrderedPhase } from "./judge.ts";

export interface Way {
  readonly name: string;
  /** Takes part in every fourth round only. */
  readonly slow: boolean;
  /** How long it goes on cleaning up after a restart. The next turn must not pay for that. */
  readonly cleanupMs?: number;
  restart(): Promise<void>;
}
export interface Taken {
  readonly name: string;
  /** Wall time of a whole restart. */
  readonly ms: Figures;
  /** What the judge found wrong in any round; empty if the order was kept and every command ran once. */
  readonly wrong: readonly string[];
}

const ROUNDS_PER_SLOW = 4;
/** A busy machine measures fewer rounds, but at least these. */
const ENOUGH_MS = 60_000;
const FEWEST_ROUNDS = 3;

/** One round to warm up, then up to `rounds` measured ones. `log`: the file in which the commands record themselves. */
export async function takeTurns(
  ways: readonly Way[],
  phases: readonly OrderedPhase[],
  log: string,
  rounds: number,
  signal: AbortSignal,
): Promise<Taken[]> {
  const found = ways.map((way) => ({ way, times: [] as number[], wrong: new Set<string>() }));
  const until = performance.now() + ENOUGH_MS;
  for (let round = 0; round <= rounds; round += 1) {
    if (round > FEWEST_ROUNDS && performance.now() > until) break;
    // Each goes first once in a while.
    const first = round % found.length;
    for (const { way, times, wrong } of [...found.slice(first), ...found.slice(0, first)]) {
      if (way.slow && round % ROUNDS_PER_SLOW > 1) continue;
      signal.throwIfAborted();
      await rm(log, { force: true });
      const began = performance.now();
      await way.restart();
      if (round > 0) times.push(performance.now() - began);
      for (const one of judge(phases, await readFile(log, "utf8"))) wrong.add(one);
      await after(way.cleanupMs ?? 0, undefined, { signal });
    }
  }
  return found.map(({ way, times, wrong }) => ({ name: way.name, ms: figures(times), wrong: [...wrong] }));
}
