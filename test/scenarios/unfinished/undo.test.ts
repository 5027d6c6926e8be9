/** An undo is planned from the record and the present state, before anything is aborted. */

import { expect, test } from "vitest";
import { openSharedSite, openSite } from "./site.ts";

test("the undo of a finished restart is a roll, and asks in a terminal", async () => {
  const site = await openSite();
  await site.carryOut("restart db --while-down change");
  expect(await site.muster("abort db --undo", { answer: "no" })).toMatchObject({
    exit: 3,
    out: expect.stringContaining("ROLL db"),
  });
  const running: number[] = [];
  site.tasks.perform = () => void running.push(site.listRunning().length);
  expect(await site.muster("abort db --undo", { answer: "db" })).toMatchObject({ exit: 0 });
  expect(running).toEqual([2, 2, 2]);
  await site.exits(0, "status --check");
});

test("its plan can be read during the pause, which a refusal or a no leaves as it is", async () => {
  const site = await openSite();
  site.failTask(2);
  await site.carryOut("roll db --while-down change");
  expect(await site.exits(0, "plan roll db --undo db.1")).toContain("/opt/undo-change");
  await site.muster("abort db --undo", { answer: "no" });
  Object.assign(site.stage.hosts.get("b")?.tasks.change ?? {}, { undo: ["/opt/other"] });
  expect(await site.exits(3, "abort db --undo")).toMatch(
    /agent.yaml on b .*--override undo-changed.*db.1 was not aborted/s,
  );
  expect(await site.session.call("GetRun", { run: "db.1" })).toMatchObject({ state: "paused" });
  await site.exits(0, "abort db --undo --override undo-changed");
  expect([...site.tasks.changes]).toEqual([]);
});

test.for(["roll db", "patch db --reboot never"])("the undo of a running %s waits for its task", async (line) => {
  const site = await openSite();
  site.tasks.perform = () => site.stage.clock.sleep(20_000);
  await site.begin(`${line} --while-down change`);
  await site.until(() => site.tasks.begun.length === 2);
  await site.exits(0, "abort db --undo");
  expect([...site.tasks.changes]).toEqual([]);
  await site.exits(0, "status --check");
});

test("without a terminal, an undo that takes a serving cluster down needs --yes", async () => {
  const site = await openSite({ tasks: { change: { once: true } } });
  await site.carryOut("restart db --while-down change");
  expect(await site.exits(3, "abort db --undo")).toContain("--yes");
  expect(site.tasks.begun).toHaveLength(1);
  await site.exits(0, "abort db --undo --yes");
  expect([...site.tasks.changes]).toEqual([]);
});

test("a newer task or patch on top refuses it", async () => {
  const site = await openSite({ tasks: { first: {}, second: {} } });
  await site.carryOut("roll db --while-down first");
  await site.carryOut("roll db --while-down second --nodes c");
  expect(await site.exits(3, "abort db.1 --undo")).toContain("by the task second of db.2");
  await site.exits(0, "abort db.2 --undo");
  await site.exits(0, "plan roll db --undo db.1");
  await site.carryOut("patch db --hosts c --reboot never");
  expect(await site.exits(3, "abort db.1 --undo")).toContain("by the patch of order.1");
  await site.exits(0, "abort db.1 --undo --override newer-change");
  expect([...site.tasks.changes]).toEqual([]);
});

test("Ocient: on a stopped cluster it keeps the order of a start", async () => {
  const site = await openSite({ product: "ocient" });
  await site.carryOut("roll db --while-down change --nodes s1");
  await site.carryOut("stop db");
  expect(await site.exits(0, "abort db.1 --undo")).toContain("RESTART db");
  expect([site.tasks.changes.size, site.listRunning().length]).toEqual([0, 8]);
});

test("a node that was left out stays out", async () => {
  const site = await openSite({ tasks: { change: { once: true } } });
  await site.byHand("c", "stop");
  await site.pass(60_000);
  await site.carryOut("restart db --while-down change --without c");
  await site.exits(0, "abort db --undo --yes");
  expect(site.listRunning()).toEqual(["a", "b"]);
});

test("without an undo it is refused, and the run can still be retried", async () => {
  const site = await openSite({ tasks: { change: { undo: undefined } } });
  site.failTask(2);
  await site.carryOut("restart db --while-down change");
  expect(await site.exits(3, "abort db --undo")).toContain("nothing-to-undo");
  await site.exits(0, "retry db b");
  await site.exits(0, "watch db");
});

test("SingleStore: a failed upgrade by the vendor's tool is undone with its preparation", async () => {
  const site = await openSite({ product: "singlestore", tasks: { prep: {}, upgrade: {} } });
  site.tasks.perform = (_, action) => Number(action === "task.upgrade");
  await site.carryOut("restart db --before prep --by-task upgrade");
  await site.exits(0, "abort db --undo --yes");
  expect([...site.tasks.changes]).toEqual([]);
  await site.exits(0, "status --check");
});

test("an undo that fails while its node is down holds that node, although its task ran on a running one", async () => {
  const site = await openSite();
  await site.carryOut("roll db --before change --nodes b");
  site.failTask(2);
  await site.exits(5, "abort db --undo");
  await site.exits(0, "abort db");
  expect(await site.exits(3, "start db --yes")).toContain("the undo of the task change of db.1 may be half done on b");
});

test("the clusters of an order are undone in the order of their start", async () => {
  const site = await openSharedSite(undefined, ["keys"]);
  site.failTask(5);
  await site.carryOut("restart db keys --while-down change");
  await site.exits(0, "abort order.1 --undo");
  expect([...site.tasks.changes]).toEqual([]);
  await site.exits(0, "status --check");
});

test("the tasks of a paused order are undone only together with its abort", async () => {
  const site = await openSite();
  await site.begin("patch db --reboot never --while-down change");
  await site.until(() => site.commands().includes("b start"));
  await site.exits(0, "pause order.1");
  await site.settle();
  for (const verb of ["restart", "roll", "patch"])
    expect(await site.exits(3, `${verb} db --undo order.1 --yes`)).toContain("muster abort order.1 --undo");
  await site.exits(0, "abort order.1 --undo --yes");
  expect([...site.tasks.changes]).toEqual([]);
});

test("an undo that was aborted in the last checks of its start is resumed with those", async () => {
  const site = await openSite({ product: "singlestore" });
  await site.carryOut("restart db --while-down change --no-canary");
  await site.begin("restart db --undo db.1 --no-canary");
  await site.until(() => site.commands().filter((one) => one === "m1 start-node").length === 2);
  await site.exits(0, "abort db").then(site.settle);
  await site.pass(120_000);
  await site.carryOut("resume db.1");
  expect(site.office().runs("db")[0]).toMatchObject({ verb: "start", status: { how: "done" } });
  await site.exits(3, "resume db.1 --yes");
});
