/** A SingleStore leaf that is gone keeps nothing down. */
import { expect, test } from "vitest";
import { openHistorySite } from "../../simulation/histories/history-site.ts";

async function openWithDeadLeaf(autostart = false) {
  const site = await openHistorySite({ product: "singlestore", autostart });
  site.stage.hosts.get("l2")?.switchOff();
  await site.pass(300_000);
  return site;
}

test.for([{ hosts: ["m1"] }, { hosts: ["m1", "c1", "l1"] }])(
  "autostart brings back $hosts beside a leaf that failed over long ago",
  async ({ hosts }) => {
    const site = await openWithDeadLeaf(true);
    const harms = [...site.stage.world.harms];
    await site.cutPower(hosts, 400_000);
    expect([site.listRunning(), site.stage.world.harms]).toEqual([["m1", "c1", "l1"], harms]);
  },
);

test("a leaf whose agent alone is silent still holds back the master", async () => {
  const site = await openHistorySite({ product: "singlestore", autostart: true });
  site.stage.network.cut("l2", site.stage.nats.host);
  await site.pass(300_000);
  site.stage.hosts.get("l2")?.switchOff();
  await site.cutPower(["m1", "c1", "l1"], 400_000);
  expect(site.listRunning()).not.toContain("m1");
});

test("a leaf that died during a stop and was retired is not waited for", async () => {
  const site = await openHistorySite({ product: "singlestore" });
  await site.carryOut("stop db");
  site.stage.hosts.get("l2")?.switchOff();
  await site.apply(`${site.stage.scene.text.replace(/^ +l2: .*\n/m, "")}retired: [l2]\n`);
  await site.pass(60_000);
  await site.begin("start db");
  await site.pass(60_000);
  expect(site.office().runs("db")[0]?.status).toMatchObject({ is: "ended", how: "done" });
  expect(site.listRunning()).toEqual(["m1", "c1", "l1"]);
});

test("a leaf that never existed can be applied and removed while the cluster is stopped", async () => {
  const site = await openHistorySite({ product: "singlestore" });
  const { text } = site.stage.scene;
  await site.carryOut("stop db");
  await site.apply(`${text}  l9: { roles: [leaf] }\n`);
  await site.pass(60_000);
  await site.apply(text);
  await site.carryOut("start db");
  expect(site.stage.world.harms).toEqual([]);
});
