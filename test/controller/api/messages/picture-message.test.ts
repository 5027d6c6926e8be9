import { expect, test } from "vitest";
import { buildPicture } from "../../../../controller/api/messages/picture-message.ts";
import { findQuotedError } from "../../../../controller/cluster/run/model/quoted-error.ts";
import { loadCluster } from "../../../../shared/cluster/load-cluster.ts";
import { BUNDLED_PRODUCTS } from "../../../../shared/config/parts.ts";
import { loadProducts } from "../../../../shared/products/load-products.ts";
import { describeSpare } from "../../../../shared/wire/spare-nodes.ts";
import { StopSite } from "../../../console/support/stop-site.ts";
import { leader, listing, replica, stoppedWorld, upWorld } from "../../../support/atscale-sight.ts";
import { FakeOffice, fleetOf, planned, record, runOf, WALL } from "../fake-orchestrator.ts";

const { definitions } = loadProducts([BUNDLED_PRODUCTS]);

function drawUnseen(example: string): ReturnType<typeof buildPicture> {
  const office = new FakeOffice();
  const loaded = loadCluster(`docs/examples/${example}.yaml`, definitions);
  office.known = [{ ...loaded, text: "", version: 1, warning: "", behind: [] }];
  return buildPicture(office, loaded.cluster.name, WALL);
}

test("counts Ocient's majority and its parity, and no unseen node as healthy", () => {
  expect(drawUnseen("oc-prod").quorums).toEqual([
    { roles: ["Administrator"], option: "", members: 3, healthy: 0, unknown: 3, needed: 2 },
    { roles: ["Foundation"], option: "parityWidth", members: 4, healthy: 0, unknown: 4, needed: 3 },
  ]);
});

test("does not take SingleStore's floor of one leaf for a quorum", () => {
  expect(drawUnseen("wh-prod").quorums).toMatchObject([
    { title: "Leaves", members: 4, healthy: 0, unknown: 4 },
    { title: "Aggregators", healthy: 0 },
  ]);
});

test("does not count on a node whose stop command has begun, although it is still seen up", () => {
  const site = new StopSite();
  expect(buildPicture(site, "bi-prod", WALL).quorums).toMatchObject([{ healthy: 3, needed: 2 }]);
  site.beginStop("bi-03");
  expect(buildPicture(site, "bi-prod", WALL).quorums).toMatchObject([{ healthy: 2, needed: 2 }]);
});

test.each([
  [5, 0, "Can lose 2 more", "good"],
  [4, 1, "Can lose 1 more", "warn"],
  [3, 2, "Cannot lose another", "warn"],
  [2, 1, "Unknown", "unknown"],
  [1, 1, "Too few are healthy", "bad"],
])("says of %i healthy and %i unknown nodes, where 3 are needed: %s", (healthy, unknown, text, tone) => {
  expect(describeSpare({ healthy, unknown, needed: 3 })).toMatchObject({ text, tone });
});

test.each([
  ["bi-03", "seen", upWorld(listing(leader("bi-03"), replica("bi-02")))],
  ["bi-02", "planned", stoppedWorld()],
])("in a stop planned with the leader bi-02, shows %s as %s", (node, standing, world) => {
  const office = new FakeOffice();
  office.records = [record(runOf(planned("stop"), []))];
  office.observations = fleetOf(world);
  const { bindings, tiers } = buildPicture(office, "bi-prod", WALL);
  expect(bindings).toMatchObject([{ node, standing }]);
  expect(tiers?.[2]).toMatchObject({ name: "Leader", nodes: [node] });
});

test("takes from a log only the lines that the pause quotes", () => {
  const excerpts = [{ source: "db.log", lines: ["ERROR: retrying", "FATAL: no space.", "  Free some.", "bye"] }];
  const find = (reason: string) =>
    findQuotedError(
      runOf(planned("stop"), [{ type: "paused", rule: "hopeless", reason, node: "bi-04", seen: null, excerpts }]),
    );
  expect(find("bi-04 needs help. Its log says: FATAL: no space. Free some. Then resume")).toMatchObject({
    source: "log",
    text: "FATAL: no space. Free some.",
  });
  expect(find("bi-04 needs help")).toBeNull();
});
