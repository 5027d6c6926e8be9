/** A screen says each thing once, only where it is news, and names a rule only where that is typed. */
import { expect, test } from "vitest";
import { toSentence } from "../../shared/text.ts";
import { buildSite, openSite } from "../scenarios/unfinished/site.ts";

const countOf = (screen: string, text: string) => screen.split(text).length - 1;

test.each([
  ["the command failed", "The command failed."],
  ["app reads from wh", "app reads from wh."],
  ["a is not stopped", "a is not stopped."],
  ["db-1 is not stopped", "db-1 is not stopped."],
  ["atscale_stop failed.", "atscale_stop failed."],
  ["", ""],
])("as a sentence, %j keeps the spelling of names", (text, sentence) => {
  expect(toSentence(text, ["a"])).toBe(sentence);
});

test("what an ordinary stop has switched off is only in the wide screens", async () => {
  const site = await openSite({ product: "ocient" });
  await site.carryOut("stop db");
  for (const line of ["status", "status db", "why db.1"]) {
    expect(await site.exits(0, line)).not.toContain("LAT stopped (run");
    expect(await site.exits(0, `${line} -o wide`)).toMatch(/To restore .*l1: LAT stopped \(run db\.1/);
  }
});

test("a plan names housekeeping once, and skips no number", async () => {
  const site = await openSite({ product: "ocient" });
  await site.carryOut("stop db");
  const screen = await site.exits(0, "plan start db");
  expect(countOf(screen, "reset-failed")).toBe(1);
  const numbers = [...screen.matchAll(/^(\d+)(?:-(\d+))? {2}/gm)].flatMap(([, from, to = from]) =>
    Array.from({ length: Number(to) - Number(from) + 1 }, (_, i) => Number(from) + i),
  );
  const { phases } = JSON.parse(await site.exits(0, "plan start db -o json"));
  expect(numbers).toEqual(phases.map((_: unknown, i: number) => i).slice(1));
  expect(countOf(await site.exits(0, "plan start db -o wide"), "reset-failed")).toBeGreaterThan(3);
});

test("the warnings are repeated above the question only if the plan has scrolled away", async () => {
  const site = await openSite({ product: "ocient" });
  const count = async (rows: number) =>
    countOf((await site.muster("stop db", { answer: "no", rows })).out, "Every query fails");
  expect([await count(40), await count(10)]).toEqual([1, 2]);
});

test("a refusal names its rule only in the override, or in the wide plan", async () => {
  const site = await buildSite({ product: "singlestore" });
  site.stage.hosts.get("l1")?.losePower(3_600_000);
  await site.pass(60_000);
  const screen = await site.exits(3, "plan stop db");
  expect(screen).toContain("This cannot be overridden.");
  expect(screen).not.toContain("agent-silent");
  expect(await site.exits(3, "plan stop db -o wide")).toContain("agent-silent");
});

test("a failed patch gives its error once, and the state of the cluster", async () => {
  const site = await openSite({ product: "singlestore" });
  site.stage.world.runOnHost = async () => 42;
  await site.carryOut("patch db");
  for (const line of ["why order.1", "why db"]) {
    const screen = await site.exits(0, line);
    expect(countOf(screen, "exited 42"), screen).toBe(1);
    expect(screen).toContain("db: 5 of 6 nodes are seen up");
  }
});

test("a patch that holds the units does not say that they start at boot", async () => {
  const site = await openSite({ product: "singlestore", faults: ["*:autostart"] });
  expect(await site.exits(0, "plan stop db")).toContain("would start it at boot");
  for (const line of ["plan patch db", "plan patch db --outage db"]) {
    const screen = await site.exits(0, line);
    expect(screen).toContain("A reboot starts no node of db");
    expect(screen).not.toContain("would start it at boot");
  }
});

test("the list shows a patch as one row above its runs, and a run's route names the route of a job", async () => {
  const site = await openSite({ product: "singlestore" });
  await site.carryOut("patch db --hosts l1 --reboot never");
  const rows = (await site.exits(0, "runs")).split("\n").flatMap((line) => /^(- )?\S+\.\d+ +\w+/.exec(line)?.[0] ?? []);
  expect(rows.map((row) => row.replace(/ +/g, " "))).toEqual(["order.1 patch", "- db.1 drain", "- db.2 return"]);
  await expect(site.session.call("GetRun", { run: "order.1" })).rejects.toThrow("/v1/orders/order.1");
});

test("a running patch counts a host only once its nodes are back", async () => {
  const site = await openSite({ product: "singlestore" });
  await site.begin("patch db --hosts l1,l2 --reboot never");
  const listStates = () =>
    site
      .office()
      .jobs.all()[0]
      ?.steps.filter(({ verb }) => verb === "return")
      .map(({ state }) => state) ?? [];
  await site.until(() => listStates()[0] === "open");
  expect(await site.exits(0, "why order.1")).toContain("0 of 2 hosts finished");
  await site.until(() => listStates()[1] === "open");
  expect(await site.exits(0, "why order.1")).toContain("1 of 2 hosts finished");
});
