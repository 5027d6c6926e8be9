/** The BMCs of simulated hosts, as fence agents report them. Create it before time passes. */
import type { PowerReading } from "../../../controller/runtime/agents/power-devices.ts";
import type { Stage } from "../stage.ts";

const CALL_MS = 700;
const BOOT_MS = 8_000;

export class SimPowerDevices {
  /** Hosts without a device, whose device refuses every call, and whose device acts but loses its answer. */
  readonly missing = new Set<string>();
  readonly failing = new Set<string>();
  readonly unanswered = new Set<string>();
  /** Called before a device switches. */
  onSwitch: (host: string, action: string) => void = () => undefined;
  /** How long a device takes to confirm that it has switched. */
  switchMs = CALL_MS;
  readonly #stage: Stage;

  constructor(stage: Stage, last: readonly string[] = []) {
    this.#stage = stage;
    for (const controller of stage.controllers)
      controller.connectPower = (process) => ({
        ...{ staggerMs: 2_000, bootWithinMs: 120_000, last },
        devices: {
          programOf: (host) => (this.missing.has(host) ? null : "/simulated/fence"),
          call: async (host, action, isWanted = () => true) => {
            if (this.missing.has(host) || !isWanted()) return { is: "unknown", reason: "no power device was asked" };
            const reading = await process.call(`device.${action}`, () => this.#answer(host, action));
            await process.clock.sleep(action === "status" ? CALL_MS : this.switchMs);
            return reading;
          },
        },
      });
  }

  #answer(name: string, action: string): PowerReading {
    const host = this.#stage.hosts.get(name);
    if (!host || this.failing.has(name)) return { is: "unknown", reason: "its device refuses the login" };
    if (action !== "status") this.onSwitch(name, action);
    if (action === "on") host.switchOn(BOOT_MS);
    if (action === "off") host.switchOff();
    if (action !== "status" && this.unanswered.has(name)) return { is: "unknown", reason: "its device timed out" };
    return { is: host.isOff ? "off" : "on" };
  }
}
