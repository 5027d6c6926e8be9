/** An Ocient of which some nodes run, but too few administrators. */

import { expect, test } from "vitest";
import { completeAdvice, readAdvice } from "../../simulation/advised-person.ts";
import { SimUpsd } from "../../simulation/controllers/upsd.ts";
import { type HistorySite, openHistorySite } from "../../simulation/histories/history-site.ts";
import type { Stage } from "../../simulation/stage.ts";

async function followStatus(site: HistorySite) {
  for (let round = 0; round < 8; round += 1) {
    const screen = await site.exits(0, "status");
    const advice = readAdvice(screen) ?? /muster (host return .+)/.exec(screen)?.[1];
    if (!advice) return;
    await site.exits(130, completeAdvice(advice));
    await site.settle();
    await site.pass(30_000);
    expect(site.office().runs("db")[0]?.status, advice).toMatchObject({ how: "done" });
  }
}

test.for(["a1", "a1 s1", "a1 a2", "a1 a2 a3"])(
  "an administrator does not return alone, and the advice leads on with %s drained",
  async (drained) => {
    const site = await openHistorySite({ product: "ocient" });
    await site.cutPower(["a1", "a2", "a3", "s1"], 90_000);
    for (const host of drained.split(" ")) await site.carryOut(`host drain ${host}`);
    expect(await site.exits(3, "host return a1 --yes --detach")).toMatch(/a1 needs a majority .* without a2, a3/);
    await followStatus(site);
    expect([site.listRunning().length, await site.drained()]).toEqual([8, []]);
  },
);

test("an administrator returns if it completes the majority", async () => {
  const site = await openHistorySite({ product: "ocient" });
  await site.carryOut("host drain a1");
  await site.cutPower(["a2"], 90_000);
  await site.carryOut("host return a1");
  expect(site.listRunning()).toContain("a1");
});

test("a late stop of the UPS gets time to plan after it has aborted the run in its way", async () => {
  let upsd: SimUpsd | undefined;
  const prepare = (stage: Stage) => {
    upsd = new SimUpsd(stage.controllers, { onlineFor: "5s", onBatteryFor: "20s" });
  };
  const site = await openHistorySite({ product: "ocient", prepare });
  await site.exits(0, "ups arm --reason test");
  await site.begin("stop db");
  await site.until(() => site.commands().includes("l1 kill-rolehostd"));
  Object.assign(upsd ?? {}, { status: "FSD OB LB", runtimeSeconds: 3 });
  await site.pass(22_000);
  for (const host of ["a2", "a3"]) site.stage.hosts.get(host)?.switchOff();
  await site.exits(0, "abort db.1");
  await site.pass(180_000);
  expect(site.listRunning()).toEqual([]);
  expect(site.office().jobs.find("order.1")?.steps[0]?.state).toBe("done");
});
