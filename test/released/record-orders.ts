/** Records the orders that orders.test.ts opens. Run it in a checkout of the release. See test/fixtures/released/README.md. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { brotliCompressSync } from "node:zlib";
import type { PlanOptions } from "../../controller/cluster/plan/plan-types.ts";
import { JOURNAL_STREAM, SNAPSHOT_STREAM } from "../../controller/journal/streams.ts";
import { writeSharedCluster } from "../simulation/cases/shared-hosts.ts";
import { SimUpsd } from "../simulation/controllers/upsd.ts";
import type { SimDisk } from "../simulation/hosts/disk.ts";
import { SimPowerDevices } from "../simulation/hosts/power-devices.ts";
import { CLUSTERS, callAt, openSite, RECORDING, type Recording, showOrder } from "./order-site.ts";

const { world, desk } = openSite();
const { stage } = world;
new SimPowerDevices(stage);
const upsd = new SimUpsd(stage.controllers, {
  clusters: ["app", "store"],
  powerOff: true,
  onlineFor: "5s",
  onBatteryFor: "20s",
});
const listOrders = () => stage.leader?.office?.jobs.all() ?? [];
const rest = () => desk.until(() => listOrders()[0]?.status.is !== "running");
const start = async (verb: string, clusters: string[], options: Partial<PlanOptions> = {}) =>
  assert.deepEqual(await desk.start(clusters, options, verb), []);
const carryOut = (...asked: Parameters<typeof start>) => start(...asked).then(rest);

world.setWall(Date.parse("2027-05-01T12:00Z"));
for (const cluster of CLUSTERS) await desk.apply(writeSharedCluster(cluster));
await carryOut("drain", [], { hosts: ["h3"] });
await carryOut("return", [], { hosts: ["h3"] });
await carryOut("stop", ["app", "store"], { withinMs: 300_000 });
await carryOut("start", ["app", "store"]);

await desk.call((office) => office.ups.arm("ann", ""));
for (const [status, orders] of [
  ["OB LB", 5],
  ["OL", 6],
] as const) {
  upsd.status = status;
  await desk.until(() => listOrders().length === orders);
  await rest();
  await stage.pass(10_000);
}

world.hangsAtShutdown.add("h4");
await carryOut("stop", ["app"], { powerOff: true });
await start("restart", ["nightly"], { inWindow: true });
await start("patch", ["db"], { reboot: "never" });
await desk.until(() => stage.witness.starts.some(({ id }) => id.includes("/patch/")));
await desk.ask("pause");

const { wallMs } = world;
const { runs } = await callAt(desk, wallMs, "ListOrders", {});
const screens = [];
for (const { id } of runs.toReversed()) screens.push(`### ${id}\n${await showOrder(desk, wallMs, id)}`);
writeFileSync(`${RECORDING}.txt`, `${screens.join("")}### list\n${JSON.stringify(runs)}\n`);

// Only the ledger learns how the patch command ends.
stage.leader?.stop();
await stage.pass(30_000);
const readStream = (name: string) =>
  stage.nats
    .all(name, ">")
    .map(({ subject, bytes }): [string, string] => [subject, Buffer.from(bytes).toString("base64")]);
const recording: Recording = {
  wallMs,
  streams: Object.fromEntries([JOURNAL_STREAM, SNAPSHOT_STREAM].map((name) => [name, readStream(name)])),
  disks: {},
};
for (const [host, { disk }] of stage.hosts) recording.disks[host] = await readFolder(disk, "/state");
writeFileSync(`${RECORDING}.json.br`, brotliCompressSync(JSON.stringify(recording)));

async function readFolder(disk: SimDisk, folder: string): Promise<Record<string, string | null>> {
  const files: Record<string, string | null> = { [folder]: null };
  for (const name of await disk.list(folder)) {
    const path = `${folder}/${name}`;
    const content = await disk.read(path);
    Object.assign(files, content ? { [path]: content.toString("base64") } : await readFolder(disk, path));
  }
  return files;
}
