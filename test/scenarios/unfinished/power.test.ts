/** Tasks and patches that meet a deadline, a blackout or a power verdict. Judged by the simulated hosts. */

import { expect, test } from "vitest";
import { stageSharedHosts } from "../../simulation/cases/patch-desk.ts";
import { SimUpsd } from "../../simulation/controllers/upsd.ts";
import { SimPowerDevices } from "../../simulation/hosts/power-devices.ts";
import type { Stage } from "../../simulation/stage.ts";
import { wrapStage } from "../drain/virtual-cli.ts";
import { attachSite, hang, openSharedSite, openSite } from "./site.ts";

test.for([
  ["--before", ["a", "b", "c"]],
  ["--while-down", ["a", "c"]],
] as const)("the UPS stops in time beside a task under %s, and starts only what is whole", async ([flag, back]) => {
  let upsd: SimUpsd | undefined;
  const prepare = (stage: Stage) => {
    upsd = new SimUpsd(stage.controllers, { onlineFor: "5s", onBatteryFor: "20s" });
  };
  const site = await openSite({ tasks: { backup: { within: "2h" } }, prepare });
  await site.exits(0, "ups arm --reason test");
  site.tasks.perform = hang;
  await site.begin(`roll db ${flag} backup`);
  await site.until(() => site.tasks.begun.length === 1);
  Object.assign(upsd ?? {}, { status: "OB", runtimeSeconds: 900 });
  await site.pass(600_000);
  expect(site.listRunning()).toEqual([]);
  expect(site.commands().at(-1)).toBe("a stop");
  expect((await site.muster("ups")).out).toContain("Do not power off: the task backup of db.1 is still at work on b");
  await site.cutPower(undefined, 30_000);
  Object.assign(upsd ?? {}, { status: "OL", runtimeSeconds: 3600 });
  await site.pass(300_000);
  expect(site.listRunning()).toEqual(back);
  expect(await site.exits(1, "status --check")).toContain(back.length === 3 ? "failed on b" : "may be half done on b");
});

test.for([true, false])(
  "a stop with a deadline leaves a task running, whose result is still recorded (aborted: %s)",
  async (isAborted) => {
    const site = await openSite();
    const task = Promise.withResolvers();
    site.tasks.perform = () => task.promise;
    await site.begin("roll db --while-down change");
    await site.until(() => site.tasks.begun.length === 1);
    if (isAborted) await site.exits(0, "abort db");
    const stop = JSON.parse(await site.exits(0, "stop db --within 2m --yes -o json"));
    expect(stop).toMatchObject({
      safeToPowerOff: false,
      verdict: expect.stringMatching(/before the deadline.*task change of db.1/),
    });
    expect(site.listRunning()).toEqual([]);
    expect(await site.exits(3, "start db --yes")).toContain("task-unfinished");
    expect(await site.exits(3, "tasks db --accept db.1 --reason fine")).toContain("has no result yet");
    expect(await site.exits(3, "restart db --while-down change --yes")).toContain("host-busy");
    task.resolve(0);
    await site.pass(10_000);
    await site.exits(0, "ok-to-stop b --power-off");
    await site.exits(0, "start db --yes");
    expect(await site.exits(1, "status --check")).toContain("done on b; not run on a, c");
  },
);

test("a stop with a deadline pauses a patch, and also stops the server that its package has started", async () => {
  const site = await openSite();
  site.stage.world.runOnHost = hang;
  await site.begin("patch db --reboot never");
  await site.until(() => site.commands().includes("host patch"));
  await site.byHand("b", "start");
  expect(await site.exits(0, "stop db --within 4m --yes")).toContain("the patch of order.1 is still at work on b");
  expect(site.listRunning()).toEqual([]);
  expect(site.office().jobs.find("order.1")?.status.is).toBe("paused");
});

test("a blackout under a vendor's tool holds every node, until a person accepts it", async () => {
  const site = await openSite({ autostart: true });
  site.tasks.perform = hang;
  await site.begin("restart db --by-task change");
  await site.until(() => site.tasks.begun.length === 1);
  await site.cutPower();
  await site.exits(1, "status --check");
  await site.exits(0, "abort db");
  await site.pass(120_000);
  expect(site.listRunning()).toEqual([]);
  expect(await site.exits(1, "status --check")).toContain("may be half done on every node");
  await site.exits(0, "tasks db --accept db.1 --reason checked");
  await site.pass(180_000);
  await site.exits(0, "status --check");
});

test("a task for the whole cluster that fails in the outage holds every node", async () => {
  const site = await openSite({ autostart: true, tasks: { change: { once: true } } });
  site.failTask(1);
  await site.carryOut("restart db --while-down change");
  await site.exits(0, "abort db");
  await site.cutPower();
  expect(site.listRunning()).toEqual([]);
  expect(await site.exits(3, "start db --without a --yes")).toContain("task-unfinished");
});

test("a failed backup on a running node holds no start", async () => {
  const site = await openSite({ autostart: true });
  site.failTask(1);
  await site.carryOut("roll db --before change");
  await site.cutPower();
  expect(site.listRunning()).toEqual(["a", "b", "c"]);
  expect(await site.exits(1, "status --check")).toContain("failed on b");
});

test.for(["runs", "has failed"])("a shared host is not safe while the task of another cluster %s", async (fate) => {
  const site = await openSharedSite();
  site.tasks.perform = fate === "runs" ? hang : () => 1;
  await site.begin("restart db --while-down change");
  await site.until(() => site.tasks.begun.length === 1);
  const screen = await site.exits(0, "stop keys --yes");
  expect(screen).not.toContain("SAFE TO POWER OFF");
  expect(screen).toContain(
    fate === "runs" ? "the task change of db.1 is still at work on a" : "the restart db.1 is still open",
  );
  expect(await site.session.call("GetRun", { run: "keys.1" })).toMatchObject({ safeToPowerOff: false });
});

test("a host is not safe while the patch of an aborted order runs", async () => {
  const site = await openSite();
  const patch = Promise.withResolvers<number>();
  site.stage.world.runOnHost = () => patch.promise;
  await site.begin("patch db --reboot never");
  await site.until(() => site.commands().includes("host patch"));
  await site.exits(0, "abort order.1");
  for (const line of ["ok-to-stop b --power-off", "ok-to-stop b", "host return b --yes"])
    expect(await site.exits(3, line)).toContain("the patch of order.1");
  patch.resolve(0);
  await site.pass(10_000);
  await site.exits(0, "ok-to-stop b --power-off");
  expect(await site.exits(0, "host return b --yes")).not.toContain("half done");
});

test("SingleStore: autostart does not start the master without a leaf that was being patched", async () => {
  const site = await openSite({ product: "singlestore", autostart: true });
  site.stage.world.runOnHost = hang;
  await site.begin("patch db --outage db --reboot never");
  await site.until(() => site.commands().includes("host patch"));
  await site.cutPower();
  expect(site.listRunning()).toEqual([]);
  expect(await site.exits(1, "status --check")).toContain("failover");
  await site.exits(0, "abort order.1");
  expect(await site.exits(3, "start db --yes")).toContain("patch-unfinished");
});

test("Ocient: a reboot does not make autostart start a cluster that has a change on some nodes", async () => {
  const site = await openSite({ product: "ocient", autostart: true });
  site.failTask(3);
  await site.carryOut("restart db --while-down change");
  const before = site.commands();
  await site.cutPower(["f2"]);
  expect(site.commands()).toEqual(before);
  expect(await site.session.call("GetRun", { run: "db.1" })).toMatchObject({ state: "paused" });
});

test("after the outage, a cluster with a held node waits for the cluster that it needs", async () => {
  let upsd: SimUpsd | undefined;
  const site = await openSharedSite({ change: { within: "2h" } }, ["keys"], (stage) => {
    upsd = new SimUpsd(stage.controllers, { onlineFor: "5s", onBatteryFor: "20s", powerOff: true });
    new SimPowerDevices(stage);
  });
  await site.exits(0, "ups arm --reason test");
  site.tasks.perform = hang;
  await site.begin("roll db --while-down change");
  await site.until(() => site.tasks.begun.length === 1);
  Object.assign(upsd ?? {}, { status: "OB", runtimeSeconds: 900 });
  await site.pass(600_000);
  await site.cutPower(undefined, 30_000);
  Object.assign(upsd ?? {}, { status: "OL", runtimeSeconds: 3600 });
  await site.pass(300_000);
  const starts = site.ran.filter((command) => command.startsWith("start "));
  expect(starts).toEqual(["start keys-a", "start keys-b", "start keys-c", "start db-c", "start db-b"]);
});

test.for(["has booted", "is off"])(
  "the UPS keeps the sequence of needs between two orders if a host %s",
  async (state) => {
    let upsd: SimUpsd | undefined;
    const clusters = [
      { name: "db", product: "patroni", hosts: ["a", "b", "c"], needs: ["keys"] },
      { name: "keys", product: "etcd", hosts: ["d", "e", "f", "g", "h"] },
    ];
    const { world, ran } = await stageSharedHosts(clusters, 1, (stage) => {
      upsd = new SimUpsd(stage.controllers, { onlineFor: "5s", onBatteryFor: "20s", powerOff: true });
      // The host is up long before its order learns of that.
      new SimPowerDevices(stage).switchMs = 90_000;
    });
    const site = await attachSite(wrapStage(world.stage), {});
    await site.exits(0, "ups arm --reason test");
    await site.carryOut("host drain h");
    const run = site.stage.world.run.bind(site.stage.world);
    site.stage.world.run = (...command) => site.stage.clock.sleep(15_000).then(() => run(...command));
    Object.assign(upsd ?? {}, { status: "OB", runtimeSeconds: 900 });
    await site.until(() => ran.some((command) => command.startsWith("stop db-")));
    if (state === "is off") site.stage.hosts.get("g")?.switchOff();
    else await site.cutPower(["g"], 1_000);
    Object.assign(upsd ?? {}, { status: "OL", runtimeSeconds: 3600 });
    await site.until(() => ran.some((command) => command.startsWith("start db-")));
    expect(ran.filter((command) => command.startsWith("start "))).toEqual(["start keys-g", "start db-a"]);
  },
);

test("a stop that has waited past its deadline for another stop takes over when that one pauses", async () => {
  const site = await openSite({ product: "singlestore" });
  const run = site.stage.world.run.bind(site.stage.world);
  site.stage.world.run = async () => {
    site.stage.world.run = run;
    await site.stage.clock.sleep(90_000);
    return 1;
  };
  await site.begin("stop db");
  await site.begin("stop db --within 40s");
  await site.pass(240_000);
  expect([site.listRunning(), site.office().openRuns(null)]).toEqual([[], []]);
});

test.for(["running", "paused"])(
  "a stop takes over from a %s roll if the clock steps past its deadline",
  async (state) => {
    const site = await openSite();
    await site.begin("roll db --canary --soak 20m");
    await site.pass(60_000);
    if (state === "paused") await site.exits(0, "pause db");
    await site.begin("stop db --within 10m");
    await site.pass(5_000);
    for (const one of [...site.stage.controllers, ...site.stage.hosts.values()]) one.wallOffsetMs += 3_600_000;
    await site.pass(120_000);
    expect([site.listRunning(), site.office().openRuns(null)]).toEqual([[], []]);
  },
);

test.for(["", " --power-off"])(
  "a stop%s that is asked for during that of the UPS outlasts the power cut",
  async (flag) => {
    let upsd: SimUpsd | undefined;
    const site = await openSharedSite({}, ["keys"], (stage) => {
      upsd = new SimUpsd(stage.controllers, { onlineFor: "5s", onBatteryFor: "20s", powerOff: true });
      new SimPowerDevices(stage);
    });
    await site.exits(0, "ups arm --reason test");
    Object.assign(upsd ?? {}, { status: "OB", runtimeSeconds: 900 });
    await site.until(() => site.ran.some((command) => command.startsWith("stop db-")));
    await site.begin(`stop db keys --within 3m${flag}`);
    await site.pass(flag ? 40_000 : 1_000);
    Object.assign(upsd ?? {}, { status: "OL", runtimeSeconds: 3600 });
    await site.pass(300_000);
    expect(site.ran.filter((command) => command.startsWith("start "))).toEqual([]);
    expect(site.ran.filter((command) => command.startsWith("stop "))).toHaveLength(6);
  },
);
