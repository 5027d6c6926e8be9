/** Returns the log of a run or an order, page by page; and the whole journal as it is stored. */

import { MusterError } from "../../../shared/errors.ts";
import { streaming, unary } from "../../../shared/grpc/handlers.ts";
import type { FleetHandlers } from "../../../shared/wire/generated/muster/controller/v1/Fleet.ts";
import type { LogEntryInput as EntryMessage } from "../../../shared/wire/generated/muster/controller/v1/LogEntry.ts";
import type { LogPageInput } from "../../../shared/wire/generated/muster/controller/v1/LogPage.ts";
import type { OrchestratorApi, RunRecord } from "../../orchestrator/orchestrator-api.ts";
import type { Order } from "../../orders/order.ts";
import { isOrderId, type OrderEvent } from "../../orders/order-events.ts";
import { buildOrderLog } from "../../orders/order-history.ts";
import type { LogEntry } from "../../run/log/log-entry.ts";
import { runLog } from "../../run/log/run-log.ts";
import type { RunEvent } from "../../run/model/run-events.ts";
import { type ApiContext, requireFields } from "../context.ts";
import { invoked } from "../messages/invocations.ts";
import { logEntryView } from "../messages/log-message.ts";
import { stateOf } from "../messages/run-message.ts";
import { streamPacing } from "../stream-pacing.ts";

/** Keeps a page well below the message size limit, even if every command failed and printed a lot. */
const ENTRIES_LISTED = 500;

export function logCalls(context: ApiContext): Pick<FleetHandlers, "GetLog" | "WatchLog" | "ExportJournal"> {
  const { orchestrator, onFault } = context;
  return {
    GetLog: unary(async ({ run, skip, limit, after }) => {
      requireFields({ run });
      const most = Math.min(limit || ENTRIES_LISTED, ENTRIES_LISTED);
      const { entries, ...about } = isOrderId(run)
        ? await ofOrder(orchestrator, run)
        : await ofRun(orchestrator, run, after);
      return { ...about, total: entries.length, entries: entries.slice(skip, skip + most).map(logEntryView) };
    }, onFault),
    WatchLog: streaming(({ run, after }, signal) => followLog(context, run, after, signal), onFault),
    ExportJournal: streaming(({ cluster }) => orchestrator.stored(cluster || null), onFault),
  };
}

type FullLog = Omit<LogPageInput, "entries" | "total"> & { readonly entries: readonly LogEntry[] };

export async function ofRun(orchestrator: OrchestratorApi, name: string, after = 0): Promise<FullLog> {
  const record = await orchestrator.run(name);
  const { run, definition } = record;
  const { plan, who, reason, ticket, startedAtMs, life } = run;
  const events = (await orchestrator.events(run.id)) as readonly RunEvent[];
  return {
    run: run.id,
    cluster: run.cluster.name,
    title: definition.title,
    verb: plan.verb,
    who,
    reason,
    ticket,
    state: stateOf(run),
    startedMs: startedAtMs,
    ...endOf(life),
    entries: entriesOf(record, events, after),
  };
}

const endOf = (life: RunRecord["run"]["life"] | Order["life"]) =>
  life.is === "ended" ? { endedMs: life.atMs, verdict: life.verdict } : { endedMs: 0, verdict: "" };

async function ofOrder(orchestrator: OrchestratorApi, id: string): Promise<FullLog> {
  const order = await orchestrator.orders.read(id);
  const { verb, who, reason, ticket, life, startedAtMs } = order;
  const events = (await orchestrator.events(id)) as readonly OrderEvent[];
  return {
    run: id,
    cluster: "",
    title: "",
    verb,
    who,
    reason,
    ticket,
    startedMs: startedAtMs,
    state: life.is === "ended" ? life.how : life.is,
    ...endOf(life),
    entries: buildOrderLog(order, events),
  };
}

/**
 * The entries of a run's log.
 * `after`: only what tells of an event with a higher number.
 */
function entriesOf(record: RunRecord, events: readonly RunEvent[], after: number): LogEntry[] {
  const { run, definition } = record;
  // Another definition may give another command the same name.
  const same = run.digest === definition.digest;
  return runLog(events, (command) => (same ? invoked(run.cluster, definition, command) : null), after);
}

/** Yields entries as they come, up to the last. Throws MusterError("controller-away") when the controller stops. */
async function* followLog(
  { orchestrator, clock, stopping }: ApiContext,
  name: string,
  after: number,
  signal: AbortSignal,
): AsyncGenerator<EntryMessage, void, void> {
  const record = await orchestrator.run(name);
  const { id } = record.run;
  const events = [...(await orchestrator.events(id))] as RunEvent[];
  let told = after;
  const pacing = streamPacing((tell) => orchestrator.onChange(tell), clock, AbortSignal.any([signal, stopping]));
  for await (const _ of pacing) {
    events.push(...((await newerEvents(orchestrator, id, events.length)) as RunEvent[]));
    // In the order of the last events, so that a reader can go on from any of them.
    const entries = entriesOf(record, events, told).toSorted((a, b) => (a.last ?? 0) - (b.last ?? 0));
    for (const entry of entries) yield logEntryView(entry);
    told = Math.max(told, events.length);
    if (events.some(({ type }) => type === "run-ended")) return;
  }
  if (!signal.aborted) throw new MusterError("controller-away", "this controller is stopping; runs continue");
}

/** Without NATS nothing is written, so nothing is missed. */
async function newerEvents(orchestrator: OrchestratorApi, id: string, after: number): Promise<readonly unknown[]> {
  try {
    return after === 0 ? [] : await orchestrator.events(id, after);
  } catch (error) {
    if (error instanceof MusterError && error.code === "bus-away") return [];
    throw error;
  }
}
