/** Watches a run or a job until it ends or pauses, or until Ctrl-C, across restarts of the controller. */
import { MusterError } from "../../../shared/errors.ts";
import { type CliContext, catchInterrupt } from "../context/cli-context.ts";
import { EXIT, exitOf } from "../context/exit-codes.ts";
import type { Terminal } from "../context/terminal.ts";
import { renderExplain } from "../output/run/render-explain.ts";
import type { RunOrJob } from "../output/run/run-or-job.ts";
import { askAttendant, findQuestion } from "./ask-attendant.ts";
import { chooseAtPause } from "./choose-at-pause.ts";
import { follow } from "./follow.ts";
import { openLineProgress, type Progress } from "./line-progress.ts";
import type { FleetSession } from "./session.ts";
import { kindOf, watchStates } from "./states.ts";

interface WatchOptions {
  /** CLUSTER.42, the name of a cluster, or `order.7`. */
  readonly name: string;
  /** The run or job is known to exist, so the watch retries even if the controller is unavailable at first. */
  readonly known: boolean;
  /** False if it ends a pause by itself (`--on-pause abort`). */
  readonly endsAtPause: boolean;
  /** A person has confirmed it at this terminal, and is asked what to do at a pause. */
  readonly wasConfirmed?: boolean;
  readonly also?: WatchResult["also"];
}

/** Prints the outcome and returns the exit code. Throws MusterError if the controller stays unavailable. */
export async function watch(context: CliContext, fleet: FleetSession, options: WatchOptions): Promise<number> {
  const { name, known, also } = options;
  using detach = catchInterrupt(context.terminal);
  try {
    const printed = new Map<string, string>();
    let last = await lastState(context, fleet, options, detach.signal, printed);
    while (last && !detach.signal.aborted && (await askAttendant(context, fleet, last)))
      last = await lastState(context, fleet, { ...options, name: last.id, known: true }, detach.signal, printed);
    const exit = reportResult(context, { name, last, also, detached: detach.signal.aborted });
    if (exit !== EXIT.paused || !last || context.settings.output === "json") return exit;
    await explainPausedRun(context, fleet, last);
    const { runCommandLine, terminal } = context;
    if (!options.wasConfirmed || !runCommandLine || !terminal.redraws || last.question) return exit;
    if (!(await chooseAtPause(context, fleet, last, runCommandLine))) return exit;
    return await watch(context, fleet, { ...options, name: last.id, known: true });
  } catch (error) {
    if (!known || !(error instanceof MusterError)) throw error;
    throw new MusterError(
      error.code,
      `${error.message}. The state of ${name} is not known; see: muster watch ${name}`,
      { cause: error },
    );
  }
}

/** A job that waits for one of its runs has no choices of its own. */
async function explainPausedRun({ terminal }: CliContext, fleet: FleetSession, last: RunOrJob): Promise<void> {
  if (!last.pausedRun) return;
  // Without an answer, the job's last line has named the command that shows them.
  const run = await fleet.call("GetRun", { run: last.pausedRun }).catch(() => null);
  if (run) terminal.out(`\n${renderExplain(run, terminal.clock.wall(), terminal.style())}`);
}

/** Shows each state and returns the last one, null if there was none. */
async function lastState(
  context: CliContext,
  fleet: FleetSession,
  { name, known, endsAtPause }: WatchOptions,
  signal: AbortSignal,
  printed: Map<string, string>,
): Promise<RunOrJob | null> {
  const progress = progressOn(context, name, printed);
  let last: RunOrJob | null = null;
  const followed = follow({
    // Once the run's id is known, follow that one, even if the next run of the cluster starts.
    open: (aborted) => watchStates(fleet, last?.id ?? name, aborted),
    isLast: (view) =>
      (exitOf(view.state) !== null && (view.state !== "paused" || endsAtPause)) ||
      findQuestion(context, view) !== undefined,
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

function progressOn({ terminal, settings, hint }: CliContext, name: string, printed: Map<string, string>): Progress {
  const unavailable = `the controller does not answer; the ${kindOf(name)}'s state is unknown until it does`;
  const isJson = settings.output === "json";
  if (terminal.redraws && !isJson) return drawnProgress(terminal, unavailable, hint);
  return openLineProgress(terminal.clock, `${name} ${unavailable}`, isJson ? terminal.err : terminal.out, printed);
}

/** Ages are shown in seconds. */
const REDRAW_EVERY_MS = 1_000;

/** `unavailableText`: what is said while the controller does not answer. */
function drawnProgress(terminal: Terminal, unavailableText: string, hint?: string): Progress {
  const screen = terminal.screen();
  let last: { state: RunOrJob; atMs: number } | null = null;
  let unavailable = false;
  const draw = () => {
    if (!last) return;
    const frame = {
      wallMs: terminal.clock.wall(),
      sinceMs: terminal.clock.now() - last.atMs,
      rows: terminal.rows,
      away: unavailable ? unavailableText : "",
      ...(hint === undefined ? {} : { hint }),
    };
    screen.draw(last.state.live(frame, terminal.style()));
  };
  const timer = setInterval(draw, REDRAW_EVERY_MS);
  return {
    show: (state) => {
      unavailable = false;
      last = { state, atMs: terminal.clock.now() };
      draw();
    },
    away: () => {
      unavailable = true;
      draw();
    },
    close: () => {
      clearInterval(timer);
      screen.done();
    },
  };
}

// The last lines about what was watched: its verdict, its pause with the options, or how to watch it again.

interface WatchResult {
  /** As the user gave it. */
  readonly name: string;
  /** The last known state, null if there was none. */
  readonly last: RunOrJob | null;
  readonly detached: boolean;
  /** More keys for `-o json`. */
  readonly also?: object | undefined;
}

export function reportResult({ terminal, settings }: CliContext, { name, last, detached, also }: WatchResult): number {
  const exit = detached || !last ? EXIT.detached : (exitOf(last.state) ?? EXIT.detached);
  if (settings.output === "json") {
    const document = { ...(last?.document ?? { [kindOf(name)]: name, state: "unknown", verdict: "" }), ...also };
    terminal.out(JSON.stringify(exit === EXIT.detached ? { ...document, detached: true } : document, null, 2));
  } else if (exit === EXIT.detached || !last) {
    terminal.out(`Detached: the ${kindOf(name)} continues. Watch it: muster watch ${last?.id ?? name}`);
  } else {
    const text = last.outcome(terminal.redraws, terminal.clock.wall(), terminal.style());
    if (text !== null) terminal.out(text);
  }
  return exit;
}
