/** What the stream holds of each log that may still grow, without reading the events that a snapshot covers again. */
import type { Bus } from "../../../shared/bus/bus.ts";
import type { Logger } from "../../../shared/log.ts";
import { journalSubject, logSubject } from "../../../shared/subjects.ts";
import { readBody } from "../append-event.ts";
import type { Entry } from "../journal-entry.ts";
import { readEvents } from "../read-events.ts";
import { type RetryOptions, retryWhileUnavailable } from "../retry-while-unavailable.ts";
import type { ReadJournal } from "./read-journal.ts";
import { isOver } from "./snapshot.ts";

/** Logs that are asked about at the same time. */
const LANES = 64;

/** `local`: the files of this controller. Leaves out the runs that had ended before the snapshot. */
export async function storedLogs(
  bus: Bus,
  { snapshot, open, events }: ReadJournal,
  local: ReadonlyMap<string, readonly Entry[]>,
  log: Logger,
  retryOptions: RetryOptions,
): Promise<Map<string, readonly Entry[]>> {
  const found = Map.groupBy([...open.flat(), ...(snapshot?.waiting ?? []), ...events], (event) => event.log);
  if (!snapshot) return found;
  const names = [...new Set([...local.keys(), ...Object.keys(snapshot.heads), ...found.keys()])];
  const waiting = names.filter((name) => !isOver(snapshot, name)).values();
  const stored = new Map<string, readonly Entry[]>();
  const lane = async () => {
    for (const name of waiting) {
      const covered = snapshot.open.includes(name) ? 0 : (snapshot.heads[name] ?? 0);
      const read = () => readFirstEvents(bus, name, covered, local.get(name) ?? [], log);
      stored.set(name, [...(await retryWhileUnavailable(read, retryOptions)), ...(found.get(name) ?? [])]);
    }
  };
  await Promise.all(Array.from({ length: LANES }, lane));
  return stored;
}

/** Events 1 to `count`, in which the snapshot found no gap. Takes them from the file as far as it agrees with the stream. */
async function readFirstEvents(
  bus: Bus,
  name: string,
  count: number,
  local: readonly Entry[],
  log: Logger,
): Promise<readonly Entry[]> {
  const entries = local.slice(0, count);
  const last = entries.at(-1);
  // Each event names the one before by its hash: where the last one is the same, all are.
  if (last && (await readBody(bus, journalSubject(name, last.n))) !== last.body)
    return (await readEvents(bus, logSubject(name), log)).filter(({ n }) => n <= count);
  for (let n = entries.length + 1; n <= count; n += 1) {
    const body = await readBody(bus, journalSubject(name, n));
    if (body !== null) entries.push({ n, body });
  }
  return entries;
}
