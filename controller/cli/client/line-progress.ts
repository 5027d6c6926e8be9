/** The progress of a run or a job in a pipe or a CI log: a line when something happens, and a long wait now and then. */
import { type Clock, trySleep } from "../../../shared/clock.ts";
import type { RunOrJob } from "../output/run/run-or-job.ts";
import { timeOfDay } from "../output/text/times.ts";

export interface Progress {
  show(state: RunOrJob): void;
  /** The controller does not answer. */
  away(): void;
  /** Stops drawing. */
  close(): void;
}

/** Most steps end sooner. Each further report of the same wait comes after twice the time. */
const FIRST_REPORT_MS = 30_000;
/** CI systems end a job that prints nothing for 10 minutes. */
const LONGEST_SILENCE_MS = 5 * 60_000;

/** `unavailableText`: what is said while the controller does not answer. `keys`: what was printed, by subject, also before a question. */
export function openLineProgress(
  clock: Clock,
  unavailableText: string,
  write: (line: string) => void,
  keys = new Map<string, string>(),
): Progress {
  /** Null at first, and while the controller is unavailable. */
  let current: RunOrJob | null = null;
  let isUnavailable = false;
  let silence = new AbortController();

  const describeWait = (): readonly string[] =>
    current?.waits(clock.wall()) ?? [`${timeOfDay(clock.wall())} ${unavailableText}`];
  const reportWait = async (signal: AbortSignal): Promise<void> => {
    for (let ms = FIRST_REPORT_MS; await trySleep(clock, ms, signal); ms = Math.min(2 * ms, LONGEST_SILENCE_MS))
      for (const line of describeWait()) write(line);
  };
  const print = (lines: readonly string[]): void => {
    for (const line of lines) write(line);
    silence.abort();
    silence = new AbortController();
    void reportWait(silence.signal);
  };

  return {
    show: (state) => {
      // After an outage the present is printed again, so that the last line does not say that the controller is unavailable.
      const isFirst = current === null && (isUnavailable || keys.size === 0);
      const events = state.events();
      const news = events.filter(({ subject, key, isPast }) => (isFirst ? !isPast : keys.get(subject) !== key));
      for (const { subject, key } of events) keys.set(subject, key);
      current = state;
      isUnavailable = false;
      if (news.length > 0) print(news.map(({ render }) => render(clock.wall())));
      else if (isFirst) print(describeWait());
    },
    away: () => {
      if (isUnavailable) return;
      isUnavailable = true;
      current = null;
      print(describeWait());
    },
    close: () => silence.abort(),
  };
}
