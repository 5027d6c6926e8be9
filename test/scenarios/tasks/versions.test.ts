/** What Muster does when a task changes a version, or fails to. */
import { expect, test } from "vitest";
import type { SingleStoreHosts } from "../../simulation/products/singlestore.ts";
import { hang, openSite } from "../unfinished/site.ts";

/** The task `change` installs 9.0.1, and its undo the version before. */
async function openUpgradedSite() {
  const site = await openSite({ product: "singlestore" });
  const { versions } = site.stage.world as SingleStoreHosts;
  site.tasks.perform = (node, action) => void versions.set(node, action === "task.change" ? "9.0.1" : "8.5.14");
  return site;
}

test("SingleStore: a task that changes the version pauses after the first node, and its undo needs an override", async () => {
  const { exits, carryOut, tasks, pass, settle } = await openUpgradedSite();
  await carryOut("roll db --while-down change");
  const pause = await exits(5, "watch db");
  expect(pause).toMatch(/l1 went from 8.5.14 to 9.0.1.*sdb-deploy\s+upgrade/s);
  expect(pause).not.toContain("--undo");
  expect(tasks.begun).toEqual(["l1 task.change down"]);
  await exits(0, "abort db");
  await pass(40_000);
  expect(await exits(1, "status --check")).toMatch(/db.1 has left mixed versions: 8.5.14 on .*9.0.1\s+on\s+l1/s);
  expect(await exits(3, "abort db.1 --undo")).toMatch(/series-changed.*l1\s+from\s+8.5.14\s+to\s+9.0.1/s);
  await exits(0, "abort db.1 --undo --override series-changed");
  await settle();
  await exits(0, "status --check");
});

test("SingleStore: an upgrade is remembered while the cluster is down", async () => {
  const { exits, carryOut, pass } = await openUpgradedSite();
  await carryOut("restart db --while-down change --override version-changed");
  await pass(40_000);
  await exits(0, "status --check");
  await carryOut("stop db");
  expect(await exits(3, "abort db.1 --undo")).toContain("series-changed");
});

test("SingleStore: the versions that a patch has mixed stay in the status", async () => {
  const { exits, carryOut, stage } = await openSite({ product: "singlestore" });
  const world = stage.world as SingleStoreHosts;
  stage.world.runOnHost = async (host) => {
    world.versions.set(host, "8.5.20");
    return 0;
  };
  await carryOut("patch db --hosts c1 --reboot never --override version-changed");
  expect(await exits(1, "status --check")).toContain("order.1 has left mixed versions");
  await exits(0, "log order.1");
});

test("a tool that restarts nothing pauses the run, until a person accepts that", async () => {
  const { exits } = await openSite();
  expect(await exits(5, "restart db --by-task change --yes")).toMatch(
    /LEFT\s+BEHIND,\s+not\s+restarted:\s+a,\s+b,\s+c/,
  );
  await exits(0, "resume db");
  await exits(5, "watch db");
  await exits(0, "resume db --override left-behind");
  expect(await exits(0, "watch db")).toContain("LEFT BEHIND");
});

/** The task `change` restarts these nodes in 9.0.1, as the vendor's tool would. */
async function openToolSite(upgraded: readonly string[]) {
  const site = await openSite({ product: "singlestore" });
  const { versions } = site.stage.world as SingleStoreHosts;
  site.tasks.perform = () => {
    for (const node of upgraded) versions.set(node, "9.0.1");
  };
  return site;
}

test("SingleStore: the versions that a tool has mixed pause the run, and then stay in the status until they agree", async () => {
  const { exits, carryOut, pass, stage } = await openToolSite(["l1", "l2"]);
  await carryOut("restart db --by-task change");
  expect(await exits(5, "watch db")).toMatch(/LEFT\s+BEHIND\s+on\s+8.5.14:\s+m1,\s+c1,\s+l3,\s+l4/);
  await exits(0, "resume db --override left-behind");
  await exits(0, "watch db");
  await pass(40_000);
  expect(await exits(1, "status --check")).toMatch(/db.1 has left mixed versions: .*9.0.1\s+on\s+l1,\s+l2/s);
  for (const node of ["m1", "c1", "l3", "l4"]) (stage.world as SingleStoreHosts).versions.set(node, "9.0.1");
  await pass(40_000);
  await exits(0, "status --check");
});

test("SingleStore: no screen offers an undo across a release series", async () => {
  const { exits, carryOut, pass, tasks } = await openUpgradedSite();
  const { perform } = tasks;
  tasks.perform = (node, action) => (tasks.begun.length === 2 ? 1 : perform(node, action));
  await carryOut("roll db --while-down change --override version-changed");
  expect(await exits(5, "watch db")).not.toContain("--undo");
  await exits(0, "abort db");
  await pass(40_000);
  const screens = [await exits(0, "why db"), await exits(1, "status --check"), await exits(1, "watch db.1")];
  expect(screens.join("\n")).not.toContain("--undo");
  expect(screens.join("\n")).toContain("muster resume");
  expect(await exits(3, "abort db.1 --undo")).toContain("series-changed");
});

test("SingleStore: an upgrade is not done while the tool of the old version would start the nodes", async () => {
  const { exits, carryOut, apply, pass, stage } = await openToolSite(["m1", "c1", "l1", "l2", "l3", "l4"]);
  await apply(stage.scene.text.replace("options: {}", "options: { nodeTool: /opt/memsql-server-8.5.14/memsqlctl }"));
  await pass(40_000);
  await carryOut("restart db --by-task change");
  const pause = (await exits(5, "watch db")).replaceAll(/\s+/g, " ");
  expect(pause).toMatch(/9.0.1\/memsqld, and would be started by the tool of another version/);
  expect(pause).toContain("m1 may not start again after its next stop");
  await exits(0, "resume db");
  await exits(5, "watch db");
  await exits(0, "resume db --override tool-version");
  await exits(0, "watch db");
});

test("a plan warns if a canary would load a setting for the whole cluster alone", async () => {
  const { exits } = await openSite({ tasks: { zone: { once: true } } });
  expect(await exits(0, "plan restart db --before zone --canary")).toContain("--no-canary");
  expect(await exits(0, "plan restart db --before zone --no-canary")).not.toContain("restarts first");
});

test("SingleStore: a task is told the id, port and data folder of its leaf", async () => {
  const { exits, stage } = await openSite({ product: "singlestore" });
  const { nodes } = (stage.world as SingleStoreHosts).world.setup;
  Object.assign(nodes.l2 ?? {}, { data: "/big/leaf-2" });
  Object.assign(nodes.l3 ?? {}, { data: "elsewhere" });
  const read = (node: string) => exits(0, `plan roll db --nodes ${node} --while-down change -o runbook`);
  expect(await read("l1")).toMatch(/MUSTER_NODE_ID=\w+ MUSTER_PORT=\d+ MUSTER_DATA=\/\S+\/data /);
  expect(await read("l2")).toContain("MUSTER_DATA=/big/leaf-2 ");
  expect(await read("l3")).toContain(`MUSTER_DATA=${nodes.l3?.config.replace("memsql.cnf", "elsewhere")} `);
});

test("the pause of an overdue tool says what a kill would break", async () => {
  const { exits, carryOut, tasks } = await openSite({ tasks: { change: { within: "20s" } } });
  tasks.perform = hang;
  await carryOut("restart db --by-task change");
  const pause = (await exits(5, "watch db")).replaceAll(/\s+/g, " ");
  expect(pause).toMatch(/break off an upgrade halfway, and also ends the server of a .*systemctl kill/);
});

test("SingleStore: the plan says where the guard of versions has nothing to compare with", async () => {
  const { exits, stage } = await openSite({ product: "singlestore" });
  expect(await exits(0, "plan roll db --while-down change -o wide")).not.toContain("Not checked: version-changed");
  (stage.world as SingleStoreHosts).versions.set("l2", "");
  expect(await exits(0, "plan roll db --while-down change -o wide")).toContain("Not checked: version-changed on l2");
});
