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

test("a plan warns if a canary would load a setting for the whole cluster alone", async () => {
  const { exits } = await openSite({ tasks: { zone: { once: true } } });
  expect(await exits(0, "plan restart db --before zone --canary")).toContain("--no-canary");
  expect(await exits(0, "plan restart db --before zone --no-canary")).not.toContain("restarts first");
});

test("SingleStore: a task is told the id, port and data folder of its leaf", async () => {
  const { exits } = await openSite({ product: "singlestore" });
  expect(await exits(0, "plan roll db --nodes l1 --while-down change -o runbook")).toMatch(
    /MUSTER_NODE_ID=\w+ MUSTER_PORT=\d+ MUSTER_DATA=\/\S+\/data /,
  );
});

test("the pause of an overdue tool says what a kill would break", async () => {
  const { exits, carryOut, tasks } = await openSite({ tasks: { change: { within: "20s" } } });
  tasks.perform = hang;
  await carryOut("restart db --by-task change");
  const pause = (await exits(5, "watch db")).replaceAll(/\s+/g, " ");
  expect(pause).toMatch(/break off an upgrade halfway, and also ends the server of a .*systemctl kill/);
});
