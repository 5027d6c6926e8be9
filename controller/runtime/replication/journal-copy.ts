/**
 * Keeps a copy of the whole journal in this controller's files, and verifies it against NATS. A leader writes its files itself, so they are
 * only verified here.
 */
import { existsSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Bus } from "../../../shared/bus/bus.ts";
import { systemClock, trySleep } from "../../../shared/clock.ts";
import type { Logger } from "../../../shared/log.ts";
import { ALL_JOURNAL } from "../../../shared/subjects.ts";
import { describeError } from "../../../shared/text.ts";
import { parseSubject } from "../../journal/journal-entry.ts";
import { JOURNAL_FILE, type JournalFiles, openFiles } from "../../journal/journal-files.ts";
import { type CopyPorts, compareCopy, copyLogs, extendLog } from "../../journal/repair/compare-copy.ts";

const TURN_MS = 250;
/** A published event arrives here before the stream has stored it, so its log is read again and again for this long. */
const STORED_WITHIN_MS = 2_000;
const VERIFY_MS = { healthy: 10 * 60_000, unsure: 3_000, damaged: 30_000 };
/** The largest share of the time that is spent on comparing, so that a long journal is compared less often. */
const VERIFY_SHARE = 0.005;
/** The most logs that are followed one by one. With more changed logs, as in a restore, reading the whole stream is faster. */
const MAX_FOLLOWED = 100;

export interface CopyHandlers {
  /** Called when the files have events that the stream lacks, or a leader's files differ from it. Only a new leader can repair that. */
  readonly onRepairNeeded: () => void;
  /** Called when gaps in the journal have been filled, which means that what this controller read earlier was incomplete. */
  readonly onGapsClosed: () => void;
}

export class JournalCopy {
  /** Why the copy is not verified. Empty while it is. */
  problem = "its copy of the journal is not verified yet";
  gaps: readonly string[] = [];
  /** The size of the journal's files when this process started. */
  readonly bytes: number;
  readonly #folder: string;
  /** The path of a marker file. If it exists, this controller compares the whole journal when it next becomes the leader. */
  readonly #repairNote: string;
  readonly #log: Logger;
  /** By log: when its latest event was published. */
  readonly #changed = new Map<string, number>();
  #role: "standby" | "taking-over" | "leader" = "standby";
  #interrupted = new AbortController();
  #writing: Promise<unknown> = Promise.resolve();
  #ports: Pick<CopyPorts, "bus" | "files" | "folder"> | null = null;
  #dueMs = 0;
  /** What differed at the last comparison. Only a difference that is seen twice counts, since a write under way shows only once. */
  #differences = "";
  #hasTriedRepair = false;

  constructor(state: string, log: Logger) {
    this.#folder = join(state, "journal");
    this.#repairNote = join(state, "repair-journal");
    this.#log = log;
    const names = existsSync(this.#folder) ? readdirSync(this.#folder) : [];
    this.bytes = names
      .filter((name) => name.endsWith(JOURNAL_FILE))
      .reduce((sum, name) => sum + statSync(join(this.#folder, name)).size, 0);
  }

  /** Keeps the copy current and verified until the signal aborts. */
  async keep(bus: Bus, handlers: CopyHandlers, signal: AbortSignal): Promise<void> {
    const files = this.#trackWrites(await openFiles(this.#folder));
    this.#ports = { bus, files, folder: this.#folder };
    const noteEvent = ({ subject }: { readonly subject: string }): void => {
      const place = parseSubject(subject);
      if (place && this.#role === "standby") this.#changed.set(place.log, systemClock.now());
    };
    bus.subscribe(ALL_JOURNAL, noteEvent, signal);
    bus.onReconnect(this.verifySoon, signal);
    signal.addEventListener("abort", () => this.#interrupted.abort(), { once: true });
    while (!signal.aborted) {
      await trySleep(systemClock, TURN_MS, signal);
      const ports = { ...this.#ports, signal: this.#interrupted.signal };
      try {
        if (this.#role === "standby") await this.#follow(ports);
        if (this.#role !== "taking-over" && systemClock.now() >= this.#dueMs) await this.#verify(ports, handlers);
      } catch (error) {
        if (ports.signal.aborted) continue;
        this.problem = `its copy of the journal cannot be verified: ${describeError(error)}`;
        this.#dueMs = Math.min(this.#dueMs, systemClock.now());
        await trySleep(systemClock, VERIFY_MS.unsure, signal);
      }
    }
  }

  /** Makes a verification due now. Call it when this controller may have missed published events. */
  verifySoon = (): void => {
    this.#dueMs = 0;
  };

  /** Hands the files to the journal when this controller becomes the leader. Events that `begin` restores are verified before it acts. */
  async handOver<T extends { readonly recreated: number }>(begin: (comparesAll: boolean) => Promise<T>): Promise<T> {
    this.#role = "taking-over";
    this.#interrupted.abort();
    await this.#writing.catch(() => undefined);
    this.#hasTriedRepair = existsSync(this.#repairNote);
    const recovered = await begin(this.#hasTriedRepair);
    rmSync(this.#repairNote, { force: true });
    this.#interrupted = new AbortController();
    this.#differences = "";
    if (recovered.recreated > 0 && this.#ports) {
      const compared = await compareCopy({ ...this.#ports, signal: this.#interrupted.signal }).catch(() => null);
      this.gaps = compared?.gaps ?? this.gaps;
    }
    this.#role = "leader";
    this.#dueMs = systemClock.now() + VERIFY_MS.unsure;
    return recovered;
  }

  /** Wraps the files so that the current write is known: a takeover waits for a write, but not for a read from NATS. */
  #trackWrites(files: JournalFiles): JournalFiles {
    const track = (writing: Promise<void>): Promise<void> => {
      this.#writing = writing;
      return writing;
    };
    return {
      ...files,
      append: (log, entries) => track(files.append(log, entries)),
      rewrite: (texts) => track(files.rewrite(texts)),
    };
  }

  async #follow(ports: CopyPorts): Promise<void> {
    let isInStep = this.#changed.size <= MAX_FOLLOWED;
    if (!isInStep) this.#changed.clear();
    for (const [log, publishedMs] of [...this.#changed]) {
      if (this.#changed.get(log) === publishedMs && systemClock.now() - publishedMs > STORED_WITHIN_MS)
        this.#changed.delete(log);
      if (!(await extendLog(ports, log))) isInStep = false;
    }
    if (!isInStep) this.#dueMs = Math.min(this.#dueMs, systemClock.now() + VERIFY_MS.unsure);
  }

  async #verify(ports: CopyPorts, { onRepairNeeded, onGapsClosed }: CopyHandlers): Promise<void> {
    const beganMs = systemClock.now();
    this.#dueMs = Number.POSITIVE_INFINITY;
    const { behind, ahead, gaps } = await compareCopy(ports);
    ports.signal.throwIfAborted();
    const isStandby = this.#role === "standby";
    if (isStandby) await copyLogs(ports, behind);
    const unfiled = isStandby ? [] : behind;
    const isSame = ahead.length + unfiled.length === 0;
    const differences = isSame ? "" : JSON.stringify([ahead, unfiled]);
    const isLasting = !isSame && differences === this.#differences;
    this.#differences = differences;
    const hadGaps = this.gaps.length > 0;
    this.gaps = [...gaps, ...(isLasting ? ahead.map((event) => `${event} is missing from NATS`) : [])];
    const tookMs = systemClock.now() - beganMs;
    let pauseMs = Math.max(isSame || isLasting ? VERIFY_MS.damaged : VERIFY_MS.unsure, 2 * tookMs);
    if (isSame && gaps.length === 0) {
      this.problem = "";
      this.#hasTriedRepair = false;
      pauseMs = Math.max(VERIFY_MS.healthy, tookMs / VERIFY_SHARE);
      if (hadGaps && isStandby) onGapsClosed();
    } else if (isSame || isLasting) {
      this.problem = `its copy of the journal is not verified: ${this.gaps[0] ?? `its file of ${unfiled[0]?.log} differs`}`;
      this.#log.error(this.problem);
    }
    this.#dueMs = Math.min(this.#dueMs, systemClock.now() + pauseMs);
    if (!isLasting || this.#hasTriedRepair) return;
    writeFileSync(this.#repairNote, "");
    onRepairNeeded();
  }
}
