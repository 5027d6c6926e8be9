/**
 * Keeps a standby's state current: folds the events that the leader writes, so that the standby answers questions
 * correctly. A published event only triggers reading; the stream says what is in the journal.
 */
import type { Bus } from "../../shared/bus/bus.ts";
import { systemClock } from "../../shared/clock.ts";
import type { Logger } from "../../shared/log.ts";
import { ALL_JOURNAL } from "../../shared/subjects.ts";
import { parseSubject } from "../journal/journal-entry.ts";
import type { Orchestrator } from "./orchestrator.ts";

/** The delay before reading. Events come in bursts, and arrive here a moment before the stream has them. */
const GATHER_MS = 250;
/** Reads once more after this time, in case the stream was slow to store an event. */
const ONCE_MORE_MS = 2_000;

/** Runs until the signal aborts. Nothing is folded after that, because then this controller leads and writes itself. */
export function replayOnStandby(bus: Bus, orchestrator: Orchestrator, log: Logger, signal: AbortSignal): void {
  const behind = new Set<string>();
  // Events written between the first replay and this subscription were published to nobody here, so the first time
  // everything is read.
  let all = true;
  let busy = false;
  const read = async () => {
    if (busy) return;
    busy = true;
    try {
      while ((all || behind.size > 0) && !signal.aborted) {
        await systemClock.sleep(GATHER_MS, signal);
        const logs = all ? [null] : [...behind];
        all = false;
        behind.clear();
        for (const name of logs) await orchestrator.replay({ log: name, signal });
        if (all || behind.size > 0) continue;
        await systemClock.sleep(ONCE_MORE_MS, signal);
        for (const name of logs) await orchestrator.replay({ log: name, signal });
      }
    } catch (error) {
      if (!signal.aborted) log.warn({ err: error }, "cannot follow the journal; trying again at the next event");
    } finally {
      busy = false;
    }
  };
  bus.subscribe(
    ALL_JOURNAL,
    ({ subject }) => {
      const place = parseSubject(subject);
      if (place) behind.add(place.log);
      void read();
    },
    signal,
  );
  bus.onReconnect(() => {
    all = true;
    void read();
  }, signal);
  void read();
}
