/** NUT's upsd for simulated controllers. A login ends with its process. */
import { parseReading } from "../../../controller/jobs/power/ups/nut-protocol.ts";
import { upsSchema } from "../../../shared/config/ups.ts";
import type { SimProcess } from "../kernel/process.ts";
import type { SimController } from "./controller.ts";

export class SimUpsd {
  /** `ups.status`; null while upsd is away. */
  status: string | null = "OL";
  runtimeSeconds: number | null = 3600;
  charge: number | null = 100;
  readonly #logins = new Set<SimProcess>();

  /** `settings`: keys of `ups` in controller.yaml. */
  constructor(controllers: readonly SimController[], settings: object = {}) {
    const config = upsSchema.parse({ name: "rack", passwordFile: "/unused", ...settings });
    for (const controller of controllers)
      controller.connectUps = (process) => ({
        config,
        port: { poll: async (logIn) => this.#answer(process, logIn), close: () => this.#logins.delete(process) },
      });
  }

  get logins(): number {
    return [...this.#logins].filter(({ alive }) => alive).length;
  }

  #answer(process: SimProcess, logIn: boolean) {
    const { status, runtimeSeconds, charge } = this;
    const loggedIn = logIn && status !== null;
    this.#logins[loggedIn ? "add" : "delete"](process);
    const reading = parseReading(status ?? "", String(runtimeSeconds), String(charge));
    return { reading, loggedIn, problem: reading ? "" : "connection refused" };
  }
}
