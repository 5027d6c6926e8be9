/** A drained host, and a power cut or a second cluster. */

import { expect, test } from "vitest";
import { adviseOn } from "../../../controller/api/messages/next-steps.ts";
import { openHistorySite } from "../../simulation/histories/history-site.ts";
import { openSharedSite } from "../unfinished/site.ts";

test("autostart starts no master without a leaf whose drain was lost before its first command", async () => {
  const site = await openHistorySite({ product: "singlestore", autostart: true });
  await site.begin("host drain l1");
  await site.until(() => site.office().openRuns("db").length > 0);
  await site.restore();
  expect(site.commands()).toEqual([]);
  await site.cutPower();
  expect(site.listRunning()).not.toContain("m1");
});

test("no aggregator returns while the host of the master is silent", async () => {
  const site = await openHistorySite({ product: "singlestore" });
  await site.carryOut("host drain c1");
  site.stage.hosts.get("m1")?.switchOff();
  await site.pass(120_000);
  expect(await site.exits(3, "host return c1 --yes")).toContain("no node can come online without m1");
});

test("the start of AtScale's node is advised before the return of its host", async () => {
  const site = await openHistorySite({ product: "atscale" });
  await site.carryOut("stop db");
  await site.carryOut("host drain q1");
  await site.carryOut("start db --without q1");
  expect(adviseOn(site.office(), "db", site.fleet.controller.process.clock.wall())[0]?.command).toBe(
    "muster start db --override host-drained:q1",
  );
});

test("a patch begins with the host of a stopped node, although a neighbour leads there", async () => {
  const site = await openSharedSite();
  const leader = /leader db-(\w)/.exec((await site.muster("status db")).out)?.[1];
  await site.wait(site.world.run(`keys-${leader}`, "stop"));
  await site.pass(30_000);
  expect(await site.exits(0, "plan patch db keys --reboot never")).toMatch(new RegExp(`^1 +${leader} `, "m"));
});
