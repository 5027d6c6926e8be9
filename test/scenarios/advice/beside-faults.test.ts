/** The advice beside a host whose agent is silent, and for a node that runs but is not up. */

import { expect, test } from "vitest";
import { buildSite, type SiteSetup } from "../unfinished/site.ts";

/** Longer than a failover, and than the heartbeats that show it. */
const NOTICED_MS = 150_000;

type Product = NonNullable<SiteSetup["product"]>;

/** `events`: NODE:off for a host that stays off, NODE:falls for a server that ends, or a fault of the simulator. */
async function breakSite(product: Product, events: string, setup: SiteSetup = {}) {
  const site = await buildSite({ ...setup, product });
  const { hosts, world } = site.stage;
  for (const event of events.split(" ")) {
    const [node = "", what] = event.split(":");
    if (what === "off") hosts.get(node)?.switchOff();
    else if (what !== "falls") site.setFault(event);
    else {
      world.killed?.(node);
      world.revived?.(node, { isHeld: () => true, isOrdered: false });
    }
    await site.pass(NOTICED_MS);
  }
  const readAlarms = async () => JSON.parse(await site.exits(0, "status db -o json")).attention;
  const readAdvice = async () =>
    (await readAlarms()).find(({ reason }: { reason: string }) => reason === "node-differs");
  return { ...site, readAlarms, readAdvice };
}

test.each<[Product, string, string]>([
  ["atscale", "e2:off q1:falls", "e2"],
  ["atscale", "q1:off e2:falls", "q1"],
  ["ocient", "a1:off f1:falls", "a1"],
  ["singlestore", "l1:off c1:falls", "l1"],
  ["singlestore", "l1:off l2:falls", "l1"],
  ["patroni", "c:off b:falls", "c"],
  ["atscale", "e1:exited-service q1:falls", "e1"],
  ["atscale", "e2:exited-service q1:falls", "e2"],
])("%s, %s: the advised start leaves out %s, and brings the fallen node back", async (product, events, without) => {
  const site = await breakSite(product, events);
  const harms = [...site.stage.world.harms];
  expect((await site.readAdvice()).command).toBe(`muster start db --without ${without}`);
  await site.carryOut(`start db --without ${without}`);
  const fallen = /(\w+):falls/.exec(events)?.[1];
  expect(site.office().runs("db")[0]?.status).toMatchObject({ is: "ended", how: "done" });
  expect([site.listRunning().includes(fallen ?? ""), site.stage.world.harms]).toEqual([true, harms]);
});

test.each<[Product, string, string, RegExp]>([
  ["atscale", "e2:off e1:falls", "muster hosts", /against a start without e2, because e2 may have the newest data/],
  ["singlestore", "m1:falls l1:off", "muster hosts", /against a start without l1, because .*can lose/],
  ["singlestore", "l1:off m1:falls", "muster nodes db", /passes when the option redundancy is 2/],
  ["singlestore", "m1:off l2:falls", "muster hosts", /no other node comes online without m1/],
  ["ocient", "f1:off s1:falls", "muster nodes db", /needs every Foundation node.*muster plan start db --without f1\)$/],
])("%s, %s: the advice says what stands in the way", async (product, events, command, says) => {
  const site = await breakSite(product, events);
  expect((await site.readAdvice()).next).toMatchObject({ command, needs: "repair", says: expect.stringMatching(says) });
  await site.exits(0, command.replace("muster ", ""));
});

test.each<[Product, string]>([
  ["singlestore", "l1:degraded"],
  ["atscale", "e1:exited-service"],
  ["atscale", "e2:exited-service"],
])("%s, %s: neither a start nor a restart is advised for a node that runs", async (product, events) => {
  const site = await breakSite(product, events);
  const { command, next } = await site.readAdvice();
  expect([command, next.needs]).toEqual([expect.stringMatching(/^muster (nodes|doctor) db$/), "repair"]);
  expect(next.says).not.toMatch(/muster (re)?start/);
});

test("autostart's alarm about a silent host names no plan that is refused", async () => {
  const site = await buildSite({ autostart: true });
  site.stage.hosts.get("a")?.switchOff();
  await site.cutPower(["b", "c"]);
  const { attention } = JSON.parse(await site.exits(0, "status db -o json"));
  expect(attention.map(({ reason }: { reason: string }) => reason)).toContain("autostart-blocked");
  for (const { command } of attention) await site.exits(0, command.replace("muster ", ""));
});

test("after a crash of all nodes, no start is advised that leaves out the last leader's drained host", async () => {
  const site = await buildSite({ product: "atscale" });
  const { world } = site.stage;
  await site.carryOut("restart db");
  const leader = site.office().readClusterRecord("db").bindings.leader?.node ?? "";
  const nodes = ["q1", "q2", "e2", "e1", "c1"];
  for (const node of nodes) world.killed?.(node);
  for (const node of nodes) world.revived?.(node, { isHeld: () => true, isOrdered: false });
  await site.pass(NOTICED_MS);
  await site.carryOut(`host drain ${leader}`);
  await site.pass(NOTICED_MS);
  const status = await site.exits(0, "status db");
  expect(status).not.toContain(`--without ${leader}`);
  expect(status).toContain(`muster host return ${leader}`);
  await site.exits(3, `plan start db --without ${leader}`);
});
