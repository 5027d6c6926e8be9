/** Ocient in other versions and states than the usual ones, with a virtual clock. Judged by the simulated system's own records. */
import { expect, test } from "vitest";
import { evaluate } from "../../../../../shared/definition/conditions/expression.ts";
import { OC_SMALL } from "../../../../scenarios/ocient-clusters.ts";
import { clean, done } from "../../../../simulation/cases/checks.ts";
import { ocientScene } from "../../../../simulation/cases/scenes.ts";
import { ocient } from "../../../../simulation/products/ocient.ts";

test("before version 25 a query is cancelled by its id without quotes, and not killed", async () => {
  const scene = ocientScene({ text: OC_SMALL, faults: ["f-1:query-holds", "s-1:unquoted-ids"] });
  await done(scene, "quiesce", { nodes: ["f-1"], set: { onHeld: "kill" } });
  expect(scene.begun().map((command) => command.split(" ")[1])).toEqual(["quiesce", "cancel", "cancel-unquoted"]);
  expect(scene.hosts.world.queries).toEqual([]);
  clean(scene);
});

test.each(["start", "stop"])("a rolehostd outside its unit is not stopped, and refuses a %s", async (verb) => {
  const { fleet } = ocientScene({ text: OC_SMALL, start: "stopped", faults: ["f-1:outside-unit"] });
  const { nodes, refused } = await fleet.plan(verb);
  expect(nodes.filter(({ isNow }) => isNow !== "stopped")).toMatchObject([
    { node: "f-1", evidence: expect.stringContaining("runs outside its unit, pid 900") },
  ]);
  expect(refused).toMatchObject([{ rule: "stray-process" }]);
  expect(JSON.stringify(refused)).toContain("outside its unit, pid 900");
});

test("a rolehostd of an unrelated container holds up neither a stop nor a start", async () => {
  const scene = ocientScene({ text: OC_SMALL, faults: ["f-1:other-container"] });
  const { nodes } = await scene.fleet.plan("restart");
  expect(nodes.filter(({ isNow }) => isNow !== "up")).toEqual([]);
  await scene.fleet.start("restart");
  expect((await scene.fleet.settled()).status).toMatchObject({ is: "ended", how: "done" });
  clean(scene);
});

test("a process that outlives its unit holds up the stop", async () => {
  const scene = ocientScene({ text: OC_SMALL, faults: ["l-1:outside-unit"] });
  await scene.fleet.start("stop");
  expect((await scene.fleet.settled()).status).toMatchObject({
    is: "paused",
    reason: expect.stringContaining("outside its unit, pid 900"),
  });
  expect(scene.begun().filter((command) => !command.startsWith("l-1"))).toEqual([]);
});

test("a SQL node with an open port that answers no query is not up, and can still be stopped", async () => {
  const { fleet } = ocientScene({ text: OC_SMALL, faults: ["s-2:pyocient-io"] });
  const { nodes, refused } = await fleet.plan("stop");
  expect(nodes.filter(({ isNow }) => isNow !== "up")).toMatchObject([
    { node: "s-2", evidence: expect.stringContaining("closed by the peer") },
  ]);
  expect(refused).toEqual([]);
});

test("the remedies work for a node that a person has quiesced", async () => {
  const scene = ocientScene({ text: OC_SMALL, faults: ["f-1:query-holds"] });
  const { fleet, hosts } = scene;
  const roll = { nodes: ["f-2"] };
  const refusals = async () => (await fleet.plan("roll", roll)).refused;
  void hosts.call("f-1", "systemctl", "stop", "--no-block", "rolehostd");
  await fleet.pass(1_000);
  expect(await refusals()).toContainEqual(
    expect.objectContaining({ passesWhen: expect.stringContaining("CANCEL that query by hand") }),
  );
  void hosts.call("s-1", "pyocient", "ocient://s-1/system", `CANCEL '${hosts.world.queries[0]?.id}'`);
  await fleet.pass(10_000);
  expect((await refusals()).map(({ rule }) => rule)).toEqual(["segments-whole", "cannot-finish"]);
  await done(scene, "start");
  await fleet.pass(20_000);
  expect(await refusals()).toEqual([]);
  clean(scene);
});

test.each([
  ["SELECT * FROM SYS.QUERIES", true],
  ["SELECT status FROM information_schema.pipeline_status", true],
  ["SELECT * FROM billingsys.orders", false],
])("while %s runs, the queries have ended: %s", (sql, value) => {
  const scope = { rolehostd: { active: "active", mainPid: 1 }, queries: { queries: [{ sql }] } };
  expect(evaluate(ocient.conditions["queries-ended"]?.all[0]?.that ?? "", scope)).toEqual({ known: true, value });
});
