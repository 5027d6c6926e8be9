/** What the screens say while work is held up. */

import { expect, onTestFinished, test, vi } from "vitest";
import { describeRefusals, refuse } from "../../../controller/jobs/engine/begin-step.ts";
import { Planner } from "../../../controller/runtime/planning/planner.ts";
import { readAdvice } from "../../simulation/advised-person.ts";
import { openHistorySite } from "../../simulation/histories/history-site.ts";
import { openSharedSite, openSite } from "../unfinished/site.ts";

test("a pause at the same place counts as repeated, although the clock was set in between", async () => {
  const site = await openSite();
  site.stage.world.setFault?.("b", "never-reaches", true);
  await site.carryOut("roll db --nodes b");
  site.fleet.controller.wallOffsetMs += 120_000;
  await site.pass(15_000);
  await site.exits(0, "resume db.1").then(site.settle);
  expect(readAdvice((await site.muster("why db")).out)).toBe("abort db.1");
});

test("the plan of a stop with a deadline names the silent node that holds it up", async () => {
  const site = await openHistorySite({ product: "ocient" });
  site.stage.hosts.get("f1")?.switchOff();
  await site.pass(120_000);
  expect((await site.muster("plan stop db --within 10m")).out).toContain(
    "Nothing happens to db while the agent of f1 is silent. To go on without it, add --without f1.",
  );
});

test("a stop of several clusters with a deadline names a node whose agent was never heard", async () => {
  const site = await openSharedSite();
  const { text = "" } =
    site
      .office()
      .clusters()
      .find(({ cluster }) => cluster.name === "db") ?? {};
  await site.apply(text.replace("nodes:\n", "$&  ghost: { roles: [member] }\n"));
  expect((await site.muster("plan stop db keys --within 10m")).out).toContain(
    "Nothing happens to db while the agent of ghost is silent. To go on without it, take db by itself, and add --without ghost.",
  );
});

test("a stop of several clusters with a deadline names a silent node, although the other probes are late", async () => {
  const site = await openSharedSite();
  site.stage.hosts.get("c")?.switchOff();
  await site.pass(120_000);
  const planning = vi.spyOn(Planner.prototype, "plan").mockReturnValue(new Promise(() => {}));
  onTestFinished(() => planning.mockRestore());
  expect((await site.muster("plan stop db keys --within 10m")).out).toContain(
    "Nothing happens to db while the agent of db-c is silent.",
  );
});

test("an order that waits gives the first three refusals, and counts the others", () => {
  const refused = [..."abcde"].map((node) => refuse("unseen", `${node} is not seen`, "it answers"));
  expect(describeRefusals(refused)).toMatch(/c is not seen\. Passes when it answers\. Its plan lists 2 more$/);
  expect(describeRefusals(refused.slice(0, 3))).not.toContain("more");
});

test("a paused start lists no command as in progress once its node is ready", async () => {
  const site = await openHistorySite({ product: "ocient" });
  await site.carryOut("stop db");
  await site.begin("start db");
  await site.until(() => site.commands().includes("f1 start-rolehostd"));
  await site.exits(0, "pause db");
  await site.pass(120_000);
  const { out } = await site.muster("why db");
  expect(out).toContain("PAUSED");
  expect(out).not.toContain("Still in progress");
});

test("what a host has reported of a node does not count once the file declares that node on another host", async () => {
  const site = await openSite();
  await site.apply(site.stage.scene.text.replace(/^ {2}c: \{/m, '$&"host": "misspelt", '));
  expect((await site.muster("status db")).out).toContain(" 2/3 ");
  expect((await site.muster("plan stop db --within 10m")).out).toContain(
    "Nothing happens to db while the agent of c is silent.",
  );
});
