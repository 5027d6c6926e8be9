/** What goes on, as it happens: the status of the clusters, and a run. */
import { z } from "zod";
import { LIMITS } from "../../../shared/limits.ts";
import { readHeader } from "../read-input.ts";
import { number, ofCluster } from "../routes/inputs.ts";
import type { RequestContext, Route } from "../routes/route.ts";
import type { EventStream } from "./event-stream.ts";

const LAST_ID = "Last-Event-ID";
const after = number(LIMITS.commandIds * 10).default(0);

export const STREAM_ROUTES: readonly Route[] = [
  {
    method: "GET",
    path: "/v1/events",
    says: "The status, at once, after changes, and each second.",
    rpc: "WatchStatus",
    query: ofCluster,
    body: null,
    status: 200,
    answer: {
      is: "stream",
      events: { status: "Status" },
      stream: async ({ cluster }, { calls, caller, signal }, to) => {
        const request = { cluster: String(cluster) };
        for await (const data of calls.watch("WatchStatus", request, caller, signal)) {
          // Whoever was removed meanwhile hears no more.
          calls.admit("WatchStatus", request, caller);
          await to.send({ event: "status", data });
        }
      },
    },
  },
  {
    method: "GET",
    path: "/v1/runs/{run}/events",
    says: "A run until it ends: its state, and each entry of its log. Resumes after the last id that the reader has, at any controller.",
    rpc: "WatchRun",
    query: z.strictObject({ after: after.describe("Resumes after this id, as the header does.") }),
    body: null,
    headers: { [LAST_ID]: "The last id that the reader has. Browsers send it when they connect again." },
    status: 200,
    answer: { is: "stream", events: { entry: "LogEntry", run: "Run", end: "Run" }, stream: runEvents },
  },
];

async function runEvents(
  { run, after: asked }: Readonly<Record<string, unknown>>,
  context: RequestContext,
  to: EventStream,
): Promise<void> {
  const { calls, caller } = context;
  const from = readHeader(context, LAST_ID, after) || Number(asked);
  const request = { run: String(run), steps: "exceptions" };
  const over = new AbortController();
  const signal = AbortSignal.any([context.signal, over.signal]);
  // The name of a cluster means its newest run, which may be another one in a moment.
  const { id: found } = await calls.call("GetRun", request, caller);
  const id = found || request.run;
  let last: unknown = null;
  const state = async () => {
    for await (const data of calls.watch("WatchRun", { ...request, run: id }, caller, signal)) {
      calls.admit("WatchRun", request, caller);
      last = data;
      await to.send({ event: "run", data });
    }
  };
  const log = async () => {
    for await (const entry of calls.watch("WatchLog", { run: id, after: from }, caller, signal))
      await to.send({ event: "entry", id: entry.last, data: entry });
  };
  try {
    await Promise.all([state(), log()]);
    if (!signal.aborted) await to.send({ event: "end", data: last });
  } finally {
    over.abort();
  }
}
