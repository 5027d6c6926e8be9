/** A disk fills up in the middle of a run and is freed again. Real daemons; judged by what the commands themselves record. */
import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { expect, onTestFinished, test, vi } from "vitest";
import { ensureStreams, JOURNAL_STREAM } from "../../controller/journal/streams.ts";
import { ALL_JOURNAL, journalSubject } from "../../shared/subjects.ts";
import { PATIENTLY, PRODUCT, TestFleet } from "../security/fleet.ts";
import { createNatsHosts } from "../support/nats-hosts.ts";

const NAMESPACE = ["--map-root-user", "--mount"];
const canMount = !(await execa("unshare", [...NAMESPACE, "true"], { reject: false })).failed;
/** Its output makes the next event longer than the free rest of a file's last page. */
const STOP = `echo "$2" >>"$1/stops"
while [ -d "$1" ] && [ ! -e "$1/go" ]; do sleep 0.1; done
for line in $(seq 20); do seq -s ' ' 120; done
rm "$1/$2"`;

test.skipIf(!canMount).each([
  ["NATS", ["jetstream"]],
  ["the controller", ["c1"]],
  ["both", ["jetstream", "c1"]],
])(
  "a run waits while the disk of %s is full, and finishes once it is freed",
  { timeout: 300_000 },
  async (_, folders) => {
    const fleet = await TestFleet.create(["h1", "h2"]);
    onTestFinished(() => fleet.remove());
    const at = (path: string) => join(fleet.dir, path);
    const disk = await mountSmallDisk(at("disk"));
    for (const folder of folders) {
      mkdirSync(at(folder), { recursive: true });
      await execa("mv", [at(folder), disk]);
      symlinkSync(join(disk, folder), at(folder));
    }
    writeFileSync(at("stop.sh"), STOP);
    const product = PRODUCT.replace(/\[rm,.*\]/, `[sh, ${at("stop.sh")}, "{root}", "{node}"]`);
    writeFileSync(
      at("products/door/product.yaml"),
      product.replace("do: stop, within: 1m", "do: stop, mode: serial, within: 10m"),
    );
    await fleet.startNats();
    await Promise.all([fleet.startController(), fleet.startAgent("h1"), fleet.startAgent("h2")]);
    const root = fleet.root();
    const request = { cluster: "shop", verb: "stop", who: "test", reason: "test" };
    await vi.waitFor(async () => expect((await root.call("StartRun", request)).run).not.toBeNull(), PATIENTLY);
    await vi.waitFor(() => expect(existsSync(at("world/stops"))).toBe(true), PATIENTLY);

    expect(() => writeFileSync(join(disk, "filler"), Buffer.alloc(16 << 20))).toThrow("ENOSPC");
    writeFileSync(at("world/go"), "");
    // A controller that cannot write its own copy of the journal ends, and systemd starts it again.
    const ends = !folders.includes("jetstream");
    await vi.waitFor(async () => {
      if (ends) expect(fleet.logOf("c1")).toMatch(/ENOSPC.*"stopped"/);
      else expect((await root.call("GetStatus", {})).degraded).toMatch(/does not lead.*Free disk space/);
    }, PATIENTLY);
    expect(readFileSync(at("world/stops"), "utf8")).toBe("n-h1\n");

    rmSync(join(disk, "filler"));
    if (ends) await fleet.stop("c1").then(() => fleet.startController());
    await vi.waitFor(async () => {
      await fleet.restartNatsIfKilled();
      expect((await root.call("GetRun", { run: "shop" })).state).toBe("done");
    }, PATIENTLY);
    expect(readFileSync(at("world/stops"), "utf8")).toBe("n-h1\nn-h2\n");

    // What was written around the failure can be read again.
    await fleet.stop("c1");
    await fleet.stopNats();
    await fleet.startNats();
    await fleet.startController();
    await fleet.run(root, "start");
  },
);

test.skipIf(!canMount).each([
  [3, "run"],
  [3, "start"],
  [1, "start"],
] as const)(
  "%i NATS servers that %s on a full disk keep the journal, and recover",
  { timeout: 300_000 },
  async (count, when) => {
    await using hosts = await createNatsHosts(count);
    const disk = await mountSmallDisk(join(hosts.dir, "disk"));
    for (const [i, { store }] of hosts.all.entries()) {
      await execa("mv", [store, `${disk}/${i}`]);
      symlinkSync(`${disk}/${i}`, store);
    }
    await hosts.start();
    const bus = await hosts.connect();
    const write = (n: number) => bus.create(journalSubject("shop.1", n), Buffer.alloc(10_000));
    await vi.waitFor(() => ensureStreams(bus, count).then(() => write(1)), PATIENTLY);

    expect(() => writeFileSync(join(disk, "filler"), Buffer.alloc(16 << 20))).toThrow("ENOSPC");
    if (when === "start") await Promise.all(hosts.all.map((host) => host.stop().then(() => host.start())));
    await vi.waitFor(async () => {
      await expect(write(2)).rejects.toMatchObject({ code: "bus-away" });
      expect(hosts.all.filter(({ log }) => log.includes("no space left")).length).toBeGreaterThan(count / 2);
    }, PATIENTLY);

    rmSync(join(disk, "filler"));
    await vi.waitFor(async () => {
      // As the unit does.
      for (const host of hosts.all) if (!host.isRunning) await host.start();
      await write(2);
      expect(await Array.fromAsync(bus.readAll(JOURNAL_STREAM, ALL_JOURNAL))).toHaveLength(2);
    }, PATIENTLY);
  },
);

/** A tmpfs in a mount namespace that ends with the test. Returns its path for processes outside. */
async function mountSmallDisk(folder: string): Promise<string> {
  mkdirSync(folder);
  const holder = execa("unshare", [
    ...NAMESPACE,
    "sh",
    "-ec",
    'mount -t tmpfs -o size=8m disk "$0"; echo; cat',
    folder,
  ]);
  onTestFinished(() => void holder.stdin.end());
  await Promise.race([once(holder.stdout, "data"), holder]);
  return `/proc/${holder.pid}/root${folder}`;
}
