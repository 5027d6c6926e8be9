/** A stop is interrupted before it records the copies, and by its end no data volume is mounted. */

import { expect, test } from "vitest";
import { openHistorySite } from "../../simulation/histories/history-site.ts";

const ENGINES = ["e1", "e2"];

async function interruptStop(verb: string, interruption: string) {
  const site = await openHistorySite({ product: "atscale" });
  await site.begin(`${verb} db`);
  await site.until(() => ENGINES.every((node) => site.commands().includes(`${node} stop`)));
  const { leader } = site.stage;
  await (interruption === "takeover" ? leader?.stop() : site.exits(0, `${interruption} db`));
  await site.pass(20_000);
  for (const node of ENGINES) site.simulation.hosts.fault(`${node}:volume-unmounted`);
  if (interruption === "takeover") await leader?.start();
  else await site.muster("resume db --yes --detach");
  await site.pass(60_000);
  await site.settle();
  return site;
}

test.for(["takeover", "pause", "abort"])("after a stop with a %s, the start is refused", async (interruption) => {
  const site = await interruptStop("stop", interruption);
  expect(site.listRunning()).toEqual([]);
  const { exit } = await site.muster("start db --yes");
  expect([exit, site.listRunning()]).toEqual([3, []]);
  expect(await site.exits(3, "plan start db --leader e1")).toContain("leader-unread");
});

test.for(["takeover", "pause"])("a restart with a %s starts no engine", async (interruption) => {
  const site = await interruptStop("restart", interruption);
  expect(site.listRunning().filter((node) => ENGINES.includes(node))).toEqual([]);
  expect((await site.muster("why db")).out).toContain("its copy cannot be read");
});

test("a site that can read only the copies of running nodes still starts", async () => {
  const site = await openHistorySite({ product: "atscale" });
  site.stage.witness.onEvent.add((_log, _n, event) => {
    if (event.type === "command-ended")
      for (const node of ENGINES.filter((one) => event.id.includes(`/${one}/`)))
        site.simulation.hosts.fault(`${node}:volume-unmounted`);
  });
  await site.carryOut("stop db");
  expect(await site.exits(0, "plan start db")).toContain("No copy could be read");
});
