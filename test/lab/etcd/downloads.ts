/**
 * Patches of etcd's hosts from a mirror. They are judged by the mirror's log, the hosts' journals and their package databases.
 */
import { afterAll, afterEach, beforeAll, beforeEach, expect, onTestFinished, test } from "vitest";
import { configureAgent } from "../agent-config.ts";
import { APT, type Manager, type Package } from "../mirror/managers.ts";
import { Mirror } from "../mirror/mirror.ts";
import { expectNoLoss } from "../three-nodes/changes.ts";
import { ADMIN, CLIENT } from "../three-nodes/database.ts";
import { runOnAll } from "../three-nodes/package-upgrade.ts";
import { LIMIT, STOPPING } from "../three-nodes/patching.ts";
import { closeWork, muster, restore, sharedCluster } from "../three-nodes/shared-cluster.ts";
import { until } from "../until.ts";
import { readVariant } from "../variant.ts";
import { etcd } from "./database.ts";

const database = etcd(readVariant());
const hosts = sharedCluster(database);
const { cluster, nodes } = database;
const [FAILED, PAUSED, DETACHED] = [1, 5, 130];
const WITHIN_MS = 120_000;
const PATCH = `patch ${cluster} --reboot never --yes`;

const OLD: Package = { name: "lab-system", version: "1.0-1" };
const NEW: Package = { ...OLD, version: "1.1-1", fill: "mkdir opt; head -c 2M /dev/urandom >opt/lab-system" };
const [UNPATCHED, PATCHED] = [["lab-system 1.0-1"], ["lab-system 1.1-1"]];
/** The package of another series has the same program, so that the cluster stays as later tests expect it. */
const SERVER_FILES =
  "mkdir -p usr/bin lib/systemd/system; cp /usr/bin/etcd usr/bin; cp /lib/systemd/system/etcd.service lib/systemd/system";
const PACKAGE_STATE = "/etc/apt /var/lib/apt/lists /var/lib/dpkg/status /var/lib/dpkg/info/etcd-server.*";

async function expectExit(code: number, line: string): Promise<string> {
  const { exitCode, stdout, stderr } = await muster(hosts, line, LIMIT.timeout);
  console.log(`$ muster ${line}\n${stdout}\n${stderr}`);
  expect(exitCode, `muster ${line}`).toBe(code);
  return `${stdout}\n${stderr}`;
}

/** A plan may first name an unfinished job. */
const findOrder = (screen: string) => screen.match(/order\.\d+/g)?.at(-1);

/** Returns the times at which any host began to stop etcd, in seconds. All hosts share one clock. */
async function listStopTimes(sinceMs: number): Promise<number[]> {
  const logs = await runOnAll(hosts, database, `journalctl --quiet --output=short-unix ${STOPPING} UNIT=etcd.service`);
  return logs.flatMap((log) => log.split("\n").map(Number.parseFloat)).filter((time) => time * 1000 >= sinceMs);
}

/** These are the lines of a site that was set up before there were downloads. */
async function configure({ script }: Manager, host: string): Promise<void> {
  const patching = { hasUpdates: [script, "has-updates"], patch: [script, "upgrade"] };
  await configureAgent(hosts, host, { patching });
}

export function testDownloads(manager: Manager): void {
  const mirror = new Mirror(hosts, CLIENT, manager);
  const listInstalled = () => Promise.all(nodes.map((host) => mirror.listInstalled(host)));
  const awaitFetches = (sinceMs: number, wanted = nodes) =>
    until("the hosts fetch a package", WITHIN_MS, async () => {
      const fetches = (await mirror.listFetches()).filter(({ time }) => time * 1000 >= sinceMs);
      return wanted.every((host) => fetches.some((one) => one.host === host));
    });
  let beganMs = 0;

  async function expectUntouched(): Promise<void> {
    expect(await listStopTimes(beganMs)).toEqual([]);
    expect(await listInstalled()).toEqual(nodes.map(() => UNPATCHED));
    expect(await database.inStep(hosts)).toBe(true);
  }

  async function expectPatchedFromStage(sinceMs: number): Promise<void> {
    const stops = await listStopTimes(sinceMs);
    expect(stops).toHaveLength(nodes.length);
    expect((await mirror.readLog()).filter(({ time }) => time >= Math.min(...stops))).toEqual([]);
    expect(await listInstalled()).toEqual(nodes.map(() => PATCHED));
  }

  beforeAll(async () => {
    await runOnAll(hosts, database, `tar -cPf /root/packages.tar ${PACKAGE_STATE}`);
    await Promise.all(nodes.map((host) => configure(manager, host)));
  }, LIMIT.timeout);
  afterAll(async () => {
    const script = `${manager.purge}; rm -rf /var/lib/rpm /etc/apt /var/lib/apt/lists; tar -xPf /root/packages.tar`;
    await runOnAll(hosts, database, script);
  }, LIMIT.timeout);
  beforeEach(async () => {
    await mirror.open(nodes);
    await Promise.all([...nodes.map((host) => mirror.install(host, [OLD])), mirror.publish([NEW])]);
    await restore(hosts, database);
    beganMs = Date.now();
  }, LIMIT.timeout);
  afterEach(async ({ task }) => {
    if (task.result?.state === "fail") await closeWork(hosts, cluster, nodes);
    else await expectNoLoss(hosts, database);
  }, LIMIT.timeout);

  test(`with ${manager.name}, no byte is downloaded once a node has stopped`, LIMIT, async () => {
    const order = findOrder(await expectExit(0, PATCH));
    await awaitFetches(beganMs);
    await expectPatchedFromStage(beganMs);
    expect(await expectExit(0, `log ${order}`)).toMatch(/lab-system.*1\.0-1.*1\.1-1/);
  });

  test(`with ${manager.name}, a full cache and a mirror that lacks a package stop no node`, LIMIT, async () => {
    const { stage } = manager;
    await hosts.run("etcd-3", ["sh", "-ec", `mkdir -p ${stage}; mount -t tmpfs -o size=1M,mode=755 small ${stage}`]);
    onTestFinished(async () => void (await hosts.exec("etcd-3", ["umount", stage])));
    expect(await expectExit(FAILED, PATCH)).toMatch(/etcd-3.*(space|writing)/s);
    await expectUntouched();
    await hosts.run("etcd-3", ["umount", "--lazy", stage]);
    await mirror.lose(NEW);
    expect(await expectExit(FAILED, PATCH)).toMatch(/lab-system.1\.1-1/);
    await expectUntouched();
  });

  test(`with ${manager.name}, a new series of etcd pauses before any stop`, LIMIT, async () => {
    const server = { name: manager === APT ? "etcd-server" : "etcd", version: "3.9.0-1", fill: SERVER_FILES };
    const listUpgraded = async () =>
      (await runOnAll(hosts, database, manager.list)).map((list) => list.includes(`${server.name} ${server.version}`));
    if (manager !== APT)
      await Promise.all(nodes.map((host) => mirror.install(host, [{ ...server, version: "3.4.0-1" }])));
    await mirror.publish([server]);

    const paused = await expectExit(PAUSED, PATCH);
    expect(paused).toContain("version-changed");
    await expectUntouched();
    await expectExit(0, `resume ${findOrder(paused)}`);
    await expectExit(0, `watch ${findOrder(paused)}`);
    await expectPatchedFromStage(beganMs);
    expect(await listUpgraded()).toEqual([false, false, false]);

    const order = findOrder(await expectExit(PAUSED, `${PATCH} --hosts etcd-1`));
    await expectExit(0, `resume ${order} --override version-changed`);
    await expectExit(0, `watch ${order}`);
    await expectExit(0, `${PATCH} --hosts etcd-2 --override version-changed`);
    expect(await listUpgraded()).toEqual([true, true, false]);
  });

  test(
    `with ${manager.name}, an abort during the download leaves every node up, and the next patch works`,
    LIMIT,
    async () => {
      const release = await mirror.hold();
      const aborted = findOrder(await expectExit(DETACHED, `${PATCH} --detach`));
      await awaitFetches(beganMs);
      await expectExit(0, `abort ${aborted}`);
      await expectExit(0, "status --check");
      const order = findOrder(await expectExit(DETACHED, `${PATCH} --detach`));
      await expectUntouched();
      await release();
      await expectExit(0, `watch ${order}`);
      await expectPatchedFromStage(beganMs);
    },
  );

  test(`with ${manager.name}, a patch outlasts a reboot and a new controller during the download`, LIMIT, async () => {
    const release = await mirror.hold();
    const order = findOrder(await expectExit(DETACHED, `${PATCH} --detach`));
    await awaitFetches(beganMs);
    const readEpoch = async () => JSON.parse((await muster(hosts, "status -o json")).stdout || "{}").epoch ?? 0;
    const epoch = await readEpoch();
    await hosts.run(ADMIN, ["systemctl", "kill", "--signal=KILL", "muster-controller"]);
    await until("a new controller leads", WITHIN_MS, async () => (await readEpoch()) > epoch);
    await expectUntouched();

    const shutDownMs = Date.now();
    await hosts.reboot("etcd-2");
    const rebootedMs = Date.now();
    await database.revive(hosts);
    await awaitFetches(shutDownMs, ["etcd-2"]);
    await release();
    await expectExit(0, `watch ${order}`);
    await expectPatchedFromStage(rebootedMs);
  });
}
