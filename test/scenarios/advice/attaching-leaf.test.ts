/** A master that has just started lists a leaf as online, as before its stop, and then as attaching. */

import { expect, test } from "vitest";
import { setLeaf } from "../../../controller/rehearsal/simulator/products/singlestore/world/cluster.ts";
import { openHistorySite } from "../../simulation/histories/history-site.ts";
import type { SingleStoreHosts } from "../../simulation/products/singlestore.ts";

/** Both leaves are owed their attach. l1 needs no command, and is then listed in this state. */
async function startWithLeaf(state: "attaching" | "offline") {
  const site = await openHistorySite({ product: "singlestore" });
  const hosts = site.stage.world as SingleStoreHosts;
  for (const [line, last] of [
    ["roll db --nodes l1", "attach-leaf"],
    ["roll db --nodes l2 --override partitions-balanced", "stop-node"],
  ] as const) {
    const before = site.commands().length;
    await site.begin(line);
    await site.until(() => site.commands().some((one, index) => index >= before && one.endsWith(last)));
    await site.exits(0, "abort db");
    await site.pass(30_000);
  }
  let attachPhase = -1;
  site.stage.witness.onEvent.add((_log, _n, event) => {
    if (event.type === "run-created") attachPhase = event.plan.phases.findIndex(({ name }) => name === "Attach");
    // This delays the command for l2 until the listing has changed.
    if (event.type === "phase-ended" && event.phase === attachPhase - 2) setLeaf(hosts.world, "l2", "attaching");
    if (event.type !== "step-already" || event.phase !== attachPhase) return;
    setLeaf(hosts.world, "l1", state);
    setLeaf(hosts.world, "l2", "detached");
  });
  const before = site.commands().length;
  await site.begin("start db");
  await site.until(() => hosts.world.metadata.leaves.l1?.state === state);
  await site.pass(120_000);
  return { site, hosts, listNew: () => site.commands().slice(before) };
}

test("the next leaf waits until that one is online, and the start does not pause", async () => {
  const { site, hosts, listNew } = await startWithLeaf("attaching");
  const why = (await site.muster("why db")).out;
  expect(why).not.toContain("PAUSED");
  expect(why).toContain("l1 (the master lists it as attaching)");
  expect(listNew()).toEqual(["l2 start-node"]);
  setLeaf(hosts.world, "l1", "online");
  await site.settle();
  expect(listNew()).toContain("m1 attach-leaf");
  await site.exits(0, "status --check");
});

test("a leaf that is not on its way pauses the start", async () => {
  const { site, listNew } = await startWithLeaf("offline");
  expect((await site.muster("why db")).out).toContain("l1 was attached, and is no longer");
  expect(listNew()).toEqual(["l2 start-node"]);
});
