/** AtScale fails over from e1 to e2, and is then left without a leader. Muster remembers e1. */

import { expect, test } from "vitest";
import { readAdvice } from "../../simulation/advised-person.ts";
import { openHistorySite } from "../../simulation/histories/history-site.ts";
import type { AtscaleHosts } from "../../simulation/products/atscale.ts";

async function loseAfterFailover(lost: string) {
  const site = await openHistorySite({ product: "atscale" });
  const { world } = site.stage;
  const hosts = site.simulation.hosts as AtscaleHosts;
  await site.carryOut("restart db");
  await site.pass(120_000);
  world.killed?.("e1");
  await site.until(() => hosts.world.store.leader === "e2");
  await site.pass(200);
  world.killed?.(lost);
  await site.pass(5_000);
  for (const node of ["e1", lost]) world.revived?.(node);
  await site.pass(120_000);
  expect(site.office().readClusterRecord("db").bindings.leader?.node).toBe("e1");
  return site;
}

test.for(["status", "plan start db"])(
  "with both engines down, %s advises a restart from the newest copy",
  async (line) => {
    const site = await loseAfterFailover("e2");
    const advice = readAdvice((await site.muster(line)).out);
    expect(advice).toBe("restart db --set leaderless=true");
    const before = site.commands().length;
    await site.carryOut(advice ?? "");
    expect(site.commands().slice(before)).toEqual([
      "q1 stop",
      "c1 stop",
      "c1 start",
      "e2 start",
      "e1 start",
      "q1 start",
    ]);
    await site.exits(0, "status --check");
  },
);

test("while the new leader runs on without its store, the advised restart does not start the older copy first", async () => {
  const site = await loseAfterFailover("c1");
  const before = site.commands().length;
  await site.begin(readAdvice((await site.muster("status")).out) ?? "");
  await site.settle();
  const choice = readAdvice((await site.muster("why db")).out);
  expect(choice).toBe("resume db.2 --override roles-changed");
  await site.exits(0, `${choice} --yes --detach`);
  await site.settle();
  expect(site.commands().slice(before)).toEqual(["q1 stop", "e2 stop", "c1 start", "e2 start", "e1 start", "q1 start"]);
});
