/** SingleStore: a start that leaves out the leaf which has the only current copy of a partition. */

import { expect, test } from "vitest";
import { readAdvice } from "../../simulation/advised-person.ts";
import { type HistorySite, openHistorySite } from "../../simulation/histories/history-site.ts";

/** The partitions of l2 fail over to l1, which then crashes. */
async function loseBothLeaves(site: HistorySite) {
  site.simulation.host("l2").losePower();
  await site.pass(2_000);
  site.stage.world.killed?.("l1");
  site.stage.world.revived?.("l1");
}

async function followAdvice(site: HistorySite) {
  const pause = await site.muster("why db");
  expect(pause.out).toContain("cannot serve sales, hr (offline)");
  expect(readAdvice(pause.out)).toMatch(/^abort db/);
  await site.exits(0, readAdvice(pause.out) ?? "");
  await site.pass(30_000);
  await site.carryOut(readAdvice((await site.muster("status")).out) ?? "");
  await site.pass(30_000);
  await site.exits(0, "status --check");
  expect(site.listRunning()).toEqual(site.nodes);
}

test("autostart calls a person within minutes if only a crashed leaf can bring the databases back", async () => {
  const site = await openHistorySite({ product: "singlestore", autostart: true });
  await loseBothLeaves(site);
  await site.pass(300_000);
  expect(site.listRunning()).toEqual(["m1", "c1", "l2"]);
  expect(await site.exits(1, "status --check")).toContain("Needs a person");
  await followAdvice(site);
});

test("a person's start without that leaf pauses once the other leaves are attached", async () => {
  const site = await openHistorySite({ product: "singlestore" });
  await loseBothLeaves(site);
  await site.pass(90_000);
  await site.begin("start db --without l1");
  await site.pass(120_000);
  expect(site.office().runs("db")[0]?.status).toMatchObject({ is: "paused", rule: "blocked", node: "m1" });
  await followAdvice(site);
});

test("a start without a leaf that has a replica finishes", async () => {
  const site = await openHistorySite({ product: "singlestore" });
  await site.carryOut("stop db");
  await site.carryOut("start db --without l1");
  expect(site.office().runs("db")[0]).toMatchObject({ pauses: 0, status: { is: "ended", how: "done" } });
});
