/** The first advice on the screen is accepted, and leads on. */

import { expect, test } from "vitest";
import { readFleetState } from "../../../controller/api/messages/next-steps.ts";
import { evaluateRequest } from "../../../controller/health/advice/evaluate-request.ts";
import { NO_OPTIONS } from "../../../controller/health/advice/fleet-state.ts";
import { readAdvice } from "../../simulation/advised-person.ts";
import { recoverSite } from "../../simulation/histories/history-desk.ts";
import { type HistorySite, openHistorySite } from "../../simulation/histories/history-site.ts";
import { openSharedSite, openSite } from "../unfinished/site.ts";

/** Returns the commands that changed something. */
async function recover(site: HistorySite): Promise<string[]> {
  const { typed, findings } = await recoverSite(site);
  expect(findings).toEqual([]);
  return typed.filter((line) => !/^(status|why)/.test(line)).map((line) => line.replace(" --yes --detach", ""));
}

test.each([
  ["singlestore", "l1", "m1"],
  ["ocient", "a1", "f1"],
] as const)(
  "%s: with %s drained and %s rebooted, the return is refused at once, and the other node starts first",
  async (product, drained, rebooted) => {
    const site = await openHistorySite({ product });
    await site.carryOut(`host drain ${drained}`);
    await site.cutPower([rebooted], 90_000);
    expect(readAdvice(await site.exits(3, `host return ${drained} --yes`))).toBe(`start db --without ${drained}`);
    expect(await recover(site)).toEqual([`start db --without ${drained}`]);
    await site.exits(0, `host return ${drained} --yes`);
    expect(site.listRunning()).toEqual(site.nodes);
  },
);

test("a node that a reboot has left stopped is advised a start, and the status probes nothing for that", async () => {
  const site = await openHistorySite({ product: "singlestore" });
  await site.cutPower(["c1"], 90_000);
  let looks = 0;
  site.simulation.fate = (_host, kind) => {
    looks += Number(kind === "look");
    return "through";
  };
  const { attention } = await site.session.call("GetStatus", {});
  expect(attention).toMatchObject([
    { reason: "node-differs", command: "muster start db", next: { says: "Brings back c1" } },
  ]);
  expect(looks).toBe(0);
  expect(await recover(site)).toEqual(["start db"]);
});

test("a quiesced node is advised a start", async () => {
  const site = await openHistorySite({ product: "ocient" });
  await site.carryOut("quiesce db f1");
  await site.pass(40_000);
  expect(await recover(site)).toEqual(["start db"]);
});

test("AtScale's coordinator reboots during a start: the way on needs no override", async () => {
  const site = await openHistorySite({ product: "atscale" });
  await site.carryOut("stop db");
  await site.begin("start db");
  await site.until(() => site.commands().includes("e2 start"));
  await site.cutPower(["c1"], 90_000);
  await site.settle();
  expect(await recover(site)).toEqual(["abort db.2", "start db"]);
  expect(site.listRunning()).toEqual(site.nodes);
  expect(site.stage.world.harms).toEqual([]);
});

test("after a blackout in a patch, no advice names the job that a person may not give", async () => {
  const site = await openHistorySite({ product: "singlestore" });
  await site.begin("patch db --hosts l1 --reboot never");
  await site.until(() => site.commands().includes("l1 stop-node"));
  await site.cutPower(site.nodes, 90_000);
  await site.settle();
  expect(JSON.parse(await site.exits(0, "why db.1 -o json")).turnBack).toBe("muster host return l1");
  await recover(site);
  expect(site.listRunning()).toEqual(site.nodes);
  expect(site.patched).toEqual(["l1"]);
});

test("after a blackout with a drained host, the override that works comes first, with its risk", async () => {
  const site = await openHistorySite({ product: "singlestore" });
  await site.carryOut("host drain c1");
  await site.cutPower(site.nodes, 90_000);
  expect(await site.exits(1, "status --check")).toMatch(
    /muster start db --override host-drained:c1\n +\(This needs an override.* This starts it on a host that may be patched/,
  );
  await recover(site);
  expect(site.listRunning()).toEqual(site.nodes);
});

test("a start that leaves out SingleStore's master is refused at once", async () => {
  const site = await openHistorySite({ product: "singlestore" });
  await site.carryOut("stop db");
  expect(await site.exits(3, "start db --without m1 --yes")).toContain("cannot-finish");
});

test("a start that leaves out AtScale's only coordinator is refused at once", async () => {
  const site = await openHistorySite({ product: "atscale" });
  await site.carryOut("stop db");
  expect(await site.exits(3, "start db --without c1 --yes")).toContain(
    "e1 cannot come up without c1, which must start first",
  );
});

test("engines that run on after half a stop and the loss of their coordinator are shown the restart, as a choice", async () => {
  const site = await openHistorySite({ product: "atscale" });
  await site.begin("stop db");
  await site.until(() => site.commands().some((command) => command.endsWith(" stop")));
  await site.exits(0, "abort db");
  await site.settle();
  await site.cutPower(["c1"], 90_000);
  const status = await site.exits(1, "status --check");
  expect(readAdvice(status)).not.toMatch(/^restart/);
  expect(status).toMatch(/c1 must start first.*: muster restart db/);
  await site.carryOut("restart db");
  expect(site.listRunning()).toEqual(site.nodes);
});

test("a resume is refused at once if a later turn needs a node that stays drained", async () => {
  const site = await openHistorySite({ product: "ocient" });
  await site.begin("roll db --nodes f1,a1");
  await site.until(() => site.commands().length > 0);
  await site.exits(0, "abort db");
  await site.pass(60_000);
  await site.carryOut("start db");
  await site.carryOut("host drain a2");
  expect(await site.exits(3, "resume db.1 --yes")).toMatch(/^Next +muster host return a2$/m);
});

test("a roll of stopped nodes is refused at once if its last check needs others that stay stopped", async () => {
  const site = await openHistorySite({ product: "ocient" });
  await site.begin("stop db");
  await site.until(() => site.commands().includes("s2 kill-rolehostd"));
  await site.exits(0, "abort db");
  await site.settle();
  expect(await site.exits(3, "patch db --hosts s1 --reboot never --yes")).toContain("cannot be true without f1, f2");
});

test("a paused drain whose host has returned is an alarm, and ending it is recommended", async () => {
  const site = await openSite();
  await site.begin("host drain b");
  await site.until(() => site.commands().length > 0);
  await site.exits(0, "pause order.1");
  await site.settle();
  await site.carryOut("host return b");
  expect(readAdvice(await site.exits(1, "status --check"))).toBe("why order.1");
  expect(readAdvice(await site.exits(0, "why order.1"))).toBe("abort order.1");
  await site.exits(0, "abort order.1");
  await site.exits(0, "status --check");
});

test("an order of two clusters is undone in the order of their start", async () => {
  const site = await openSharedSite({ change: {} }, ["keys"]);
  await site.carryOut("restart db keys --while-down change");
  await site.carryOut("stop db keys");
  await site.exits(0, "abort order.1 --undo --yes");
  expect([...site.tasks.changes]).toEqual([]);
  await site.exits(0, "status --check");
});

test("a half-changed node on a drained host has a way on", async () => {
  const site = await openHistorySite({ product: "singlestore" });
  site.failTask(1);
  await site.carryOut("roll db --while-down change --nodes l1");
  await site.exits(0, "abort db");
  await site.settle();
  await site.carryOut("host drain l1");
  expect(await recover(site)).toEqual(["resume db.1 --override host-drained:l1"]);
  await site.exits(0, "host return l1 --yes");
  await site.exits(0, "status --check");
});

test("retry reaches the failed patch of an order", async () => {
  const site = await openSite();
  const patched: string[] = [];
  site.stage.world.runOnHost = async (host, action) => Number(action === "patch" && patched.push(host) === 1);
  await site.carryOut("patch db --hosts b --reboot never");
  expect(await site.exits(3, "retry order.1 c")).toContain("no failed step of c");
  await site.exits(0, "retry db b");
  await site.settle();
  expect(patched).toEqual(["b", "b"]);
  await site.exits(0, "status --check");
});

test.each([
  ["resume order.1", "asked"],
  ["retry order.1 b", "failed"],
  ["retry db b", "failed"],
])("%s reaches the paused run of an order", async (line, cause) => {
  const site = await openSite();
  site.failTask(cause === "failed" ? 1 : 0);
  await site.begin("patch db --hosts b --reboot never --while-down change");
  await site.until(() => site.commands().length > 0);
  if (cause === "asked") await site.exits(0, "pause db");
  await site.settle();
  expect(await site.exits(0, "why order.1")).toMatch(/db\.1 needs a person[\s\S]*Choose/);
  await site.exits(0, line);
  await site.pass(1_000);
  await site.settle();
  expect(await site.exits(0, "why order.1")).toContain("1 of 1 hosts patched");
});

test("an abort's verdict does not call a node stopped that its task has started", async () => {
  const site = await openSite();
  site.tasks.perform = (node) => site.stage.world.run(node, "start", undefined as never).then(() => 1);
  await site.carryOut("roll db --while-down change --nodes b");
  await site.pass(40_000);
  await site.exits(0, "abort db");
  await site.settle();
  expect(await site.exits(0, "why db.1")).toMatch(/Nodes +b no longer stopped/);
});

test("a retry of Ocient's kill is held back if a reboot has started the LAT again", async () => {
  const site = await openHistorySite({ product: "ocient", startsAtBoot: true });
  await site.begin("stop db");
  await site.until(() => site.commands().includes("l1 kill-rolehostd"));
  await site.cutPower(["l1"], 90_000);
  await site.settle();
  expect(readAdvice(await site.exits(0, "why db"))).toBe("abort db.1");
  await site.muster("retry db l1");
  await site.settle();
  expect(site.commands().filter((one) => one === "l1 kill-rolehostd")).toHaveLength(1);
  expect(site.stage.world.harms).toEqual([]);
});

test("copies that nobody has read lately do not stand in the way of a start, but unreadable ones do", async () => {
  const site = await openHistorySite({ product: "atscale" });
  await site.carryOut("stop db");
  await site.pass(120_000);
  const fleet = readFleetState(site.stage.leader?.office ?? expect.unreachable());
  const now = fleet.readCluster("db") ?? expect.unreachable();
  const listRules = (why: "stale" | "unknown") => {
    const readObservation: typeof now.readObservation = (node, probe) =>
      probe === "controldata" ? { seen: false, why, reason: "no result" } : now.readObservation(node, probe);
    const request = { verb: "start" as const, clusters: ["db"], options: NO_OPTIONS };
    const state = { ...fleet, readCluster: () => ({ ...now, readObservation }) };
    return evaluateRequest(state, request, site.stage.clock.nowMs).map(({ rule }) => rule);
  };
  expect(listRules("stale")).toEqual([]);
  expect(listRules("unknown")).toEqual(["leader-unread"]);
});
