/** Reads from the API for as long as a component shows it, again at an interval if asked to. */
import { useEffect, useState } from "preact/hooks";
import { ApiError, type Problem, read } from "../live/api.ts";

export interface Reading<T> {
  readonly value: T | null;
  readonly problem: Problem | null;
}

/** `path` null: nothing yet. An error keeps the last value. */
export function useRead<T>(
  path: string | null,
  everyMs = 0,
  load: (path: string, signal: AbortSignal) => Promise<T> = read,
): Reading<T> {
  const [reading, set] = useState<Reading<T> & { readonly path: string | null }>({ path, value: null, problem: null });
  useEffect(() => {
    if (path === null) return;
    const gone = new AbortController();
    let isBusy = false;
    const once = async () => {
      isBusy = true;
      try {
        const value = await load(path, gone.signal);
        if (!gone.signal.aborted) set({ path, value, problem: null });
      } catch (error) {
        if (!gone.signal.aborted && error instanceof ApiError)
          set((before) => ({ path, value: before.path === path ? before.value : null, problem: error.problem }));
      }
      isBusy = false;
    };
    void once();
    const again = everyMs > 0 ? setInterval(() => document.hidden || isBusy || void once(), everyMs) : undefined;
    return () => {
      clearInterval(again);
      gone.abort();
    };
  }, [path, everyMs, load]);
  return reading.path === path ? reading : { value: null, problem: null };
}
