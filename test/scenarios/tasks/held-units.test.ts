/** Nothing but Muster starts a node's unit while a task needs the node down. */
import { expect, test } from "vitest";
import type { AnyHosts } from "../../simulation/products/any-product.ts";
import { hang, openSite } from "../unfinished/site.ts";

type Site = Awaited<ReturnType<typeof openSite>>;

const listHeld = ({ stage }: Site): string[] =>
  [...stage.hosts].flatMap(([host, { units }]) => (units.holds.blocks(host) ? host : []));

/** Returns the nodes that were held when their tasks ran. */
function watchHolds(site: Site): string[] {
  const held: string[] = [];
  site.tasks.perform = (node) => void (listHeld(site).includes(node) && held.push(node));
  return held;
}

test.for([
  ["roll db --while-down change", {}, ["a", "b", "c"]],
  ["patch db --while-down change --reboot never", {}, ["a", "b", "c"]],
  ["roll db --while-down change", { startsServer: true }, []],
  ["roll db --while-down change --override task-started-node:b", {}, ["a", "c"]],
  ["roll db --before change", {}, []],
] as const)("%s of a task with %j holds %j, and leaves no hold", async ([line, change, nodes]) => {
  const site = await openSite({ tasks: { change } });
  const held = watchHolds(site);
  await site.carryOut(line);
  expect(held.toSorted()).toEqual(nodes);
  expect(listHeld(site)).toEqual([]);
  await site.exits(0, "status --check");
});

test("a hold outlasts a power cut and an abort, and ends when a person accepts the task", async () => {
  const site = await openSite();
  site.tasks.perform = hang;
  await site.begin("roll db --while-down change");
  await site.until(() => site.tasks.begun.length === 1);
  await site.cutPower(["b"], 40_000);
  await site.exits(0, "abort db");
  await site.pass(40_000);
  expect(listHeld(site)).toEqual(["b"]);
  await site.exits(0, "tasks db --accept db.1 --reason repaired");
  expect(listHeld(site)).toEqual([]);
});

test("an abort lifts no hold, and an acceptance those of all its tasks", async () => {
  const site = await openSite();
  site.failTask(2);
  await site.carryOut("restart db --while-down change");
  expect(listHeld(site)).toEqual(["a", "b"]);
  await site.exits(0, "abort db");
  await site.pass(10_000);
  expect(listHeld(site)).toEqual(["a", "b"]);
  await site.exits(0, "tasks db --accept db.1 --reason repaired");
  expect(listHeld(site)).toEqual([]);
});

test("a task that may start its server lifts the hold of its failed attempt", async () => {
  const site = await openSite();
  site.failTask(1);
  await site.carryOut("roll db --while-down change");
  await site.exits(0, "abort db");
  const held = watchHolds(site);
  await site.carryOut("roll db --while-down change --override task-started-node");
  expect(site.tasks.begun).toHaveLength(4);
  expect(held).toEqual([]);
});

test("a task that only a host without a node has is refused, with the reason", async () => {
  const { exits } = await openSite({ product: "singlestore" });
  expect(await exits(3, "plan restart db --by-task upgrade")).toContain("the host of one of its nodes has the task");
});

test("a plan names the nodes whose start it cannot prevent", async () => {
  const atscale = await openSite({ product: "atscale" });
  expect(await atscale.exits(0, "plan restart db --while-down change")).toMatch(/cannot prevent.*knows\s+no\s+unit/s);
  const { exits } = await openSite({ tasks: { change: {}, shared: { once: true } } });
  expect(await exits(0, "plan roll db --while-down change")).not.toContain("cannot prevent");
  expect(await exits(0, "plan restart db --while-down shared")).not.toContain("cannot prevent");
});

test.for([
  ["restart db", {}, ["a", "b", "c"]],
  ["patch db --outage db --reboot never", {}, ["a", "b", "c"]],
  ["restart db --override task-started-node:c", {}, ["a", "b"]],
  ["restart db", { startsServer: true }, []],
] as const)("%s with a task that runs once and has %j holds %j, and leaves no hold", async ([line, more, nodes]) => {
  const site = await openSite({ tasks: { shared: { once: true, ...more } } });
  const held: string[][] = [];
  site.tasks.perform = () => void held.push(listHeld(site));
  site.stage.world.runOnHost = async () => {
    await site.stage.clock.sleep(10_000);
    expect(listHeld(site)).toEqual(nodes);
    return 0;
  };
  await site.carryOut(`${line} --while-down shared`);
  expect(held).toEqual([nodes]);
  expect(listHeld(site)).toEqual([]);
  await site.exits(0, "status --check");
});

test("a task that runs once and fails holds every node beyond an abort and a power cut, and its undo does too", async () => {
  const site = await openSite({ tasks: { shared: { once: true } } });
  site.failTask(1);
  await site.carryOut("restart db --while-down shared");
  await site.exits(0, "abort db");
  await site.cutPower();
  expect(listHeld(site)).toEqual(["a", "b", "c"]);
  expect(await site.exits(0, "abort db.1 --undo --yes")).not.toContain("cannot prevent");
  await site.settle();
  expect(listHeld(site)).toEqual([]);
  await site.exits(0, "status --check");
});

test("a task that runs once does not begin while another node cannot be held, unless a person accepts that", async () => {
  const site = await openSite({ tasks: { shared: { once: true } } });
  const holds = site.stage.hosts.get("c")?.units.holds;
  if (holds) holds.write = () => Promise.reject(new Error("read-only file system"));
  await site.carryOut("restart db --while-down shared");
  const pause = await site.exits(5, "watch db");
  expect(pause).toContain("the unit of c is not held");
  expect(site.tasks.begun).toEqual([]);
  await site.exits(0, /muster (resume \S+ --override not-held)/.exec(pause)?.[1] ?? "no such choice");
  await site.exits(0, "watch db");
});

test.for(["roll db", "patch db --reboot never", "restart db"])(
  "%s: a server that has started outside its unit is stopped and started again, and its task is not repeated",
  async (line) => {
    const site = await openSite({ tasks: { change: {}, verify: {} } });
    let said = "";
    site.tasks.perform = async (node, action) => {
      if (node !== "b" || action !== "task.change") return;
      await (site.stage.world as AnyHosts).run(node, "start");
      await site.stage.clock.sleep(20_000);
      said = site.office().openRuns("db")[0]?.sentence ?? "";
    };
    await site.carryOut(`${line} --while-down change --after verify`);
    expect(said).toContain("Meanwhile b is NOT STOPPED");
    // The task's own start is out of order.
    (site.stage.world.harms as unknown[]).length = 0;
    const first = /^ +1 stop b again.* muster (retry \S+ b)$/m.exec(await site.exits(5, "watch db"));
    await site.exits(0, first?.[1] ?? "no such choice");
    await site.settle();
    expect(site.commands().filter((one) => one.startsWith("b "))).toEqual([
      "b stop",
      "b task.change",
      "b stop",
      "b start",
      "b task.verify",
    ]);
    expect(site.tasks.begun.toSorted()).toEqual(
      ["a", "b", "c"].flatMap((node) => [`${node} task.change down`, `${node} task.verify up`]),
    );
    await site.exits(0, "status --check");
  },
);
