/**
 * A boot skips a held unit, and Muster then starts the server outside it. systemd runs the ExecStop= of active units only, so a shutdown
 * would kill that server. This makes such a unit active, without running its start a second time.
 */
import { globSync } from "node:fs";
import { mkdir, rm, rmdir, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import type { Variant } from "@jellybrick/dbus-next";
import type { Clock } from "../../shared/clock.ts";
import { type Connection, formatUnitPath, MANAGER, SYSTEMD } from "./connection.ts";

/** What this needs of systemd. */
export interface UnitCalls {
  /** A property of the interface `Unit` or `Service`. */
  read(unit: string, type: "Unit" | "Service", property: string): Promise<unknown>;
  /** Queues a start of this unit alone. */
  start(unit: string): Promise<void>;
  cancelJob(job: number): Promise<void>;
  reload(): Promise<void>;
}

/** A reboot empties it, so no boot ever finds the drop-in. */
const RUNTIME_FOLDER = "/run/systemd/system.control";
const FILE = "zz-started-by-muster.conf";
/** It resets no condition, so a unit that is still held, or that the site's own condition skips, stays inactive. */
const DROP_IN = `# Muster starts this server itself, and makes its unit active. It removes this file within seconds.
[Service]
Type=oneshot
RemainAfterExit=yes
Restart=no
ExecStartPre=
ExecStartPost=
ExecStart=
ExecStart=/bin/true
`;

const POLL_MS = 100;
/** The start only runs /bin/true, but may have to look up the unit's user in a directory service. */
const STARTS_WITHIN_MS = 30_000;

export class SkippedUnits {
  readonly #systemd: UnitCalls;
  readonly #clock: Pick<Clock, "now" | "sleep">;
  readonly #root: string;

  constructor(systemd: UnitCalls, clock: Pick<Clock, "now" | "sleep">, root = RUNTIME_FOLDER) {
    this.#systemd = systemd;
    this.#clock = clock;
    this.#root = root;
  }

  /** Resolves to whether the unit needed it. Rejects if it did, and is not active now. */
  async activate(unit: string): Promise<boolean> {
    const systemd = this.#systemd;
    if (!(await this.#isSkipped(unit))) return false;
    // systemd would stop the unit at once, and with it the server.
    for (const bound of (await systemd.read(unit, "Unit", "BindsTo")) as string[])
      if ((await systemd.read(bound, "Unit", "ActiveState")) !== "active")
        throw new Error(`it is bound to ${bound}, which is not active`);
    const path = join(this.#root, `${unit}.d`, FILE);
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, DROP_IN);
    try {
      await systemd.reload();
      const commands = (await systemd.read(unit, "Service", "ExecStart")) as unknown[][];
      if (commands.map(([program]) => program).join() !== "/bin/true")
        throw new Error("a later drop-in sets its ExecStart=, which must not run a second time");
      await systemd.start(unit);
    } finally {
      await this.#awaitJob(unit);
      await this.removeDropIns();
    }
    const state = await systemd.read(unit, "Unit", "ActiveState");
    if (state !== "active") throw new Error(`it is still ${state}`);
    return true;
  }

  /** Also call it when the agent starts, because the last one may have died during an activation. */
  async removeDropIns(): Promise<void> {
    const files = globSync(`*.d/${FILE}`, { cwd: this.#root }).map((file) => join(this.#root, file));
    for (const file of files) {
      await rm(file, { force: true });
      // The folder stays if it has other drop-ins.
      await rmdir(dirname(file)).catch(() => {});
    }
    if (files.length > 0) await this.#systemd.reload();
  }

  /** Whether a condition has skipped its last start, and it has a command for its stop. */
  async #isSkipped(unit: string): Promise<boolean> {
    const read = (property: string): Promise<unknown> => this.#systemd.read(unit, "Unit", property);
    if (!unit.endsWith(".service") || (await read("ActiveState")) !== "inactive") return false;
    if ((await read("ConditionResult")) === true || Number(await read("ConditionTimestampMonotonic")) === 0)
      return false;
    return ((await this.#systemd.read(unit, "Service", "ExecStop")) as unknown[]).length > 0;
  }

  /** A job that outlived the drop-in would run the unit's own start, so a late one is cancelled. */
  async #awaitJob(unit: string): Promise<void> {
    const untilMs = this.#clock.now() + STARTS_WITHIN_MS;
    for (;;) {
      const job = Number(((await this.#systemd.read(unit, "Unit", "Job")) as unknown[])[0]);
      if (job === 0) return;
      if (this.#clock.now() >= untilMs) return await this.#systemd.cancelJob(job);
      await this.#clock.sleep(POLL_MS);
    }
  }
}

export const connectUnitCalls = (bus: Connection, reload: UnitCalls["reload"]): UnitCalls => ({
  reload,
  async read(unit, type, property) {
    const get = { destination: SYSTEMD, path: formatUnitPath(unit), interface: "org.freedesktop.DBus.Properties" };
    const { body } = await bus.call({ ...get, member: "Get", signature: "ss", body: [`${SYSTEMD}.${type}`, property] });
    return (body[0] as Variant).value;
  },
  async start(unit) {
    await bus.call({ ...MANAGER, member: "StartUnit", signature: "ss", body: [unit, "ignore-dependencies"] });
  },
  async cancelJob(job) {
    await bus.call({ ...MANAGER, member: "CancelJob", signature: "u", body: [job] });
  },
});
