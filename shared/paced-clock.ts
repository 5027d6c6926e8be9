/**
 * The time of a rehearsal, which passes more slowly while the machine cannot keep up. One process sets the pace in a file, and
 * controller, agents and simulators follow it, so that none of them takes a busy neighbour for a failed one.
 */
import { readFileSync } from "node:fs";
import { type Clock, systemClock } from "./clock.ts";
import { tryOr } from "./errors.ts";

export interface Pace {
  /** On the machine's monotonic clock. */
  readonly sinceMs: number;
  /** The rehearsal's time at that moment. */
  readonly passedMs: number;
  /** Above 0; 1 is real time. */
  readonly rate: number;
}

interface PacedClock extends Clock {
  rate(): number;
}

/** A pace lasts this long. Time then stands still, as when the whole rehearsal is suspended. */
const PACE_LASTS_MS = 1_000;
const READ_EVERY_MS = 100;

/** The same in every process of the machine. */
export const readMachineMs = (): number => Number(process.hrtime.bigint()) / 1e6;

export const computePassedMs = ({ sinceMs, passedMs, rate }: Pace, machineMs: number): number =>
  passedMs + Math.min(machineMs - sinceMs, PACE_LASTS_MS) * rate;

const REAL_TIME: PacedClock = { ...systemClock, rate: () => 1 };
const clocks = new Map<string, PacedClock>();

/** Real time without a file. */
export const followPace = (file: string | undefined): PacedClock => {
  if (file === undefined) return REAL_TIME;
  const clock = clocks.get(file) ?? createPacedClock(() => JSON.parse(readFileSync(file, "utf8")) as Pace);
  clocks.set(file, clock);
  return clock;
};

export function createPacedClock(
  read: () => Pace,
  machine: Clock = { ...systemClock, now: readMachineMs },
): PacedClock {
  let pace = read();
  let readMs = machine.now();
  let passedMs = 0;
  const renewPace = (): Pace => {
    if (machine.now() - readMs < READ_EVERY_MS) return pace;
    readMs = machine.now();
    // The file is gone while the rehearsal ends.
    pace = tryOr(read, pace);
    return pace;
  };
  const now = (): number => {
    // A slower pace is read a little late.
    passedMs = Math.max(passedMs, computePassedMs(renewPace(), machine.now()));
    return passedMs;
  };
  return {
    now,
    wall: machine.wall,
    rate: () => renewPace().rate,
    sleep: async (ms, signal) => {
      const dueMs = now() + ms;
      await machine.sleep(ms, signal);
      for (let leftMs = dueMs - now(); leftMs > 0; leftMs = dueMs - now())
        await machine.sleep(Math.min(leftMs / pace.rate, leftMs + READ_EVERY_MS) + 1, signal);
    },
  };
}
