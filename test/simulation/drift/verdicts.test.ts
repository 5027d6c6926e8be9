/** What an operator sees when the file, the cluster and the host differ. */
import { expect, test } from "vitest";
import { writeCluster } from "../products/model.ts";
import { DRIFTING, NEWCOMER } from "./drifting-cluster.ts";
import { openDrifting } from "./play-drift.ts";

test.each([
  ["atscale", "q2"],
  ["ocient", "f2"],
  ["singlestore", "l4"],
] as const)("%s: a file without %s is an alarm and a refusal, and an override is never safe", async (product, node) => {
  const { apply, pass, exits, read } = await openDrifting(product);
  await pass(40_000);
  await exits(0, "status --check");
  const { [node]: _, ...others } = DRIFTING[product].layout;
  await apply(writeCluster("db", product, others));
  await pass(40_000);
  expect(await exits(1, "status --check")).toContain("which is not a declared node");
  expect(await exits(3, "stop db --yes")).toContain("undeclared-node");
  expect(await exits(0, "stop db --yes --override undeclared-node")).not.toContain("SAFE TO");
  expect(await read("why db.1")).toMatchObject({ state: "done", safeToPowerOff: false });
});

test("a stop with a deadline goes ahead, and names what it did not cover", async () => {
  const { world, exits } = await openDrifting("ocient");
  world.change({ ...world.layout, [NEWCOMER]: ["foundation"] });
  const screen = await exits(0, "stop db --within 20m --yes");
  expect(screen).toMatch(/Not covered.*x9/);
  expect(screen).not.toContain("SAFE TO");
  expect(world.listRunning()).toEqual([NEWCOMER]);
});

test("a member that the product remembers can be retired in the file", async () => {
  const { world, apply, exits } = await openDrifting("atscale");
  const { layout } = world;
  world.change({ ...layout, [NEWCOMER]: ["query-engine"] });
  const [, line] = /`(retired: [^`]*)`/.exec(await exits(3, "plan stop db")) ?? [];
  await apply(`${writeCluster("db", "atscale", layout)}\n${line}\n`);
  await exits(0, "plan stop db");
});

test("a host's present answer follows what runs on it, and an undone stop says so", async () => {
  const { world, exits } = await openDrifting("ocient");
  expect(await exits(3, "ok-to-stop f1 --power-off")).toContain("muster stop db");
  expect(await exits(0, "stop db --yes")).toContain("SAFE TO POWER OFF");
  await exits(0, "ok-to-stop f1 --power-off");
  world.strangers.add("f1");
  expect(await exits(3, "ok-to-stop f1 --power-off")).toContain("systemctl stop cache");
  await exits(0, "start db --yes");
  const screen = await exits(0, "why db.1");
  expect(screen).toContain("started again by db.2");
  expect(screen).not.toMatch(/SAFE TO|To start it again/);
});

test("a restart is refused while the log that its start would wait for is missing, and a stop is warned", async () => {
  const { world, exits } = await openDrifting("ocient");
  const { probe } = world;
  world.probe = async (node, name) => {
    const found = await probe(node, name);
    const isLog = "lines" in (DRIFTING.ocient.definition.probes[name] ?? {});
    return isLog ? { result: "seen", value: { exists: false } } : found;
  };
  expect(await exits(3, "plan restart db -o wide")).toMatch(/start-evidence.*does not exist/);
  expect(await exits(0, "plan stop db")).toContain("could not confirm the next start");
});

test("a run that has paused for a new member recommends its end, until that member is gone", async () => {
  const { world, exits, muster, pass } = await openDrifting("atscale");
  const layout = { ...world.layout };
  await exits(130, "stop db --step --yes --detach");
  await pass(10_000);
  world.change({ ...layout, [NEWCOMER]: ["query-engine"] });
  await pass(40_000);
  await exits(0, "resume db");
  await pass(30_000);
  expect((await muster("why db")).out).toContain("1 end the run: it keeps the cluster file that it began with");
  world.change(layout);
  await pass(60_000);
  expect((await muster("why db")).out).toContain("1 continue once that change is undone");
});
