/** A host reboots at the very moment at which a run ends. */
import { expect, test } from "vitest";
import { openSite } from "../ups/site.ts";

test.each([
  { verb: "patch", last: "return", startsAtBoot: false, ran: ["start db-c"] },
  { verb: "patch", last: "return", startsAtBoot: true, ran: ["start db-c"] },
  { verb: "drain", last: "drain", startsAtBoot: false, ran: [] },
])("after a $verb (enabled unit: $startsAtBoot), autostart runs $ran", async ({ verb, last, startsAtBoot, ran }) => {
  const site = await openSite({ armed: false, more: "autostart: true\n" });
  const { stage, world } = site;
  await stage.pass(35_000);
  if (startsAtBoot) world.startsAtBoot.add("c");
  let current = "";
  stage.witness.onEvent.add((_log, _n, event) => {
    if (event.type === "run-created") current = event.plan.verb;
    if (event.type !== "run-ended" || current !== last) return;
    world.startsAtBoot.clear();
    stage.hosts.get("c")?.losePower(5_000);
    // The next controller has never seen the node up.
    stage.leader?.kill();
    site.ran.length = 0;
  });
  await site.order([], { hosts: ["c"] }, verb);
  await stage.pass(120_000);
  expect(site.ran).toEqual(ran);
});
