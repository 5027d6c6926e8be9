/** `muster ok-to-stop` says no wherever the state of the cluster refuses the drain. */

import { expect, test } from "vitest";
import type { AnyHosts } from "../../simulation/products/any-product.ts";
import { openSite } from "../unfinished/site.ts";

type Site = Awaited<ReturnType<typeof openSite>>;

async function expectBothRefuse(site: Site, host: string, rule: string): Promise<void> {
  expect(await site.exits(3, `host drain ${host} --dry-run`)).toContain(rule);
  const { reasons } = JSON.parse(await site.exits(3, `ok-to-stop ${host} -o json`));
  expect(reasons.map((reason: { rule: string }) => reason.rule)).toContain(rule);
}

test("beside two leaders", async () => {
  const site = await openSite();
  await site.exits(0, "ok-to-stop b");
  (site.stage.world as AnyHosts).splitOff("c");
  await expectBothRefuse(site, "b", "two-leaders");
});

test("after a node has failed its trial", async () => {
  const site = await openSite();
  site.setFault("c:crashes-later");
  await site.carryOut("roll db --nodes c --soak 2m");
  await site.exits(0, "abort db");
  site.setFault("c:crashes-later", false);
  await site.pass(60_000);
  await expectBothRefuse(site, "b", "trial-failed");
});

test("for a node that runs on a half done task", async () => {
  const site = await openSite();
  site.failTask(1);
  await site.carryOut("roll db --nodes c --while-down change");
  await site.exits(0, "abort db");
  await site.byHand("c", "start");
  await site.pass(60_000);
  await expectBothRefuse(site, "c", "task-unfinished");
});

test("a host whose agent is silent may still go down", async () => {
  const site = await openSite();
  site.stage.hosts.get("c")?.switchOff();
  await site.pass(180_000);
  await site.exits(3, "host drain c --dry-run");
  await site.exits(0, "ok-to-stop c");
});
