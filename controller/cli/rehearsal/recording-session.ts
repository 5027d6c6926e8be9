/**
 * The context in which a rehearsed command runs: records the plan and the run for the rehearsal's own document, and
 * Ctrl-C ends the rehearsal instead of detaching.
 */

import type { ResponseOf, StreamMethod, UnaryMethod } from "../../../shared/wire/fleet-methods.ts";
import type { Order } from "../../../shared/wire/generated/muster/controller/v1/Order.ts";
import type { OrderPlan } from "../../../shared/wire/generated/muster/controller/v1/OrderPlan.ts";
import type { Plan } from "../../../shared/wire/generated/muster/controller/v1/Plan.ts";
import type { Run } from "../../../shared/wire/generated/muster/controller/v1/Run.ts";
import type { FleetSession } from "../client/session.ts";
import type { Attendant, CliContext } from "../context/cli-context.ts";
import type { Settings } from "../context/settings.ts";
import type { Terminal } from "../context/terminal.ts";

/** What runs and jobs have in common. */
export type Progress = Pick<Run, "id" | "state" | "verdict" | "pause"> & Partial<Pick<Order, "hosts" | "verb">>;

export interface RecordingSession {
  readonly shell: CliContext;
  /** The last plan, null if there is none yet. */
  plan(): Plan | null;
  /** The last state of the run, null if none was started. */
  run(): Progress | null;
}

export interface RecordingOptions {
  readonly terminal: Terminal;
  readonly output: Settings["output"];
  readonly session: FleetSession;
  readonly signal: AbortSignal;
  readonly attendant?: Attendant;
}

export function recordSession({ terminal, output, session, signal, attendant }: RecordingOptions): RecordingSession {
  let plan: Plan | null = null;
  let run: Progress | null = null;
  const notePlans = ({ plans, warnings }: OrderPlan) => {
    const only = plans.find(({ refused }) => refused.length > 0) ?? plans[0];
    if (only) plan = { ...only, warnings: [...warnings, ...only.warnings] };
  };
  const note = async (method: UnaryMethod | StreamMethod, message: unknown) => {
    if (method === "MakePlan") plan = message as Plan;
    if (method === "WatchRun") run = message as Run;
    // A success says nothing about what is planned next, such as the return after a drain.
    if ((method === "PlanOrder" || method === "MakePlan") && run?.state === "done") run = null;
    if (method === "PlanOrder") notePlans(message as OrderPlan);
    if (method === "WatchOrder") run = await addRunPause(session, message as Order);
    if (method === "StartOrder") {
      const started = message as ResponseOf<"StartOrder">;
      if (started.plan) notePlans(started.plan);
      run = started.order ?? run;
    }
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
      await note(method, answer);
      return answer;
    },
    watch: async function* (method, request, ended) {
      for await (const view of session.watch(method, request, ended)) {
        await note(method, view);
        yield view;
      }
    },
    close: () => session.close(),
  };
  const settings = { controller: session.address, output, tls: undefined };
  return {
    shell: {
      terminal: endingAt(signal, terminal, output),
      settings,
      attendant,
      hint: hintOf(session),
      fleet: async () => fleet,
    },
    plan: () => plan,
    run: () => run,
  };
}

/** A job also counts as paused while one of its runs is. */
export async function addRunPause(session: FleetSession, job: Order): Promise<Progress> {
  const run = job.steps.find(({ state }) => state === "paused")?.run;
  return run && !job.pause ? { ...job, pause: (await session.call("GetRun", { run })).pause } : job;
}

const hintOf = ({ address }: FleetSession) =>
  `SIMULATOR · Ctrl-C ends the rehearsal · from elsewhere: muster --controller ${address} status, pause, why`;

/**
 * With JSON output, only the rehearsal's own document goes to stdout. After the end, nothing says that the run "goes
 * on".
 */
function endingAt(signal: AbortSignal, terminal: Terminal, output: Settings["output"]): Terminal {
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
