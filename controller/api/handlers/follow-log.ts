/** The entries of a run's log, and those that are still to come. */
import { MusterError } from "../../../shared/errors.ts";
import type { LogEntryInput as EntryMessage } from "../../../shared/wire/generated/muster/controller/v1/LogEntry.ts";
import type { OrchestratorApi, RunRecord } from "../../orchestrator/orchestrator-api.ts";
import type { LogEntry } from "../../run/log/log-entry.ts";
import { runLog } from "../../run/log/run-log.ts";
import type { RunEvent } from "../../run/model/run-events.ts";
import type { ApiContext } from "../context.ts";
import { invoked } from "../messages/invocations.ts";
import { logEntryView } from "../messages/log-message.ts";
import { streamPacing } from "../stream-pacing.ts";

/** `after`: only what tells of an event with a higher number. */
export function entriesOf(record: RunRecord, events: readonly RunEvent[], after: number): LogEntry[] {
  const { run, definition } = record;
  // Another definition may give another command the same name.
  const same = run.digest === definition.digest;
  return runLog(events, (command) => (same ? invoked(run.cluster, definition, command) : null), after);
}

/** Ends after the run's last entry. Throws MusterError("controller-away") when the controller stops. */
export async function* followLog(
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
