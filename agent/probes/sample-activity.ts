/** Reads a node's processes twice from /proc, to tell what they are doing. */
import { readFileSync } from "node:fs";
import { uptime } from "node:os";
import { setImmediate as nextTurn, setTimeout as sleep } from "node:timers/promises";
import { tryOr } from "../../shared/errors.ts";
import { listPids, type ProcStat, parseProcStat, TICK_MS } from "../../shared/proc-stat.ts";
import type { NodeActivity, ProcessActivity } from "../../shared/state/process-activity.ts";
import { withoutSuffix } from "../systemd/next-start.ts";
import { readUnit } from "./process-entry.ts";

/** Long enough to show the use of a CPU in steps of 4%. */
const SAMPLE_MS = 250;
/** Processes read per turn of the event loop. */
const CHUNK = 64;
const MAX_LISTED = 20;
/** Of one process. */
const MAX_THREADS = 512;
/** What a server says of a process stands at the beginning of its title. */
const TITLE_CHARACTERS = 256;
const MOST_TELLING_FIRST: readonly ProcessActivity["state"][] = ["stopped", "io", "running", "sleeping"];

export interface ActivitySearch {
  readonly units: readonly string[];
  /** Called only if nothing runs in the units: its result may include another server of the same product. */
  readonly listOwnPids: () => Promise<readonly number[]>;
  readonly titles: readonly string[];
}

interface Sample extends ProcStat {
  readonly pid: number;
  readonly atMs: number;
  /** The threads in an uninterruptible wait. */
  readonly blocked: readonly number[];
}

export async function sampleActivity(search: ActivitySearch, proc: string, signal: AbortSignal): Promise<NodeActivity> {
  const first = await mapInTurns(await findPids(search, proc, signal), signal, (pid) => takeSample(proc, pid));
  if (first.length > 0) await sleep(SAMPLE_MS, null, { signal });
  const all = await mapInTurns(first, signal, (before) => {
    const after = takeSample(proc, before.pid);
    if (after?.startTicks !== before.startTicks) return null;
    const { pid, parent, name, startTicks } = after;
    const ageSeconds = Math.max(0, Math.floor(uptime() - (Number(startTicks) * TICK_MS) / 1000));
    const titles = findTitles(proc, pid, search.titles);
    return { pid, parent, name, unit: readUnit(proc, pid), titles, ...compareSamples(before, after), ageSeconds };
  });
  // The definition's advice reads titles, so many busy sessions must not displace the processes that have one.
  const rank = ({ state, titles }: ProcessActivity): number =>
    titles.length > 0 && state !== "stopped" ? 0.5 : MOST_TELLING_FIRST.indexOf(state);
  const listed = all.toSorted((a, b) => rank(a) - rank(b)).slice(0, MAX_LISTED);
  const processes = MOST_TELLING_FIRST.flatMap((state) => listed.filter((one) => one.state === state));
  return { processes, count: all.length };
}

/** With their descendants, such as a site's command that the server waits for. */
async function findPids({ units, listOwnPids }: ActivitySearch, proc: string, signal: AbortSignal): Promise<number[]> {
  const wanted = new Set(units.filter(Boolean).map(withoutSuffix));
  const all = await mapInTurns(listPids(proc), signal, (pid) => ({
    pid,
    parent: readStat(`${proc}/${pid}`)?.parent,
    isInUnit: wanted.size > 0 && wanted.has(withoutSuffix(readUnit(proc, pid))),
  }));
  const inUnits = all.filter(({ isInUnit }) => isInUnit).map(({ pid }) => pid);
  const found = new Set(inUnits.length > 0 ? inUnits : await listOwnPids());
  const children = Map.groupBy(all, ({ parent }) => parent);
  for (const pid of found) for (const child of children.get(pid) ?? []) found.add(child.pid);
  return [...found];
}

const readStat = (folder: string): ProcStat | null =>
  tryOr(() => parseProcStat(readFileSync(`${folder}/stat`, "utf8")), null);

function takeSample(proc: string, pid: number): Sample | null {
  const stat = readStat(`${proc}/${pid}`);
  if (stat === null || (stat.ended && stat.threads <= 1)) return null;
  const atMs = performance.now();
  const threads = tryOr(() => listPids(`${proc}/${pid}/task`), []).slice(0, MAX_THREADS);
  return { ...stat, pid, atMs, blocked: threads.filter((id) => readStat(`${proc}/${pid}/task/${id}`)?.state === "D") };
}

function compareSamples(before: Sample, after: Sample): Pick<ProcessActivity, "state" | "cpuPercent"> {
  const cpuPercent = Math.round((100 * (after.cpuTicks - before.cpuTicks) * TICK_MS) / (after.atMs - before.atMs));
  if ([before, after].every(({ state }) => state.toUpperCase() === "T") && cpuPercent === 0)
    return { state: "stopped", cpuPercent };
  if (after.blocked.some((thread) => before.blocked.includes(thread))) return { state: "io", cpuPercent };
  return { state: cpuPercent > 0 || after.state === "R" ? "running" : "sleeping", cpuPercent };
}

/** A title replaces the first argument. The others are never searched. */
function findTitles(proc: string, pid: number, known: readonly string[]): string[] {
  if (known.length === 0) return [];
  const [title = ""] = tryOr(() => readFileSync(`${proc}/${pid}/cmdline`, "utf8"), "").split("\0", 1);
  return known.filter((words) => ` ${title.slice(0, TITLE_CHARACTERS)} `.includes(` ${words} `));
}

async function mapInTurns<T, U>(items: readonly T[], signal: AbortSignal, read: (item: T) => U | null): Promise<U[]> {
  const results: U[] = [];
  for (const [i, item] of items.entries()) {
    if (i % CHUNK === CHUNK - 1) await nextTurn(null, { signal });
    const result = read(item);
    if (result !== null) results.push(result);
  }
  return results;
}
