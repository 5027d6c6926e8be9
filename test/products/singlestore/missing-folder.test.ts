/** The vendor's page on leaf failures lists a node without its data folder as stopped, and with an empty MemSQL ID. */
import { expect, test } from "vitest";
import { openSite } from "../../scenarios/unfinished/site.ts";
import type { SingleStoreHosts } from "../../simulation/products/singlestore.ts";

test("such a leaf is seen stopped, its start is refused for the disk, and the others start and stop without it", async () => {
  const site = await openSite({ product: "singlestore" });
  await site.carryOut("host drain l1");
  const leaf = (site.stage.world as SingleStoreHosts).world.setup.nodes.l1 as { id: string };
  const { id } = leaf;
  leaf.id = "";
  await site.pass(40_000);
  const { nodes } = JSON.parse(await site.exits(0, "nodes db -o json"));
  expect(nodes.find(({ node }: { node: string }) => node === "l1")).toMatchObject({ state: "stopped" });
  expect(await site.exits(3, "host return l1 --yes -o wide")).toMatch(/id-missing .*data\s+folder\s+is\s+missing/s);
  for (const verb of ["stop", "start"])
    await site.carryOut(
      `${verb} db --without l1 --override not-online --override redundancy-needed --override balance-needed`,
    );
  expect(site.listRunning()).toEqual(["m1", "c1", "l2", "l3", "l4"]);
  leaf.id = id;
  await site.carryOut("host return l1");
  await site.exits(0, "status --check");
});
