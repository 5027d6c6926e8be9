/** The cluster changes in the middle of a roll or patch, under writes. */

import { expect, onTestFinished, test } from "vitest";
import { configureAgent } from "../agent-config.ts";
import { awaitState, enableAutostart, readStatus } from "../autostart/site.ts";
import { describeSite } from "../autostart/sites.ts";
import type { Hosts } from "../hosts.ts";
import { until } from "../until.ts";
import { readFailures } from "./client.ts";
import { ADMIN, type Database } from "./database.ts";
import { judge, untilItWrites } from "./judge.ts";
import { LIMIT, STOPPING } from "./patching.ts";
import { expectExit } from "./proxied.ts";
import { muster, restore, sharedCluster, untilItRests } from "./shared-cluster.ts";
import { closeStartGate } from "./start-gate.ts";

interface Lead {
  find(hosts: Hosts): Promise<string>;
  /** By the vendor's command. */
  move(hosts: Hosts, from: string, to: string): Promise<unknown>;
}

export async function expectNoLoss(hosts: Hosts, database: Database): Promise<void> {
  await untilItWrites(hosts);
  const { acknowledged, missing, twice } = await judge(hosts, database);
  console.log(`${acknowledged} writes, ${missing.length} missing`);
  expect({ missing, twice }).toEqual({ missing: [], twice: [] });
}

/** The hosts in the order in which their units were stopped, with repetitions. */
export async function listStops(hosts: Hosts, { nodes, unit }: Database, sinceMs: number): Promise<string[]> {
  const words = [
    "journalctl",
    "-q",
    "-o",
    "short-unix",
    `--since=@${sinceMs / 1000}`,
    STOPPING,
    `UNIT=${unit}.service`,
  ];
  const readOn = async (host: string) =>
    (await hosts.run(host, words)).split("\n").map((line) => ({ host, at: Number.parseFloat(line) }));
  const stops = (await Promise.all(nodes.map(readOn))).flat().filter(({ at }) => at > 0);
  return stops.sort((a, b) => a.at - b.at).map(({ host }) => host);
}

export function testMovedLead(database: Database, lead: Lead): void {
  const { cluster, nodes } = database;
  const hosts = sharedCluster(database);

  test("a roll whose lead is moved halfway takes the new leader last, and ends by itself", LIMIT, async () => {
    await restore(hosts, database);
    const [from, sinceMs] = [await lead.find(hosts), Date.now()];
    const gate = await closeStartGate(hosts, database);
    const roll = expectExit(hosts, 0, `roll ${cluster} --yes`);
    const first = await gate.awaitNode();
    const to = nodes.find((node) => node !== from && node !== first) ?? "";
    await lead.move(hosts, from, to);
    await until(`${to} leads`, 60_000, async () => (await lead.find(hosts).catch(() => "")) === to);
    await untilItWrites(hosts);
    const failedBefore = database.isProxied && (await readFailures(hosts));
    await gate.open();
    await roll;
    expect(await expectExit(hosts, 0, `log ${cluster}`)).toContain("has moved");
    expect(await listStops(hosts, database, sinceMs)).toEqual([first, from, to]);
    await expectNoLoss(hosts, database);
    if (failedBefore) expect(await readFailures(hosts)).toEqual(failedBefore);
  });
}

export function testBlackouts(database: Database, verbs: readonly ("roll" | "patch")[]): void {
  const { cluster, nodes } = database;
  const hosts = sharedCluster(database);
  const site = describeSite(database, "");

  test.for(verbs)("after a blackout in a %s, autostart brings every node back", LIMIT, async (verb) => {
    await restore(hosts, database);
    if (verb === "patch") for (const host of nodes) await configurePatch(hosts, host, "echo >>/root/patches");
    onTestFinished(await enableAutostart(hosts, site), LIMIT.timeout);
    await awaitState(hosts, "up");
    const gate = await closeStartGate(hosts, database);
    await expectExit(hosts, 130, `${verb} ${cluster} --yes --detach${verb === "patch" ? " --reboot never" : ""}`);
    await gate.awaitNode();
    const { run, order } = (await readStatus(hosts)).clusters?.[0] ?? {};
    await untilItWrites(hosts);
    await Promise.all([ADMIN, ...nodes].map((host) => hosts.crash(host)));
    await Promise.all([ADMIN, ...nodes].map((host) => hosts.start(host)));
    await until("every node is back", 5 * 60_000, () => database.inStep(hosts));
    await untilItRests(hosts, database);
    const why = (await muster(hosts, `why ${order || run}`)).stdout;
    console.log(why, (await muster(hosts, "status")).stdout);
    if (verb === "patch") {
      await expectExit(hosts, 0, `resume ${order}`);
      await expectExit(hosts, 0, `watch ${order}`);
      for (const host of nodes)
        expect(await hosts.run(host, ["sh", "-c", "wc -l </root/patches; rm /root/patches"])).toBe("1");
    } else {
      // The blackout has restarted every node, so a roll without a task leaves nothing to resume.
      expect(JSON.parse((await muster(hosts, `why ${run} -o json`)).stdout).state).toBe("aborted");
    }
    await awaitState(hosts, "up");
    if (verb === "roll") await expectExit(hosts, 0, "status");
    await expectNoLoss(hosts, database);
  });
}

export async function configurePatch(hosts: Hosts, host: string, script: string): Promise<void> {
  const patching = { patch: ["/bin/sh", "-c", script], reboot: ["/usr/bin/systemctl", "reboot"] };
  await configureAgent(hosts, host, { patching });
}
