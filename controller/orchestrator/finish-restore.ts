import type { EventStore } from "../store/event-store.ts";
import { FLEET_LOG, type FleetEvent, type Restore } from "../store/fleet-events.ts";
import { isArmed, UPS_LOG, type UpsEvent } from "../ups/ups-state.ts";

/**
 * Run numbers skipped for each epoch since the backup. A restore skips at least 100 epochs beyond what agents of any version report, so
 * restoring the same backup again skips at least 1,000 numbers further.
 */
const RUNS_PER_EPOCH = 10;
/** A controller that restarted for days has used many epochs and no run numbers. */
const MOST_SKIPPED = 100_000;

/** The verdict of what was open. */
const CUT_OFF = "The controller was restored from a backup, so what happened after the last event is unknown.";

/** `epoch`: of the new leader. */
export async function finishRestore(store: EventStore, restore: Restore, epoch: number, atMs: number): Promise<void> {
  const { runs, orders, newest, restored } = store.state;
  if (restored?.id === restore.id) return;
  const ended = { atMs, how: "aborted", verdict: CUT_OFF };
  for (const id of [...orders.open.keys()]) await store.write(id, { type: "order-ended", ...ended });
  for (const id of [...runs.keys()]) await store.write(id, { type: "run-ended", ...ended });
  // An admin may have disarmed it after the backup, and an outage of that time is long over.
  if (isArmed(store.state.ups)) {
    const by = { atMs, who: restore.who, reason: "restored from a backup" };
    await store.write(UPS_LOG, { type: "ups-disarmed", ...by, byRestore: true } satisfies UpsEvent);
  }
  const numbers = [...newest.values(), ...orders.newest];
  const highest = numbers.reduce((most, number) => Math.max(most, number), restored?.skipTo ?? 0);
  const skipped = Math.min((epoch - restore.epoch) * RUNS_PER_EPOCH, MOST_SKIPPED);
  const skipTo = Math.ceil((highest + skipped) / 100) * 100;
  await store.write(FLEET_LOG, { type: "restored", atMs, ...restore, skipTo } satisfies FleetEvent);
}
