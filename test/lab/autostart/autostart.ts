/** With `autostart`, every product returns after a crash or a blackout while a client writes, and nobody types a command. */
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from "vitest";
import type { Diagnosis } from "../../../shared/wire/generated/muster/controller/v1/Diagnosis.ts";
import { expectDone } from "../adopt.ts";
import { answersAs, asAtScale } from "../atscale/vendor.ts";
import { ADMIN } from "../three-nodes/database.ts";
import { listCommands } from "../three-nodes/judge.ts";
import { muster, sharedCluster } from "../three-nodes/shared-cluster.ts";
import { until } from "../until.ts";
import { readVariant } from "../variant.ts";
import {
  applyAutostart,
  awaitState,
  awaitWrite,
  blackOut,
  enableAutostart,
  LONG,
  listWrites,
  RETURNS_WITHIN_MS,
  readStatus,
  switchUnits,
} from "./site.ts";
import { listSites } from "./sites.ts";

const limit = { timeout: 3 * RETURNS_WITHIN_MS };
const WITHOUT_ONE_WITHIN_MS = 5 * 60_000;
/** The stop keeps systemd from restarting them. */
const KILL_UNITS = 'systemctl kill -s KILL "$@"; systemctl stop "$@"';
const REPLACE_DISK =
  'mv "$1" "$1.kept" && mkdir "$1" && chown --reference="$1.kept" "$1" && chmod --reference="$1.kept" "$1"';
const RETURN_DISK = '[ ! -e "$1.kept" ] || { rm -rf "$1" && mv "$1.kept" "$1"; }';

/** `unsafeAtBoot`: the product's page says to disable its units. */
export function testAutostart(product: keyof ReturnType<typeof listSites>, { unsafeAtBoot = true } = {}): void {
  const site = listSites(readVariant())[product];
  const { clusters, nodes } = site;
  const hosts = sharedCluster({ product: site.lab });
  const cluster = clusters.at(-1);

  const show = async (...lines: string[]): Promise<void> => {
    for (const line of lines) {
      const { stdout, stderr } = await muster(hosts, line);
      console.log(`$ muster ${line}\n${stdout}${stderr}`);
    }
  };
  const awaitReturn = async (): Promise<void> => {
    await awaitState(hosts, "up");
    expect(await site.inStep(hosts)).toBe(true);
    await show(`log ${cluster}`);
  };
  const boot = async (order: readonly string[]): Promise<void> => {
    for (const host of order) await hosts.start(host);
  };
  const runOnDisk = (host: string, script: string) => hosts.run(host, ["sh", "-c", script, "sh", site.data], LONG);
  /** Boots the controller. From then on no write is taken, and the alarm about the start names the host. */
  const expectAlarm = async (host: string): Promise<void> => {
    const sinceMs = Date.now();
    await hosts.start(ADMIN);
    const alarm = await until(`the alarm names ${host}`, RETURNS_WITHIN_MS, async () =>
      (await readStatus(hosts)).attention?.find(
        ({ reason, message }) => /autostart|paused/.test(reason) && message.includes(host),
      ),
    );
    await show(`why ${cluster}`);
    // The next step only shows something: a start or an override could lose the newest copy.
    expect(alarm.command).toMatch(/^muster (why|explain|plan start|nodes|hosts)\b/);
    expect((await listWrites(hosts, site)).filter((atMs) => atMs > sinceMs)).toEqual([]);
  };

  let undo: () => Promise<void>;
  beforeAll(async () => {
    await site.restore(hosts);
    undo = await enableAutostart(hosts, site);
  }, limit.timeout);
  afterAll(() => undo?.(), limit.timeout);

  beforeEach(async () => {
    if (!(await site.inStep(hosts)) || product === "atscale") await site.restore(hosts);
    await awaitState(hosts, "up");
    await awaitWrite(hosts, site);
  }, limit.timeout);

  afterEach(async ({ task }) => {
    if (task.result?.state === "fail") {
      await show(`why ${cluster}`, `log ${cluster}`);
      await boot([ADMIN, ...nodes]);
      for (const host of nodes) await runOnDisk(host, RETURN_DISK);
      await site.restore(hosts);
    }
    await awaitWrite(hosts, site);
    const acknowledged = (await listWrites(hosts, site)).length;
    const { missing, twice } = await site.judge(hosts);
    Object.assign(task.meta, { writes: { acknowledged, missing: missing.length } });
    expect({ missing, twice }).toEqual({ missing: [], twice: [] });
  }, limit.timeout);

  test("doctor warns of units that start unsafely, and of a cluster that nothing starts", limit, async () => {
    const readCodes = async (): Promise<string[]> => {
      const { findings }: Diagnosis = JSON.parse((await muster(hosts, `doctor ${cluster} -o json`)).stdout);
      return findings.flatMap(({ check, code }) => (check === "boot" ? code : []));
    };
    expect(await readCodes()).toEqual(["boot-by-muster"]);
    try {
      await switchUnits(hosts, site, "enable");
      expect(await readCodes()).toEqual([unsafeAtBoot ? "boot-unsafe" : "boot-by-muster"]);
    } finally {
      await switchUnits(hosts, site, "disable");
    }
    await applyAutostart(hosts, site, false);
    const without = await readCodes();
    await applyAutostart(hosts, site, true);
    expect(without).toEqual(["boot-stays-down"]);
  });

  test("a host that crashes rejoins, and no other one gets a command", limit, async () => {
    // Not the leader: a failover loses what asynchronous replication had not sent, whoever restarts the node.
    const leader = await site.leader?.(hosts);
    const host = product === "atscale" ? "at-eng2" : (nodes.findLast((node) => node !== leader) ?? "");
    const others = nodes.filter((node) => node !== host);
    const before = await listCommands(hosts, others);
    await hosts.crash(host);
    await awaitWrite(hosts, site);
    await hosts.start(host);
    await until(`${host} has rejoined`, RETURNS_WITHIN_MS, () => site.inStep(hosts));
    await awaitReturn();
    expect(await listCommands(hosts, others)).toEqual(before);
  });

  test("a node returns after a systemctl reboot, which stops it before its host", limit, async () => {
    await hosts.reboot((await site.leader?.(hosts)) ?? nodes[0] ?? "");
    await until("the node has rejoined", RETURNS_WITHIN_MS, () => site.inStep(hosts));
    await awaitReturn();
  });

  test("after a blackout the oldest copy boots first and the controller last", limit, async () => {
    await boot([...(await blackOut(hosts, site)), ADMIN]);
    await awaitReturn();
  });

  test("while the host of the newest copy stays off no write is taken, and its boot ends the wait", limit, async () => {
    const order = await blackOut(hosts, site);
    const newest = order.pop() ?? "";
    await boot(order);
    await expectAlarm(newest);
    await hosts.start(newest);
    await awaitReturn();
  });

  test("while the newest copy's disk is replaced no write is taken, and its return ends the wait", limit, async () => {
    const order = await blackOut(hosts, site);
    const newest = order.at(-1) ?? "";
    await boot(order);
    await runOnDisk(newest, REPLACE_DISK);
    await expectAlarm(newest);
    await runOnDisk(newest, RETURN_DISK);
    await awaitReturn();
  });

  if (product === "galera" || product === "patroni")
    test.each(["drained", "killed"])("after a blackout the others return without a %s node", limit, async (how) => {
      const leader = await site.leader?.(hosts);
      const host = nodes.findLast((node) => node !== leader) ?? "";
      const awaitOthers = () =>
        until(`every cluster is at rest without ${host}`, WITHOUT_ONE_WITHIN_MS, async () =>
          (await readStatus(hosts)).clusters?.every(
            ({ up, run, order, autostart }) => up === nodes.length - 1 && autostart?.watched === up && !run && !order,
          ),
        );
      if (how === "drained") await expectDone(hosts, ADMIN, `host drain ${host} --yes`);
      else await hosts.run(host, ["sh", "-c", KILL_UNITS, "sh", ...site.units], LONG);
      await awaitOthers();
      await awaitWrite(hosts, site);
      // The position of a killed Galera node is read by a probe that runs in a unit.
      const listActions = async () => (await listCommands(hosts, [host])).filter((one) => !one.includes(" probe:"));
      const before = await listActions();
      await hosts.crash(ADMIN);
      await Promise.all(nodes.map((node) => hosts.crash(node)));
      await boot([...nodes, ADMIN]);
      await awaitOthers();
      await awaitWrite(hosts, site);
      await awaitOthers();
      await show(`log ${cluster}`);
      expect(await listActions()).toEqual(before);
      await expectDone(
        hosts,
        ADMIN,
        how === "drained" ? `host return ${host} --yes` : `start ${clusters.join(" ")} --yes`,
      );
      await until(`${host} has rejoined`, RETURNS_WITHIN_MS, () => site.inStep(hosts));
    });

  if (product === "atscale") {
    test("without a leader: the nodes that ran on are stopped, and the newest copy leads", limit, async () => {
      await Promise.all([ADMIN, "at-coord", "at-eng1"].map((host) => hosts.crash(host)));
      await boot(["at-coord", "at-eng1", ADMIN]);
      await awaitWrite(hosts, site);
      await awaitReturn();
      expect(await answersAs(hosts, "at-eng1", "primary")).toBe(true);
    });

    test("without a leader: one that had stepped down before the blackout leads again", limit, async () => {
      const first = ["at-coord", "at-eng2", "at-qe1", "at-qe2", ADMIN];
      await Promise.all(first.map((host) => hosts.crash(host)));
      await until("at-eng1 has stepped down", WITHOUT_ONE_WITHIN_MS, async () => {
        const command = `/opt/atscale/current/bin/database/pg_controldata ${site.data}`;
        return (await asAtScale(hosts, "at-eng1", command)).stdout.includes("in archive recovery");
      });
      await hosts.crash("at-eng1");
      await boot(["at-eng1", ...first]);
      await awaitWrite(hosts, site);
      await awaitReturn();
      expect(await answersAs(hosts, "at-eng1", "primary")).toBe(true);
    });
  }

  test("a cluster that a person stopped stays down after its hosts reboot", limit, async () => {
    expect((await muster(hosts, `stop ${clusters.join(" ")} --yes`, RETURNS_WITHIN_MS)).exitCode).toBe(0);
    const before = await listCommands(hosts, nodes);
    await Promise.all([ADMIN, ...nodes].map((host) => hosts.crash(host)));
    await boot([...nodes, ADMIN]);
    await awaitState(hosts, "stopped");
    await show(`why ${cluster}`);
    expect(await listCommands(hosts, nodes)).toEqual(before);
    // It is refused if Muster has begun a start of its own.
    const started = await muster(hosts, `start ${clusters.join(" ")} --yes`, RETURNS_WITHIN_MS);
    expect(started.exitCode, started.stdout + started.stderr).toBe(0);
  });
}
