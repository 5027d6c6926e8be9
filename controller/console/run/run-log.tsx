/** The log of a run or job, newest first. A search covers all of it. */

import { useMemo, useState } from "preact/hooks";
import { hasCommandFailed } from "../../../shared/wire/shown-states.ts";
import { useRead } from "../app/use-read.ts";
import { encoded, read } from "../live/api.ts";
import type { LogEntry, LogPage } from "../messages.ts";
import { Output } from "../parts/output.tsx";
import { Command, ProblemNote, SearchField } from "../parts/page-parts.tsx";
import { timeOfDay } from "../parts/sentence.ts";

const FIRST_SHOWN = 25;
const MORE_SHOWN = 500;
/** Shown on request, so that commands, decisions and errors come first. */
const ROUTINE: ReadonlySet<string> = new Set(["phase-began", "phase-ended", "seen", "already", "rechecked"]);

interface RunLogProps {
  readonly id: string;
  /** The newest entries, from a run's stream. The others are read once somebody wants them. */
  readonly streamed?: readonly LogEntry[];
  /** Without a stream: how often to read the log again. */
  readonly everyMs?: number;
}

export function RunLog({ id, streamed, everyMs = 0 }: RunLogProps) {
  const [search, setSearch] = useState("");
  const [limit, setLimit] = useState(FIRST_SHOWN);
  const [showsRoutine, setShowsRoutine] = useState(false);
  const wantsAll = !streamed || search !== "" || limit > FIRST_SHOWN;
  const { value: whole, problem } = useRead(wantsAll ? `/v1/runs/${encoded(id)}/log` : null, everyMs, readAllPages);
  const entries = useMemo(() => (streamed ? mergeEntries(whole ?? [], streamed) : (whole ?? [])), [whole, streamed]);
  const found = useMemo(
    () => (showsRoutine || search ? searchEntries(entries, search) : entries.filter(({ type }) => !ROUTINE.has(type))),
    [entries, search, showsRoutine],
  );
  const shown = found.slice(-limit).reverse();
  const isComplete = whole !== null || entries[0]?.n === 1;
  const count = `${shown.length < found.length ? `The newest ${shown.length} of ` : ""}${found.length}`;
  const partial = wantsAll && !problem ? "Reading the whole log …" : "Only the newest entries are shown.";
  const spansDays = formatDay(entries[0]) !== formatDay(entries.at(-1));
  return (
    <section class="log" aria-label="Log">
      <h2>Log</h2>
      <SearchField label="Search the log" value={search} change={setSearch} />
      <label class="check">
        <input type="checkbox" checked={showsRoutine} onChange={() => setShowsRoutine(!showsRoutine)} /> Also show
        phases and checks
      </label>
      {problem && <ProblemNote problem={problem} />}
      <p class="cut">
        {isComplete ? `${count}${search && " matching"} ${found.length === 1 ? "entry" : "entries"}.` : partial}
        {(shown.length < found.length || !(isComplete || wantsAll)) && (
          <button type="button" onClick={() => setLimit(limit + MORE_SHOWN)}>
            Show earlier entries
          </button>
        )}
      </p>
      <ol>
        {shown.map((entry, i) => (
          <LogRow
            key={entry.n || found.length - i}
            entry={entry}
            withDay={spansDays && formatDay(entry) !== formatDay(shown[i - 1])}
          />
        ))}
      </ol>
      <Command text={`muster log ${id}`} />
    </section>
  );
}

const formatDay = (entry: LogEntry | undefined): string => new Date(entry?.atMs ?? 0).toISOString().slice(0, 10);

async function readAllPages(path: string, signal: AbortSignal): Promise<readonly LogEntry[]> {
  const entries: LogEntry[] = [];
  for (;;) {
    const page = await read<LogPage>(`${path}?skip=${entries.length}`, signal);
    entries.push(...page.entries);
    if (page.entries.length === 0 || entries.length >= page.total) return entries;
  }
}

/** Of two versions of a command's entry, the one with its result counts. */
function mergeEntries(whole: readonly LogEntry[], streamed: readonly LogEntry[]): LogEntry[] {
  const byNumber = new Map(whole.map((entry) => [entry.n, entry]));
  for (const entry of streamed) if (entry.last >= (byNumber.get(entry.n)?.last ?? 0)) byNumber.set(entry.n, entry);
  return [...byNumber.values()].sort((a, b) => a.n - b.n);
}

/** Entries that contain every word. */
function searchEntries(entries: readonly LogEntry[], search: string): readonly LogEntry[] {
  if (search === "") return entries;
  const words = search.toLowerCase().split(/\s+/);
  return entries.filter(({ atMs, node, says, who, reason, phase, command }) => {
    const text = [timeOfDay(atMs), node, says, who, reason, phase, ...(command?.output ?? [])].join(" ").toLowerCase();
    return words.every((word) => text.includes(word));
  });
}

export function LogRow({ entry, withDay }: { readonly entry: LogEntry; readonly withDay?: boolean }) {
  const { type, atMs, says, who, node, phase, reason, command } = entry;
  const failed = command && hasCommandFailed(command);
  return (
    <li class={failed ? "bad" : type === "paused" ? "warn" : ""}>
      <time dateTime={new Date(atMs).toISOString()}>
        {withDay && `${formatDay(entry)} `}
        {timeOfDay(atMs)}
      </time>
      <div>
        {(who || node) && <strong>{who || node} </strong>}
        {says}
        {reason !== "" && !says.includes(reason) && <span class="dim"> “{reason}”</span>}
        {phase !== "" && <span class="dim"> · {phase}</span>}
        {command && command.output.length > 0 && <Output lines={command.output} />}
      </div>
    </li>
  );
}
