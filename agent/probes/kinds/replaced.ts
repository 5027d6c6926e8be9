/**
 * The replaced probe: which programs, libraries and files of settings have changed on disk since some processes loaded them, and which
 * resource limits these processes have.
 */

import { open, readdir, readFile, readlink, realpath, stat } from "node:fs/promises";
import { basename, isAbsolute, join, normalize } from "node:path";
import { aborted } from "node:util";
import { formatDuration } from "../../../shared/duration-text.ts";
import { LIMITS } from "../../../shared/limits.ts";
import { type ProcStat, parseProcStat } from "../../../shared/proc-stat.ts";
import type { replacedResult } from "../../../shared/results/kind-results.ts";
import type { Result } from "../../../shared/results/result.ts";
import type { ProcessLimits } from "../../../shared/state/process-limits.ts";
import { describeError } from "../../../shared/text.ts";
import { type ProbeAnswer, seen, unknown } from "../probe-answer.ts";
import { readLimits, type ServerProcess } from "../read-limits.ts";

export interface ReplacedSearch {
  /** Numbers, separated by anything else. */
  readonly pids: string;
  /** Files that an interpreter reads, and so does not map. */
  readonly programs: readonly string[];
  /** Files, or folders of files. */
  readonly settings: readonly string[];
  readonly withinMs: number;
}

type ReplacedValue = Result<typeof replacedResult> & { readonly limits?: readonly ProcessLimits[] };

/** Whoever names more has named a server's workers, which map what it maps. */
const MAX_PROCESSES = 64;
/** Of each list. One is enough for a restart. */
const MAX_FILES = 20;
/** USER_HZ is 100 on every architecture that Node runs on. */
const TICK_MS = 10;
/** The start of a process and the times of files come from different clocks, and a server reads its files after it has started. */
const START_MARGIN_MS = 100;
const CHUNK_BYTES = 64 * 1024;
const DELETED = " (deleted)";
/** Generated code, shared memory, and libraries that a program unpacks and deletes itself. */
const TEMPORARY = /^\/(memfd:|SYSV|dev\/|run\/|var\/run\/|\[|anon_hugepage)|\/te?mp\/|\/#\d+$/;
const LIBRARY = /\.so($|[.;])/;

export async function replacedProbe(search: ReplacedSearch, proc: string, signal: AbortSignal): Promise<ProbeAnswer> {
  const deadline = AbortSignal.any([signal, AbortSignal.timeout(search.withinMs)]);
  try {
    const value = await Promise.race([findReplaced(search, proc, deadline), aborted(deadline, search)]);
    if (value === undefined) throw deadline.reason;
    return { yields: value === null ? unknown("no process of it runs") : seen(value) };
  } catch (error) {
    const reason = deadline.aborted ? `no answer within ${formatDuration(search.withinMs)}` : describeError(error);
    return { yields: unknown(`the files of its processes cannot be checked: ${reason}`) };
  }
}

/** Null if none of the processes runs. */
async function findReplaced(
  search: ReplacedSearch,
  proc: string,
  deadline: AbortSignal,
): Promise<ReplacedValue | null> {
  const pids = [...new Set(search.pids.match(/[1-9]\d*/g))];
  if (pids.length > MAX_PROCESSES) throw new Error(`there are more than ${MAX_PROCESSES}`);
  const nowMs = Date.now();
  const uptimeMs = Number.parseFloat(await readFile(`${proc}/uptime`, "utf8")) * 1000;
  const programs: string[] = [];
  const processes: ServerProcess[] = [];
  for (const pid of pids) {
    const found = await unlessGone(inspectProcess(proc, pid, deadline));
    if (!found) continue;
    programs.push(...found.replaced);
    const { name, parent, startTicks } = found.status;
    processes.push({ pid: Number(pid), parent, name, ageMs: uptimeMs - Number(startTicks) * TICK_MS });
  }
  if (processes.length === 0) return null;
  const sinceMs = nowMs - Math.max(...processes.map(({ ageMs }) => ageMs)) + START_MARGIN_MS;
  programs.push(...(await listChanged(search.programs, sinceMs)));
  const settings = await listChanged(search.settings, sinceMs);
  const limits = await readLimits(proc, processes);
  return {
    programs: [...new Set(programs)].slice(0, MAX_FILES),
    settings: settings.slice(0, MAX_FILES),
    ...(limits && { limits }),
  };
}

async function inspectProcess(
  proc: string,
  pid: string,
  deadline: AbortSignal,
): Promise<{ readonly status: ProcStat; readonly replaced: readonly string[] }> {
  const folder = `${proc}/${pid}`;
  const status = parseProcStat(await readFile(`${folder}/stat`, "utf8"));
  if (!status || Number.isNaN(Number(status.startTicks))) throw new Error(`${folder}/stat has an unknown format`);
  const exe = await readlink(`${folder}/exe`);
  const isDeleted = exe.endsWith(DELETED) && !exe.startsWith("/memfd:");
  // A unit's ExecPaths= mounts the program over itself. Replacing it removes that mount, and the path with it.
  const path =
    exe === `/${DELETED}` ? (await readFile(`${folder}/comm`, "utf8")).trim() : exe.slice(0, -DELETED.length);
  const program = isDeleted ? [path] : await findRepointed(proc, folder, exe);
  const libraries = await listDeletedLibraries(`${folder}/maps`, deadline);
  // rpm unpacks to NAME;NUMBER.
  return { status, replaced: [...program, ...libraries].map((path) => path.replace(/;[0-9a-f]{8}$/, "")) };
}

/** The path that it was started by, if that now leads to another file: a link was switched, or the program was moved aside. */
async function findRepointed(proc: string, folder: string, exe: string): Promise<string[]> {
  const [started = ""] = (await readFile(`${folder}/cmdline`, "utf8")).split("\0", 1);
  // A process may write anything there, and the paths of a container are not the host's.
  const now = isAbsolute(started) ? await realpath(started).catch(() => exe) : exe;
  if (now === exe || !basename(exe).startsWith(basename(now))) return [];
  return (await readlink(`${folder}/ns/pid`)) === (await readlink(`${proc}/self/ns/pid`)) ? [started] : [];
}

/** A server may have a million mappings, so only one chunk is in memory. */
async function listDeletedLibraries(maps: string, deadline: AbortSignal): Promise<string[]> {
  const found = new Set<string>();
  const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
  const file = await open(maps);
  try {
    for (let kept = 0, total = 0; found.size < MAX_FILES; ) {
      deadline.throwIfAborted();
      const { bytesRead } = await file.read(chunk, kept, CHUNK_BYTES - kept);
      if (bytesRead === 0) break;
      total += bytesRead;
      if (total > LIMITS.mappingsBytes) throw new Error(`${maps} is too long`);
      const filled = chunk.subarray(0, kept + bytesRead);
      const lines = filled.subarray(0, filled.lastIndexOf("\n") + 1);
      if (lines.includes(DELETED)) for (const path of parseDeletedLibraries(lines.toString())) found.add(path);
      kept = filled.copy(chunk, 0, lines.length);
    }
  } finally {
    await file.close();
  }
  return [...found];
}

/** Lines of proc_pid_maps(5): addresses, permissions, offset, device, inode, path. */
const parseDeletedLibraries = (text: string): string[] =>
  text.split("\n").flatMap((line) => {
    if (!line.endsWith(DELETED) || line.split(" ", 2)[1]?.[2] !== "x") return [];
    const path = line.slice(line.indexOf("/"), -DELETED.length);
    return LIBRARY.test(path) && !TEMPORARY.test(path) ? [path] : [];
  });

/** By the time of the inode: packages and `cp -p` keep a file's earlier modification time. */
async function listChanged(paths: readonly string[], sinceMs: number): Promise<string[]> {
  const changed: string[] = [];
  for (const path of paths.filter((one) => one !== "").map(normalize)) {
    const names = (await unlessGone(readdir(path))) ?? [""];
    // What editors and package managers leave behind is not loaded.
    const loaded = names.filter((name) => !/^\.|~$|\.(bak|orig|dpkg-\w+|ucf-\w+|rpm\w+)$/.test(name));
    if (loaded.length > LIMITS.settingsFiles) throw new Error(`${path} has too many files`);
    for (const file of loaded.map((name) => join(path, name))) {
      const found = await unlessGone(stat(file));
      if (found?.isFile() && dateChange(file, found.ctimeMs) > sinceMs) changed.push(file);
    }
  }
  return [...new Set(changed)];
}

const firstSeen = new Map<string, { readonly ctimeMs: number; readonly monotonicMs: number }>();

/** A change is no newer than the first sight of it, although a clock that was set back says so. */
function dateChange(file: string, ctimeMs: number): number {
  const known = firstSeen.get(file);
  if (known?.ctimeMs === ctimeMs) return Math.min(ctimeMs, Date.now() - (performance.now() - known.monotonicMs));
  if (firstSeen.size > LIMITS.settingsFiles) firstSeen.clear();
  firstSeen.set(file, { ctimeMs, monotonicMs: performance.now() });
  return ctimeMs;
}

const unlessGone = <T>(reading: Promise<T>): Promise<T | null> =>
  reading.catch((error: NodeJS.ErrnoException) => {
    if (["ENOENT", "ENOTDIR", "ESRCH"].includes(error.code ?? "")) return null;
    throw error;
  });
