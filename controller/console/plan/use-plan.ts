/** Has the controller plan something, again whenever the request changes. This changes nothing at the cluster. */
import { useEffect, useState } from "preact/hooks";
import type { Reading } from "../app/use-read.ts";
import { problemOf, send } from "../live/api.ts";
import { renewSession, session } from "../live/session.ts";

/** `again`: another number has the same planned once more. */
export function usePlan<T>(path: string, request: object, again: number): Reading<T> {
  const body = JSON.stringify(request);
  // A standby cannot plan, so the plan is repeated once this controller leads.
  const leads = session.value?.leads;
  const [reading, set] = useState<Reading<T>>(NOTHING);
  useEffect(() => {
    let here = true;
    set(NOTHING);
    send<T>("plan", path, JSON.parse(body)).then(
      (value) => here && set({ value, problem: null }),
      (error) => {
        if (!here) return;
        const problem = problemOf(error);
        set({ value: null, problem });
        if (problem.status === 421) void renewSession();
      },
    );
    return () => {
      here = false;
    };
  }, [path, body, again, leads]);
  return reading;
}

const NOTHING = { value: null, problem: null };
