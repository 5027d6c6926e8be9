/**
 * Sets the pace of a stage by how long its daemons wait for a CPU. Heartbeats and probes follow the pace too, so a slower one also lowers
 * the load.
 */
import { readFileSync } from "node:fs";
import { tryOr } from "../../shared/errors.ts";
import { computePassedMs, type Pace, readMachineMs } from "../../shared/paced-clock.ts";
import { writeAtomically } from "./simulator/files.ts";

const TURN_MS = 250;
/** Time passes at full rate while every daemon gets this much of a core whenever it wants one. */
const ENOUGH_SHARE = 0.5;
const SLOWEST_RATE = 0.05;
/** For each turn. The rate falls at once, and rises gradually. */
const RATE_STEP = 0.1;

/** `waited`: the part of the last turn that the unluckiest daemon has waited for a CPU. */
export const chooseRate = (before: number, waited: number): number =>
  Math.max(SLOWEST_RATE, Math.min(1, before + RATE_STEP, (1 - waited) / ENOUGH_SHARE));

/** Until it is disposed of. The daemons are the children of this process. */
export function startPacer(file: string): Disposable {
  let pace: Pace = { sinceMs: readMachineMs(), passedMs: 0, rate: 1 };
  let waits = readWaits();
  writeAtomically(file, JSON.stringify(pace));
  const timer = setInterval(() => {
    const [sinceMs, before] = [readMachineMs(), waits];
    waits = readWaits();
    const longestMs = Math.max(0, ...[...waits].map(([pid, ms]) => ms - (before.get(pid) ?? 0)));
    const rate = chooseRate(pace.rate, longestMs / (sinceMs - pace.sinceMs));
    pace = { sinceMs, passedMs: computePassedMs(pace, sinceMs), rate };
    tryOr(() => writeAtomically(file, JSON.stringify(pace)), undefined);
  }, TURN_MS).unref();
  return { [Symbol.dispose]: () => clearInterval(timer) };
}

/** By process: the milliseconds that it has waited for a CPU so far. None where the kernel does not count them. */
function readWaits(): Map<string, number> {
  const readWords = (path: string): string[] => tryOr(() => readFileSync(path, "utf8"), "").match(/\d+/g) ?? [];
  const children = readWords(`/proc/self/task/${process.pid}/children`);
  return new Map(children.map((pid) => [pid, Number(readWords(`/proc/${pid}/schedstat`)[1] ?? 0) / 1e6]));
}
