/** Compares what a takeover would know from the newest snapshot and the events after it with what all events lead to. */
import { openJournal } from "../../../controller/journal/journal.ts";
import { SNAPSHOT_STREAM } from "../../../controller/journal/streams.ts";
import { EventStore, encodeState } from "../../../controller/store/event-store.ts";
import type { Bus } from "../../../shared/bus/bus.ts";
import { silentLogger } from "../../../shared/log.ts";
import { blankDisk, journalStore } from "../controllers/store.ts";
import { dice } from "../kernel/dice.ts";
import type { SimNats } from "../kernel/nats.ts";
import type { Stage } from "../stage.ts";

export async function judgeSnapshots({ nats, witness }: Stage): Promise<void> {
  const [quick, whole] = [await folded(nats, true), await folded(nats, false)];
  if (quick === whole) return;
  const from = Math.max(0, [...whole].findIndex((character, i) => character !== quick[i]) - 40);
  const part = (text: string) => text.slice(from, from + 100);
  witness.fault(`snapshot: it leads to …${part(quick)}…, and all events to …${part(whole)}…`);
}

async function folded(nats: SimNats, withSnapshots: boolean): Promise<string> {
  const log = silentLogger();
  const store = journalStore(blankDisk(), { call: async (_: string, work: () => unknown) => work() } as never, dice(1));
  const bus = directBus(nats, withSnapshots);
  const journal = await openJournal({
    bus,
    directory: "judge",
    replicas: 1,
    log,
    signal: new AbortController().signal,
    store,
  });
  const events = new EventStore({ journal, log, onLost: () => undefined });
  await events.replay();
  return JSON.stringify([encodeState(events.state), [...events.state.runs.values()]], (_, value) =>
    sortRuns(value instanceof Map || value instanceof Set ? [...value] : value),
  );
}

/** Events that were restored after a loss may stand in another order across runs. Readers sort runs by their numbers, and keys have no order. */
function sortRuns(value: unknown): unknown {
  if (value?.constructor === Object)
    return Object.fromEntries(Object.entries(value).toSorted(([a], [b]) => a.localeCompare(b)));
  const isRun = (entry: unknown): boolean =>
    Array.isArray(entry) && entry.length === 2 && typeof entry[1]?.verb === "string";
  const isOfRuns = Array.isArray(value) && value.length > 1 && value.every(isRun);
  return isOfRuns ? value.toSorted(([a], [b]) => String(a).localeCompare(String(b))) : value;
}

/** Answers at once, and never fails. */
const directBus = (nats: SimNats, withSnapshots: boolean): Bus =>
  ({
    last: async (stream: string, subject: string) =>
      stream === SNAPSHOT_STREAM && !withSnapshots ? null : nats.last(stream, subject),
    readAll: async function* (stream: string, subject: string, first = 1) {
      yield* nats.all(stream, subject).filter(({ sequence }) => sequence >= first);
    },
    ensureStream: async ({ name }: { name: string }) => nats.ensure(name, false),
  }) as unknown as Bus;
