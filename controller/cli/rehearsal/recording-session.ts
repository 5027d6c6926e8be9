/**
 * The context in which a rehearsed command runs: records the plan and the run for the rehearsal's own document, and
 * Ctrl-C ends the rehearsal instead of detaching.
 */

import type { ResponseOf, StreamMethod, UnaryMethod } from "../../../shared/wire/fleet-methods.ts";
import type { Plan } from "../../../shared/wire/generated/muster/controller/v1/Plan.ts";
import type { Run } from "../../../shared/wire/generated/muster/controller/v1/Run.ts";
import type { FleetSession } from "../client/session.ts";
import type { CliContext } from "../context/cli-context.ts";
import type { Terminal } from "../context/terminal.ts";

export interface RecordingSession {
  readonly shell: CliContext;
  /** The last plan, null if there is none yet. */
  plan(): Plan | null;
  /** The last state of the run, null if none was started. */
  run(): Run | null;
}

export interface RecordingOptions {
  readonly terminal: Terminal;
  readonly output: "table" | "json";
  readonly session: FleetSession;
  readonly signal: AbortSignal;
}

export function recordSession({ terminal, output, session, signal }: RecordingOptions): RecordingSession {
  let plan: Plan | null = null;
  let run: Run | null = null;
  const note = (method: UnaryMethod | StreamMethod, message: unknown) => {
    if (method === "MakePlan") plan = message as Plan;
    if (method === "WatchRun") run = message as Run;
    if (method === "StartRun") {
      const started = message as ResponseOf<"StartRun">;
      plan = started.plan ?? plan;
      run = started.run ?? run;
    }
  };
  const fleet: FleetSession = {
    address: session.address,
    call: async (method, request) => {
      const answer = await untilAborted(session.call(method, request), signal);
      note(method, answer);
      return answer;
    },
    watch: async function* (method, request, ended) {
      for await (const view of session.watch(method, request, ended)) {
        note(method, view);
        yield view;
      }
    },
    close: () => session.close(),
  };
  const settings = { controller: session.address, output, tls: undefined };
  return {
    shell: { terminal: endingAt(signal, terminal, output), settings, hint: hintOf(session), fleet: async () => fleet },
    plan: () => plan,
    run: () => run,
  };
}

const hintOf = ({ address }: FleetSession) =>
  `SIMULATOR · Ctrl-C ends the rehearsal · from elsewhere: muster --controller ${address} status, pause, why`;

/**
 * With JSON output, only the rehearsal's own document goes to stdout. After the end, nothing says that the run "goes
 * on".
 */
function endingAt(signal: AbortSignal, terminal: Terminal, output: "table" | "json"): Terminal {
  const asks = terminal.interactive;
  return {
    ...terminal,
    get rows() {
      return terminal.rows;
    },
    interactive: asks,
    out: (text) => {
      if (output !== "json" && !signal.aborted) terminal.out(text);
    },
    onInterrupt: (handler) => {
      signal.addEventListener("abort", handler, { once: true });
      if (signal.aborted) handler();
      return () => signal.removeEventListener("abort", handler);
    },
  };
}

async function untilAborted<T>(work: Promise<T>, signal: AbortSignal): Promise<T> {
  signal.throwIfAborted();
  const over = new AbortController();
  const aborted = new Promise<never>((_, reject) => {
    signal.addEventListener("abort", () => reject(signal.reason), { once: true, signal: over.signal });
  });
  try {
    return await Promise.race([work, aborted]);
  } finally {
    over.abort();
  }
}
