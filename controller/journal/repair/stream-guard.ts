/** Keeps the stream complete while this controller leads: notices a lost tail in any log, and restores it from the files. */
import type { StoredEvent } from "../journal-entry.ts";
import type { RetryOptions } from "../retry-while-unavailable.ts";
import { type RestoreSources, restoreStream } from "./restore-stream.ts";
import type { Watermark } from "./watermark.ts";

export class StreamGuard {
  /** How many losses it has noticed. */
  losses = 0;
  readonly #sources: RestoreSources;
  readonly #retryOptions: RetryOptions;
  #watermark: Watermark;
  readonly #unverified: { events: readonly StoredEvent[]; filed: Promise<void> }[] = [];
  #current: Promise<unknown> = Promise.resolve();
  /** Shared by all who call while a check is under way. */
  #next: Promise<"whole" | "stale"> | null = null;

  constructor(sources: RestoreSources, watermark: Watermark, retryOptions: RetryOptions) {
    this.#sources = sources;
    this.#watermark = watermark;
    this.#retryOptions = retryOptions;
  }

  /** Includes events that the stream has acknowledged in all later checks. `filed` resolves when they are in the files. */
  addEvents(events: readonly StoredEvent[], filed: Promise<void>): void {
    this.#unverified.push({ events, filed });
  }

  /** `whole`: at some time after the call the stream contained all events. `stale`: another controller wrote in place of a lost one. */
  secure(): Promise<"whole" | "stale"> {
    if (this.#next) return this.#next;
    this.#next = this.#current.then(() => {
      this.#next = null;
      return this.#checkStream();
    });
    this.#current = this.#next.catch(() => undefined);
    return this.#next;
  }

  async #checkStream(): Promise<"whole" | "stale"> {
    const added = this.#unverified.splice(0);
    const verified = this.#watermark.verify(added.flatMap(({ events }) => events));
    // A repair reads the files, so they must be complete. A failed write is reported by its append.
    await Promise.allSettled([verified, ...added.map(({ filed }) => filed)]);
    if (await verified) return "whole";
    this.losses += 1;
    this.#sources.log.error("the stream has lost events that it had acknowledged: they are created again");
    const { watermark, isOverruled } = await restoreStream(this.#sources, "stop", this.#retryOptions);
    if (isOverruled) return "stale";
    this.#watermark = watermark;
    return "whole";
  }
}
