/**
 * The bundled scripts' download, and the upgrade that follows it, with real apt and dnf on one host.
 *
 * @module-tag long
 */
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { REPOSITORY } from "./hosts.ts";
import { ensureImage } from "./image.ts";
import { bootHosts, type Lab } from "./lab.ts";
import { APT, DNF, DNF_PACKAGES, type Manager, type Package } from "./mirror/managers.ts";
import { MIRROR_FOLDER, Mirror } from "./mirror/mirror.ts";
import { describeOnRealHosts } from "./on-real-hosts.ts";
import { DEFAULT_VARIANT } from "./variant.ts";

const HOST = "n1";
const LONG = { deadlineMs: 50_000 };
const GONE = 75;
/** Neither fits into a column of dnf's table. */
const LONG_NAME = `lab-${"long-".repeat(12)}name`;
const LONG_VERSION = `3:2.0~rc1+${"git".repeat(12)}-1`;

const OLD: Package[] = [
  { name: "lab-server", version: "1.0-1" },
  { name: "lab-plugin", version: "1.0-1", needs: "lab-server = 1.0-1" },
  { name: LONG_NAME, version: "3:1.0-1" },
];
const LIBRARY: Package = { name: "lab-library++", version: "5-1" };
const NEW: Package[] = [
  { name: "lab-server", version: "2.0-1" },
  { name: "lab-plugin", version: "2.0-1", needs: "lab-server = 2.0-1" },
  { name: LONG_NAME, version: LONG_VERSION, needs: LIBRARY.name },
  LIBRARY,
];
const CHANGES = [
  "lab-library++ - 5-1",
  `${LONG_NAME} 3:1.0-1 ${LONG_VERSION}`,
  "lab-plugin 1.0-1 2.0-1",
  "lab-server 1.0-1 2.0-1",
];

const listVersions = (packages: readonly Package[]) => packages.map(({ name, version }) => `${name} ${version}`).sort();
const fillWith = (folder: string, mib: number) => `mkdir -p ${folder}; head -c ${mib}M /dev/zero >${folder}/lab-data`;

let lab: Lab;
let manager: Manager;
let mirror: Mirror;

const runShell = (script: string) => lab.run(HOST, ["sh", "-ec", script], LONG);

/** Runs the script as the agent does, with one file for both streams. */
async function expectExit(code: number, words: string, variables = "MUSTER_DOWNLOAD=order.1/download/1") {
  const line = `env -i ${variables} /root/patch-${manager.name} ${words} 2>&1`;
  const { exitCode, stdout } = await lab.exec(HOST, ["sh", "-c", line], LONG);
  expect(exitCode, `${line}\n${stdout}`).toBe(code);
  const lines = stdout.split("\n");
  return { last: lines.at(-1), packages: lines.flatMap((one) => /^muster-package (.*)/.exec(one)?.[1] ?? []) };
}

async function mountSmallDisk(folder: string, mib: number): Promise<void> {
  await runShell(`mkdir -p ${folder}; mount -t tmpfs -o size=${mib}M,mode=755 small ${folder}`);
  onTestFinished(async () => void (await runShell(`umount ${folder}`)));
}

function testBothManagers(): void {
  test("installs what it has fetched, without the mirror and whatever is published or cleaned meanwhile", async () => {
    expect((await expectExit(0, "download -q")).packages).toEqual(CHANGES);
    expect(await mirror.listInstalled(HOST)).toEqual(listVersions(OLD));
    await mirror.publish([{ name: LIBRARY.name, version: "6-1" }]);
    await runShell(manager.refresh);
    const log = await mirror.readLog();
    await expectExit(0, "has-updates");
    expect((await expectExit(0, "upgrade -q")).packages).toEqual(CHANGES);
    expect(await mirror.listInstalled(HOST)).toEqual(listVersions(NEW));
    expect(await mirror.readLog()).toEqual(log);
    expect(await runShell(`ls ${manager.stage}`)).toBe("");
    expect((await expectExit(0, "upgrade", "")).packages).toEqual(["lab-library++ 5-1 6-1"]);
  });

  test("leaves out an excluded package and what needs its new version, and fetches nothing twice", async () => {
    await expectExit(0, "download");
    const fetched = await mirror.listFetches();
    const without = "MUSTER_DOWNLOAD=2 MUSTER_EXCLUDE='lab-server lab-unknown'";
    expect((await expectExit(0, "download", without)).packages).toEqual(CHANGES.slice(0, 2));
    expect(await mirror.listFetches()).toEqual(fetched);
    await expectExit(GONE, "upgrade");
    expect((await expectExit(0, "upgrade", "MUSTER_DOWNLOAD=2")).packages).toEqual(CHANGES.slice(0, 2));
    expect((await expectExit(0, "download", without)).packages).toEqual([]);
    expect(await runShell(`find ${manager.stage} -type f -size +1k`)).toBe("");
    await expectExit(1, "has-updates", "MUSTER_DOWNLOAD=2");
    await expectExit(0, "upgrade", "MUSTER_DOWNLOAD=2");
    expect(await mirror.listInstalled(HOST)).toContain("lab-server 1.0-1");
  });

  test("changes nothing if the stage is gone, or the upgrade is no longer the announced one", async () => {
    for (const damage of [
      `rm -r ${manager.stage}`,
      `find ${manager.stage} -name 'lab-server_*' -exec truncate -s 10 {} +`,
      "sed -i 's/8099/8098/' /etc/apt/sources.list /etc/yum.repos.d/* || :",
    ]) {
      await expectExit(0, "download");
      await runShell(damage);
      await expectExit(GONE, "has-updates");
      await expectExit(GONE, "upgrade");
    }
    expect(await mirror.listInstalled(HOST)).toEqual(listVersions(OLD));
  });

  test("has no updates once somebody else has installed them", async () => {
    await expectExit(0, "download");
    await expectExit(0, "upgrade", "");
    await expectExit(1, "has-updates");
    expect(await runShell(`find ${manager.stage} -type f -size +1k`)).toBe("");
    expect((await expectExit(0, "upgrade")).packages).toEqual([]);
  });

  test("names the packages of a file: repository, and notices if one is gone", async () => {
    await runShell(manager.subscribe(`file://${MIRROR_FOLDER}`));
    expect((await expectExit(0, "download")).packages).toEqual(CHANGES);
    await mirror.lose(LIBRARY);
    // Only apt's packages are copied.
    await expectExit(manager === APT ? 0 : GONE, "upgrade");
    expect(await mirror.listInstalled(HOST)).toEqual(listVersions(manager === APT ? NEW : OLD));
  });

  test("fails with the cause in its last line if the mirror lacks a package, or is down", async () => {
    await mirror.lose(LIBRARY);
    expect((await expectExit(1, "download")).last).toMatch(/^E.*lab-library/);
    await expectExit(GONE, "upgrade");
    await mirror.stop();
    expect((await expectExit(1, "download")).last).toMatch(/^E.*Failed to (fetch|download metadata)/);
  });

  test("fails if the cache is full, and gives its room back", async () => {
    await mountSmallDisk(manager.stage, 1);
    await mirror.publish([{ name: LIBRARY.name, version: "6-1", fill: "mkdir opt; head -c 2M /dev/urandom >opt/lab" }]);
    expect((await expectExit(1, "download")).last).toMatch(/space|writing/);
    expect(await runShell(`ls ${manager.stage}`)).toBe("");
  });

  test("fails if the installation would not fit, and only then", async () => {
    await mountSmallDisk("/opt", 20);
    await mirror.publish([{ name: LIBRARY.name, version: "6-1", fill: fillWith("opt", 30) }]);
    expect((await expectExit(1, "download")).last).toMatch(/(room|space).* \/opt/);
    await mirror.publish([{ name: LIBRARY.name, version: "7-1", fill: fillWith("usr/share", 30) }]);
    await expectExit(0, "download");
  });

  test("a failed upgrade names what it has changed, ends with the error, and can be repeated", async () => {
    await mirror.publish([{ name: "lab-last", version: "2-1", needs: LIBRARY.name, before: "test -e /run/repaired" }]);
    await mirror.install(HOST, [{ name: "lab-last", version: "1-1" }]);
    await runShell("rm -f /run/repaired");
    await expectExit(0, "download");
    const failed = await expectExit(manager === APT ? 100 : 1, "upgrade");
    expect(failed.last).toMatch(/^E: Sub-process|^Error.*Transaction failed/);
    expect(failed.packages).toContain("lab-library++ - 5-1");
    expect(failed.packages).not.toContain("lab-last 1-1 2-1");
    await runShell("touch /run/repaired");
    expect((await expectExit(0, "upgrade")).packages).toContain("lab-last 1-1 2-1");
  });

  test("waits for a download that still runs", async () => {
    const release = await mirror.hold();
    const first = expectExit(0, "download", "MUSTER_DOWNLOAD=0");
    await expect.poll(() => mirror.listFetches(), { timeout: LONG.deadlineMs }).not.toEqual([]);
    const second = expectExit(0, "download");
    const findWaiting = async () => (await lab.exec(HOST, ["pgrep", "--exact", "flock"])).exitCode;
    await expect.poll(findWaiting, { timeout: LONG.deadlineMs }).toBe(0);
    await release();
    await Promise.all([first, second]);
    await expectExit(0, "upgrade");
  });
}

function testApt(): void {
  test("fails on a package that is half configured, or lacks what it needs", async () => {
    await mirror.install(HOST, [{ name: "lab-bad", version: "1-1", after: "exit 1" }]).catch(() => {});
    expect((await expectExit(1, "download")).last).toContain("lab-bad is half-configured");
    await mirror.install(HOST, [{ name: "lab-bad", version: "1-1", needs: "lab-nothing" }]).catch(() => {});
    expect((await expectExit(1, "download")).last).toContain("Unmet dependencies");
  });

  test("fails if /boot has no room for the initrd of a new kernel", async () => {
    await mountSmallDisk("/boot", 10);
    await runShell("head -c 6M /dev/zero >/boot/initrd.img-1");
    await expectExit(0, "download");
    const kernel = { name: "linux-image-2", version: "1-1" };
    await mirror.publish([kernel, { name: LIBRARY.name, version: "6-1", needs: kernel.name }]);
    expect((await expectExit(1, "download")).last).toContain("Too little room on /boot");
  });

  test("keeps the site's pins, and fetches a damaged archive again", async () => {
    await lab.write(HOST, "/etc/apt/preferences", "Package: lab-server\nPin: version 1.*\nPin-Priority: 999\n");
    onTestFinished(async () => void (await runShell("rm /etc/apt/preferences")));
    expect((await expectExit(0, "download")).packages).toEqual(CHANGES.slice(0, 2));
    await runShell(`shred --exact ${APT.stage}/archives/lab-library*`);
    await expectExit(0, "download");
    await expectExit(0, "upgrade");
  });
}

function testDnf(): void {
  test("names a kernel that comes, one that goes, and a package that another replaces", async () => {
    const kernel = (version: string) => ({ name: "lab-kernel", version, fields: ["Provides: installonlypkg(kernel)"] });
    await expectExit(0, "upgrade", "");
    await mirror.install(HOST, [kernel("1-1"), kernel("2-1")]);
    await mirror.publish([kernel("3-1"), { name: "lab-heir", version: "1-1", fields: [`Obsoletes: ${LONG_NAME}`] }]);
    const changes = ["lab-heir - 1-1", "lab-kernel - 3-1", "lab-kernel 1-1 -", `${LONG_NAME} ${LONG_VERSION} -`];
    const without = await expectExit(0, "download", `MUSTER_DOWNLOAD=2 MUSTER_EXCLUDE=${LONG_NAME}`);
    expect(without.packages).toEqual(changes.slice(1, 3));
    expect((await expectExit(0, "download")).packages).toEqual(changes);
    expect((await expectExit(0, "upgrade")).packages).toEqual(changes);
  });

  test("fails on an update that lacks what it needs", async () => {
    await mirror.publish([{ name: LONG_NAME, version: "4:1-1", needs: "lab-nothing" }]);
    expect((await expectExit(1, "download")).last).toMatch(/^Error.*nothing provides lab-nothing/);
  });
}

describeOnRealHosts("a download before the upgrade", () => {
  beforeAll(async () => {
    const wanted = { name: "dnf", packages: DNF_PACKAGES, script: "", reads: [] };
    lab = await bootHosts({ nodes: [HOST], image: await ensureImage(wanted, DEFAULT_VARIANT.release, console.log) });
    for (const name of ["patch-apt", "patch-dnf"])
      await lab.copy(`${REPOSITORY}/systemd/patching/${name}`, HOST, `/root/${name}`, "755");
  }, 600_000);
  afterAll(() => lab?.down());

  describe.for([APT, DNF])("$name", (tested) => {
    beforeEach(async () => {
      manager = tested;
      mirror = new Mirror(lab, HOST, manager);
      await mirror.open([HOST]);
      await mirror.install(HOST, OLD);
      await mirror.publish(NEW);
    });
    testBothManagers();
    if (tested === APT) testApt();
    else testDnf();
  });
});
