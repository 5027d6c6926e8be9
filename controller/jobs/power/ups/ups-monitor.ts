/**
 * Polls the UPS and stays logged in to upsd, whatever NATS and the journal do. Standbys log in too: otherwise the death of the leader would
 * end the only login, and NUT could cut the power.
 */
import type { Clock } from "../../../../shared/clock.ts";
import type { Logger } from "../../../../shared/log.ts";
import { isPowerCut, releasesPower, type UpsReading, type UpsState } from "../../../store/ups-state.ts";
import type { UpsAnswer, UpsSetup } from "../../engine/services.ts";
import { DEAD_AFTER_MS, type PowerView } from "./evaluate-battery.ts";

/** NUT's drivers poll every two seconds, and upsd drops a client that is idle for a minute. */
export const POLL_MS = 1_000;
/** The longest that a battery is assumed to last if its UPS reports no runtime. */
const LONGEST_CUT_MS = 3_600_000;

export class UpsMonitor {
  readonly #setup: Required<UpsSetup>;
  readonly #clock: Clock;
  readonly #readState: () => UpsState;
  #answer: UpsAnswer = { reading: null, loggedIn: false, problem: "upsd has not answered yet" };
  #reading: UpsReading | null = null;
  #readAt: number;
  #onlineMs = 0;
  #onBatteryMs = 0;
  /**
   * Whether the reported runtime is trusted. Some devices always report 0, so a 0 counts only after a higher runtime, with no 0 on mains in
   * between.
   */
  #measuresRuntime = false;
  /** Resolves when the poll that is under way has ended. */
  polled: Promise<unknown> = Promise.resolve();

  constructor(setup: Required<UpsSetup>, clock: Clock, readState: () => UpsState) {
    this.#setup = setup;
    this.#clock = clock;
    this.#readState = readState;
    this.#readAt = clock.now();
  }

  get view(): PowerView {
    const silentMs = this.#clock.now() - this.#readAt;
    return {
      ...this.#answer,
      reading: this.#reading ?? (silentMs >= DEAD_AFTER_MS ? this.#recallCut() : null),
      isCurrent: this.#answer.reading !== null && silentMs < DEAD_AFTER_MS,
      silentMs,
      onlineMs: this.#onlineMs,
      onBatteryMs: this.#onBatteryMs,
    };
  }

  async watch(log: Logger, signal: AbortSignal): Promise<void> {
    const { port } = this.#setup;
    while (!signal.aborted) {
      const before = this.#answer;
      const releases = this.#reading?.source === "forced" && releasesPower(this.#readState());
      this.polled = port.poll(!releases).then((answer) => this.#record(answer));
      await this.polled;
      const { reading, loggedIn, problem } = this.#answer;
      if (reading?.source !== before.reading?.source || loggedIn !== before.loggedIn || problem !== before.problem)
        log[problem || isPowerCut(reading?.source) ? "warn" : "info"](this.#answer, "UPS state changed");
      await this.#clock.sleep(POLL_MS, signal).catch(() => undefined);
    }
    port.close();
  }

  #record(answer: UpsAnswer): void {
    const { isCurrent, silentMs } = this.view;
    const before = this.#reading?.source;
    this.#answer = answer;
    if (!answer.reading) return;
    const { source, flags, runtimeMs } = answer.reading;
    this.#onlineMs = isCurrent && before === "mains" && source === "mains" ? this.#onlineMs + silentMs : 0;
    if (before === "battery") this.#onBatteryMs += silentMs;
    if (!before && source === "battery") this.#onBatteryMs = this.#recallCut()?.ageMs ?? 0;
    if (source === "mains" && this.#onlineMs >= this.#setup.config.onlineFor) this.#onBatteryMs = 0;
    if (runtimeMs) this.#measuresRuntime = true;
    if (runtimeMs === 0 && source === "mains" && !flags.includes("LB")) this.#measuresRuntime = false;
    this.#reading = { ...answer.reading, runtimeMs: this.#measuresRuntime ? runtimeMs : null };
    this.#readAt = this.#clock.now();
  }

  /**
   * Returns the power cut that a leader last recorded. Null if there is none, or if the battery would be empty by now: then power must have
   * returned.
   */
  #recallCut(): (UpsReading & { readonly ageMs: number }) | null {
    const { power } = this.#readState();
    if (!power || !isPowerCut(power.source)) return null;
    const ageMs = Math.max(0, this.#clock.wall() - power.atMs);
    if (ageMs > (power.runtimeMs ?? LONGEST_CUT_MS)) return null;
    return { source: power.source, flags: [], runtimeMs: null, charge: null, ageMs };
  }
}
