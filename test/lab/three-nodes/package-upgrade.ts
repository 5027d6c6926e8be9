/** The server's real package is installed again by a task, with its unit enabled and under writes. */
import { readFileSync } from "node:fs";
import { mkdtempDisposable } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execa } from "execa";
import { expect, onTestFinished, test } from "vitest";
import { parse } from "yaml";
import type { Hosts } from "../hosts.ts";
import { expectNoLoss } from "./changes.ts";
import type { Database } from "./database.ts";
import { LIMIT } from "./patching.ts";
import { expectExit } from "./proxied.ts";
import { sharedCluster, untilItRests } from "./shared-cluster.ts";
import { configureTasks, installTask } from "./tasks.ts";

const PACKAGE_FILE = "/root/server.deb";
const INSTALLED = "/run/installed";
const NEWER_SOURCE = "/etc/apt/sources.list.d/newer.list";
const STARTS = "/root/starts";
const LONG = { deadlineMs: 120_000 };
const SLOW = { timeout: 180_000, interval: 500 };
const INSTALL = `DEBIAN_FRONTEND=noninteractive dpkg --force-confold --install ${PACKAGE_FILE}`;

export const runOnAll = (hosts: Hosts, { nodes }: Database, script: string): Promise<string[]> =>
  Promise.all(nodes.map((host) => hosts.run(host, ["sh", "-ec", script], LONG)));

export const listHolds = async (hosts: Hosts, database: Database): Promise<string[]> =>
  (await runOnAll(hosts, database, "find /etc/systemd/system.control -name '*held-by-muster*'")).filter(Boolean);

/** The hosts reach no mirror, so this machine downloads the package that their image lists. */
async function copyPackage(hosts: Hosts, { nodes }: Database, name: string): Promise<void> {
  const listed = await hosts.run(nodes[0] ?? "", ["apt-get", "download", "--print-uris", name], LONG);
  await using folder = await mkdtempDisposable(join(tmpdir(), "muster-package-"));
  const file = join(folder.path, "server.deb");
  await execa("/usr/lib/apt/apt-helper", ["download-file", listed.split("'")[1] ?? "", file]);
  for (const host of nodes) await hosts.copy(file, host, PACKAGE_FILE);
}

/** Enables the unit for this test. Returns a reader of how often each server has started since. */
async function enableUnit(hosts: Hosts, database: Database): Promise<() => Promise<number[]>> {
  const { unit, nodes } = database;
  const dropIn = `/etc/systemd/system/${unit}.service.d/count.conf`;
  for (const host of nodes) await hosts.write(host, dropIn, `[Service]\nExecStartPre=+/bin/sh -c "echo >>${STARTS}"\n`);
  // A lab host has no links in *.wants. An alias alone makes is-enabled say "enabled", and starts nothing at boot.
  await runOnAll(hosts, database, `: >${STARTS}; rm -f /usr/sbin/policy-rc.d; systemctl enable ${unit}`);
  onTestFinished(
    async () => void (await runOnAll(hosts, database, `rm ${dropIn}; systemctl disable ${unit}`)),
    120_000,
  );
  return async () => (await runOnAll(hosts, database, `wc -l <${STARTS}`)).map(Number);
}

export function testPackageUpgrade(database: Database, name: string): void {
  const { cluster, nodes, unit } = database;
  const hosts = sharedCluster(database);

  test("a roll installs the server's package without a pause, and each server starts once", LIMIT, async () => {
    await copyPackage(hosts, database, name);
    // The start at its end stands for a watchdog.
    await installTask(hosts, database, `${INSTALL}; systemctl start ${unit}; ! systemctl is-active ${unit}`);
    const countStarts = await enableUnit(hosts, database);
    await expectExit(hosts, 0, `roll ${cluster} --while-down change --yes`);
    expect(await countStarts()).toEqual([1, 1, 1]);
    expect(await listHolds(hosts, database)).toEqual([]);
    await expectExit(hosts, 0, "status --check");
    await expectNoLoss(hosts, database);
  });

  test(
    "a host that loses power during that task keeps its server down, and a retry finishes the job",
    LIMIT,
    async () => {
      await copyPackage(hosts, database, name);
      const hang = `touch ${INSTALLED}; while [ -e /run/hang ]; do sleep 1; done`;
      const readRecord = await installTask(hosts, database, `${INSTALL}; sync; ${hang}`);
      const countStarts = await enableUnit(hosts, database);
      await runOnAll(hosts, database, `rm -f ${INSTALLED}; touch /run/hang`);
      await expectExit(hosts, 130, `roll ${cluster} --while-down change --yes --detach`);
      await expect.poll(readRecord, SLOW).toHaveLength(1);
      const node = (await readRecord())[0]?.split(" ")[1] ?? "";
      await expect.poll(async () => (await hosts.exec(node, ["test", "-e", INSTALLED])).exitCode, SLOW).toBe(0);
      await hosts.crash(node);
      await hosts.start(node);
      await runOnAll(hosts, database, "rm -f /run/hang");
      const { pause } = await untilItRests(hosts, database);
      // That the condition was checked shows that the boot has tried to start it.
      const { stdout: status } = await hosts.exec(node, ["systemctl", "status", "--full", unit]);
      expect(status).toMatch(new RegExp(`held-by-muster-${cluster}.*task.change.*start condition failed`, "s"));
      expect(await countStarts()).toEqual([0, 0, 0]);
      expect(pause?.choices[0]?.asks).toBe("retry");
      await expectExit(hosts, 0, `retry ${cluster} ${node}`);
      await expectExit(hosts, 0, `watch ${cluster}`);
      expect(await countStarts()).toEqual(nodes.map(() => 1));
      expect(await listHolds(hosts, database)).toEqual([]);
      await expectNoLoss(hosts, database);
    },
  );
}

/** Offers the package in a higher version, beside the image's own sources. Returns that version. */
async function publishNewerPackage(hosts: Hosts, database: Database): Promise<string> {
  const script = `rm -rf /srv/newer; mkdir -p /srv/newer; cd /srv/newer; dpkg-deb -R ${PACKAGE_FILE} tree
sed -i '/^Version:/s/$/+lab1/' tree/DEBIAN/control; dpkg-deb -Znone --build tree newer.deb >&2
{ cat tree/DEBIAN/control; printf 'Filename: ./newer.deb\\nSize: %s\\nSHA256: %.64s\\n' $(stat -c %s newer.deb) "$(sha256sum newer.deb)"; } >Packages
echo 'deb [trusted=yes] file:/srv/newer ./' >${NEWER_SOURCE}
apt-get update -o Dir::Etc::sourcelist=${NEWER_SOURCE} -o Dir::Etc::sourceparts=- -o APT::Get::List-Cleanup=0 >&2
dpkg-deb --field newer.deb Version`;
  return (await runOnAll(hosts, database, script))[0] ?? "";
}

export function testUpgradeRecipe(database: Database, name: string): void {
  const hosts = sharedCluster(database);

  test("the manual's recipe upgrades the package as it is printed", LIMIT, async () => {
    const manual = readFileSync(new URL("../../../docs/tasks.md", import.meta.url), "utf8");
    const [, example = "", line = ""] = /## Upgrade a package.*?```yaml\n(.*?)```\s+muster (.*?)\n/s.exec(manual) ?? [];
    const task = `upgrade: ${JSON.stringify(parse(example).tasks.upgrade)}`;
    await copyPackage(hosts, database, name);
    const version = await publishNewerPackage(hosts, database);
    await configureTasks(hosts, database, task);
    const countStarts = await enableUnit(hosts, database);
    await expectExit(hosts, 0, `${line} --yes`);
    const installed = await runOnAll(hosts, database, `dpkg-query --show --showformat='\${Version}' ${name}`);
    expect(installed).toEqual(database.nodes.map(() => version));
    expect(await countStarts()).toEqual([1, 1, 1]);
    await expectNoLoss(hosts, database);

    await installTask(hosts, database, `rm ${NEWER_SOURCE}; ${INSTALL}`);
    await expectExit(hosts, 0, `roll ${database.cluster} --while-down change --yes`);
  });
}
