/** Time passes, or somebody edits a file or works by hand, after a job has ended unfinished. */

import { expect, test } from "vitest";
import { fleetAdmission } from "../../../controller/api/access.ts";
import { encodePlanOptions } from "../../../controller/api/messages/plan-options.ts";
import { NO_OPTIONS } from "../../../controller/health/advice/fleet-state.ts";
import { readAdvice } from "../../simulation/advised-person.ts";
import { openHistorySite } from "../../simulation/histories/history-site.ts";
import type { OcientHosts } from "../../simulation/products/ocient.ts";
import type { SingleStoreHosts } from "../../simulation/products/singlestore.ts";
import { hang, openSharedSite, openSite } from "../unfinished/site.ts";

type Site = Awaited<ReturnType<typeof openSite>>;

const WEEKS_MS = 21 * 86_400_000;
const squeeze = (screen: string) => screen.replaceAll(/\s+/g, " ");
const advise = async (site: Site) => readAdvice(await site.exits(1, "status --check"));

async function abort(site: Site, target = "db") {
  await site.exits(0, `abort ${target}`);
  await site.settle();
  await site.pass(40_000);
}

async function editTasks(site: Site, written: Record<string, object>) {
  site.tasks.write(written);
  await site.pass(40_000);
}

test.each(["roll db", "patch db --reboot never", "host drain c1"])(
  "after an aborted `%s` a node that is down gets no resume",
  async (line) => {
    const site = await openSite({ product: "singlestore" });
    await site.begin(line);
    await site.until(() => site.commands().some((command) => command.endsWith("stop-node")));
    if (line.startsWith("roll")) await abort(site);
    else for (const work of ["db", "order.1"]) await site.muster(`abort ${work}`).then(site.settle);
    await site.pass(40_000);
    const { exit, out } = await site.muster("status --check");
    expect(exit === 0 ? "" : readAdvice(out)).toMatch(/^(start db|host return \w+|)$/);
  },
);

test("Ocient: a stop that was aborted after the LAT raises an alarm, which a start mends", async () => {
  const site = await openHistorySite({ product: "ocient" });
  (site.stage.world as OcientHosts).fault("f1:query-holds");
  await site.begin("stop db --graceful");
  await site.until(() => site.commands().includes("l1 stop-lat"));
  await site.pass(10_000);
  await abort(site);
  expect(await advise(site)).toBe("start db");
  await site.carryOut("start db");
  await site.exits(0, "status --check");
  expect(site.commands()).toEqual(["l1 stop-lat", "l1 start-lat"]);
});

test("Ocient: the alarm for the LAT ends when a person starts it, and returns if it stops again", async () => {
  const site = await openHistorySite({ product: "ocient" });
  const hosts = site.stage.world as OcientHosts;
  hosts.fault("f1:query-holds");
  await site.begin("stop db --graceful");
  await site.until(() => site.commands().includes("l1 stop-lat"));
  await site.pass(10_000);
  await abort(site);
  expect(await site.exits(1, "status --check")).toContain("LAT stopped");
  void hosts.run("l1", "start-lat", ["/usr/bin/systemctl", "start", "lat"]);
  await site.pass(60_000);
  expect(await site.exits(0, "status db --check")).not.toContain("To restore");
  void hosts.run("l1", "stop-lat", ["/usr/bin/systemctl", "stop", "lat"]);
  await site.pass(60_000);
  expect(await advise(site)).toBe("start db");
});

test("Ocient: the alarm for a stopped pipeline advises a start, and not the rest of the stop", async () => {
  const site = await openHistorySite({ product: "ocient" });
  (site.stage.world as OcientHosts).world.pipelines.push({
    database: "shop",
    name: "orders",
    state: "RUNNING",
    node: "l1",
  });
  await site.begin("stop db");
  await site.until(() => site.commands().some((command) => command.includes("stop-pipeline")));
  await abort(site);
  expect(await site.exits(1, "status --check")).toContain("pipeline");
  expect(await advise(site)).toBe("start db");
});

async function failOnSecondNode() {
  const site = await openSite({ tasks: { change: { run: ["/opt/install", "15.7"] } } });
  site.failTask(2);
  await site.carryOut("roll db --while-down change");
  return site;
}

test("a resume repeats a corrected task on the node that had the earlier command", async () => {
  const site = await failOnSecondNode();
  await abort(site);
  await editTasks(site, { change: { run: ["/opt/install", "15.8"] } });
  expect(await advise(site)).toBe("resume db");
  expect(squeeze(await site.exits(0, "resume db --dry-run"))).toContain("b had another command for the task change");
  await site.exits(0, "resume db --yes");
  expect([...site.tasks.lastRun.values()]).toEqual(Array(3).fill("/opt/install 15.8"));
  await site.exits(0, "status --check");
});

test("a corrected task is repeated although the controller's clock is now behind the earlier command", async () => {
  const site = await failOnSecondNode();
  await abort(site);
  for (const controller of site.stage.controllers) controller.wallOffsetMs -= 3_600_000;
  await editTasks(site, { change: { run: ["/opt/install", "15.8"] } });
  await site.exits(0, "resume db --yes");
  expect([...site.tasks.lastRun.values()]).toEqual(Array(3).fill("/opt/install 15.8"));
});

test("a person can keep the earlier command, and the job then ends", async () => {
  const site = await failOnSecondNode();
  await abort(site);
  await editTasks(site, { change: { run: ["/opt/install", "15.8"] } });
  await site.exits(0, "resume db --override task-changed --yes");
  expect(site.tasks.lastRun.get("b change")).toBe("/opt/install 15.7");
  await site.exits(0, "status --check");
});

test("the node with the earlier command stays owed if the resume is aborted before its turn", async () => {
  const site = await failOnSecondNode();
  await abort(site);
  await editTasks(site, { change: { run: ["/opt/install", "15.8"] } });
  await site.begin("resume db");
  await site.until(() => site.tasks.begun.length === 3);
  await abort(site);
  expect(await site.exits(1, "status --check")).toContain("done with another command on b");
});

test("a task that is corrected during its pause makes the abort the first choice", async () => {
  const site = await failOnSecondNode();
  await editTasks(site, { change: { run: ["/opt/install", "15.8"] } });
  expect(readAdvice(await site.exits(5, "watch db"))).toBe("abort db.1");
});

test.each([
  { laterMs: 0, flags: "", backups: 1 },
  { laterMs: WEEKS_MS, flags: "", backups: 2 },
  { laterMs: WEEKS_MS, flags: " --override task-too-old", backups: 1 },
])("a resume relies on a backup only while that is recent: %o", async ({ laterMs, flags, backups }) => {
  const site = await openSite({ tasks: { backup: { once: true }, upgrade: {} } });
  await site.begin("restart db --before backup --while-down upgrade --no-canary");
  await site.until(() => site.tasks.begun.length === 1);
  await abort(site);
  site.fleet.controller.wallOffsetMs += laterMs;
  await site.pass(40_000);
  const screen = squeeze(await site.exits(0, `resume db${flags} --yes`));
  expect(screen.includes("The task backup ran 21 d")).toBe(backups === 2);
  expect(site.tasks.begun.filter((line) => line.includes("backup"))).toHaveLength(backups);
  await site.exits(0, "status --check");
});

test("SingleStore: after an upgrade by hand, the failed tool is closed, and neither repeated nor undone", async () => {
  const site = await openSite({ product: "singlestore" });
  site.failTask(1);
  await site.carryOut("restart db --by-task change");
  await abort(site);
  for (const node of site.listRunning()) (site.stage.world as SingleStoreHosts).versions.set(node, "9.0.1");
  await site.pass(70_000);
  expect(await advise(site)).toMatch(/^tasks db --accept db.1/);
  expect(await site.exits(0, "why db")).not.toContain("--undo");
  for (const line of ["resume db --yes", "abort db.1 --undo --yes"])
    expect(await site.exits(3, line)).toContain("upgraded-by-hand");
});

test("SingleStore: the guard of versions outlives the run that it has paused", async () => {
  const site = await openSite({ product: "singlestore" });
  site.tasks.perform = (node) => void (site.stage.world as SingleStoreHosts).versions.set(node, "9.0.1");
  await site.carryOut("roll db --while-down change");
  await abort(site);
  // The master has detached l1, and not the leaf whose turn was next.
  expect((await site.muster("why db.1")).out).not.toContain("l2: detached");
  expect(await site.exits(1, "status --check")).not.toContain("muster resume");
  expect(await site.exits(3, "resume db --yes")).toContain("--override version-changed");
  expect(site.tasks.begun).toHaveLength(1);
  await site.exits(0, "resume db --override version-changed --yes");
});

test("a resume does not put an older change on top of a newer one", async () => {
  const site = await openSite({ tasks: { change: {}, other: {} } });
  await site.begin("roll db --while-down change");
  await site.until(() => site.commands().includes("b start"));
  await abort(site);
  await site.carryOut("roll db --while-down other");
  expect(await advise(site)).toMatch(/^tasks db --accept db.1/);
  expect(await site.exits(3, "resume db.1 --yes")).toContain("--override newer-change");
});

test("AtScale: an outage patch goes on after the node at which it failed was retired", async () => {
  const site = await openHistorySite({ product: "atscale" });
  site.stage.world.runOnHost = async (host) => Number(host === "q1");
  await site.carryOut("patch db --outage db --reboot never");
  await abort(site, "order.1");
  await site.apply(site.stage.scene.text.replace(/^ {2}q1:.*\n( {4}.*\n)*/m, ""));
  await site.pass(40_000);
  await site.carryOut((await advise(site)) ?? "");
  expect(site.listRunning()).toEqual(["c1", "e1", "e2"]);
});

test("a trial that failed before any task began gets a new trial, and not the job that was given up", async () => {
  const site = await openSite();
  await site.begin("roll db --nodes b,c --while-down change");
  await site.until(() => site.commands().length > 0);
  await site.pass(1_000);
  const host = site.stage.hosts.get("b");
  host?.switchOff();
  await site.settle();
  await abort(site);
  host?.switchOn(8_000);
  await site.pass(60_000);
  expect(site.tasks.begun).toEqual([]);
  expect(await advise(site)).toBe("roll db --nodes b");
});

test("a job whose task was renamed is closed by hand", async () => {
  const site = await failOnSecondNode();
  await abort(site);
  await editTasks(site, { install: {} });
  expect(await advise(site)).toMatch(/^tasks db --accept db.1/);
  expect(await site.exits(3, "resume db --yes")).not.toMatch(/Next +muster resume/);
});

test("a host that has died during its patch holds up no other advice, and can be declared dead", async () => {
  const site = await openHistorySite({ product: "singlestore" });
  let isPatching = false;
  site.stage.world.runOnHost = () => {
    isPatching = true;
    return hang();
  };
  await site.begin("patch db --hosts c1 --reboot never");
  await site.until(() => isPatching);
  site.stage.hosts.get("c1")?.switchOff();
  await site.pass(200_000);
  await abort(site, "order.1");
  const status = await site.exits(1, "status --check");
  expect(status).toContain("muster host dead c1");
  expect(status).not.toContain("Wait");
  await site.exits(0, "host dead c1 --reason burnt");
  await site.exits(0, "tasks db --accept order.1 --reason replaced");
});

test("a start that has nothing to do does not close the failed patch of a shared host", async () => {
  const site = await openSharedSite();
  site.stage.world.runOnHost = async (host) => Number(host === "b");
  await site.carryOut("patch db keys --hosts b --outage db --outage keys --reboot never");
  await abort(site, "order.1");
  for (const node of ["keys-a", "keys-b", "keys-c"]) await site.byHand(node, "start");
  await site.pass(40_000);
  await site.muster("start keys --yes");
  expect(await site.exits(3, "plan start db")).toContain("patch-unfinished");
});

test.each([
  ["AcceptChange", { cluster: "keys", job: "order.1" }],
  [
    "StartRun",
    {
      cluster: "keys",
      verb: "start",
      options: encodePlanOptions({ ...NO_OPTIONS, overrides: ["patch-unfinished:b"] }),
    },
  ],
])("%s releases a half patched host only with the role for every cluster there", async (method, request) => {
  const site = await openSharedSite();
  site.stage.world.runOnHost = async (host) => Number(host === "b");
  await site.carryOut("patch db keys --hosts b --outage db --outage keys --reboot never");
  await abort(site, "order.1");
  const caller = { is: "certified", identity: { fleet: "f", kind: "user", name: "kim" }, key: "k" } as const;
  const ask = (...clusters: string[]) => {
    const readRights = () => ({ role: "operator" as const, clusters });
    return fleetAdmission(site.office(), { rightsOf: readRights, rightsNow: readRights })(
      method,
      caller,
      request,
      "Fleet",
    );
  };
  expect(() => ask("keys")).toThrow("this requires the operator role for db");
  expect(() => ask("keys", "db")).not.toThrow();
});

test.each(["cluster remove db --reason retired --holds keep", "a file without the node"])(
  "a hold is named and can be lifted after: %s",
  async (how) => {
    const site = await failOnSecondNode();
    await abort(site);
    const isHeld = () => site.stage.hosts.get("c")?.units.holds.blocks("c");
    if (how.startsWith("a file")) await site.apply(site.stage.scene.text.replace(/^ {2}c: .*\n/m, ""));
    else await site.exits(0, how);
    await site.pass(40_000);
    expect(isHeld()).toBe(true);
    expect(await site.exits(1, "status --check")).toMatch(
      /the unit of (b on b, )?c on c is still held.*muster tasks db --accept db.1/s,
    );
    await site.exits(0, "tasks db --accept db.1 --reason checked");
    expect(isHeld()).toBe(false);
  },
);

test("an undo that was added after the failure can be used, with an override", async () => {
  const site = await openSite({ tasks: { change: { undo: undefined } } });
  site.failTask(2);
  await site.carryOut("roll db --while-down change");
  await abort(site);
  await editTasks(site, { change: {} });
  expect(await site.exits(3, "abort db.1 --undo --yes")).toContain("--override undo-changed");
  await site.exits(0, "abort db.1 --undo --override undo-changed --yes");
  await site.settle();
  expect(site.tasks.changes).toEqual(new Set());
  await site.exits(0, "status --check");
});

test("after a blackout during a roll, the run pauses at once, and its verdict calls no stopped node up", async () => {
  const site = await openSite();
  await site.begin("roll db");
  await site.until(() => site.commands().includes("c stop"));
  site.fleet.controller.stop();
  for (const host of site.stage.hosts.values()) host.losePower();
  await site.stage.pass(60_000);
  site.fleet.controller.start();
  await site.stage.pass(40_000);
  await site.exits(5, "watch db");
  expect(squeeze(await site.exits(0, "abort db"))).toMatch(/Nodes: b stopped/);
});

test("after a blackout with a drained host, the status prints one next step", async () => {
  const site = await openSite();
  await site.carryOut("host drain b");
  await site.cutPower();
  const commands = (await site.exits(1, "status --check")).match(/ {2}muster .*/g) ?? [];
  expect(new Set(commands.map((line) => line.trim())).size).toBe(1);
});

test.for(["the same controller", "a new controller"])(
  "an abort that waits for a command on a silent host says how to end it, under %s",
  async (which) => {
    const site = await openSite();
    site.tasks.perform = hang;
    await site.begin("roll db --nodes c --after change");
    await site.until(() => site.tasks.begun.length > 0);
    await site.exits(0, "abort db");
    await site.pass(60_000);
    expect(await site.exits(0, "status")).not.toContain("host dead");
    site.stage.hosts.get("c")?.switchOff();
    if (which.includes("new")) {
      site.fleet.controller.stop();
      site.fleet.controller.start();
    }
    await site.stage.pass(200_000);
    expect(await site.exits(1, "status --check")).toMatch(/the abort of db.1 waits .* muster host dead c /);
    expect((await site.muster("why db")).out).toContain("muster host dead c ");
    site.stage.hosts.get("b")?.losePower();
    await site.stage.pass(60_000);
    const status = await site.exits(1, "status --check");
    expect(status).toContain("The abort of db.1 waits for the silent agent on c. ");
    expect(status).not.toContain("Wait for the end");
    await site.exits(0, "host dead c --reason burnt");
    await site.settle();
    expect(site.office().openRuns(null)).toEqual([]);
  },
);
