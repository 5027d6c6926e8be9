/** A hold ends only with its node's start, or by a person's choice. The judges are the simulated hosts' drop-ins, and what a power cut starts. */

import { expect, onTestFinished, test } from "vitest";
import type { Product } from "../../simulation/histories/history-site.ts";
import { BOOT_MS, type OutageSite, openOutageSite } from "../../simulation/outages/outage-site.ts";
import { openSite } from "../unfinished/site.ts";

/** Every agent has reported within this, and the controller has answered. */
const REPORT_MS = 40_000;

/** An outage patch was aborted during a reboot: all nodes are down and held, and their units are enabled. */
async function openHeldSite(product: Product): Promise<OutageSite> {
  const site = await openOutageSite({ product, startsAtBoot: true });
  // An excuse would hide the harm of a unit's start.
  site.world.inStorm = false;
  onTestFinished(() => expect(site.stage.world.harms).toEqual([]));
  await site.begin("patch db --outage db --reboot always");
  await site.until(() => site.spans.some(({ action }) => action === "reboot"));
  await site.exits(0, "abort db");
  await site.pass(3 * BOOT_MS);
  expect(listHeld(site)).toEqual(site.nodes.toSorted());
  return site;
}

type Site = Pick<OutageSite, "stage" | "exits">;

const listHeld = ({ stage }: Site): string[] =>
  [...stage.hosts].flatMap(([host, { units }]) => (units.holds.blocks(host) ? host : [])).sort();

async function loseHolds({ stage }: Site, host: string): Promise<void> {
  const holds = stage.hosts.get(host)?.units.holds;
  for (const id of holds?.list() ?? []) await holds?.remove(id);
}

/** Returns the cluster file with that name. */
function rename({ stage }: Site, node: string, name: string, text = stage.scene.text): string {
  stage.hosts.get(node)?.aliases.set(name, node);
  return text.replace(new RegExp(`^ {2}${node}: \\{`, "m"), `  ${name}: { host: ${node},`);
}

const dropNode = ({ stage }: Site, node: string): string =>
  stage.scene.text.replace(new RegExp(`^ {2}${node}:.*\\n`, "m"), "");

async function listProblems(site: Site): Promise<{ reason: string; message: string; subjects: string[] }[]> {
  const { attention } = JSON.parse(await site.exits(0, "status -o json"));
  return attention.filter(({ reason }: { reason: string }) => ["unit-held", "hold-missing"].includes(reason));
}

async function expectPowerCutStartsNothing(site: OutageSite): Promise<void> {
  await site.pass(REPORT_MS);
  await site.cutPower(undefined, 3 * BOOT_MS);
  expect([site.listRunning(), listHeld(site)]).toEqual([[], site.nodes.toSorted()]);
}

async function expectStart(site: OutageSite, cluster = "db"): Promise<void> {
  await site.carryOut(`start ${cluster}`);
  await site.pass(REPORT_MS);
  expect([site.listRunning(), listHeld(site), await listProblems(site)]).toEqual([site.nodes, [], []]);
}

test("a renamed master stays held, and its start under the new name ends that", async () => {
  const site = await openHeldSite("singlestore");
  await site.apply(rename(site, "m1", "master"));
  await expectPowerCutStartsNothing(site);
  expect(await listProblems(site)).toEqual([]);
  await expectStart(site);
});

test("a node that was renamed and then loses its hold gets it back", async () => {
  const site = await openHeldSite("singlestore");
  await site.apply(rename(site, "m1", "master"));
  await loseHolds(site, "m1");
  await expectPowerCutStartsNothing(site);
  await expectStart(site);
});

test("a node that the file lacks for a while stays held, which is a problem meanwhile", async () => {
  const site = await openHeldSite("singlestore");
  await site.apply(dropNode(site, "c1"));
  await expectPowerCutStartsNothing(site);
  expect(await listProblems(site)).toMatchObject([{ reason: "unit-held", subjects: ["c1"] }]);
  await site.apply(site.stage.scene.text);
  await expectStart(site);
});

test.for(["ocient", "singlestore"] as const)("an aborted manual start of %s leaves every hold", async (product) => {
  const site = await openHeldSite(product);
  await site.begin("start db --manual");
  await site.pass(10_000);
  await site.exits(0, "abort db");
  await expectPowerCutStartsNothing(site);
});

test("a host gets back a hold that it has lost, also from a new controller", async () => {
  const site = await openHeldSite("singlestore");
  const [controller] = site.stage.controllers;
  controller?.stop();
  await loseHolds(site, "m1");
  await site.stage.pass(REPORT_MS);
  controller?.start();
  await site.until(() => controller?.leads === true);
  await expectPowerCutStartsNothing(site);
});

test("a hold that cannot be put back is a problem, until it can", async () => {
  const site = await openHeldSite("singlestore");
  const holds = site.stage.hosts.get("m1")?.units.holds ?? {};
  const working = { ...holds };
  Object.assign(holds, { write: () => Promise.reject(new Error("read-only file system")) });
  await loseHolds(site, "m1");
  await site.pass(REPORT_MS);
  expect(await site.exits(1, "status db --check")).toMatch(/m1 on m1 has lost its hold/);
  expect(await listProblems(site)).toMatchObject([{ reason: "hold-missing", subjects: ["m1"] }]);
  Object.assign(holds, working);
  await site.pass(2 * REPORT_MS);
  expect(await listProblems(site)).toEqual([]);
  await expectPowerCutStartsNothing(site);
});

test("the removal of a held cluster needs a choice, and kept holds pass to its servers' next cluster", async () => {
  const site = await openHeldSite("singlestore");
  expect(await site.exits(3, "cluster remove db")).toMatch(
    /holds the units of.*any order.*--holds keep.*--holds lift/s,
  );
  await site.exits(2, "cluster remove db --holds some");
  expect(await site.exits(0, "cluster remove db --holds keep")).toMatch(/stay held.*muster tasks db --accept holds/s);
  await expectPowerCutStartsNothing(site);
  expect(await listProblems(site)).toMatchObject([{ reason: "unit-held" }]);
  await site.apply(site.stage.scene.text.replace("cluster: db", "cluster: wh"));
  await loseHolds(site, "m1");
  await expectPowerCutStartsNothing(site);
  expect(await listProblems(site)).toEqual([]);
  await expectStart(site, "wh");
});

test("a removal that lifts the holds names the hosts that are off, and lifts theirs when they return", async () => {
  const site = await openHeldSite("atscale");
  const host = site.stage.hosts.get("e2");
  host?.switchOff();
  await site.pass(3 * REPORT_MS);
  expect(await site.exits(0, "cluster remove db --holds lift")).toMatch(/any order.*on e2 stay held until/s);
  expect(listHeld(site)).toEqual(["e2"]);
  host?.switchOn(BOOT_MS);
  await site.pass(2 * REPORT_MS);
  expect([listHeld(site), await listProblems(site)]).toEqual([[], []]);
});

test("a person ends the holds of a cluster, and they do not come back", async () => {
  const site = await openHeldSite("singlestore");
  expect(await site.exits(0, "tasks db --accept holds --reason disabled")).toContain("any order");
  await site.pass(2 * REPORT_MS);
  expect([listHeld(site), await listProblems(site)]).toEqual([[], []]);
  await site.exits(2, "tasks db --accept holds --reason again");
});

test("the hold of a failed task is put back, and only the acceptance of that task ends it", async () => {
  const site = await openSite();
  site.failTask(1);
  await site.carryOut("roll db --nodes c --while-down change");
  await site.exits(0, "abort db");
  await site.pass(REPORT_MS);
  await loseHolds(site, "c");
  await site.pass(REPORT_MS);
  expect(listHeld(site)).toEqual(["c"]);
  expect(await site.exits(3, "tasks db --accept holds --reason hurry")).toContain("finish, undo or accept that first");
  await site.exits(0, "tasks db --accept db.1 --reason repaired");
  await site.pass(REPORT_MS);
  expect(listHeld(site)).toEqual([]);
});

test.for([
  { product: "atscale", units: ["atscale.service"] },
  { product: "singlestore", units: ["memsql.service"] },
  { product: "ocient", units: [] },
] as const)("after the start of $product, the units that it does not go through are made active", async (row) => {
  const site = await openHeldSite(row.product);
  const listActivated = () => [...site.stage.hosts.values()].map(({ units }) => [...units.activated]);
  expect(listActivated().flat()).toEqual([]);
  await expectStart(site);
  expect(listActivated()).toEqual(site.nodes.map(() => row.units));
});
