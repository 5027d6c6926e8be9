/** What Muster concludes from Ocient's catalog and statistics port, and what it calls not checked. With a virtual clock. */
import { expect, test } from "vitest";
import { OC_ONE } from "../../../../scenarios/ocient-clusters.ts";
import { clean, done } from "../../../../simulation/cases/checks.ts";
import { ocientScene } from "../../../../simulation/cases/scenes.ts";

const createScene = (...faults: string[]) => ocientScene({ text: OC_ONE, faults });
const ROLL = { nodes: ["f-1"] };

test.each([
  [[], "", []],
  [["s-1:queries-hidden"], "", [/VIEW QUERIES.*no such grant/]],
  [["s-1:pipelines-hidden"], "", [/VIEW PIPELINE.*no such grant/]],
  [["s-1:privileges-unknown"], "", [/VIEW QUERIES.*is not valid/, /VIEW PIPELINE.*is not valid/]],
  [["s-1:privileges-unknown"], "seesAll: true", []],
  [[], "database: shop", [/VIEW QUERIES.*is not system/, /VIEW PIPELINE/]],
  [["f-1:stats-missing"], "", [/port 9090 refuses/]],
  [["f-1:stats-missing"], "statistics: false", []],
])("with %j and the options {%s}, a plan passes and says what was not checked", async (faults, options, unchecked) => {
  const { fleet } = ocientScene({ text: `${OC_ONE}options: { ${options} }\n`, faults });
  const { notes, warnings, refused, nodes } = await fleet.plan("stop");
  expect([...notes, ...warnings].filter((note) => note.includes("not checked"))).toEqual(
    unchecked.map((one) => expect.stringMatching(one)),
  );
  expect(refused).toEqual([]);
  expect(nodes.map(({ isNow }) => isNow)).toEqual(["up", "up"]);
});

test("a graceful stop that may not see a query says so while it waits, and in its summary", async () => {
  const scene = createScene("s-1:queries-hidden", "s-1:query-holds=30");
  const { fleet } = scene;
  await fleet.start("stop", { set: { graceful: true } });
  await fleet.until(() => fleet.sentence.includes("possibly blocked by other users' queries"), "it says so", 30_000);
  expect((await fleet.settled()).status).toMatchObject({
    how: "done",
    verdict: expect.stringContaining("not checked: other users' queries"),
  });
  clean(scene);
});

test("the version of a Foundation node is taken from the view of a SQL node", async () => {
  const verdict = await done(createScene("f-1:upgraded"), "roll", ROLL);
  expect(verdict).toContain("Version changed: f-1 (25.0.2 to 25.1.0)");
  expect(verdict).not.toMatch(/(?<!settings were )not checked/);
});

test("a roll needs neither the view nor the statistics", async () => {
  const verdict = await done(createScene("s-1:nodes-view-missing", "f-1:stats-missing"), "roll", ROLL);
  expect(verdict).toContain("f-1 not checked: /v1/stats on port 9090 refuses the connection");
});

test("a Foundation node whose statistics fail since its restart is waited for", async () => {
  const { fleet, hosts } = createScene("f-1:stats-fail");
  await fleet.start("roll", ROLL);
  await fleet.pass(120_000);
  expect(fleet.sentence).toContain("ready: /v1/stats answers HTTP 503");
  hosts.fault("f-1:stats-fail", false);
  expect((await fleet.settled()).status).toMatchObject({ how: "done" });
});

test("a start can do without statistics that fail", { tags: ["long"] }, async () => {
  expect(await done(createScene("f-1:stats-fail"), "restart", { set: { statistics: false } })).toMatch(
    /^UP: every node/,
  );
});
