/** Work on the hosts of a stopped cluster ends without a pause, and starts nothing. */

import { expect, test } from "vitest";
import { openHistorySite } from "../../simulation/histories/history-site.ts";

const PRODUCTS = ["atscale", "ocient", "singlestore"] as const;

test.for(PRODUCTS)("a patch of a stopped %s is refused while a host is drained, and then finishes", async (product) => {
  const site = await openHistorySite({ product });
  const host = site.nodes.at(-1);
  await site.carryOut("stop db");
  await site.carryOut(`host drain ${host}`);
  expect(await site.exits(3, "patch db --reboot never --yes")).toContain("drained-by-other");
  await site.carryOut(`host return ${host}`);
  await site.carryOut("patch db --reboot never");
  expect(site.patched.toSorted()).toEqual(site.nodes.toSorted());
  expect([await site.drained(), site.listRunning()]).toEqual([[], []]);
});
