/** Windows through the real API handlers, controller and agents in virtual time. Judged by the commands that hosts ran. */
import { expect, test } from "vitest";
import type { SharedCluster } from "../../../simulation/cases/shared-hosts.ts";
import { openFleet } from "./windowed-fleet.ts";

const opening = (text: string, closed: string[] = []) => ({ windows: { zone: "UTC", open: [text], closed } });
const STORE: SharedCluster = {
  name: "store",
  product: "etcd",
  hosts: ["h1", "h2", "h3"],
  ...opening("Sat 22:00 for 1h"),
};
const DB: SharedCluster = { ...STORE, name: "db", needs: ["store"], ...opening("daily 22:30 for 1h") };
const APART: SharedCluster = { ...STORE, name: "apart", hosts: ["h4", "h5", "h6"], ...opening("daily 22:00 for 2h") };
const WAIT = { inWindow: true };
const NOW = { overrides: ["window"] };

test("outside a window everything disruptive is refused with the next opening, unless a reason is given", async () => {
  const fleet = await openFleet(STORE);
  const refusal = [{ rule: "window", message: expect.stringContaining("opens Sat 2027-05-01 22:00 UTC") }];
  for (const verb of ["stop", "restart", "roll"]) expect((await fleet.run(verb)).plan?.refused).toMatchObject(refusal);
  for (const [verb, options] of Object.entries({ stop: {}, patch: {}, drain: { hosts: ["h1"] } }))
    expect((await fleet.order(verb, options)).plan?.plans[0]?.refused).toMatchObject(refusal);
  await expect(fleet.run("stop", NOW, " ")).rejects.toThrow("needs a reason");
  await expect(fleet.order("patch", NOW)).rejects.toThrow("needs a reason");
  await expect(fleet.run("stop", WAIT)).rejects.toThrow("waits for a window");
  expect(fleet.ran).toEqual([]);
  await fleet.run("stop", NOW, "flood");
  const { entries } = await fleet.call("GetLog", { run: "store.1" });
  expect(entries[0]?.says).toMatch(/flood.*overrode window/);
  expect((await fleet.order("patch", { reboot: "never" })).plan?.plans[0]?.refused).toMatchObject(refusal);
  await fleet.order("start", WAIT);
  await fleet.until(fleet.isWhole);
});

test("a roll rests with all nodes up, outlasts a week without a controller, and takes each node once", async () => {
  const fleet = await openFleet(STORE);
  await fleet.order("roll", WAIT);
  await expect(fleet.order("roll", WAIT)).rejects.toThrow("order.1 already waits");
  fleet.setTime("01T22:00");
  await fleet.until(() => fleet.office().runs("store")[0]?.status.is === "ended");
  fleet.setTime("01T22:59:59");
  expect((await fleet.read()).sentence).toContain("opens Sat 2027-05-08 22:00");
  expect((await fleet.call("GetRun", { run: "store" })).sentence).toContain("opens Sat 2027-05-08 22:00");
  expect([fleet.ran.length, fleet.isWhole()]).toEqual([2, true]);
  fleet.world.stage.leader?.kill();
  fleet.setTime("08T22:00");
  await fleet.reaches("ended");
  expect([fleet.ran.length, new Set(fleet.ran).size]).toEqual([6, 6]);
});

test("clusters that need each other wait for a common window and come back after it; others go in their own", async () => {
  const fleet = await openFleet(STORE, DB, APART);
  await fleet.order("restart", WAIT);
  fleet.setTime("01T22:00");
  await fleet.until(() => fleet.ran.length === 6);
  expect(fleet.ran.join()).not.toMatch(/db|store/);
  fleet.setTime("01T22:30");
  await fleet.until(() => fleet.ran.includes("stop db-h1"));
  fleet.setTime("02T12:00");
  await fleet.reaches("ended");
  expect([fleet.ran.length, fleet.isWhole()]).toEqual([18, true]);
});

test("a waiting restart lets an emergency stop pass, and does not undo it", async () => {
  const fleet = await openFleet(STORE);
  await fleet.order("restart", WAIT);
  await expect(fleet.call("RemoveCluster", { name: "store" })).rejects.toThrow("order.1");
  await fleet.order("stop", NOW, "flood");
  await fleet.reaches("ended", "order.2");
  fleet.setTime("01T22:00");
  expect((await fleet.read()).pause?.rule).toBe("cluster-changed");
  expect(fleet.ran.toSorted()).toEqual(["stop store-h1", "stop store-h2", "stop store-h3"]);
});

test("a waiting drain obeys a new freeze, asks about a changed cluster, and checks the quorum again", async () => {
  const fleet = await openFleet(STORE, DB);
  await fleet.order("drain", { ...WAIT, hosts: ["h1"] });
  await fleet.apply({ ...STORE, ...opening("Sat 22:00 for 1h", ["2027-05-01"]) });
  fleet.setTime("01T22:30");
  expect((await fleet.read()).sentence).toMatch(/opens Sat 2027-05-08 22:30.*store is frozen/);
  await fleet.apply({ ...DB, needs: [] });
  expect((await fleet.read()).pause?.rule).toBe("cluster-changed");
  await fleet.call("AskOrder", { order: "order.1", what: "resume" });
  void fleet.world.run("store-h2", "stop");
  fleet.setTime("08T22:30");
  await fleet.reaches("paused");
  expect((await fleet.read()).pause?.rule).toBe("member-floor");
  expect(fleet.ran).toEqual(["stop store-h2"]);
});

test("a cluster whose file is put back does not pause a waiting order a second time", async () => {
  const fleet = await openFleet(STORE, DB);
  await fleet.order("drain", { ...WAIT, hosts: ["h1"] });
  await fleet.apply({ ...DB, needs: [] });
  expect((await fleet.read()).pause?.rule).toBe("cluster-changed");
  await fleet.apply(DB);
  await fleet.call("AskOrder", { order: "order.1", what: "resume" });
  fleet.setTime("01T22:30");
  await fleet.reaches("ended");
});

test("a waiting restart asks once about a stop, although the file is put back after that", async () => {
  const fleet = await openFleet(STORE, DB);
  await fleet.order("restart", WAIT);
  await fleet.apply({ ...DB, needs: [] });
  await fleet.read();
  await fleet.order("stop", NOW, "flood");
  await fleet.reaches("ended", "order.2");
  await fleet.call("AskOrder", { order: "order.1", what: "resume" });
  expect((await fleet.read()).pause?.reason).toContain("was stopped or started");
  await fleet.apply(DB);
  await fleet.call("AskOrder", { order: "order.1", what: "resume" });
  expect((await fleet.read()).sentence).toContain("Waiting for the window");
});

test("a waiting stop asks before it goes around a left-out node that runs again", async () => {
  const fleet = await openFleet(STORE);
  void fleet.world.run("store-h3", "stop");
  await fleet.world.stage.pass(30_000);
  await fleet.order("stop", { ...WAIT, without: ["store-h3"] });
  void fleet.world.run("store-h3", "start");
  await fleet.world.stage.pass(30_000);
  fleet.setTime("01T22:00");
  const { pause } = await fleet.read();
  expect(pause?.reason).toContain("store-h3 was left out, has been down, and runs now");
  expect(pause?.choices[0]?.command).toBe("muster abort order.1");
  await fleet.call("AskOrder", { order: "order.1", what: "resume" });
  await fleet.reaches("ended");
});

test("it also asks if the left-out node's host had lost power too recently to be missed", async () => {
  const fleet = await openFleet(STORE);
  await fleet.world.stage.pass(30_000);
  fleet.world.stage.hosts.get("h3")?.losePower(20_000);
  await fleet.order("stop", { ...WAIT, without: ["store-h3"] });
  await fleet.world.stage.pass(30_000);
  void fleet.world.run("store-h3", "start");
  await fleet.world.stage.pass(30_000);
  fleet.setTime("01T22:00");
  expect((await fleet.read()).pause?.reason).toMatch(/store-h3 was left out.* runs now/);
});

test("a host whose clusters are never open together is refused", async () => {
  const fleet = await openFleet(STORE, { ...DB, ...opening("Sun 22:00 for 1h") });
  const { order: job, plan } = await fleet.order("patch", WAIT);
  expect([job, plan?.plans[0]?.refused[0]?.message]).toEqual([
    null,
    "db and store have no maintenance window in common",
  ]);
});

test("a patch begins no host that does not fit, and asks when none ever will", async () => {
  const fleet = await openFleet({ ...STORE, ...opening("Sat 22:00 for 100s") });
  fleet.world.patchMs = 60_000;
  fleet.setTime("01T22:00");
  await fleet.order("patch", { ...WAIT, reboot: "never" });
  await fleet.until(() => fleet.ran.length === 3 && fleet.isWhole());
  expect((await fleet.read()).sentence).toMatch(/opens Sat 2027-05-08.*should take 1 min/);
  await fleet.apply({ ...STORE, ...opening("Sat 22:00 for 1m") });
  expect((await fleet.read()).pause?.reason).toContain("no maintenance window of store is long enough");
  expect(fleet.ran).toHaveLength(3);
});

test("without --in-window a patch pauses at the window's end, but only when every host is back", async () => {
  const fleet = await openFleet(STORE, APART);
  for (const host of APART.hosts) fleet.world.startsAtPatch.add(host);
  fleet.setTime("01T22:59:50");
  await fleet.apply({ ...APART, ...opening("Sat 22:00 for 1h") });
  await fleet.order("patch", { reboot: "always" });
  await fleet.reaches("paused");
  expect([(await fleet.read()).pause?.rule, fleet.world.patched.length, fleet.isWhole()]).toEqual(["window", 2, true]);
});

test("a reboot whose agent died right before it is not repeated, and the pause's advice ends the patch", async () => {
  const fleet = await openFleet(STORE);
  const { stage, patched } = fleet.world;
  stage.watch = (_, kind) => {
    if (kind !== "units.startTransient" || patched.length === 0) return;
    stage.watch = () => undefined;
    stage.hosts.get("h1")?.killAgent();
  };
  await fleet.order("patch", { ...NOW, hosts: ["h1"], reboot: "always" }, "urgent");
  await fleet.until(() => patched.length > 0);
  await fleet.read();
  fleet.setTime("01T13:00");
  expect((await fleet.read()).pause?.reason).toContain("reboot it yourself");
  expect(stage.hosts.get("h1")?.boots).toBe(1);
  stage.hosts.get("h1")?.losePower();
  await fleet.call("AskOrder", { order: "order.1", what: "resume" });
  await fleet.reaches("ended");
  expect(fleet.isWhole()).toBe(true);
});

test("a roll of several clusters begins none of them after its window has closed", async () => {
  const fleet = await openFleet(STORE, DB);
  fleet.setTime("01T22:45");
  await fleet.order("roll", {});
  await fleet.until(() => fleet.ran.length === 1);
  fleet.setTime("01T23:45");
  await fleet.until(() => fleet.office().jobs.find("order.1")?.status.is !== "running");
  expect((await fleet.read()).pause?.rule).toBe("window");
  expect([fleet.ran.length, fleet.isWhole()]).toEqual([6, true]);
});

test("a restart that waits for its window pauses after a later stop, also of a cluster that was stopped already", async () => {
  const fleet = await openFleet(STORE);
  await fleet.run("stop", NOW, "flood");
  await fleet.order("restart", WAIT);
  await fleet.read();
  await fleet.run("stop", NOW, "still flooded");
  fleet.setTime("01T22:00");
  expect((await fleet.read()).pause?.rule).toBe("cluster-changed");
});

test.for([
  ["after", "cluster-changed"],
  ["before", undefined],
])(
  "a waiting restart knows that a stop came %s it, although the clock was set back in between",
  async ([when, rule]) => {
    const fleet = await openFleet(STORE);
    fleet.setTime("01T20:00");
    await fleet.run("stop", NOW, "flood");
    if (when === "before") fleet.setTime("01T19:00");
    await fleet.order("restart", WAIT);
    await fleet.read();
    fleet.setTime("01T19:00");
    if (when === "after") await fleet.run("stop", NOW, "still flooded");
    fleet.setTime("01T22:00");
    expect((await fleet.read()).pause?.rule).toBe(rule);
  },
);
