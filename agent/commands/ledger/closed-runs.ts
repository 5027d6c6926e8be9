/**
 * Runs that the controller has closed: their ledger entries may be deleted, but none of their command ids may ever start. Runs of a cluster
 * have ascending numbers and only one is open, so one number per cluster is enough.
 */
import { z } from "zod";
import { MusterError } from "../../../shared/errors.ts";
import { LIMITS } from "../../../shared/limits.ts";
import { replaceFile } from "../../../shared/replace-file.ts";
import type { Disk } from "./disk.ts";

const FILE = "closed.json";
const closedSchema = z.record(z.string(), z.int().min(0));

export class ClosedRuns {
  readonly #disk: Disk;
  readonly #folder: string;
  #highest: Readonly<Record<string, number>>;

  private constructor(disk: Disk, folder: string, highest: Readonly<Record<string, number>>) {
    this.#disk = disk;
    this.#folder = folder;
    this.#highest = highest;
  }

  static async open(disk: Disk, folder: string): Promise<ClosedRuns> {
    const content = await disk.read(`${folder}/${FILE}`);
    return new ClosedRuns(disk, folder, content === null ? {} : parse(content));
  }

  /** The number of the newest closed run, by cluster. */
  get highest(): Readonly<Record<string, number>> {
    return this.#highest;
  }

  has(run: string): boolean {
    const parts = splitRunId(run);
    return parts !== null && parts.number <= (this.#highest[parts.cluster] ?? -1);
  }

  /**
   * Durable when it returns. Rejects if the disk does not allow it; then no entry may be deleted. `begun`: runs of which a command started
   * here. Throws MusterError("bad-parameter") for a number far above all that this host knows of the cluster: it would block all later runs.
   */
  async add(run: string, begun: readonly string[]): Promise<void> {
    const parts = splitRunId(run);
    if (!parts || this.has(run)) return;
    const closed = this.#highest[parts.cluster] ?? 0;
    const known = begun.reduce((highest, one) => Math.max(highest, numberOf(one, parts.cluster)), closed);
    if (parts.number > Math.min(known + LIMITS.runsAhead, LIMITS.runNumber))
      throw new MusterError(
        "bad-parameter",
        `${run} is too far ahead: the newest run known here is ${parts.cluster}.${known}`,
      );
    if (!(parts.cluster in this.#highest) && Object.keys(this.#highest).length >= LIMITS.nodesPerHost)
      throw new MusterError("bad-parameter", `this host has had runs of ${LIMITS.nodesPerHost} clusters already`);
    const highest = { ...this.#highest, [parts.cluster]: parts.number };
    await replaceFile(`${this.#folder}/${FILE}`, JSON.stringify(highest), this.#disk);
    this.#highest = highest;
  }
}

/**
 * An unreadable file counts as empty: it only protects ids without entries against very late messages. Numbers that no cluster reaches, which
 * earlier versions accepted, are left out: they would block every run.
 */
function parse(content: Buffer): Readonly<Record<string, number>> {
  try {
    const closed = closedSchema.parse(JSON.parse(content.toString()));
    return Object.fromEntries(Object.entries(closed).filter(([, number]) => number <= LIMITS.runNumber));
  } catch {
    return {};
  }
}

export function splitRunId(run: string): { cluster: string; number: number } | null {
  const match = /^([A-Za-z0-9._-]{1,100})\.(\d{1,15})$/.exec(run);
  return match?.[1] && match[2] ? { cluster: match[1], number: Number(match[2]) } : null;
}

/** 0 for a run of another cluster. */
function numberOf(run: string, cluster: string): number {
  const parts = splitRunId(run);
  return parts?.cluster === cluster ? parts.number : 0;
}
