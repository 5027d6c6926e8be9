/** When each person and token has last called a controller. No decision depends on it, so a crash may lose its last minute. */
import { readFileSync } from "node:fs";
import { z } from "zod";
import type { Bus } from "../../shared/bus/bus.ts";
import { type Clock, trySleep } from "../../shared/clock.ts";
import { tryOr } from "../../shared/errors.ts";
import type { Logger } from "../../shared/log.ts";
import { replaceFileSync } from "../../shared/replace-file.ts";
import { LAST_USE } from "../../shared/subjects.ts";

/** Prometheus calls every few seconds, and each write waits for the disk. */
const SAVE_EVERY_MS = 60_000;

export const lastUseSchema = z.array(z.tuple([z.string(), z.number()]));

export class LastUse {
  readonly #file: string;
  /** By the id of a member or login, in milliseconds since 1970. */
  readonly #times = new Map<string, number>();
  #isSaved = true;
  #bus: Bus | undefined;

  constructor(file: string) {
    this.#file = file;
    tryOr(() => this.#merge(readFileSync(file, "utf8")), undefined);
  }

  /** 0 if no use is known. */
  read(id: string): number {
    return this.#times.get(id) ?? 0;
  }

  record(id: string, atMs: number): void {
    if (atMs <= this.read(id)) return;
    this.#times.set(id, atMs);
    this.#isSaved = false;
  }

  /** From now on the controllers tell each other what they save. */
  share(bus: Bus, signal: AbortSignal): void {
    this.#bus = bus;
    bus.subscribe(LAST_USE, ({ bytes }) => this.#merge(Buffer.from(bytes).toString()), signal);
  }

  /** Saves once more when the signal aborts. Never rejects. */
  async keepSaved(clock: Clock, log: Logger, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await trySleep(clock, SAVE_EVERY_MS, signal);
      if (this.#isSaved) continue;
      try {
        const text = JSON.stringify([...this.#times]);
        replaceFileSync(this.#file, text);
        this.#isSaved = true;
        if (this.#bus?.connected) this.#bus.publish(LAST_USE, Buffer.from(text));
      } catch (err) {
        log.warn({ err }, "cannot save when people and tokens were last used");
      }
    }
  }

  #merge(text: string): void {
    for (const [id, atMs] of lastUseSchema.parse(JSON.parse(text))) this.record(id, atMs);
  }
}
