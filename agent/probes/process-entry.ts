/**
 * Reads one process from /proc.
 */
import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import { join } from "node:path";
import { tryOr } from "../../shared/errors.ts";
import { type ProcStat, parseProcStat } from "../../shared/proc-stat.ts";

/** A link of /proc that could not be read: other users' processes hide theirs. */
export const DENIED = Symbol("permission denied");
type Link = string | typeof DENIED;

export interface ProcessEntry extends Program {
  readonly pid: number;
  readonly group: number;
  readonly session: number;
  /** The kernel's name for it, at most 15 bytes. */
  readonly name: string;
  /** As ps prints it; `?` if there is none. */
  readonly tty: string;
  /** Real user id. */
  readonly uid: number;
  /** It is in a PID namespace below that of this host. */
  readonly inContainer: boolean;
}

/** What a process runs. */
export interface Program {
  /** The executable, as named in the process's own mount namespace. */
  readonly exe: Link;
  /** Working directory; null if the process has ended since. */
  readonly cwd: () => Link | null;
  readonly argv: readonly string[];
}

/**
 * Null if no program runs: the process has ended, is a kernel thread, or is a zombie. `"denied"` if it cannot be inspected at all (proc
 * mounted with hidepid). `isWanted`: null for the others, of which only the program is read, because the rest takes most of the time.
 */
export function readProcess(
  proc: string,
  pid: number,
  isWanted: (program: Program) => boolean,
): ProcessEntry | null | "denied" {
  const file = (name: string) => `${proc}/${pid}/${name}`;
  try {
    const program = readProgram(`${proc}/${pid}`) ?? readFromOtherThread(file("task"), pid);
    if (program === null || !isWanted(program)) return null;
    const stat = parseProcStat(readFileSync(file("stat"), "utf8"));
    if (stat === null) return "denied";
    if (!runsProgram(stat)) return null;
    const { name, group, session, tty } = stat;
    const status = readFileSync(file("status"), "utf8");
    const inContainer = /^NSpid:\t\d+\t\d/m.test(status);
    return { ...program, pid, name, group, session, tty: ttyName(tty), uid: parseUid(status), inContainer };
  } catch (error) {
    if (isGone(error)) return null;
    if (isDenied(error)) return "denied";
    throw error;
  }
}

/** `folder`: of a process or of one of its threads. */
function readProgram(folder: string): Program | null {
  const exe = readLink(`${folder}/exe`);
  if (exe === null) return null;
  const argv = splitCommandLine(readFileSync(`${folder}/cmdline`, "utf8"));
  return { exe, argv, cwd: () => readLink(`${folder}/cwd`) };
}

/** Once its first thread has ended, a process looks like a zombie, and only its other threads show what it runs. */
function readFromOtherThread(threads: string, pid: number): Program | null {
  for (const thread of readdirSync(threads)) {
    const program = thread === String(pid) ? null : readProgram(`${threads}/${thread}`);
    if (program !== null) return program;
  }
  return null;
}

/** The systemd service or scope that a process runs in; "" if there is none, or the process is gone. */
export function readUnit(proc: string, pid: number): string {
  try {
    // A host may have both hierarchies, and systemd use only one.
    const paths = readFileSync(join(proc, String(pid), "cgroup"), "utf8").match(/^(?:0:|\d+:name=systemd):.*$/gm);
    return paths?.flatMap((path) => path.split("/")).findLast((part) => /\.(service|scope)$/.test(part)) ?? "";
  } catch {
    return "";
  }
}

/** Null if there is none: kernel threads and ended processes have no executable. */
function readLink(path: string): Link | null {
  // Every kernel thread ends in an error here, whose stack trace would cost more than the system call.
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  try {
    return readlinkSync(path).replace(/ \(deleted\)$/, "");
  } catch (error) {
    if (isGone(error)) return null;
    if (isDenied(error)) return DENIED;
    throw error;
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}

const codeOf = (error: unknown) => (error as NodeJS.ErrnoException).code ?? "";
const isGone = (error: unknown) => ["ENOENT", "ESRCH"].includes(codeOf(error));
const isDenied = (error: unknown) => ["EACCES", "EPERM"].includes(codeOf(error));

const PADDING = /(?<!\0)\0*$/;

/** Arguments end with a zero byte. A process that changed its title may have left anything behind. */
function splitCommandLine(text: string): string[] {
  // PostgreSQL pads each title with hundreds of zeros, which would all become parts.
  const parts = text.slice(0, text.search(PADDING)).split("\0");
  while (parts.length > 0 && parts.at(-1)?.trim() === "") parts.pop();
  return parts;
}

/** PF_KTHREAD of include/linux/sched.h. */
const KERNEL_THREAD = 0x0020_0000;

/** A zombie whose other threads still run is running the program. */
const runsProgram = ({ ended, threads, flags }: ProcStat) => (!ended || threads > 1) && (flags & KERNEL_THREAD) === 0;

/** Minor number in bits 31-20 and 7-0, major in 15-8. See proc(5). 136-143 are pseudo-terminals, 4 the consoles. */
function ttyName(device: number): string {
  if (!device) return "?";
  const major = (device >> 8) & 0xff;
  const minor = (device & 0xff) | ((device >> 12) & 0xfff00);
  if (major >= 136 && major <= 143) return `pts/${(major - 136) * 256 + minor}`;
  return major === 4 ? `tty${minor}` : `${major}:${minor}`;
}

function parseUid(status: string): number {
  return Number(/^Uid:\s+(\d+)/m.exec(status)?.[1] ?? Number.NaN);
}

/** The process that started first. */
export function findOldest<Process extends { readonly pid: number }>(
  proc: string,
  processes: readonly Process[],
): Process | undefined {
  const readStart = (pid: number): number =>
    Number(tryOr(() => parseProcStat(readFileSync(`${proc}/${pid}/stat`, "utf8"))?.startTicks, null) ?? Infinity);
  const started = processes.map((one) => ({ one, ticks: processes.length > 1 ? readStart(one.pid) : 0 }));
  return started.toSorted((a, b) => a.ticks - b.ticks)[0]?.one;
}
