/** A blackout while one node is meant to stay down. */
import { expect, test } from "vitest";
import { OC_PROD } from "../../../../scenarios/ocient-clusters.ts";
import { ocientScene } from "../../../../simulation/cases/scenes.ts";
import { openSite } from "../ups/site.ts";
import { MINUTE_MS, openAtscale } from "./atscale-site.ts";

test("the cluster returns once the host of a stopped node is back, and shows an older copy", async () => {
  const { fleet, hosts, begun, harms, cut, awaitReturn } = await openAtscale();
  hosts.killed("e1");
  hosts.revived("e1");
  await fleet.pass(MINUTE_MS);
  cut("c1", "e2", "q1");
  fleet.host("e1").switchOff();
  await fleet.pass(MINUTE_MS);
  expect(begun()).toEqual([]);
  fleet.host("e1").switchOn(5_000);
  await awaitReturn();
  expect([begun(), harms()]).toEqual([["start c1", "start e2", "start q1"], []]);
});

test.each([
  [["f-1"], true],
  [["f-1", "f-2"], false],
])("whether Ocient, with a parity width of 1, starts a node while %j stay down", async (stopped, starts) => {
  const { fleet, hosts, begun } = ocientScene({ text: `${OC_PROD}autostart: true\n`, looksOnBeat: true });
  for (const { units: batches } of Object.values(hosts.world.hosts)) batches.rolehostd.enabled = false;
  for (const node of stopped) {
    hosts.killed(node);
    hosts.revived(node);
  }
  await fleet.plan("start");
  await fleet.pass(5_000);
  fleet.host("f-3").losePower(5_000);
  await fleet.pass(MINUTE_MS);
  expect(begun()).toEqual(starts ? ["f-3 start rolehostd"] : []);
});

test.each([
  ["a drained node", ["c"], [], true],
  ["a stopped node", [], ["db-c"], true],
  ["most nodes stopped", [], ["db-b", "db-c"], false],
])("whether a cluster returns if the one that it needs has %s", async (_, hosts, stopped, returns) => {
  const { stage, world, order } = await openSite({ armed: false, more: "autostart: true\n" });
  if (hosts.length > 0) await order([], { hosts }, "drain");
  for (const node of stopped) void world.run(node, "stop");
  await stage.pass(MINUTE_MS);
  for (const host of stage.hosts.values()) host.losePower(20_000);
  await stage.pass(2 * MINUTE_MS);
  expect([world.isUp("app-d"), world.isUp("db-c")]).toEqual([returns, false]);
});
