/** Which work came later does not depend on the controller's clock. */

import { expect, test } from "vitest";
import { openSharedSite } from "../unfinished/site.ts";

test("a resumed roll of two clusters restarts no node twice", async () => {
  const site = await openSharedSite();
  site.failTask(2);
  await site.carryOut("roll keys db --while-down change");
  await site.exits(0, "abort order.1");
  await site.pass(15_000);
  site.fleet.controller.wallOffsetMs -= 1_200_000;
  await site.carryOut("resume order.1");
  await site.carryOut("resume order.1");
  const stopped = site.ran.filter((line) => line.startsWith("stop "));
  expect([stopped.length, new Set(stopped).size]).toEqual([6, 6]);
  expect((await site.muster("resume order.1 --dry-run")).out).not.toContain("ROLL");
});
