/** What goes on, as it happens: the status of the clusters, a run, and a job. */

import { compare } from "fast-json-patch";
import { z } from "zod";
import { LIMITS } from "../../../../shared/limits.ts";
import { isJobId } from "../../../store/jobs/job-events.ts";
import { readHeader } from "../read-input.ts";
import { number, ofCluster } from "../routes/inputs.ts";
import type { RequestContext, Route } from "../routes/route.ts";
import type { EventStream } from "./event-stream.ts";

const LAST_ID = "Last-Event-ID";
const after = number(LIMITS.commandIds * 10).default(0);
const patches = z
  .stringbool()
  .default(false)
  .describe("Sends each state once, and then JSON Patches (RFC 6902) of it, in events such as `run-patch`.");

const RESUMABLE = {
  method: "GET",
  query: z.strictObject({ after: after.describe("Resumes after this id, as the header does."), patches }),
  body: null,
  headers: { [LAST_ID]: "The last id that the reader has. Browsers send it when they connect again." },
  status: 200,
} as const;

export const STREAM_ROUTES: readonly Route[] = [
  {
    method: "GET",
    path: "/v1/events",
    says: "The status, at once, after changes, and each second.",
    rpc: "WatchStatus",
    query: ofCluster.extend({ patches }),
    body: null,
    status: 200,
    answer: {
      is: "stream",
      events: { status: "Status" },
      stream: (query, context, to) => sendStatus(String(query.cluster), context, openStates("status", query, to)),
    },
  },
  {
    ...RESUMABLE,
    path: "/v1/runs/{run}/events",
    says: "A run until it ends: its state, and each entry of its log. Resumes after the last id that the reader has, at any controller.",
    rpc: "WatchRun",
    query: RESUMABLE.query.extend({
      status: z.stringbool().default(false).describe("Also sends the status of the run's cluster."),
    }),
    answer: {
      is: "stream",
      events: { entry: "LogEntry", run: "Run", status: "Status", end: "Run" },
      stream: ({ run, ...query }, context, to) =>
        follow(isJobId(String(run)) ? "order" : "run", String(run), query, context, to),
    },
  },
  {
    ...RESUMABLE,
    path: "/v1/orders/{order}/events",
    says: "A job such as order.7 until it ends: its state, and each entry of its log. Resumes as the events of a run do.",
    rpc: "WatchOrder",
    answer: {
      is: "stream",
      events: { entry: "LogEntry", order: "Order", end: "Order" },
      stream: ({ order, ...query }, context, to) => follow("order", String(order), query, context, to),
    },
  },
];

interface StreamQuery {
  readonly after?: unknown;
  readonly status?: unknown;
  readonly patches?: unknown;
}

type SendState = (state: object) => Promise<void>;

/** Returns the function that sends each state of one thing: whole, or as a patch of the one before if the reader has asked for that. */
function openStates(event: string, query: StreamQuery, to: EventStream): SendState {
  let before: object | undefined;
  return (state) => {
    const sent = to.send(before ? { event: `${event}-patch`, data: compare(before, state) } : { event, data: state });
    if (query.patches) before = state;
    return sent;
  };
}

async function sendStatus(cluster: string, { calls, caller, signal }: RequestContext, send: SendState): Promise<void> {
  for await (const data of calls.watch("WatchStatus", { cluster }, caller, signal)) {
    // Whoever was removed meanwhile hears no more.
    calls.admit("WatchStatus", { cluster }, caller);
    if (!signal.aborted) await send(data);
  }
}

async function follow(
  event: "run" | "order",
  name: string,
  query: StreamQuery,
  context: RequestContext,
  to: EventStream,
): Promise<void> {
  const { calls, caller } = context;
  const from = readHeader(context, LAST_ID, after) || Number(query.after);
  const over = new AbortController();
  const signal = AbortSignal.any([context.signal, over.signal]);
  const [get, watch] = event === "run" ? (["GetRun", "WatchRun"] as const) : (["GetOrder", "WatchOrder"] as const);
  const buildRequest = (id: string) => (event === "run" ? { run: id, steps: "exceptions" } : { order: id });
  // The name of a cluster means its newest run, which may be another one in a moment.
  const found = await calls.call(get, buildRequest(name), caller);
  const id = found.id || name;
  let last: unknown = null;
  const sendState = openStates(event, query, to);
  const state = async () => {
    for await (const data of calls.watch(watch, buildRequest(id), caller, signal)) {
      calls.admit(watch, buildRequest(id), caller);
      last = data;
      await sendState(data);
    }
  };
  const log = async () => {
    for await (const data of calls.watch("WatchLog", { run: id, after: from }, caller, signal)) {
      // In the log of a job, a further entry tells of a command's end, and a reader must not resume past that one.
      const isResumable = event === "run" || (data.n > 0 && data.n === data.last);
      await to.send({ event: "entry", ...(isResumable && { id: data.last }), data });
    }
  };
  // A run can be followed even if its cluster has no status, because its definition is invalid.
  if (query.status && "cluster" in found)
    sendStatus(found.cluster, { ...context, signal }, openStates("status", query, to)).catch(() => {});
  try {
    await Promise.all([state(), log()]);
    over.abort();
    if (!context.signal.aborted) await to.send({ event: "end", data: last });
  } finally {
    over.abort();
  }
}
