/** AtScale stops one node at a time, also across two jobs. */

import { expect, test } from "vitest";
import { openHistorySite } from "../../simulation/histories/history-site.ts";
import type { AtscaleHosts } from "../../simulation/products/atscale.ts";

test("a stop with a deadline waits a moment for a node whose stop an aborted job has begun", async () => {
  const site = await openHistorySite({ product: "atscale" });
  (site.stage.world as AtscaleHosts).fault("e1:postgres-stays");
  let hasEnded = false;
  site.stage.witness.onEvent.add((_log, _n, { type }) => {
    hasEnded ||= type === "run-ended";
  });
  await site.begin("restart db --without q1");
  await site.until(() => site.commands().includes("e1 stop"));
  await site.exits(0, "abort db");
  await site.stage.clock.until(() => hasEnded, 60_000);
  await site.begin("stop db --within 180s");
  await site.pass(1_500);
  expect(site.commands()).not.toContain("q1 stop");
  await site.pass(5_000);
  expect(site.commands()).toContain("q1 stop");
});
