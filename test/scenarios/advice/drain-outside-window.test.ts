/** A drain of a stopped cluster needs no window. The cluster may run by the time that drain is repeated. */

import { expect, test } from "vitest";
import { openHistorySite } from "../../simulation/histories/history-site.ts";

test("after autostart has interrupted it, its resume stops no node outside the windows", async () => {
  const site = await openHistorySite({ product: "ocient", autostart: true });
  const readLife = () => site.office().jobs.find("order.1")?.status;
  await site.apply(`${site.stage.scene.text}windows: { zone: UTC, open: ["daily 03:00 for 1h"] }\n`);
  // Autostart waits for the last host, which is back while the drain verifies its node.
  for (const [name, host] of site.stage.hosts) host.losePower(name === "f2" ? 60_000 : 5_000);
  await site.pass(55_000);
  await site.begin("host drain f1");
  await site.pass(240_000);
  expect([readLife(), site.listRunning().length]).toMatchObject([{ rule: "host-rebooted" }, 8]);
  await site.exits(0, "resume order.1 --detach");
  await site.settle();
  expect([readLife(), site.listRunning().length]).toMatchObject([{ is: "paused", rule: "window" }, 8]);
});
