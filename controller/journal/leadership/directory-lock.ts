/**
 * Allows one controller per state directory. The folder `controller.lock` contains numbered files, each naming one
 * controller instance; the highest number counts. Files are created, never replaced, so of two controllers that start
 * together only one gets the next number. The file stays when the process ends, so that the next one knows whether the
 * last leader was its own predecessor, which is certainly dead.
 */

import { existsSync } from "node:fs";
import { link, mkdir, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { z } from "zod";
import { MusterError } from "../../../shared/errors.ts";
import { BOOT_ID_FILE, startTicksOf } from "../../../shared/proc-stat.ts";
import { groupReadableFiles, replaceFile } from "../../../shared/replace-file.ts";

const recordSchema = z.object({
  pid: z.int(),
  start: z.string(),
  boot: z.string(),
  /** The controller instance named in leases. */
  instance: z.string(),
  /** The highest epoch ever claimed from this directory. */
  epoch: z.int(),
  /** False once that instance has shut down properly. */
  held: z.boolean(),
});
type LockRecord = z.infer<typeof recordSchema>;

export interface DirectoryLock {
  /** The previous instance on this directory, which is certainly dead. Null for a new directory. */
  readonly forerunner: string | null;
  /** The highest epoch claimed from this directory before, 0 if none. */
  readonly epoch: number;
  /** Records an epoch before it is claimed. */
  remember(epoch: number): Promise<void>;
  release(): Promise<void>;
}

/** Fails with `controller-running`. Writes nothing. Returns the newest file's number and content. */
export async function assertUnlocked(directory: string): Promise<{ newest: number; before: LockRecord | null }> {
  const folder = join(directory, "controller.lock");
  const newest = existsSync(folder) ? await newestNumber(folder) : 0;
  const before = newest === 0 ? null : await readRecord(join(folder, String(newest)));
  if (before?.held && (await isAlive(before))) throw running(directory, before.pid);
  return { newest, before };
}

/** Fails with `controller-running` if another process, or another part of this one, owns the lock. */
export async function lockDirectory(directory: string, instance: string): Promise<DirectoryLock> {
  const folder = join(directory, "controller.lock");
  await mkdir(folder, { recursive: true });
  const { newest, before } = await assertUnlocked(directory);
  let record: LockRecord = { ...(await ownIdentity()), instance, epoch: before?.epoch ?? 0, held: true };
  const path = await createNumber(folder, newest + 1, record);
  if (path === null) throw running(directory, "unknown as yet");
  const write = async (change: Partial<LockRecord>) => {
    record = { ...record, ...change };
    await replaceFile(path, JSON.stringify(record), groupReadableFiles);
  };
  return {
    forerunner: before?.instance ?? null,
    epoch: record.epoch,
    remember: (epoch) => write({ epoch: Math.max(record.epoch, epoch) }),
    release: () => write({ held: false }),
  };
}

/**
 * The path of the created file, or null if another process was first. `link` never replaces a file and shows it only
 * when complete.
 */
async function createNumber(folder: string, number: number, record: LockRecord): Promise<string | null> {
  const fresh = join(folder, `${record.instance}.new`);
  const path = join(folder, String(number));
  await writeFile(fresh, JSON.stringify(record), { flush: true, mode: 0o640 });
  try {
    await link(fresh, path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EEXIST") return null;
    throw error;
  } finally {
    await rm(fresh, { force: true });
  }
  if ((await newestNumber(folder)) > number) {
    // This process checked a file that is long gone: later numbers have been cleaned up meanwhile.
    await rm(path, { force: true });
    return null;
  }
  await tidy(folder, number);
  return path;
}

async function tidy(folder: string, newest: number): Promise<void> {
  const old = (await numbers(folder)).filter((number) => number < newest);
  await Promise.all(old.map((number) => rm(join(folder, String(number)), { force: true })));
}

const newestNumber = async (folder: string): Promise<number> => Math.max(0, ...(await numbers(folder)));

async function numbers(folder: string): Promise<number[]> {
  return (await readdir(folder)).filter((name) => /^\d+$/.test(name)).map(Number);
}

/** Null if the file was just cleaned up or is damaged: in both cases its writer is dead. */
async function readRecord(path: string): Promise<LockRecord | null> {
  try {
    return recordSchema.parse(JSON.parse(await readFile(path, "utf8")));
  } catch {
    return null;
  }
}

const running = (directory: string, pid: number | string): MusterError =>
  new MusterError("controller-running", `A controller with pid ${pid} already works on ${directory}`);

interface ProcessIdentity {
  readonly pid: number;
  /** Start time in clock ticks since boot. */
  readonly start: string;
  readonly boot: string;
}

/**
 * Identifies a process even if its PID is reused: by the kernel's boot id and the process's start time. PIDs and start
 * times are those of the container, so two containers must not share a state directory.
 */
async function ownIdentity(): Promise<ProcessIdentity> {
  return { pid: process.pid, start: startTicksOf(process.pid) ?? "", boot: await bootId() };
}

async function isAlive(identity: ProcessIdentity): Promise<boolean> {
  return startTicksOf(identity.pid) === identity.start && (await bootId()) === identity.boot;
}

const bootId = async (): Promise<string> => (await readFile(BOOT_ID_FILE, "utf8")).trim();
