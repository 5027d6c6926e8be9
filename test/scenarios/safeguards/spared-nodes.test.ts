/** A restart that leaves a node running relies on that node when it starts the others. */

import { expect, test } from "vitest";
import { openHistorySite } from "../../simulation/histories/history-site.ts";
import { AnyHosts } from "../../simulation/products/any-product.ts";
import { openSite } from "../unfinished/site.ts";

async function restartReplicas(loseLeader: boolean) {
  const site = await openSite();
  const { world, hosts, witness, scene } = site.stage;
  const leader = Object.keys(scene.hosts).find((node) => world instanceof AnyHosts && world.leads(node)) ?? "";
  const listStarts = () => site.commands().filter((command) => command.endsWith(" start"));
  witness.onEvent.add((_log, _n, event) => {
    const stops = site.commands().filter((command) => command.endsWith(" stop"));
    if (loseLeader && event.type === "command-ended" && stops.length === 2) hosts.get(leader)?.switchOff();
  });
  await site.begin(`restart db --without ${leader}`);
  await site.pass(180_000);
  return { leader, starts: listStarts(), why: (await site.muster("why db")).out };
}

test("the replicas start while the leader runs", async () => {
  expect((await restartReplicas(false)).starts).toHaveLength(2);
});

test("no replica starts once the leader is lost", async () => {
  const { leader, starts, why } = await restartReplicas(true);
  expect(starts).toEqual([]);
  expect(why).toContain(`no longer seen running: ${leader}`);
});

test.each([
  ["c1", "the engines need it", false],
  ["q1", "it starts last", true],
])("AtScale loses %s, which the restart has left running: %s", async (node, _why, startsEngines) => {
  const site = await openHistorySite({ product: "atscale" });
  await site.begin(`restart db --without ${node}`);
  await site.until(() => site.commands().includes("e2 stop"));
  site.stage.hosts.get(node)?.losePower(1_000);
  await site.pass(600_000);
  expect(site.commands().includes("e1 start")).toBe(startsEngines);
  expect((await site.muster("why db")).out.includes(`no longer seen running: ${node}`)).toBe(!startsEngines);
});
