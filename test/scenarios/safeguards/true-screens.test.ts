/** What the command line says before and after a change, and which inputs it takes. */
import { expect, test } from "vitest";
import { processTerminal } from "../../../controller/cli/context/terminal.ts";
import { summaryLines } from "../../../controller/cli/output/plan/plan-summary.ts";
import { openDrifting } from "../../simulation/drift/play-drift.ts";

test("a roll by group names who goes down together, and an abort in its soak finds them up", async () => {
  const { session, exits, fleet, pass } = await openDrifting("singlestore");
  const plan = await session.call("MakePlan", { cluster: "db", verb: "roll", options: { byGroup: true } });
  expect(summaryLines(plan, { ...processTerminal(true).style(), width: 300 })[0]).toContain(
    "l1, l3 together, then l2, l4 together, then c1",
  );
  await exits(130, "roll db --by-group --soak 1h --yes --detach");
  while (!fleet.events().some(({ type }) => type === "soak-noted")) await pass(5_000);
  await exits(0, "abort db");
  const verdict = await exits(0, "why db");
  expect(verdict).toContain("l1, l3 up");
  expect(verdict).not.toContain("muster start");
  expect((await session.call("ListRuns", { since: "2026-11-21 19:00:00Z" })).runs).toHaveLength(1);
  expect(await exits(0, "nodes --product SingleStore")).toContain("l4");
});

test("a silent agent is one refusal, with its error", async () => {
  const { exits, fleet, pass, apply } = await openDrifting("ocient");
  await apply(`description:\n${fleet.stage.scene.text}`);
  fleet.host("f1").switchOff();
  await pass(100_000);
  const plan = await exits(3, "plan restart db");
  expect(plan).toMatch(/REFUSED by 1 rule.*\n.*is silent.*connection refused/);
  expect(plan).not.toContain("--override");
  expect(await exits(3, "plan restart db -o wide")).not.toMatch(/Not checked.*f1/);
});

test("the plan of a folder has the order of its needs, and says what it assumes", async () => {
  const { exits } = await openDrifting("atscale");
  const plan = await exits(0, "plan stop -f docs/examples/fleet");
  expect(plan).toMatch(/1 +stop bi +at once\n2 +stop oc +at once\n3 +stop wh +after 1/);
  expect(plan).toContain("assumes --leader bi-2");
  expect(await exits(0, "plan start -f docs/examples/fleet --leader bi-3")).not.toContain("assumes");
  await exits(2, "plan stop -f docs/examples/fleet -o runbook");
  await exits(3, "plan stop -f docs/examples/fleet --without nobody");
});
