/** The vendor's order also holds for the nodes that a request leaves out. The simulators' harm logs judge each case. */

import { expect, test } from "vitest";
import { readAdvice } from "../simulation/advised-person.ts";
import { type HistorySite, openHistorySite } from "../simulation/histories/history-site.ts";
import { openSite } from "./unfinished/site.ts";

const readPlan = async (site: Pick<HistorySite, "muster">, line: string) =>
  JSON.parse((await site.muster(`plan ${line} -o json`)).out);

test.each(["stop", "restart"])("AtScale: a %s around a running replica needs the override of a skip", async (verb) => {
  const site = await openHistorySite({ product: "atscale" });
  const screen = await site.exits(3, `${verb} db --without e2 --yes`);
  expect(screen).toContain("--override failover:e2");
  expect(screen.replace(/\s+/g, " ")).toContain("e2 takes over on a new timeline");
  expect(site.commands()).toEqual([]);
});

test("AtScale: with that override the stop goes ahead, and without a running replica it needs none", async () => {
  const site = await openHistorySite({ product: "atscale" });
  await site.exits(0, "stop db --without e2 --override failover:e2 --yes");
  expect(site.listRunning()).toEqual(["e2"]);

  const other = await openHistorySite({ product: "atscale" });
  await other.cutPower(["e2"], 90_000);
  await other.exits(0, "stop db --without e2 --yes");
  expect(other.stage.world.harms).toEqual([]);
});

test("AtScale: a replica that is left out and starts during the stop holds it", async () => {
  const site = await openHistorySite({ product: "atscale" });
  await site.cutPower(["e2"], 90_000);
  await site.begin("stop db --without e2 --step");
  await site.settle();
  await site.byHand("e2", "start");
  await site.pass(120_000);
  for (let phase = 0; phase < 4; phase += 1) await site.muster("resume db --yes --detach").then(site.settle);
  expect(await site.exits(0, "why db")).toContain("--override failover:e2");
  expect(site.commands()).toEqual([]);
});

test("AtScale: a stop with a deadline goes on around a running replica, and records the risk", async () => {
  const site = await openHistorySite({ product: "atscale" });
  // The order fails, because e2 is not seen stopped.
  const screen = await site.exits(1, "stop db --without e2 --within 30m --yes -o wide");
  expect(screen.replace(/\s+/g, " ")).toContain("Risk: in a stop without e2");
  expect(site.listRunning()).toEqual(["e2"]);
});

test("Patroni: a stop around a running replica needs an override, although its definition states no risks", async () => {
  const site = await openSite();
  const { bindings } = await readPlan(site, "stop db");
  const replica = ["a", "b", "c"].find((node) => !JSON.stringify(bindings).includes(`"node":"${node}"`));
  const { refused } = await readPlan(site, `stop db --without ${replica}`);
  expect(refused).toMatchObject([{ rule: "failover", override: `--override failover:${replica}` }]);
});

test.each([
  ["atscale", "restart db --without q1", "the queries that q1 still accepts fail when the engines stop"],
  ["ocient", "stop db --without f1", "the remaining nodes stop before f1"],
  ["ocient", "stop db --without s1", "the queries of s1 fail or hang"],
  ["ocient", "stop db --without l1", "any load that l1 still runs fails"],
] as const)("%s: the plan of `%s` names the cost, and passes", async (product, line, cost) => {
  const site = await openHistorySite({ product });
  const { warnings, refused } = await readPlan(site, line);
  expect(warnings.join("\n")).toContain(cost);
  expect(refused).toEqual([]);
  await site.exits(0, `${line} --yes`);
});

test.each([
  [["m1"], "start db --without m1"],
  [["m1", "c1"], "start db --without m1"],
  [["m1", "c1"], "roll db --nodes c1"],
])("SingleStore: with %j down, `%s` is refused at once", async (down, line) => {
  const site = await openHistorySite({ product: "singlestore" });
  await site.cutPower(down, 90_000);
  expect(await site.exits(3, `${line} --yes`)).toContain("cannot-finish");
  expect(site.commands()).toEqual([]);
});

test("SingleStore: a restart does not start the aggregators if a leaf that it leaves running has fallen since", async () => {
  const site = await openHistorySite({ product: "singlestore" });
  await site.begin("restart db --without l2");
  await site.until(() => site.commands().includes("l1 stop-node"));
  await site.cutPower(["l2"], 120_000);
  await site.settle();
  expect(await site.exits(5, "watch db")).toContain("--override failover:l2");
  expect(site.listRunning()).toEqual(["l1"]);
});

test("SingleStore: a roll leaves the master running while the agent of a leaf is silent", async () => {
  const site = await openHistorySite({ product: "singlestore" });
  await site.begin("roll db");
  await site.until(() => site.commands().includes("c1 stop-node"));
  // The leaf serves on, and its agent stays away.
  Object.assign(site.stage.hosts.get("l1") ?? {}, { powered: false });
  site.stage.hosts.get("l1")?.killAgent();
  await site.settle();
  expect(await site.exits(5, "watch db")).toContain("so m1 keeps running");
  expect(site.commands()).not.toContain("m1 stop-node");
});

test("Ocient: a start without the only Loader says that pipelines are resumed without it", async () => {
  const site = await openHistorySite({ product: "ocient" });
  await site.carryOut("stop db");
  expect(await site.exits(0, "plan start db --without l1 -o wide")).toContain("Risk: in a start without l1");
});

test("SingleStore: the master's host returns although the child aggregator is down", async () => {
  const site = await openHistorySite({ product: "singlestore" });
  await site.cutPower(["c1"], 60_000);
  await site.exits(0, "patch db --hosts m1 --reboot never --override another-aggregator:m1 --yes");
  expect(site.listRunning()).toEqual(["m1", "l1", "l2"]);
});

test("SingleStore: a stop remembers the redundancy, so a start can leave out a dead leaf", async () => {
  const site = await openHistorySite({ product: "singlestore", options: {} });
  await site.carryOut("stop db");
  site.stage.hosts.get("l1")?.switchOff();
  await site.pass(120_000);
  expect(await site.exits(0, "start db --without l1 --yes -o wide")).toContain("Risk: in a start without l1");
  expect(site.listRunning()).toEqual(["m1", "c1", "l2"]);
});

test("SingleStore: without any record of the redundancy, a person can vouch for it", async () => {
  const site = await openHistorySite({ product: "singlestore", options: {} });
  site.stage.hosts.get("l1")?.switchOff();
  await site.cutPower(["m1", "c1", "l2"], 120_000);
  expect(await site.exits(3, "start db --without l1 --yes")).toContain("--override leaf-without-copy:l1");
  await site.exits(0, "start db --without l1 --override leaf-without-copy:l1 --yes");
  expect(site.listRunning()).toEqual(["m1", "c1", "l2"]);
});

test("Ocient: the roll of its only administrator and SQL node names the outage, and offers the other nodes", async () => {
  const nodes = { a1: ["administrator"], s1: ["sql"], f1: ["foundation"], f2: ["foundation"], l1: ["loader"] };
  const site = await openHistorySite({ product: "ocient", nodes });
  const screen = (await site.exits(3, "plan roll db")).replace(/\s+/g, " ");
  expect(screen).toContain("queries and loads stop until they have it again");
  expect(screen).toContain("muster roll db --nodes f1,f2,l1");
  await site.exits(0, "plan roll db --nodes f1,f2,l1");
  const forced = await site.exits(0, "plan roll db --override administrator-floor:a1 --override another-sql:s1");
  expect(forced.replace(/\s+/g, " ")).toContain("clients have no SQL node to connect to");
});

test("a node that is down is advised a start, and not a start without it", async () => {
  const site = await openHistorySite({ product: "singlestore" });
  await site.cutPower(["m1", "l1"], 90_000);
  expect(readAdvice(await site.exits(1, "status --check"))).toBe("start db");
});
