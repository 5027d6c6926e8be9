/** Reads from the API for as long as a component shows it, again at an interval if asked to. */
import { signal } from "@preact/signals";
import { useEffect, useState } from "preact/hooks";
import { isTemporary, type Problem, problemOf, read } from "../live/api.ts";

export interface Reading<T> {
  readonly value: T | null;
  readonly problem: Problem | null;
}

export const RETRY_MS = 3_000;

/** `path` null: nothing yet. An error keeps the last value, and a temporary one is retried. */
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
    let retry: number | undefined;
    const once = async (): Promise<void> => {
      isBusy = true;
      clearTimeout(retry);
      try {
        const value = await load(path, gone.signal);
        if (!gone.signal.aborted) set({ path, value, problem: null });
      } catch (error) {
        if (gone.signal.aborted) return;
        const problem = problemOf(error);
        set((before) => ({ path, value: before.path === path ? before.value : null, problem }));
        if (isTemporary(problem)) retry = window.setTimeout(once, RETRY_MS);
      }
      isBusy = false;
    };
    void once();
    const again = everyMs > 0 ? setInterval(() => document.hidden || isBusy || void once(), everyMs) : undefined;
    return () => {
      clearInterval(again);
      clearTimeout(retry);
      gone.abort();
    };
  }, [path, everyMs, load]);
  return reading.path === path ? reading : { value: null, problem: null };
}

/** The parts of the page that could not be read, by their names. */
export const missingParts = signal<ReadonlyMap<string, Problem>>(new Map());

/** Reads a part that has no place of its own for an error. The top of the page then names it, such as "the tasks". */
export function useReadPart<T>(name: string, path: string | null, everyMs = 0): T | null {
  const { value, problem } = useRead<T>(path, everyMs);
  useEffect(() => {
    if (!problem) return;
    missingParts.value = new Map(missingParts.peek()).set(name, problem);
    return () => {
      missingParts.value = new Map([...missingParts.peek()].filter(([other]) => other !== name));
    };
  }, [name, problem]);
  return value;
}
