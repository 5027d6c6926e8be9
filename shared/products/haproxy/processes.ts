/** Asks each process of one HAProxy for its state. */
import { type ProcessState, parseProcessSockets, parseState, STATE_REQUEST } from "./answers.ts";

export type Ask = (socket: string, request: string) => Promise<string>;

export interface ReachedProcess extends ProcessState {
  readonly socket: string;
}

interface Processes {
  readonly reached: readonly ReachedProcess[];
  /** Why these are not all, or "". */
  readonly whyIncomplete: string;
}

/** HAProxy's own limit of `nbproc`. */
const MAX_PROCESSES = 64;

export async function readProcesses(ask: Ask, socket: string): Promise<Processes> {
  const first = await readProcess(ask, socket);
  if (first.processes === 1) return { reached: [first], whyIncomplete: "" };
  const sockets = parseProcessSockets(await ask(socket, "show cli sockets\n")).slice(0, MAX_PROCESSES);
  const answers = await Promise.all(sockets.map((one) => readProcess(ask, one)));
  const reached = [...new Map(answers.map((one) => [one.pid, one])).values()];
  if (reached.length === first.processes) return { reached, whyIncomplete: "" };
  return {
    reached: [first],
    whyIncomplete: `HAProxy runs ${first.processes} processes (nbproc), and not every one has its own "stats socket PATH level admin process NUMBER"`,
  };
}

async function readProcess(ask: Ask, socket: string): Promise<ReachedProcess> {
  const answer = await ask(socket, `${STATE_REQUEST}\n`).catch((error: NodeJS.ErrnoException) => {
    if (error.code === "ECONNREFUSED") throw new Error(`nothing listens on the socket ${socket}`);
    if (error.code !== "ENOENT") throw error;
    throw new Error(
      `there is no socket ${socket}: HAProxy must be running, with "stats socket PATH level admin" in its global section`,
    );
  });
  return { socket, ...parseState(socket, answer) };
}
