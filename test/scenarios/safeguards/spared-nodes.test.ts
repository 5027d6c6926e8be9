/** A restart that leaves the leader running starts the others as its replicas, and compares none of their copies. */

import { expect, test } from "vitest";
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
  expect(why).toContain(`${leader}, which is left out and was to lead, is not seen running`);
});
