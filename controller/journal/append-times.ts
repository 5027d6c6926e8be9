/** Counts durations in buckets, as a histogram of Prometheus needs them. */
export interface DurationCounts {
  /** For each of `BUCKETS_SECONDS`: how many took at most so long. */
  readonly within: readonly number[];
  readonly count: number;
  readonly sumSeconds: number;
}

/** A disk syncs within 1 to 10 ms. Beyond a second NATS was unavailable or the disk is failing. */
export const BUCKETS_SECONDS = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10] as const;

export class Durations {
  readonly #within = BUCKETS_SECONDS.map(() => 0);
  #count = 0;
  #sumSeconds = 0;

  add(ms: number): void {
    const seconds = ms / 1000;
    this.#count += 1;
    this.#sumSeconds += seconds;
    for (const [i, limit] of BUCKETS_SECONDS.entries())
      if (seconds <= limit) this.#within[i] = (this.#within[i] ?? 0) + 1;
  }

  get counts(): DurationCounts {
    return { within: [...this.#within], count: this.#count, sumSeconds: this.#sumSeconds };
  }
}
