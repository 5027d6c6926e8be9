/** A drained host, and a power cut or a second cluster. */

import { expect, test } from "vitest";
import { adviseOn } from "../../../controller/api/messages/next-steps.ts";
import { readAdvice } from "../../simulation/advised-person.ts";
import { writeSharedCluster } from "../../simulation/cases/shared-hosts.ts";
import { openHistorySite } from "../../simulation/histories/history-site.ts";
import { loadBundled, writeCluster } from "../../simulation/products/model.ts";
import type { OcientHosts } from "../../simulation/products/ocient.ts";
import { modelFleet } from "../drain/virtual-cli.ts";
import { attachSite, openSharedSite, openSite } from "../unfinished/site.ts";

test("autostart starts no master without a leaf whose drain was lost before its first command", async () => {
  const site = await openHistorySite({ product: "singlestore", autostart: true });
  await site.begin("host drain l1");
  await site.until(() => site.office().openRuns("db").length > 0);
  await site.restore();
  expect(site.commands()).toEqual([]);
  await site.cutPower();
  expect(site.listRunning()).not.toContain("m1");
});

test("no aggregator returns while the host of the master is silent", async () => {
  const site = await openHistorySite({ product: "singlestore" });
  await site.carryOut("host drain c1");
  site.stage.hosts.get("m1")?.switchOff();
  await site.pass(120_000);
  expect(await site.exits(3, "host return c1 --yes")).toContain("No node can come online without m1");
});

test("the start of AtScale's node is advised before the return of its host", async () => {
  const site = await openHistorySite({ product: "atscale" });
  await site.carryOut("stop db");
  await site.carryOut("host drain q1");
  await site.carryOut("start db --without q1");
  expect(adviseOn(site.office(), "db", site.fleet.controller.process.clock.wall())[0]?.command).toBe(
    "muster start db --override host-drained:q1",
  );
});

test("a patch begins with the host of a stopped node, although a neighbour leads there", async () => {
  const site = await openSharedSite();
  const leader = /leader db-(\w)/.exec((await site.muster("status db")).out)?.[1];
  await site.wait(site.world.run(`keys-${leader}`, "stop"));
  await site.pass(30_000);
  expect(await site.exits(0, "plan patch db keys --reboot never")).toMatch(new RegExp(`^1 +${leader} `, "m"));
});

test("a resumed outage patch that is aborted again still raises its alarm", async () => {
  const site = await openSharedSite();
  const abortDuring = async (line: string, command: string): Promise<void> => {
    const before = site.ran.length;
    await site.begin(line);
    await site.until(() => site.ran.slice(before).some((one) => one.startsWith(command)));
    await site.exits(0, `abort ${site.office().jobs.all()[0]?.id}`);
    await site.pass(30_000);
    for (const { host } of site.office().drainedHosts("").values()) await site.carryOut(`host return ${host}`);
    await site.pass(15_000);
  };
  await abortDuring("patch db keys --outage db --reboot never", "stop keys-");
  await abortDuring("resume order.1", "stop keys-");
  expect(await site.exits(1, "status --check")).toContain("has ended unfinished");
});

test("an outage patch is refused while a neighbour's node on a later host is on trial", async () => {
  const site = await openSharedSite();
  await site.begin("roll keys --nodes keys-c --soak 1m");
  await site.until(() => site.ran.includes("start keys-c"));
  await site.exits(0, "abort keys");
  await site.pass(30_000);
  expect(await site.exits(3, "plan patch db keys --outage db --reboot never")).toContain("trial-failed");
});

test("an undo that has left out its half-changed node is continued for that node", async () => {
  const site = await openSite();
  site.failTask(2);
  await site.carryOut("patch db --reboot never --while-down change");
  for (const work of ["db", "order.1"]) await site.exits(0, `abort ${work}`);
  const [{ host = "" } = {}] = site.office().drainedHosts("").values();
  await site.carryOut(`restart db --undo order.1 --without ${host}`);
  expect((await site.session.call("GetResume", { run: "order.1" })).options?.undo).toBe("order.1");
});

test("a host does not return to a stopped cluster in which only a drained node has booted", async () => {
  const site = await openHistorySite({ product: "ocient" });
  await site.carryOut("host drain a2");
  await site.carryOut("host drain f1");
  Object.assign((site.stage.world as OcientHosts).world.hosts.f1?.units.rolehostd ?? {}, { enabled: true });
  await site.cutPower(undefined, 60_000);
  expect(await site.exits(3, "host return a2 --yes --detach -o wide")).toContain("cluster-down");
});

test.for([
  ["host drain b", "stop db-b"],
  ["host drain b", "stop keys-b"],
  ["patch db keys --hosts b --reboot never", "stop db-b"],
])("%s, paused at %s, first stops a node again that was started meanwhile", async ([line = "", pausedAt = ""]) => {
  const site = await openSharedSite({}, ["keys"]);
  await site.begin(line);
  await site.until(() => site.ran.includes(pausedAt));
  await site.exits(0, "pause order.1");
  await site.settle();
  await site.carryOut("start db --override host-drained");
  const before = site.ran.length;
  await site.muster("resume order.1 --detach");
  await site.settle();
  expect(site.ran[before]).toBe("stop db-b");
  expect(site.office().jobs.find("order.1")?.status).toMatchObject({ how: "done" });
});

test.for(["host drain c", "patch keys --hosts c --reboot never"])(
  "%s is planned again if a cluster file has put another node on the host",
  async (line) => {
    const site = await openSharedSite({});
    const declare = (hosts: string[]) => site.apply(writeSharedCluster({ name: "db", product: "patroni", hosts }));
    await declare(["a", "b"]);
    await site.begin(line);
    await site.until(() => site.ran.includes("stop keys-c"));
    await declare(["a", "b", "c"]);
    await site.settle();
    expect(readAdvice((await site.muster("why order.1")).out)).toBe("abort order.1");
    await site.exits(0, "abort order.1");
    await site.carryOut("resume order.1");
    expect(site.ran).toContain("stop db-c");
    expect(site.office().jobs.find("order.2")?.status).toMatchObject({ how: "done" });
  },
);

test("a patch waits for a unit that starts its node some seconds after an unplanned boot", async () => {
  const site = await openSharedSite({}, ["keys"]);
  await site.begin("patch db keys --hosts b --reboot never");
  await site.until(() => site.ran.includes("stop keys-b"));
  await site.exits(0, "pause order.1");
  await site.settle();
  site.stage.hosts.get("b")?.losePower(5_000);
  await site.pass(7_000);
  const before = site.ran.length;
  await site.muster("resume order.1 --detach");
  await site.pass(8_000);
  site.world.startByHand("keys-b");
  await site.settle();
  expect(site.ran.slice(before, before + 2)).toEqual(["stop keys-b", "patch b"]);
});

test("a start is advised if the returns of a master and a leaf each need the other first", async () => {
  const site = await openHistorySite({ product: "singlestore" });
  await site.carryOut("host drain m1");
  await site.cutPower(["l2"], 60_000);
  await site.carryOut("host drain l2");
  await site.pass(30_000);
  const advice = adviseOn(site.office(), "db", 0)[0]?.command?.replace("muster ", "") ?? "";
  expect(advice).toMatch(/^start db --override host-drained/);
  for (const line of [advice, "host return l2", "host return m1"]) await site.carryOut(line);
  await site.exits(0, "status --check");
});

test("a patch also waits for the unit of a host that has booted just before the order", async () => {
  const site = await openSharedSite();
  await site.pass(30_000);
  site.stage.hosts.get("b")?.losePower(5_000);
  await site.pass(8_000);
  await site.begin("patch db keys --hosts b --reboot never");
  await site.pass(8_000);
  site.world.startByHand("keys-b");
  await site.settle();
  expect(site.ran.slice(0, 2)).toEqual(["stop keys-b", "patch b"]);
});

test.for([["quiesce db s1"], ["host drain s1", "host return s1"]])(
  "a cluster that an aborted outage has left stopped keeps its alarm after %s",
  async (lines) => {
    const site = await openHistorySite({ product: "ocient" });
    await site.begin("patch db --outage db --reboot never");
    await site.until(() => site.commands().length > 0);
    await site.exits(0, "abort order.1");
    await site.settle();
    for (const line of lines) await site.carryOut(line);
    await site.pass(30_000);
    expect(readAdvice(await site.exits(1, "status --check"))).toBe("start db");
  },
);

test.for(["--outage db", "--no-canary"])(
  "a patch %s does not go on with a host that has left the cluster file",
  async (flags) => {
    const site = await openHistorySite({ product: "singlestore" });
    const { text } = site.stage.scene;
    await site.begin(`patch db --hosts c1 --reboot never ${flags}`);
    await site.until(() => site.commands().includes("c1 stop-node"));
    await site.apply(text.replace(/ {2}c1:.*\n/, ""));
    await site.settle();
    expect(site.patched).toEqual([]);
    expect((await site.muster("why order.1")).out).toContain("no longer has c1 of db");
    await site.apply(text);
    await site.exits(0, "resume order.1");
    await site.settle();
    expect(site.patched).toEqual(["c1"]);
    await site.exits(0, "status --check");
  },
);

test("an outage does not start the master without a leaf that has left the cluster file meanwhile", async () => {
  const site = await openHistorySite({ product: "singlestore" });
  const { text } = site.stage.scene;
  await site.begin("patch db --hosts l2 --reboot never --outage db");
  await site.until(() => site.stage.witness.starts.some(({ id }) => id.includes("/patch/")));
  await site.apply(text.replace(/ {2}l2:.*\n/, ""));
  await site.pass(180_000);
  expect(site.listRunning()).toEqual([]);
  await site.apply(text);
  const { out } = await site.muster("why order.1");
  expect(readAdvice(out)).toBe("resume order.1");
  await site.exits(0, "resume order.1");
  await site.settle();
  await site.exits(0, "status --check");
  expect(site.stage.world.harms).toEqual([]);
});

test("the resume of a patch may take back its half changed host from a person's drain, where a turn needs all others", async () => {
  const nodes = { a: ["member"], b: ["member"], c: ["member"] };
  const fleet = modelFleet(loadBundled("galera"), writeCluster("db", "galera", nodes));
  fleet.hosts.runOnHost = async () => 0;
  const site = await attachSite(fleet, { change: {} });
  site.failTask(1);
  await site.carryOut("patch db --reboot never --while-down change");
  for (const work of ["db.1", "order.1"]) await site.exits(0, `abort ${work}`).then(site.settle);
  await site.carryOut(`host drain ${Object.keys(nodes).find((node) => !site.listRunning().includes(node))}`);
  const advice = readAdvice(await site.exits(1, "status --check")) ?? "";
  expect(advice).toContain("--override drained-by-other");
  await site.carryOut(advice);
  await site.exits(0, "status --check");
});

test("the resume of a patch counts a host as down that another patch has left drained", async () => {
  const site = await openHistorySite({ product: "singlestore" });
  await site.carryOut("stop db");
  for (const [order, host] of [
    ["order.1", "l1"],
    ["order.2", "m1"],
  ]) {
    await site.begin(`patch db --hosts ${host} --reboot never`);
    await site.until(() =>
      site
        .office()
        .drainedHosts("")
        .has(host ?? ""),
    );
    await site.exits(0, `abort ${order}`).then(site.settle);
  }
  await site.carryOut("start db --override host-drained");
  expect(await site.exits(3, "resume order.2 --dry-run -o wide")).toContain("master-with-leaf");
});

test("an outage that has taken back a person's drained host begins there, and advises its return", async () => {
  const site = await openSharedSite();
  site.failTask(3);
  await site.carryOut("patch db --outage db --reboot never --while-down change --no-canary");
  for (const work of ["db.1", "order.1"]) await site.exits(0, `abort ${work}`).then(site.settle);
  await site.carryOut("host drain b --job kernel");
  await site.carryOut("resume order.1 --override host-drained --override drained-by-other");
  expect(site.ran.filter((line) => line.startsWith("patch"))).toEqual(["patch b", "patch c", "patch a"]);
  // The agents of this site probe only when asked.
  await site.muster("plan start db");
  expect(readAdvice((await site.muster("status")).out)).toBe("host return b");
  await site.carryOut("host return b");
  await site.exits(0, "status --check");
});

test("autostart brings a leaf back to a master that its unfinished drain has left running", async () => {
  const nodes = {
    m1: { roles: ["master-aggregator"], id: "AAAAAAAAAA" },
    c1: ["child-aggregator"],
    l1: { roles: ["leaf"], host: "m1", port: 3307, id: "BBBBBBBBBB" },
    l2: ["leaf"],
  };
  const site = await openHistorySite({ product: "singlestore", autostart: true, nodes });
  await site.begin("host drain m1");
  await site.until(() => site.commands().includes("l1 stop-node"));
  await site.cutPower(["l2"], 30_000);
  await site.exits(0, "pause db");
  await site.pass(120_000);
  expect(site.listRunning()).toEqual(["m1", "c1", "l2"]);
});

test("no tool runs beside a drained host, even if its node is left out", async () => {
  const site = await openSite({ tasks: { upgrade: { once: true } } });
  await site.carryOut("host drain b");
  expect(await site.exits(3, "plan restart db --by-task upgrade")).not.toContain("left out: --without");
  expect(await site.exits(3, "plan restart db --by-task upgrade --without b")).toContain("host-drained");
});
