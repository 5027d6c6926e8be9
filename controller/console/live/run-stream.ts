/** One run as it happens: its state, and the newest entries of its log. */
import { signal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { RETRY_MS } from "../app/use-read.ts";
import type { LogEntry, Run, Status } from "../messages.ts";
import { encoded, isTemporary, type Problem, problemOf, read } from "./api.ts";
import { follow } from "./tab-stream.ts";

/** How many events back the log begins: a run of 1,000 nodes has thousands. */
const LOG_EVENTS = 120;

export interface Followed {
  readonly id: string;
  readonly run: Run | null;
  /** Oldest first. */
  readonly entries: readonly LogEntry[];
  readonly problem: Problem | null;
  /** Of its cluster. Only if it was asked for, and the run was open when the page began to show it. */
  readonly status?: Status | null;
}

const followed = signal<Followed>({ id: "", run: null, entries: [], problem: null });

/** `id`: of a run, or the name of a cluster for its newest. */
export function useRun(id: string, { withStatus = false } = {}): Followed {
  useEffect(() => {
    if (followed.peek().id !== id) followed.value = { id, run: null, entries: [], problem: null };
    let here = true;
    void begin(id, withStatus, () => here);
    return () => {
      here = false;
      followed.value = { ...followed.peek(), status: null };
    };
  }, [id, withStatus]);
  return followed.value.id === id ? followed.value : { id, run: null, entries: [], problem: null };
}

async function begin(id: string, withStatus: boolean, here: () => boolean): Promise<void> {
  try {
    const run = await read<Run>(`/v1/runs/${encoded(id)}?steps=exceptions`);
    if (!here()) return;
    followed.value = { ...followed.peek(), run, problem: null };
    if (run.id === "") return watchCluster(run.cluster);
    const after = Math.max(0, run.events - LOG_EVENTS);
    const path = `/v1/runs/${encoded(run.id)}/events?after=${after}&status=${withStatus && run.endedMs === 0}`;
    follow({ path, hear: (event, data) => (event !== "status" || here()) && hear(id, event, data) });
  } catch (error) {
    if (!here()) return;
    const problem = problemOf(error);
    followed.value = { ...followed.peek(), problem };
    if (isTemporary(problem)) setTimeout(() => here() && begin(id, withStatus, here), RETRY_MS);
  }
}

function hear(id: string, event: string, data: unknown): void {
  const before = followed.peek();
  if (before.id !== id) return;
  if (event === "entry") followed.value = { ...before, entries: withEntry(before.entries, data as LogEntry) };
  if (event === "run" || event === "end") followed.value = { ...before, run: data as Run, problem: null };
  if (event === "status") followed.value = { ...before, status: data as Status };
  if (event === "end") watchCluster((data as Run).cluster);
}

/** After the last word about a run the page stays connected, and its header honest. */
function watchCluster(cluster: string): void {
  follow({
    path: `/v1/events?cluster=${encoded(cluster)}`,
    hear: (event, data) => {
      const before = followed.peek();
      if (event === "status" && before.status) followed.value = { ...before, status: data as Status };
    },
  });
}

/** A command's entry comes again when it has ended. */
function withEntry(entries: readonly LogEntry[], entry: LogEntry): readonly LogEntry[] {
  const at = entries.findLastIndex(({ n }) => n === entry.n);
  return at < 0 ? [...entries, entry] : entries.with(at, entry);
}
