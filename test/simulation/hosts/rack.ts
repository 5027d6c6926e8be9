/** A battery, NUT's primary and the outlets that feed every host, the controllers and NATS. */
import { SimUpsd } from "../controllers/upsd.ts";
import type { Stage } from "../stage.ts";

export interface RackSetup {
  /** What the full battery really lasts, and by what factor the UPS overstates that; null: it reports no runtime. */
  readonly seconds: number;
  readonly optimism: number | null;
  /** Hosts that boot by themselves when the outlets come back. */
  readonly booting: readonly string[];
  readonly powerOff: boolean;
}

const LOW_SECONDS = 30;
const HOSTSYNC_MS = 660_000;
/** From the last logout to the cut, and the shortest time for which the outlets stay off. */
const HALT_MS = 10_000;
const RECHARGE_SECONDS = 30;
const BOOT_MS = 8_000;

export class Rack {
  hasMains = true;
  answers = true;
  onBatteryMs = 0;
  onCut: () => void = () => undefined;
  onLogout: () => void = () => undefined;
  readonly #stage: Stage;
  readonly #setup: RackSetup;
  readonly #upsd: SimUpsd;
  #seconds: number;
  #forcedMs: number | null = null;
  #cutMs = Number.POSITIVE_INFINITY;
  #isDark = false;

  /** `keepsLogin`: false for a controller that logs out at the forced shutdown, as upsmon does. */
  constructor(stage: Stage, setup: RackSetup, keepsLogin: boolean) {
    this.#stage = stage;
    this.#setup = setup;
    this.#seconds = setup.seconds;
    this.#upsd = new SimUpsd(stage.controllers, {
      reserve: "60s",
      onlineFor: "5s",
      onBatteryFor: "20s",
      powerOff: setup.powerOff,
    });
    for (const controller of stage.controllers) {
      const { connectUps } = controller;
      controller.connectUps =
        connectUps &&
        ((process) => {
          const ups = connectUps(process);
          let wasLoggedIn = false;
          const poll = async (asked: boolean) => {
            const logIn = asked && (keepsLogin || this.#forcedMs === null);
            const answer = await ups.port.poll(logIn);
            if (wasLoggedIn && !logIn && answer.reading && this.#upsd.logins === 0) this.onLogout();
            wasLoggedIn = answer.loggedIn;
            return answer;
          };
          return { ...ups, port: { ...ups.port, poll } };
        });
    }
    this.#tick();
  }

  get isDark(): boolean {
    return this.#isDark;
  }

  get leftMs(): number {
    return this.#seconds * 1_000;
  }

  get isFull(): boolean {
    return this.#seconds === this.#setup.seconds;
  }

  /** No cut is coming. */
  get isSafe(): boolean {
    return this.hasMains && !this.#isDark && this.#forcedMs === null;
  }

  /** `upsmon -c fsd`. It holds until the outlets were off, even if mains power returns. */
  forceShutdown(): void {
    if (this.#forcedMs !== null || this.#isDark) return;
    this.#stage.say("forced shutdown");
    this.#forcedMs = this.#stage.clock.nowMs;
  }

  #tick(): void {
    const { clock } = this.#stage;
    const { seconds: full, optimism } = this.#setup;
    clock.after(1_000, () => this.#tick());
    this.onBatteryMs = this.hasMains ? 0 : this.onBatteryMs + 1_000;
    const change = this.hasMains ? full / RECHARGE_SECONDS : -1;
    this.#seconds = Math.max(0, Math.min(full, this.#seconds + change));
    const reported = Math.round(this.#seconds * (optimism ?? 1));
    const isLow = reported <= LOW_SECONDS && !this.hasMains;
    if (isLow && this.answers) this.forceShutdown();
    if (this.#forcedMs !== null && (this.#upsd.logins === 0 || clock.nowMs > this.#forcedMs + HOSTSYNC_MS))
      this.#cutMs = Math.min(this.#cutMs, clock.nowMs + HALT_MS);
    if (!this.#isDark && (this.#seconds === 0 || clock.nowMs >= this.#cutMs)) this.#cut();
    if (this.#isDark && this.hasMains && clock.nowMs >= this.#cutMs + HALT_MS) this.#restore();
    const flags = [this.#forcedMs !== null && "FSD", this.hasMains ? "OL" : "OB", isLow && "LB"];
    this.#upsd.status = this.answers ? flags.filter(Boolean).join(" ") : null;
    this.#upsd.runtimeSeconds = optimism === null ? null : reported;
    this.#upsd.charge = Math.round((100 * this.#seconds) / full);
  }

  #cut(): void {
    const { clock, hosts, controllers, nats } = this.#stage;
    this.#stage.say("the outlets are off");
    this.onCut();
    [this.#isDark, this.#forcedMs, this.#cutMs] = [true, null, clock.nowMs];
    for (const host of hosts.values()) host.switchOff();
    for (const controller of controllers) controller.stop();
    nats.available = false;
  }

  #restore(): void {
    const { hosts, controllers, nats } = this.#stage;
    this.#stage.say("the outlets are on");
    [this.#isDark, this.#cutMs] = [false, Number.POSITIVE_INFINITY];
    nats.available = true;
    for (const controller of controllers) controller.start();
    for (const [i, name] of this.#setup.booting.entries()) hosts.get(name)?.switchOn(BOOT_MS + i * 3_000);
  }
}
