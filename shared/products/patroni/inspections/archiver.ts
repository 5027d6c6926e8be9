/**
 * Whether PostgreSQL's archiver gets on with its work: a shutdown waits until it has archived every finished WAL file, or has failed to.
 * pg_stat_archiver cannot tell a command that hangs from one that is empty or not found, and it needs a login. So this reads the
 * archiver's process and its status files, on a primary and on a standby alike.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { inOneUnit } from "../../../duration-text.ts";
import type { InspectedHost, Inspection } from "../../../inspection/inspection.ts";
import { formatCount } from "../../../text.ts";
import type { Results } from "../results.ts";

/** Debian's unit gives the whole shutdown this long. */
const OVERDUE_MS = 30_000;
/** An attempt on an overdue file is watched for this long. One that fails at once has ended by then. */
const WATCHED_MS = 3_000;
/** A session of a user named archiver has its database next. With update_process_title off, no activity follows. */
const TITLE = /^postgres: (?:.*: )?archiver(?: process)? *(?:(archiving|last was|failed on) \S+)?$/;
/** A backlog may have more files than a listing could hold. Renaming a status file to .done sets its ctime. */
const SUMMARISE_STATUS = String.raw`cd "/proc/$1/cwd/pg_wal/archive_status" || exit
echo "$(find . -name '*.ready' | wc -l)/$(find . -name '*.ready' -printf '%T@\n' | sort -n | head -n 1)/$(find . -name '*.done' -printf '%C@\n' | sort -n | tail -n 1)"`;
const LIST_CHILDREN = 'cd /proc && grep -lsx "PPid:[[:space:]]*$1" [0-9]*/status';

type Verdict = Results["patroni/archiver"];

/** `pids`: the node's processes with the word archiver in their title, separated by commas. */
export const inspect: Inspection<Verdict> = async (host, { pids = "" }) => {
  for (const pid of pids.match(/\d+/g) ?? [])
    if (TITLE.test(await readTitle(host, pid))) return evaluateArchiver(host, pid);
  return { state: "off", says: "" };
};

async function evaluateArchiver(host: InspectedHost, pid: string): Promise<Verdict> {
  const { exit, stdout, stderr } = await host.run(["/bin/sh", "-c", SUMMARISE_STATUS, "sh", pid]);
  if (exit !== 0) throw new Error(`the archiver's status files were not read: ${stderr.trim()}`);
  const [waiting = 0, oldestAt = 0, archivedAt = 0] = stdout.split("/").map(Number);
  const waitedMs = Date.now() - oldestAt * 1000;
  if (oldestAt === 0 || waitedMs < OVERDUE_MS) return { state: "current", says: "" };
  const backlog = `${formatCount(waiting, "WAL file")} to archive, the oldest for ${inOneUnit(waitedMs, Math.floor)}`;
  const says = `the archiver (pid ${pid}) has ${backlog}`;
  if (Date.now() - archivedAt * 1000 < OVERDUE_MS) return { state: "behind", says };
  const attempt = await identifyAttempt(host, pid);
  if (attempt === null) return { state: "failing", says };
  await sleep(WATCHED_MS, null, { signal: host.signal });
  if (attempt !== (await identifyAttempt(host, pid))) return { state: "failing", says };
  return { state: "stuck", says: `${says}, and ${attempt} has not returned` };
}

const readTitle = async (host: InspectedHost, pid: string): Promise<string> =>
  ((await host.readFile(`/proc/${pid}/cmdline`)) ?? "").split("\0", 1).join().trim();

/** Null between two attempts. An archive_library works inside the archiver, so only the title shows its attempt. */
async function identifyAttempt(host: InspectedHost, pid: string): Promise<string | null> {
  const child = /^\d+/.exec((await host.run(["/bin/sh", "-c", LIST_CHILDREN, "sh", pid])).stdout)?.[0];
  if (child) return `its archive_command (pid ${child})`;
  const file = / archiving ([0-9A-F]{8,24})/.exec(await readTitle(host, pid))?.[1];
  return file ? `its attempt on ${file}` : null;
}
