/** AtScale with autostart after a part of its hosts has lost power. */
import { expect, test } from "vitest";
import { MINUTE_MS, openAtscale } from "./atscale-site.ts";

const IN_ORDER = ["start c1", "start e1", "start e2", "start q1"];
const LEADERLESS = { leader: "e1", set: { leaderless: true } };

test.each([
  ["the replica", ["c1", "e1"], ["stop q1", "stop e2"]],
  ["a leader that has stepped down", ["c1", "e2"], ["stop q1", "stop e1"]],
  ["only a query engine", ["e1", "e2"], ["stop q1", "stop c1"]],
])("if %s runs on, the cluster is stopped and then started in order", async (_, lost, stops) => {
  const { cut, awaitReturn, begun, harms, hosts } = await openAtscale();
  cut(...lost);
  await awaitReturn();
  expect([begun(), harms(), hosts.world.store.leader]).toEqual([[...stops, ...IN_ORDER], [], "e1"]);
});

test("no maintenance window holds back that stop", async () => {
  const { cut, awaitReturn, begun } = await openAtscale('windows: { zone: UTC, open: ["daily 03:00 for 1h"] }\n');
  cut("c1", "e1");
  await awaitReturn();
  expect(begun()).toEqual(["stop q1", "stop e2", ...IN_ORDER]);
});

test("a leader that had stepped down before it lost power starts first", async () => {
  const { cut, awaitReturn, begun, harms, hosts, fleet } = await openAtscale();
  cut("c1", "e2", "q1");
  await fleet.pass(10_000);
  expect(hosts.world.store.leader).toBeNull();
  cut("e1");
  await awaitReturn();
  expect([begun(), harms()]).toEqual([IN_ORDER, []]);
});

test("a replica that Patroni does not promote is joined by the leader, and nothing is stopped", async () => {
  const { cut, begun, harms, hosts, fleet } = await openAtscale();
  hosts.fault("e2:replica-lag=8");
  cut("e1");
  await fleet.pass(3 * MINUTE_MS);
  expect([begun(), harms(), hosts.world.store.leader]).toEqual([["start e1"], [], "e1"]);
});

test("nothing is stopped while the copies do not settle the order", async () => {
  const { cut, begun, hosts, fleet, describe } = await openAtscale();
  hosts.fault("e1:controldata-unreadable");
  cut("c1", "e1");
  await fleet.pass(3 * MINUTE_MS);
  expect([begun(), describe()?.state]).toEqual([[], "blocked"]);
});

test("a leader that takes writes is not stopped, although no listing shows it", async () => {
  const { cut, begun, hosts, fleet, describe } = await openAtscale();
  hosts.fault("*:garbage-output");
  cut("c1");
  await fleet.pass(3 * MINUTE_MS);
  expect([begun(), describe()?.state]).toEqual([[], "blocked"]);
  expect((await fleet.plan("stop", LEADERLESS)).refused).toContainEqual(
    expect.objectContaining({ rule: "still-leads", override: null }),
  );
});

test("if a leader is elected during the stop, it stays, and what was stopped returns", async () => {
  const { cut, awaitReturn, begun, hosts, fleet } = await openAtscale();
  hosts.fault("e1:store-down");
  cut("c1");
  await fleet.until(() => begun().length > 0, "the stop begins", 5 * MINUTE_MS);
  hosts.fault("e1:store-down", false);
  await awaitReturn();
  expect(begun()).toEqual(["stop q1", "start c1", "start q1"]);
});

test("a person who aborts the stop takes the cluster over", async () => {
  const { cut, begun, fleet } = await openAtscale();
  cut("c1", "e1");
  await fleet.until(() => begun().length > 0, "the stop begins", 5 * MINUTE_MS);
  await fleet.ask({ do: "abort", who: "ann", reason: "" });
  await fleet.pass(3 * MINUTE_MS);
  expect(begun()).toEqual(["stop q1"]);
});
