/** A cluster under the packages of a release, built by that release's own code. Needs the git history. */
import { expect, onTestFinished, test } from "vitest";
import { listReleasedDigests } from "../../../shared/products/released-definitions.ts";
import type { Status } from "../../../shared/wire/generated/muster/controller/v1/Status.ts";
import { type Hosts, REPOSITORY } from "../hosts.ts";
import { installMuster, installPart } from "../install-muster.ts";
import type { Packages } from "../muster-packages.ts";
import { buildRelease, packagesOf } from "../muster-packages.ts";
import { installPatch, RECORD } from "../patch-outage.ts";
import { readVariant } from "../variant.ts";
import { expectNoLoss, listStops } from "./changes.ts";
import { ADMIN, type Database, type DatabaseOf } from "./database.ts";
import { judge, listCommands, untilItWrites } from "./judge.ts";
import { expectExit } from "./proxied.ts";
import { muster, restore, sharedCluster } from "./shared-cluster.ts";
import { closeStartGate } from "./start-gate.ts";

const WITHIN_MS = 10 * 60_000;
const SOON = { timeout: 2 * 60_000, interval: 2_000 };
const STOP = "systemctl stop muster-agent muster-controller muster-nats || true";
/** Keeps the agent's configuration, which has the pinned options. */
const PURGE = `cp -aT /etc/muster /root/configuration; dpkg --purge muster-agent muster-controller muster muster-runtime
rm -rf /etc/muster/agent.d /etc/muster/clusters /etc/muster/products.d /etc/muster/tls
[ ! -e /root/configuration/agent.yaml ] || cp -aT /root/configuration /etc/muster`;
/** Earlier tests add these keys to agent.yaml, and older agents refuse them. */
const FORGET_NEWER_KEYS = `awk '/^[^ ]/ { drop = /^(tasks|patching):/ } !drop' /etc/muster/agent.yaml >/root/agent.yaml
cat /root/agent.yaml >/etc/muster/agent.yaml`;

/** Removes Muster from the hosts, and sets the fleet of the other tests aside until this test ends. */
export async function setFleetAside(hosts: Hosts, database: Database) {
  const { nodes } = database;
  const runOnAll = (script: string) =>
    Promise.all([ADMIN, ...nodes].map((host) => hosts.run(host, ["sh", "-ec", script], { deadlineMs: WITHIN_MS })));
  await restore(hosts, database);
  const fleet = { admin: ADMIN, members: nodes, cluster: database.cluster, file: await database.clusterFile(hosts) };
  await runOnAll(`${STOP}; mv /var/lib/muster /var/lib/muster-aside; ${PURGE}`);
  onTestFinished(async () => {
    await runOnAll(
      `${STOP}; rm -rf /var/lib/muster /var/lib/muster-installed; mv /var/lib/muster-aside /var/lib/muster`,
    );
    await installMuster(hosts, REPOSITORY, fleet);
  }, WITHIN_MS);
  return fleet;
}

/** Makes these packages the only ones that apt knows on that host. */
export async function useRepository(hosts: Hosts, host: string, { folder }: Packages): Promise<void> {
  const script = `mkdir -p /srv/apt; cd /srv/apt; ln -sf ${folder}/*.deb .
for file in *.deb; do
  dpkg-deb --field "$file"
  printf 'Filename: ./%s\\nSize: %s\\nSHA256: %.64s\\n\\n' "$file" "$(stat -Lc %s "$file")" "$(sha256sum "$file")"
done >Packages
rm -f /etc/apt/sources.list.d/*; echo 'deb [trusted=yes] file:/srv/apt ./' >/etc/apt/sources.list; apt-get -q update`;
  await hosts.run(host, ["sh", "-ec", script], { deadlineMs: WITHIN_MS });
}

/** Resolves to the cluster's new name, which keeps its command ids apart. */
export async function installRelease(hosts: Hosts, database: Database, commit: string): Promise<string> {
  const released = await buildRelease(commit);
  const fleet = await setFleetAside(hosts, database);
  for (const host of database.nodes) await hosts.run(host, ["sh", "-ec", FORGET_NEWER_KEYS]);
  const cluster = `old-${Date.now()}`;
  await installMuster(hosts, released, { ...fleet, cluster, file: fleet.file.replace(database.cluster, cluster) });
  return cluster;
}

export function testOlderAgents(of: DatabaseOf, commit: string): void {
  const database = of(readVariant());
  const { nodes, product, unit } = database;
  const hosts = sharedCluster(database);
  const readPids = () =>
    Promise.all(nodes.map((host) => hosts.run(host, ["systemctl", "show", unit, "-P", "MainPID"])));
  const run = async (line: string): Promise<string> => {
    const { exitCode, stdout, stderr } = await muster(hosts, line, WITHIN_MS);
    expect(exitCode, `muster ${line}\n${stdout}\n${stderr}`).toBe(0);
    return stdout;
  };

  test(`with agents of ${commit} a new controller shows, restarts and rolls the cluster`, {
    timeout: 4 * WITHIN_MS,
  }, async ({ task }) => {
    const cluster = await installRelease(hosts, database, commit);
    const earlier = await listCommands(hosts, nodes);
    const older = {
      reason: "definition-differs",
      message: expect.stringContaining(`runs use ${product}@${listReleasedDigests(product)[0]}`),
    };
    const readStatus = async (): Promise<object> => {
      const { stdout } = await muster(hosts, `status ${cluster} -o json`);
      const { clusters, attention }: Partial<Status> = JSON.parse(stdout || "{}");
      // The gap between the versions is an alarm too.
      return { up: clusters?.[0]?.up, attention: attention?.filter(({ message }) => !message.includes(commit)) };
    };
    const awaitUp = () => expect.poll(readStatus, SOON).toMatchObject({ up: nodes.length, attention: [older] });
    const renewAll = async (verb: string): Promise<void> => {
      await awaitUp();
      const before = await readPids();
      await run(`${verb} ${cluster} --yes`);
      expect((await readPids()).filter((pid, index) => pid === before[index])).toEqual([]);
      expect(await database.inStep(hosts)).toBe(true);
      await awaitUp();
      await untilItWrites(hosts);
    };

    await installPart(hosts, ADMIN, "controller", await packagesOf(REPOSITORY));
    await renewAll("restart");
    // Like a controller that was never older: it has the agents' definition only from its own package.
    const forget =
      "systemctl stop muster-controller; rm -r /var/lib/muster/definitions; systemctl start muster-controller";
    await hosts.run(ADMIN, ["sh", "-ec", forget], { deadlineMs: WITHIN_MS });
    await renewAll("roll");

    expect(await run("--version")).not.toContain(commit);
    const agents: { version: string }[] = JSON.parse(await run("hosts -o json")).hosts;
    expect(agents.map(({ version }) => version)).toEqual(nodes.map(() => expect.stringContaining(commit)));
    const { acknowledged, commands, missing, twice } = await judge(hosts, database);
    Object.assign(task.meta, { writes: { acknowledged, missing: missing.length } });
    expect({ missing, twice }).toEqual({ missing: [], twice: [] });
    expect(commands.length).toBeGreaterThan(earlier.length);
  });
}

export function testPausedRoll(database: Database, commit: string): void {
  const hosts = sharedCluster(database);

  test(`a roll that ${commit} left paused halfway is finished by this controller, with the old agents`, {
    timeout: 4 * WITHIN_MS,
  }, async () => {
    const cluster = await installRelease(hosts, database, commit);
    const sinceMs = Date.now();
    const gate = await closeStartGate(hosts, database);
    await expect.poll(async () => (await muster(hosts, `roll ${cluster} --yes --detach`)).exitCode, SOON).toBe(130);
    await gate.awaitNode();
    await expectExit(hosts, 0, `pause ${cluster}`);
    await gate.open();
    await installPart(hosts, ADMIN, "controller", await packagesOf(REPOSITORY));
    await expect.poll(async () => (await muster(hosts, `resume ${cluster}`)).exitCode, SOON).toBe(0);
    await expectExit(hosts, 0, `watch ${cluster}`);
    expect(await expectExit(hosts, 0, "--version")).not.toContain(commit);
    expect(await expectExit(hosts, 0, "hosts -o json")).toContain(commit);
    expect((await listStops(hosts, database, sinceMs)).toSorted()).toEqual(database.nodes);
    await expectNoLoss(hosts, database);
  });
}

export function testPausedSoak(database: Database, commit: string): void {
  const hosts = sharedCluster(database);

  test(`a roll that ${commit} left paused in its soak is finished`, { timeout: 4 * WITHIN_MS }, async () => {
    const cluster = await installRelease(hosts, database, commit);
    const sinceMs = Date.now();
    const roll = `roll ${cluster} --canary --soak 15s --yes --detach`;
    await expect.poll(async () => (await muster(hosts, roll)).exitCode, SOON).toBe(130);
    await expect
      .poll(async () => (await muster(hosts, `audit export ${cluster}`)).stdout, SOON)
      .toContain("soak-noted");
    await expectExit(hosts, 0, `pause ${cluster}`);
    expect(await listStops(hosts, database, sinceMs)).toHaveLength(1);
    await installPart(hosts, ADMIN, "controller", await packagesOf(REPOSITORY));
    await expect.poll(async () => (await muster(hosts, `resume ${cluster}`)).exitCode, SOON).toBe(0);
    await expectExit(hosts, 0, `watch ${cluster}`);
    expect((await listStops(hosts, database, sinceMs)).toSorted()).toEqual(database.nodes);
    await expectNoLoss(hosts, database);
  });
}

export function testOpenPatch(database: Database, commit: string): void {
  const hosts = sharedCluster(database);
  const { nodes } = database;
  const countRecords = () =>
    Promise.all(nodes.map(async (host) => Number(await hosts.run(host, ["sh", "-c", `wc -l <${RECORD}`]))));

  test(`a patch that ${commit} has begun is finished by this controller, with the old agents`, {
    timeout: 4 * WITHIN_MS,
  }, async () => {
    const current = await packagesOf(REPOSITORY);
    const cluster = await installRelease(hosts, database, commit);
    await installPatch({ hosts, admin: ADMIN, nodes, cluster }, 30);
    const sinceMs = Date.now();
    const patch = `patch ${cluster} --reboot never --yes --detach`;
    await expect.poll(async () => (await muster(hosts, patch)).exitCode, SOON).toBe(130);
    await expect.poll(countRecords, SOON).toContain(1);
    await installPart(hosts, ADMIN, "controller", current);
    expect(await countRecords(), "the upgrade came after the whole patch").toContain(0);
    await expect.poll(async () => (await muster(hosts, "watch order.1", WITHIN_MS)).exitCode, SOON).toBe(0);
    expect(await countRecords()).toEqual(nodes.map(() => 2));
    expect(await expectExit(hosts, 0, "--version")).not.toContain(commit);
    expect(await expectExit(hosts, 0, "hosts -o json")).toContain(commit);
    expect((await listStops(hosts, database, sinceMs)).toSorted()).toEqual(nodes);
    await expectExit(hosts, 0, "audit verify");
    await expectNoLoss(hosts, database);
  });
}
