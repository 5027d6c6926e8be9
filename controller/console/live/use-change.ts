/** Sends a request that changes something, and makes sure that the person hears of its failure. */
import { type Signal, signal, useSignal } from "@preact/signals";
import { type Problem, problemOf, UNKNOWN_OUTCOME } from "./api.ts";
import { renewSession } from "./session.ts";

export interface LateFailure {
  /** What was asked for, such as "muster abort bi-prod.4". */
  readonly name: string;
  readonly problem: Problem;
}

/** The requests that failed after their form had left the screen. The top of the page shows them until they are dismissed. */
export const lateFailures = signal<readonly LateFailure[]>([]);

export function dismissFailure(name: string): void {
  lateFailures.value = lateFailures.peek().filter((failure) => failure.name !== name);
}

export function reportFailure(name: string, problem: Problem): void {
  dismissFailure(name);
  lateFailures.value = [...lateFailures.peek(), { name, problem }];
}

interface Change {
  readonly isBusy: Signal<boolean>;
  readonly problem: Signal<Problem | null>;
  /** Runs `act` for the form that was submitted. Returns the problem if that form shows one. */
  readonly submit: (event: SubmitEvent, act: () => Promise<void>) => Promise<Problem | null>;
}

export function useChange(name: string): Change {
  const isBusy = useSignal(false);
  const problem = useSignal<Problem | null>(null);
  const submit: Change["submit"] = async (event, act) => {
    event.preventDefault();
    const form = event.currentTarget as HTMLFormElement;
    isBusy.value = true;
    problem.value = null;
    dismissFailure(name);
    try {
      await act();
    } catch (error) {
      const failure = problemOf(error);
      if (failure.status === 421) void renewSession();
      // The usual remedy may name a button of the form.
      if (form.checkVisibility()) problem.value = failure;
      else reportFailure(name, { ...failure, remedy: failure.mayHaveActed ? UNKNOWN_OUTCOME : "" });
    }
    isBusy.value = false;
    return problem.value;
  };
  return { isBusy, problem, submit };
}
