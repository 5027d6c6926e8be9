/** The cluster file of AtScale lacks an engine whose copy may be the newest. */

import { expect, test } from "vitest";
import { openHistorySite } from "../../simulation/histories/history-site.ts";
import type { AtscaleHosts } from "../../simulation/products/atscale.ts";

async function openSite() {
  const nodes = { c1: ["coordinator"], e1: ["engine"], e2: ["engine"], e3: ["engine"] };
  const site = await openHistorySite({ product: "atscale", nodes });
  const whole = site.stage.scene.text;
  await site.pass(60_000);
  return { site, hosts: site.simulation.hosts as AtscaleHosts, whole, lacking: whole.replace(/^ +e3: .*\n/m, "") };
}

test("if the leader's volume is lost, an older copy does not start unasked in place of the undeclared one", async () => {
  const { site, hosts, lacking, whole } = await openSite();
  await site.carryOut("stop db");
  hosts.fault("e1:volume-empty");
  await site.apply(lacking);
  expect(await site.exits(3, "plan start db")).toMatch(/only\s+e1\s+or\s+e3\s+had/);
  expect(await site.exits(3, "plan start db --leader e2")).toContain("--override leader-left-out:e3");
  await site.exits(0, "plan start db --leader e2 --override leader-left-out:e3");
  await site.apply(`${lacking}retired: [e3]\n`);
  await site.exits(0, "plan start db --leader e2");
  await site.apply(whole);
  expect(await site.exits(3, "plan start db")).toMatch(/--leader\s+e3/);
});

test("the leader's own copy starts without an undeclared replica", async () => {
  const { site, lacking } = await openSite();
  await site.carryOut("stop db");
  await site.apply(lacking);
  await site.carryOut("start db");
  expect([site.listRunning(), site.stage.world.harms]).toEqual([["c1", "e1", "e2"], []]);
});

test("after a crash, no copy is chosen without the undeclared one, although the coordinator still lists its host", async () => {
  const { site, lacking, whole } = await openSite();
  await site.apply(lacking);
  await site.pass(60_000);
  await site.cutPower(["e1", "e2", "e3"]);
  await site.pass(60_000);
  expect(await site.exits(3, "start db --yes -o wide")).toMatch(
    /undeclared-node +e3 was a member until the cluster went down/,
  );
  await site.apply(whole);
  await site.carryOut("start db");
  await site.exits(0, "status --check");
});
