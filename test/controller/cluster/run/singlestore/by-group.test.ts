/** Rolls of SingleStore by availability group in virtual time, judged by the simulated cluster's own record. */

import { expect, test } from "vitest";
import { clean } from "../../../../simulation/cases/checks.ts";
import { singlestoreScene } from "../../../../simulation/cases/scenes.ts";
import { writeCluster } from "../../../../simulation/products/model.ts";

async function roll(leaves: number, byGroup: boolean, attachDelaySeconds: number) {
  const nodes = Object.fromEntries(Array.from({ length: leaves }, (_, i) => [`l${i + 1}`, ["leaf"]]));
  const text = writeCluster("wh", "singlestore", { m1: ["master-aggregator"], c1: ["child-aggregator"], ...nodes });
  const scene = singlestoreScene({ text, faults: ["*:slow-recovery=8"], attachDelaySeconds });
  const partitions = structuredClone(scene.hosts.world.metadata.partitions);
  const plan = await scene.fleet.start("roll", { byGroup });
  const { status, startedAtMs, lastAtMs } = await scene.fleet.settled();
  expect(status).toMatchObject({ how: "done" });
  expect(scene.hosts.world.metadata).toMatchObject({ failovers: 0, partitions });
  expect(scene.begun().filter((command) => command.endsWith("stop-node"))).toHaveLength(leaves + 2);
  clean(scene);
  return { plan, commands: scene.begun(), minutes: (lastAtMs - startedAtMs) / 60_000 };
}

test("each group is detached, restarted and attached together, and then rebalanced once", async () => {
  const { plan, commands } = await roll(4, true, 4);
  expect(plan.warnings.join()).toContain("the other group carries all load, with one copy");
  const ofGroup = ["detach", "stop-node", "start-node", "attach", "rebalance"].flatMap((verb) => [verb, verb]);
  expect(commands.slice(0, -4).map((command) => command.split(" ")[1])).toEqual([...ofGroup, ...ofGroup]);
});

test("64 leaves take under a tenth of the time", { tags: ["long"], timeout: 1_800_000 }, async () => {
  const { minutes } = await roll(64, true, 120);
  // Leaf by leaf, each further leaf adds the same time.
  const [two, four] = [await roll(2, false, 120), await roll(4, false, 120)];
  const byLeaf = two.minutes + 31 * (four.minutes - two.minutes);
  console.log(`by group ${minutes.toFixed(1)} min, by leaf ${byLeaf.toFixed(1)} min`);
  expect(minutes).toBeLessThan(byLeaf / 10);
});
