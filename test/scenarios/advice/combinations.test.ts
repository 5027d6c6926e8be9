/** The advice where several clusters, jobs or faults meet. */

import { expect, test } from "vitest";
import { adviseOn } from "../../../controller/api/messages/next-steps.ts";
import { readAdvice } from "../../simulation/advised-person.ts";
import { openHistorySite } from "../../simulation/histories/history-site.ts";
import { openSharedSite, openSite } from "../unfinished/site.ts";

test("an aborted restart of two clusters that do not need each other gets a start, and can be resumed", async () => {
  const site = await openSharedSite();
  await site.begin("restart db keys");
  await site.until(() => site.ran.some((line) => line.startsWith("stop db")));
  await site.exits(0, "abort db.1");
  await site.settle();
  await site.muster("abort order.1");
  await site.pass(30_000);
  expect(readAdvice((await site.muster("status db")).out)).toBe("start db");
  await site.carryOut("resume db");
  await site.exits(0, "status --check");
});

test("a start without the node that a restart had left out finishes that restart", async () => {
  const site = await openSite();
  await site.byHand("c", "stop");
  await site.pass(10_000);
  await site.begin("restart db --without c");
  await site.until(() => site.commands().some((line) => line.endsWith(" start")));
  await site.exits(0, "abort db");
  await site.settle();
  await site.pass(10_000);
  await site.carryOut("resume db");
  expect(readAdvice((await site.muster("status db")).out)).toBe("start db");
});

test("the start of a needed cluster is advised before the resume that needs it", async () => {
  const site = await openSharedSite({ change: {} }, ["keys"]);
  await site.begin("roll db --while-down change");
  await site.until(() => site.tasks.begun.length === 1);
  await site.exits(0, "abort db");
  await site.settle();
  await site.carryOut("stop db keys");
  expect(readAdvice((await site.muster("status db")).out)).toBe("start keys");
});

test("a patch is refused at once for a host that another job has drained", async () => {
  const site = await openSite();
  await site.carryOut("host drain b --job kernel");
  expect(await site.exits(3, "patch db --hosts b --override host-drained --yes")).toContain("drained-by-other");
  expect(site.office().jobs.all()).toHaveLength(1);
});

test("a stop command that has failed and left its node up is answered with a retry", async () => {
  const site = await openSite();
  site.stage.world.setFault?.("b", "commands-fail", true);
  await site.carryOut("roll db --nodes b");
  expect(readAdvice((await site.muster("why db")).out)).toBe("retry db.1 b");
});

test("no start is advised without a leaf that an unfinished return has attached", async () => {
  const site = await openHistorySite({ product: "singlestore" });
  await site.begin("patch db --hosts l1 --reboot never");
  await site.until(() => site.commands().includes("m1 attach-leaf"));
  await site.exits(0, "abort db");
  await site.settle();
  await site.muster("abort order.1");
  await site.pass(20_000);
  await site.cutPower(site.nodes, 90_000);
  expect(readAdvice((await site.muster("status db")).out)).toContain("--override host-drained:l1");
});

test("a leaf that was detached when the controller was restored is attached by one start", async () => {
  const site = await openHistorySite({ product: "singlestore" });
  await site.begin("roll db --nodes l1");
  await site.until(() => site.commands().includes("l1 stop-node"));
  await site.restore();
  await site.carryOut("start db");
  await site.exits(0, "status --check");
});

test("an aborted undo is not over while the node that it has stopped is unseen", async () => {
  const site = await openSite();
  await site.carryOut("roll db --nodes b --while-down change");
  await site.begin("roll db --undo db.1");
  await site.until(() => site.tasks.begun.length === 2);
  await site.exits(0, "abort db");
  await site.settle();
  site.stage.hosts.get("b")?.switchOff();
  await site.pass(120_000);
  expect(await site.exits(3, "resume db --dry-run")).toContain("REFUSED");
});

test("a cluster whose order was aborted before its first run is resumed by its name", async () => {
  const site = await openSharedSite({}, ["keys"]);
  await site.begin("stop db keys");
  await site.exits(0, "abort order.1");
  await site.settle();
  await site.carryOut("resume keys");
  expect(site.ran.filter((line) => line.startsWith("stop keys"))).toHaveLength(3);
});

test("an outage patch whose start was aborted raises an alarm", async () => {
  const site = await openSite();
  await site.begin("patch db --outage db --reboot never");
  await site.until(() => site.commands().includes("host patch"));
  for (const node of ["a", "b", "c"]) site.stage.world.setFault?.(node, "commands-fail", true);
  await site.settle();
  await site.exits(0, "abort db.2");
  await site.settle();
  expect(await site.exits(1, "status --check")).toContain("order.1 has ended unfinished");
});

test("a run that pauses twice at the same place no longer recommends checking again", async () => {
  const site = await openSite();
  site.stage.world.setFault?.("b", "never-reaches", true);
  await site.carryOut("roll db --nodes b");
  expect(readAdvice((await site.muster("why db")).out)).toBe("resume db.1");
  await site.exits(0, "resume db.1");
  await site.settle();
  expect(readAdvice((await site.muster("why db")).out)).toBe("abort db.1");
});

test("a stop right after an aborted roll waits for the node that is still stopping", async () => {
  const site = await openSite();
  await site.begin("roll db");
  await site.until(() => site.commands().length === 1);
  await site.exits(0, "abort db");
  await site.until(() => site.stage.witness.findOpenRun() === undefined);
  const [stopped] = site.commands();
  await site.carryOut("stop db");
  expect(site.commands().filter((line) => line === stopped)).toHaveLength(1);
});

test.for(["--manual", "--step"])("a stop with %s can be approved", async (flag) => {
  const site = await openSite();
  await site.apply(`${site.stage.scene.text}approval: true\n`);
  expect((await site.muster(`stop db ${flag} --yes --detach`)).exit).not.toBe(2);
  await site.muster("approve db --yes", { user: "bob" });
  expect(site.office().openRuns("db")[0]?.run.plan.mode).toBe(flag.slice(2));
});

test("a stop with a deadline outlasts its deadline while another stop of the cluster makes progress", async () => {
  const site = await openHistorySite({ product: "ocient" });
  await site.begin("stop db");
  await site.begin("stop db --within 5s");
  await site.until(() => site.office().jobs.all()[0]?.status.is === "ended");
  expect([site.office().jobs.all()[0]?.status, site.listRunning()]).toMatchObject([{ how: "done" }, []]);
});

test("a manual run whose nodes have all lost their power recommends its end", async () => {
  const site = await openHistorySite({ product: "atscale" });
  await site.begin("restart db --manual");
  await site.pass(5_000);
  await site.cutPower();
  expect(readAdvice((await site.muster("why db")).out)).toBe("abort db.1");
});

test("after autostart has given up on a host that keeps rebooting, the start is advised", async () => {
  const site = await openSite({ autostart: true });
  for (let boots = 0; boots < 6; boots += 1) await site.cutPower(["c"], 100_000);
  const { out } = await site.muster("status");
  expect([out, readAdvice(out)]).toEqual([expect.stringContaining("keeps rebooting"), "start db"]);
});

test("the plan of several clusters ends with the command that runs it", async () => {
  const site = await openSharedSite();
  const advice = /^ {2}run +muster (.+) --reason/m.exec(await site.exits(0, "plan stop db keys"))?.[1];
  await site.carryOut(advice ?? "");
  expect(site.ran.filter((line) => line.startsWith("stop"))).toHaveLength(6);
});

test("a host of an AtScale that autostart cannot bring back is patched and returned", async () => {
  const site = await openHistorySite({ product: "atscale", autostart: true });
  for (const node of ["e1", "e2"]) site.simulation.hosts.fault(`${node}:volume-unmounted`);
  await site.cutPower();
  await site.carryOut("patch db --hosts q1 --reboot never --outage db");
  expect([site.patched, await site.drained()]).toEqual([["q1"], []]);
});

test("an undo is refused if its turns need a member that stays down", async () => {
  const site = await openSite();
  await site.carryOut("roll db --nodes b --while-down change");
  await site.byHand("c", "stop");
  await site.pass(10_000);
  expect(await site.exits(3, "plan roll db --undo db.1")).toMatch(
    /b needs every other member up: .*c: simulated: stopped/,
  );
});

test("a stop with a deadline that waits for other work warns of a silent agent", async () => {
  const site = await openSite();
  await site.begin("roll db --step");
  site.stage.hosts.get("c")?.switchOff();
  await site.pass(60_000);
  expect(await site.begin("stop db --within 3m")).toContain("add --without c");
});

test("a neighbour's interrupted trial is advised before the patch that it holds", async () => {
  const site = await openSharedSite();
  await site.begin("patch db keys --outage db --reboot never --canary");
  await site.until(() => site.ran.some((line) => line.startsWith("start keys")));
  for (const work of ["order.1", "keys.2"]) await site.exits(0, `abort ${work}`);
  await site.pass(30_000);
  await site.cutPower(["c"], 60_000);
  await site.carryOut("start keys --override host-drained");
  for (const { host } of site.office().drainedHosts("").values()) await site.carryOut(`host return ${host}`);
  await site.pass(15_000);
  expect(readAdvice((await site.muster("status db")).out)).toMatch(/^roll keys --nodes/);
});

test("a host's return to the cluster of an aborted outage is not taken for a start, nor the outage for a wanted stop", async () => {
  const site = await openSharedSite();
  await site.begin("patch db keys --outage db --reboot never");
  await site.until(() => site.ran.some((line) => line.startsWith("stop keys")));
  await site.exits(0, "abort order.1");
  await site.pass(30_000);
  for (const { host } of site.office().drainedHosts("").values()) await site.carryOut(`host return ${host}`);
  await site.pass(15_000);
  expect((await site.muster("runs db")).out).not.toContain("started again");
  const { out } = await site.muster("status db");
  expect([readAdvice(out), out]).toEqual(["start db", expect.not.stringContaining("on purpose")]);
});

test("an order that is held up by a paused run points at that run", async () => {
  const site = await openSharedSite();
  await site.begin("stop db keys");
  await site.exits(0, "pause order.1");
  await site.settle();
  await site.begin("roll keys --step");
  await site.exits(0, "resume order.1");
  await site.pass(30_000);
  expect(readAdvice((await site.muster("why order.1")).out)).toBe("why keys.1");
});

test("a resumed stop of Ocient whose SQL nodes no longer answer does not wait for their list of queries", async () => {
  const site = await openHistorySite({ product: "ocient" });
  await site.begin("stop db --graceful --set drainLimit=5s");
  await site.until(() => !site.listRunning().some((node) => node.startsWith("f")));
  await site.exits(0, "abort db");
  await site.pass(30_000);
  await site.carryOut("resume db");
  expect(site.listRunning()).toEqual([]);
});

test("the return of an aggregator that runs is refused while the master is down", async () => {
  const site = await openHistorySite({ product: "singlestore" });
  await site.carryOut("host drain c1");
  await site.carryOut("start db --override host-drained");
  await site.cutPower(["m1"], 60_000);
  expect(await site.exits(3, "host return c1 --yes")).toContain("No node can come online without m1");
});

test("autostart starts Ocient's nodes without a Foundation node that had run on its drained host", async () => {
  const site = await openHistorySite({ product: "ocient", autostart: true });
  await site.begin("patch db --hosts f1 --reboot never");
  await site.until(() => !site.listRunning().includes("f1"));
  await site.cutPower(undefined, 400_000);
  expect(await site.drained()).toHaveLength(1);
  await site.cutPower(["a2", "f1"], 300_000);
  expect(site.listRunning()).toContain("a2");
});

test("a neighbour's fallen node is started before the return of the host that they share", async () => {
  const site = await openSharedSite();
  await site.carryOut("host drain c");
  await site.carryOut("start db --override host-drained");
  await site.wait(site.world.run("db-b", "stop"));
  await site.pass(30_000);
  await site.exits(0, "plan start db");
  expect(adviseOn(site.office(), "keys", site.fleet.controller.process.clock.wall())[0]?.command).toMatch(
    /^muster start db/,
  );
});

test("listings that hang once Ocient's Foundation nodes are down do not hold up the stop of its SQL nodes", async () => {
  const site = await openHistorySite({ product: "ocient" });
  const { world, witness } = site.stage;
  const probe = world.probe.bind(world);
  let hanging = 0;
  world.probe = async (node, name) => {
    hanging += Number(node === "s1");
    return await probe(node, name).finally(() => (hanging -= Number(node === "s1")));
  };
  const atKill: number[] = [];
  witness.onEvent.add(
    (_log, _n, event) => event.type === "command-issued" && event.id.includes("/s1/kill") && atKill.push(hanging),
  );
  await site.carryOut("stop db");
  expect(atKill[0]).toBeGreaterThanOrEqual(4);
});

test("an outage's stop is repeated for a node that a patch has started, while a neighbour's host is drained", async () => {
  const site = await openSharedSite();
  const patched: string[] = [];
  site.world.runOnHost = async (host, action) => {
    if (action === "patch" && patched.push(host) === 1) await site.world.run("db-b", "start");
    return 0;
  };
  await site.begin("patch db keys --outage db --hosts a,b --reboot never");
  await site.until(() => site.office().jobs.all()[0]?.status.is !== "running");
  expect(site.office().jobs.all()[0]?.status).toMatchObject({ how: "done" });
});

test("a restart of AtScale without its only coordinator is refused if that is down", async () => {
  const site = await openHistorySite({ product: "atscale" });
  await site.exits(0, "plan restart db --without c1");
  await site.cutPower(["c1"], 90_000);
  expect(await site.exits(3, "plan restart db --without c1")).toContain("e1 cannot come up without c1");
});

test("a neighbour's paused run comes before the return of the host that they share", async () => {
  const site = await openSharedSite();
  await site.carryOut("host drain c");
  await site.begin("stop keys --step");
  await site.pass(15_000);
  const [next] = adviseOn(site.office(), "db", site.fleet.controller.process.clock.wall());
  expect(next?.command).toBe("muster why keys.2");
});
