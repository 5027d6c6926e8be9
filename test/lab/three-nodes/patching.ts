/**
 * Prepares hosts for `muster patch` as docs/patching.md describes, and judges the result by the hosts' own logs and the client's notes.
 */
import { afterEach, beforeEach, expect, onTestFinished, test } from "vitest";
import { parse, stringify } from "yaml";
import type { Hosts } from "../hosts.ts";
import { until } from "../until.ts";
import { ACKNOWLEDGED } from "./cluster.ts";
import { ADMIN, CLIENT, type Database } from "./database.ts";
import { judge, untilItWrites } from "./judge.ts";
import { muster, restore, sharedCluster } from "./shared-cluster.ts";
import { isInstalled, publishUpdate, type Update } from "./updates.ts";

/** Against hanging: a test takes some minutes. */
export const LIMIT = { timeout: 20 * 60_000 };
const LONG = { deadlineMs: 5 * 60_000 };
const AGENT_CONFIG = "/etc/muster/agent.yaml";
const PATCHING = {
  patch: ["/usr/lib/muster/patch-apt", "upgrade"],
  rebootNeeded: ["/usr/lib/muster/patch-apt", "reboot-needed"],
  reboot: ["/usr/bin/systemctl", "reboot"],
};
/** apt adds a line whenever it installs, with the states of the database's units. */
const APT_RUNS = "/var/log/lab-apt-runs";
/** systemd's ids of its messages. */
export const STOPPING = "MESSAGE_ID=de5b426a63be47a7b6ac3eaac82e2f6f";
const STARTED = "MESSAGE_ID=39f53479d3a045ac8e11786248231fbf";

/** What happened to a host since the test began. */
interface History {
  readonly patches: number;
  readonly reboots: number;
  readonly installed: boolean;
}
export const PATCHED: History = { patches: 1, reboots: 1, installed: true };
export const UNTOUCHED: History = { patches: 0, reboots: 0, installed: false };

/** Before each test of the file every host gets a new kernel to install. After it, no write may be missing and no two hosts were down together. */
export class PatchNight {
  readonly hosts: Hosts;
  readonly database: Database;
  readonly units: readonly string[];
  readonly #versions = new Map<string, string>();
  #beganMs = 0;

  constructor(database: Database, units: readonly string[] = [database.unit]) {
    this.hosts = sharedCluster(database);
    this.database = database;
    this.units = units;
    beforeEach(() => this.#prepare(), LIMIT.timeout);
    afterEach(async ({ task }) => {
      if (task.result?.state !== "fail") Object.assign(task.meta, { writes: await this.#judge() });
    }, LIMIT.timeout);
  }

  /** Returns what Muster printed. */
  async expectExit(code: number, line: string): Promise<string> {
    const { exitCode, stdout, stderr } = await muster(this.hosts, line, LIMIT.timeout);
    console.log(`$ muster ${line}\n${stdout}\n${stderr}`);
    expect(exitCode, `muster ${line}`).toBe(code);
    return `${stdout}\n${stderr}`;
  }

  async prepareHost(host: string): Promise<void> {
    const hook = `DPkg::Pre-Invoke { "echo $(systemctl is-active ${this.units.join(" ")}) >>${APT_RUNS}"; };\n`;
    await this.hosts.write(host, "/etc/apt/apt.conf.d/lab", hook);
    await this.hosts.write(host, APT_RUNS, "");
    await this.configure(host);
    await this.publish(host, { kernel: true });
  }

  async publish(host: string, update: Update): Promise<void> {
    this.#versions.set(host, await publishUpdate(this.hosts, host, update));
  }

  async configure(host: string, changes: object = {}): Promise<void> {
    const before = await this.hosts.run(host, ["cat", AGENT_CONFIG]);
    const after = stringify({ ...parse(before), patching: { ...PATCHING, ...changes } });
    if (after.trim() === before) return;
    await this.hosts.write(host, AGENT_CONFIG, after);
    await this.hosts.run(host, ["systemctl", "restart", "muster-agent"], LONG);
  }

  async waitUntilWhole(): Promise<void> {
    const isWhole = async () => (await muster(this.hosts, "status --check")).exitCode === 0;
    await until("Muster sees every cluster whole", LONG.deadlineMs, isWhole);
  }

  readHistories(nodes: readonly string[] = this.database.nodes): Promise<History[]> {
    return Promise.all(
      nodes.map(async (host) => ({
        patches: (await this.#readAptRuns(host)).length,
        reboots: (await this.#readTimes(host, STARTED, ["sysinit.target"])).length,
        installed: await isInstalled(this.hosts, host, this.#versions.get(host) ?? ""),
      })),
    );
  }

  /** For each host that stopped one of the units: from its first stop to its last start, the earliest first. All hosts share one clock. */
  async listDowntimes(units = this.units): Promise<{ host: string; from: number; to: number }[]> {
    const services = units.map((unit) => `${unit}.service`);
    const all = this.database.nodes.map(async (host) => ({
      host,
      from: Math.min(...(await this.#readTimes(host, STOPPING, services))),
      to: Math.max(...(await this.#readTimes(host, STARTED, services))),
    }));
    return (await Promise.all(all)).filter(({ from }) => Number.isFinite(from)).sort((a, b) => a.from - b.from);
  }

  async #readTimes(host: string, message: string, units: readonly string[]): Promise<number[]> {
    const words = ["journalctl", "--quiet", "--output=short-unix", message, ...units.map((unit) => `UNIT=${unit}`)];
    return this.#parseTimes(await this.hosts.run(host, words, LONG));
  }

  /** The seconds with which the lines begin, from this test on. */
  #parseTimes(lines: string): number[] {
    return lines
      .split("\n")
      .map(Number.parseFloat)
      .filter((seconds) => seconds * 1000 >= this.#beganMs);
  }

  async #readAptRuns(host: string): Promise<string[]> {
    return (await this.hosts.run(host, ["cat", APT_RUNS])).split("\n").filter(Boolean);
  }

  async #prepare(): Promise<void> {
    const { hosts, database } = this;
    await this.#endLeftovers();
    for (const host of database.nodes) await this.prepareHost(host);
    await restore(hosts, database);
    await this.waitUntilWhole();
    await untilItWrites(hosts);
    this.#beganMs = Date.now();
  }

  /** Of a test that failed. */
  async #endLeftovers(): Promise<void> {
    const { hosts, database } = this;
    for (const host of [ADMIN, ...database.nodes])
      if ((await hosts.exec(host, ["true"])).exitCode !== 0) await hosts.start(host);
    // Hosts inherit this machine's login scripts. One that a reboot interrupts can leave a lock that delays every later login.
    for (const host of [ADMIN, ...database.nodes])
      for (const file of [".bashrc", ".bash_profile"]) await hosts.write(host, `/root/${file}`, "");
    const status = await until("a controller leads", LONG.deadlineMs, async () => {
      const { exitCode, stdout } = await muster(hosts, "status -o json");
      return exitCode === 0 && stdout;
    });
    for (const order of new Set(status.match(/order\.\d+/g))) await muster(hosts, `abort ${order}`);
    for (const { command } of JSON.parse(status).drained)
      await this.expectExit(0, `${command.replace("muster ", "")} --yes --wait 3m`);
  }

  async #judge(): Promise<{ acknowledged: number; missing: number }> {
    const { hosts, database } = this;
    expect(await database.inStep(hosts), "all nodes have caught up").toBe(true);
    await untilItWrites(hosts);
    const { acknowledged, missing, twice } = await judge(hosts, database);
    expect({ missing, twice }).toEqual({ missing: [], twice: [] });
    const downtimes = await this.listDowntimes();
    expect(downtimes, "the hosts' logs show no stop").not.toEqual([]);
    expect(
      downtimes.filter(({ from }, index) => from < (downtimes[index - 1]?.to ?? 0)),
      "down together",
    ).toEqual([]);
    for (const host of database.nodes)
      for (const states of await this.#readAptRuns(host))
        expect(states, `units of ${host} when apt began to install`).toMatch(/^((inactive|failed) ?)+$/);
    const times = this.#parseTimes(await hosts.run(CLIENT, ["cat", ACKNOWLEDGED]));
    const gap = Math.max(...times.map((time, index) => time - (times[index - 1] ?? time)));
    console.log(`${times.length} writes in this test, none lost, at most ${gap.toFixed(1)} s apart`);
    return { acknowledged, missing: missing.length };
  }
}

/** What every database must live through. */
export function testPatching(night: PatchNight): void {
  const { hosts, database, units } = night;
  const patchAll = async () => {
    const leader = await database.leader?.(hosts);
    await night.expectExit(0, "patch --all --yes");
    expect(await night.readHistories()).toEqual([PATCHED, PATCHED, PATCHED]);
    if (leader) expect((await night.listDowntimes()).at(-1)?.host).toBe(leader);
  };
  /** Until the test ends. */
  const setAtBoot = async (verb: "enable" | "disable") => {
    for (const host of database.nodes)
      for (const unit of units) {
        const { exitCode } = await hosts.exec(host, ["systemctl", "is-enabled", unit]);
        await hosts.run(host, ["systemctl", verb, unit], LONG);
        onTestFinished(
          async () => void (await hosts.exec(host, ["systemctl", exitCode === 0 ? "enable" : "disable", unit], LONG)),
        );
      }
  };

  test("every host is patched and rebooted once, one at a time", LIMIT, async () => {
    await setAtBoot("disable");
    await patchAll();
  });

  test("services that the update and the boot start by themselves do no harm", LIMIT, async () => {
    await setAtBoot("enable");
    // As Debian's packages do.
    const postinst = `deb-systemd-invoke restart ${units.map((unit) => `${unit}.service`).join(" ")}`;
    for (const host of database.nodes) await night.publish(host, { kernel: true, postinst });
    await patchAll();
  });
}
