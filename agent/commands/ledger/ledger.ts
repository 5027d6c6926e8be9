/**
 * Makes a command run at most once: one file per command id, durable before the command starts. A record that can no longer be read still
 * blocks its id.
 * It must never forget an id while its run is open.
 */
import { type ErrorCode, MusterError } from "../../../shared/errors.ts";
import { replaceFile } from "../../../shared/replace-file.ts";
import { parseTaskAction } from "../../../shared/tasks.ts";
import type { AgentBeat } from "../../../shared/wire/codecs.ts";
import { commandSlug, runOf, slugId } from "../command-id.ts";
import { type ClosedRuns, splitRunId } from "./closed-runs.ts";
import type { Disk } from "./disk.ts";
import {
  ENDED_OFFSET,
  type Ending,
  endingArea,
  type Intent,
  newRecord,
  RECORD_BYTES,
  type RecordRead,
  readRecord,
  type Tombstone,
} from "./record.ts";

export class Ledger {
  readonly #disk: Disk;
  readonly #preallocated: PreallocatedRecords;
  readonly #fewRooms: number;
  readonly #records = new Map<string, RecordRead>();
  /** The slot of each id. */
  readonly #slots = new Map<string, string>();

  private constructor(disk: Disk, spares: PreallocatedRecords, room: number) {
    this.#disk = disk;
    this.#preallocated = spares;
    this.#fewRooms = room / 2;
  }

  /** Reads the existing records and preallocates room for this many commands. A full disk is no error while any room is left. */
  static async open(disk: Disk, folder: string, room = PREALLOCATED): Promise<Ledger> {
    await disk.makeFolder(folder);
    const slots = await readSlots(disk, folder);
    const ledger = new Ledger(disk, new PreallocatedRecords(disk, folder, slots, room), room);
    for (const { path, slug } of slots) if (slug !== null) await ledger.#read(slugId(slug), path);
    await ledger.makeRoom().catch(() => {});
    return ledger;
  }

  get records(): ReadonlyMap<string, RecordRead> {
    return this.#records;
  }

  /** How many more commands can be recorded even on a full disk. */
  get room(): number {
    return this.#preallocated.count;
  }

  /** File of the id's record; the runner owns the track in it. Throws if there is none. */
  path(id: string): string {
    const slot = this.#slots.get(id);
    if (slot === undefined) throw new TypeError(`${id} is not in the ledger`);
    return `${slot}/${commandSlug(id)}`;
  }

  /** Durable when it returns. Throws MusterError("ledger-full" | "ledger-failing"): then the command must not start. */
  async writeIntent(intent: Intent): Promise<void> {
    await this.#add(intent, { kind: "intent", intent, ending: null });
  }

  /** Durable when it returns: from now on the id is rejected forever. Throws like `writeIntent`: then the id is not resolved. */
  async writeTombstone(tombstone: Tombstone): Promise<void> {
    await this.#add(tombstone, { kind: "void", tombstone });
  }

  /** Needs no free space. Rejects if the disk does not allow it: then the ending is not resolved. */
  async writeEnding(id: string, ending: Ending): Promise<void> {
    const record = this.#records.get(id);
    if (record?.kind !== "intent") throw new TypeError(`${id} has no intent to end`);
    await this.#disk.overwrite(this.path(id), ENDED_OFFSET, endingArea(ending));
    this.#records.set(id, { ...record, ending });
  }

  /** Deletes the records of these ids. */
  async forget(ids: readonly string[]): Promise<void> {
    for (const id of ids) {
      await this.#disk.unlink(this.path(id));
      this.#preallocated.giveBack(this.#slots.get(id) ?? "");
      this.#slots.delete(id);
      this.#records.delete(id);
    }
    void this.makeRoom().catch(() => {});
  }

  makeRoom(): Promise<void> {
    return this.#preallocated.refill();
  }

  async #add(decided: Intent | Tombstone, record: RecordRead): Promise<void> {
    const { id } = decided;
    if (this.#records.has(id)) throw new TypeError(`${id} is in the ledger already`);
    const { slot, block } = await this.#takePreallocated();
    try {
      await this.#disk.overwrite(block, 0, newRecord(decided));
      await this.#disk.rename(block, `${slot}/${commandSlug(id)}`);
    } catch (error) {
      throw failure("cannot write the ledger", error);
    }
    this.#slots.set(id, slot);
    try {
      await this.#disk.syncFolder(slot);
    } catch (error) {
      await this.#takeBack(id);
      throw failure("cannot write the ledger", error);
    }
    this.#records.set(id, record);
    // Only if few are left, because the start of this command would wait for the disk. The others are made when its run is closed.
    if (this.room < this.#fewRooms) void this.makeRoom().catch(() => {});
  }

  async #takePreallocated(): Promise<{ slot: string; block: string }> {
    let preallocated = this.#preallocated.take();
    if (preallocated === null) {
      await this.makeRoom().catch((error: unknown) => {
        if (this.room === 0) throw failure("no room is left in the ledger", error);
      });
      preallocated = this.#preallocated.take();
    }
    if (preallocated === null) throw new MusterError("ledger-full", "no room is left in the ledger");
    return preallocated;
  }

  /** The name exists but may not be durable. Nothing was started, so it is removed; if that fails too, the id is used up. */
  async #takeBack(id: string): Promise<void> {
    try {
      await this.#disk.unlink(this.path(id));
      this.#slots.delete(id);
    } catch {
      this.#records.set(id, { kind: "corrupt" });
    }
  }

  async #read(id: string, slot: string): Promise<void> {
    this.#slots.set(id, slot);
    this.#records.set(id, await readFrom(this.#disk, this.path(id), id));
  }
}

async function readFrom(disk: Disk, path: string, id: string): Promise<RecordRead> {
  try {
    const block = await disk.read(path);
    return block?.length === RECORD_BYTES ? readRecord(block, id) : { kind: "corrupt" };
  } catch {
    return { kind: "corrupt" };
  }
}

function failure(what: string, error: unknown): MusterError {
  const errno = (error as NodeJS.ErrnoException).code;
  const code: ErrorCode = errno === "ENOSPC" || errno === "EDQUOT" ? "ledger-full" : "ledger-failing";
  return new MusterError(code, `${what}: ${errno ?? String(error)}`, { cause: error });
}

// Preallocates ledger records, so that a command can be recorded, and so can run, on a full disk. Each block has its own folder, its slot:
// renaming a block to its id needs space in the folder too, and a single folder for all would run full (seen on ext4).

/** Commands that can still be recorded on a full disk; at least half as many while a run is open. */
export const PREALLOCATED = 64;
/** Name of a block without an id. */
const SPARE = "spare";
/** Keeps the slot's folder in a disk block where the file system would store a small folder in its inode (xfs, ext4 with inline data). */
const PAD = `pad-${"-".repeat(216)}`;
const SLOT = /^slot-(\d+)$/;

/** Content of a slot: a free block, the record of an id (under its slug), or neither. */
interface Slot {
  readonly path: string;
  readonly spare: boolean;
  readonly slug: string | null;
}

async function readSlots(disk: Disk, folder: string): Promise<Slot[]> {
  const slots: Slot[] = [];
  for (const name of (await disk.list(folder)).filter((n) => SLOT.test(n))) {
    const path = `${folder}/${name}`;
    const inside = await disk.list(path);
    slots.push({ path, spare: inside.includes(SPARE), slug: inside.find((n) => n.includes(":")) ?? null });
  }
  return slots;
}

class PreallocatedRecords {
  readonly #disk: Disk;
  readonly #folder: string;
  readonly #wanted: number;
  /** Slots with a free block. */
  readonly #ready: string[];
  /** Slots without a block. */
  readonly #empty: string[];
  #next: number;
  #refilling: Promise<void> | null = null;

  constructor(disk: Disk, folder: string, slots: readonly Slot[], wanted = PREALLOCATED) {
    this.#wanted = wanted;
    this.#disk = disk;
    this.#folder = folder;
    this.#ready = slots.filter((slot) => slot.spare && slot.slug === null).map((slot) => slot.path);
    this.#empty = slots.filter((slot) => !slot.spare && slot.slug === null).map((slot) => slot.path);
    const numbers = slots.map((slot) => Number(slot.path.slice(`${folder}/slot-`.length)));
    this.#next = 1 + Math.max(0, ...numbers);
  }

  get count(): number {
    return this.#ready.length;
  }

  /** A slot and its block. The block has arbitrary content and must be overwritten completely. Null if none is left. */
  take(): { slot: string; block: string } | null {
    const slot = this.#ready.pop();
    return slot === undefined ? null : { slot, block: `${slot}/${SPARE}` };
  }

  /** A slot whose record was deleted. It gets a new block, because something may still have the old one open. */
  giveBack(slot: string): void {
    this.#empty.push(slot);
  }

  /** Creates missing slots and blocks. Rejects if the disk does not allow it, and keeps the existing ones. */
  refill(): Promise<void> {
    this.#refilling ??= this.#make().finally(() => {
      this.#refilling = null;
    });
    return this.#refilling;
  }

  async #make(): Promise<void> {
    const made: string[] = [];
    try {
      while (this.#ready.length + made.length < this.#wanted) made.push(await this.#makeOne(this.#empty.pop()));
    } finally {
      // New slots count only once their names are durable.
      if (made.length > 0) {
        await this.#disk.syncFolder(this.#folder);
        this.#ready.push(...made);
      }
    }
  }

  async #makeOne(empty: string | undefined): Promise<string> {
    const slot = empty ?? `${this.#folder}/slot-${this.#next}`;
    try {
      await this.#disk.makeFolder(slot);
      await this.#disk.create(`${slot}/${PAD}`, Buffer.alloc(0));
      await replaceFile(`${slot}/${SPARE}`, BLOCK, this.#disk);
    } catch (error) {
      if (empty) this.#empty.push(empty);
      throw error;
    }
    if (!empty) this.#next += 1;
    return slot;
  }
}

/** Not zeroes: a file system may store those as a hole, and overwriting a hole needs space. */
const BLOCK = Buffer.alloc(RECORD_BYTES, "spare ");

// What the ledger knows of each cluster's runs. Sent with heartbeats, so that a controller notices runs that its journal lacks. Pure.

type ClusterRuns = AgentBeat["runs"][number];

/** For one cluster; keeps a heartbeat small. */
const MAX_STARTED = 256;

export function summarizeLedger(
  { records }: Pick<Ledger, "records">,
  { highest }: Pick<ClosedRuns, "highest">,
): ClusterRuns[] {
  const closed = new Map(Object.entries(highest));
  const clusters = new Map<string, Omit<ClusterRuns, "tasks">>();
  for (const [cluster, newest] of closed) clusters.set(cluster, { cluster, newest, started: [] });
  for (const [id, record] of records) {
    const run = splitRunId(runOf(id));
    if (!run || run.number <= (closed.get(run.cluster) ?? 0)) continue;
    const known = clusters.get(run.cluster) ?? { cluster: run.cluster, newest: 0, started: [] };
    clusters.set(run.cluster, known);
    known.newest = Math.max(known.newest, run.number);
    if (record.kind !== "intent" || record.ending?.ended.outcome === "refused") continue;
    const { node, action, atMs } = record.intent;
    const isListed = known.started.some((one) => one.run === run.number && one.node === node && one.action === action);
    if (!isListed && known.started.length < MAX_STARTED) known.started.push({ run: run.number, node, action, atMs });
  }
  return [...clusters.values()].map((one) => ({
    ...one,
    tasks: listTasks({ records }, `${one.cluster}.${one.newest}`),
  }));
}

const listTasks = ({ records }: Pick<Ledger, "records">, run: string): string[] =>
  [...records.values()]
    .flatMap((record) => (record.kind === "intent" ? record.intent : []))
    .filter(({ id, action }) => runOf(id) === run && parseTaskAction(action) !== null)
    .toSorted((a, b) => a.atMs - b.atMs)
    .slice(-MAX_STARTED)
    .map(({ id }) => id);

/** `node`: CLUSTER/NODE. The commands of closed runs are forgotten. */
export const findLastIntent = (
  { records }: Pick<Ledger, "records">,
  closed: ClosedRuns,
  node: string,
): Intent | undefined =>
  [...records]
    .flatMap(([id, record]) =>
      record.kind === "intent" && !(record.ending && closed.has(runOf(id))) ? record.intent : [],
    )
    .filter((intent) => `${intent.cluster}/${intent.node}` === node)
    .toSorted((a, b) => a.atMs - b.atMs)
    .at(-1);

/** A journal that has lost its last events asks for results again. A probe shows what a stop or start did, but not what a task did. */
const TASKS_KEPT_FOR_RUNS = 10;

/** The ids whose records may be deleted once this run is closed. */
export function listExpiredRecords({ records }: Pick<Ledger, "records">, run: string): string[] {
  const closed = splitRunId(run);
  return [...records].flatMap(([id, record]) => {
    if (record.kind === "intent" && !record.ending) return [];
    const own = splitRunId(runOf(id));
    const isTask = record.kind === "intent" && parseTaskAction(record.intent.action) !== null;
    if (!isTask || !own) return runOf(id) === run ? id : [];
    return own.cluster === closed?.cluster && own.number + TASKS_KEPT_FOR_RUNS <= closed.number ? id : [];
  });
}
