/** Watches a run or an order until it ends or pauses, or until Ctrl-C, across restarts of the controller. */
import { MusterError } from "../../../shared/errors.ts";
import type { CliContext } from "../context/cli-context.ts";
import { exitOf } from "../context/exit-codes.ts";
import type { RunOrOrder } from "../output/run/run-or-order.ts";
import { follow } from "./follow.ts";
import { drawnProgress, lineProgress, type Progress } from "./live-progress.ts";
import type { FleetSession } from "./session.ts";
import { kindOf, watchStates } from "./states.ts";
import { reportResult, type WatchResult } from "./watch-result.ts";

export interface WatchOptions {
  /** CLUSTER.42, the name of a cluster, or order.7. */
  readonly name: string;
  /** It is known to exist: retries even if the controller is away at first. */
  readonly known: boolean;
  /** False if it ends a pause by itself (`--on-pause abort`). */
  readonly endsAtPause: boolean;
  readonly also?: WatchResult["also"];
}

/** Prints the outcome and returns the exit code. Throws MusterError if the controller stays away. */
export async function watch(context: CliContext, fleet: FleetSession, options: WatchOptions): Promise<number> {
  const { name, known, also } = options;
  const detach = new AbortController();
  const forget = context.terminal.onInterrupt(() => detach.abort());
  try {
    const last = await lastState(context, fleet, options, detach.signal);
    return reportResult(context, { name, last, also, detached: detach.signal.aborted });
  } catch (error) {
    if (!known || !(error instanceof MusterError)) throw error;
    throw new MusterError(
      error.code,
      `${error.message}. The state of ${name} is not known; see: muster watch ${name}`,
      { cause: error },
    );
  } finally {
    forget();
  }
}

/** Shows each state and returns the last one, null if there was none. */
async function lastState(
  context: CliContext,
  fleet: FleetSession,
  { name, known, endsAtPause }: WatchOptions,
  signal: AbortSignal,
): Promise<RunOrOrder | null> {
  const progress = progressOn(context, name);
  let last: RunOrOrder | null = null;
  const followed = follow({
    // Once the run's id is known, follow that one, even if the next run of the cluster starts.
    open: (aborted) => watchStates(fleet, last?.id ?? name, aborted),
    isLast: ({ state }) => exitOf(state) !== null && (state !== "paused" || endsAtPause),
    known,
    clock: context.terminal.clock,
    signal,
  });
  try {
    for await (const seen of followed) {
      if (seen.is === "away") progress.away();
      else {
        last = seen.view;
        progress.show(last);
      }
    }
  } finally {
    progress.close();
  }
  return last;
}

function progressOn({ terminal, settings, hint }: CliContext, name: string): Progress {
  const away = `the controller does not answer; the ${kindOf(name)}'s state is unknown until it does`;
  if (settings.output === "json") return lineProgress(terminal, name, away, terminal.err);
  return terminal.redraws ? drawnProgress(terminal, away, hint) : lineProgress(terminal, name, away, terminal.out);
}
