/** Changes on all hosts that pass every check, and break the start, the rejoin, or the server after 30 s. Each may cost one node. */

import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import type { RunDocument } from "../../../controller/cli/output/run/shown-run.ts";
import type { Hosts } from "../hosts.ts";
import { until } from "../until.ts";
import { expectNoLoss } from "./changes.ts";
import { readWriteTimes, restartClient } from "./client.ts";
import type { Database } from "./database.ts";
import { untilItWrites } from "./judge.ts";
import { LIMIT } from "./patching.ts";
import { expectExit } from "./proxied.ts";
import { muster, restore, sharedCluster } from "./shared-cluster.ts";
import { addDropIn } from "./start-gate.ts";

export interface BadChange {
  readonly name: string;
  /** What the screen must quote. */
  readonly says: RegExp;
  /** Returns the repair. */
  readonly apply: (hosts: Hosts, database: Database) => Promise<() => Promise<unknown>>;
}

export const runOnAll = (hosts: Hosts, { nodes }: Database, script: string) =>
  Promise.all(nodes.map((host) => hosts.exec(host, ["sh", "-c", script])));

export const sandboxData = (folder: string, says: RegExp): BadChange => ({
  name: "the unit's sandbox makes the data read-only",
  says,
  apply: (hosts, database) => addDropIn(hosts, database, `ReadOnlyPaths=${folder}`),
});

export const blockPort = (port: number, says: RegExp): BadChange => ({
  name: `the unit loads a firewall rule against port ${port}`,
  says,
  async apply(hosts, database) {
    const rules = ["dport", "sport"].map((end) => `ipproto tcp ${end} ${port} prohibit`);
    const remove = await addDropIn(
      hosts,
      database,
      rules.map((rule) => `ExecStartPre=+/bin/ip rule add ${rule}`).join("\n"),
    );
    return async () => {
      await remove();
      await runOnAll(hosts, database, rules.map((rule) => `while ip rule del ${rule}; do :; done`).join("; "));
    };
  },
});

const CRASH: BadChange = {
  name: "the server is killed 30 s after each start, and systemd restarts it",
  says: /without a command.*KILL/,
  async apply(hosts, database) {
    const { unit } = database;
    const killer = `[Unit]\nAfter=${unit}.service\n[Service]\nExecStart=sh -c "sleep 30; systemctl kill --signal=KILL ${unit}"`;
    await runOnAll(hosts, database, `echo '${killer}' >/run/systemd/system/crash.service`);
    const lines = "Restart=always\nRestartSec=100ms\n[Unit]\nWants=crash.service";
    const remove = await addDropIn(hosts, database, lines);
    return async () => {
      await remove();
      await runOnAll(hosts, database, "systemctl stop crash");
    };
  },
};

export function testBadChanges(database: Database, changes: readonly BadChange[]): void {
  const { cluster, nodes, unit, product } = database;
  const hosts = sharedCluster(database);
  const readPids = () =>
    Promise.all(nodes.map((host) => hosts.run(host, ["systemctl", "show", unit, "-P", "MainPID"])));
  const readRun = async (): Promise<RunDocument> => JSON.parse((await muster(hosts, `why ${cluster} -o json`)).stdout);

  /** Takes the printed retry, or else the first choice, and cuts the second soak short. Returns the commands. */
  async function finishRun(): Promise<string[]> {
    const typed: string[] = [];
    await until("the run is done", 4 * 60_000, async () => {
      const { state, pause, choices } = await readRun();
      const offered = pause?.choices ?? choices;
      const command = (offered.find(({ asks }) => asks === "retry") ?? offered[0])?.command;
      if (pause) console.log(pause.reason);
      if (command && typed.push(command) <= 4) await expectExit(hosts, 0, command.replace("muster ", ""));
      return state === "done" || state === "aborted" || typed.length > 4;
    });
    return typed;
  }

  test.for([...changes, CRASH])("a bad change costs one node: $name", LIMIT, async ({ name, says, apply }) => {
    await restore(hosts, database);
    const before = await readPids();
    const repair = await apply(hosts, database);
    onTestFinished(async () => void (await repair()), 60_000);
    await expectExit(hosts, 130, `restart ${cluster} --canary --soak 1m --yes --detach`);
    let screen = "";
    const readScreen = async () => {
      screen = (await muster(hosts, `why ${cluster}`)).stdout;
      return screen.replaceAll(/\n {2}\| /g, "").replaceAll(/\s+/g, " ");
    };
    const endMs = Date.now() + 75_000;
    while (!says.test(await readScreen()) && !screen.includes("PAUSED") && Date.now() < endMs) await sleep(1_500);
    const shownMs = Date.now();
    // The repair follows anyway, so that the next test finds a healthy cluster.
    expect.soft(await readScreen()).toMatch(says);
    const stop = (await readRun()).phases.find(({ action }) => action === "stop");
    console.log(screen);
    expect(screen).not.toContain("Nothing to do");
    await untilItWrites(hosts);
    expect((await readPids()).filter((pid, i) => pid !== before[i])).toHaveLength(1);
    await repair();
    await runOnAll(hosts, database, `systemctl reset-failed ${unit}`);
    const typed = await finishRun();
    expect((await readRun()).state).toBe("done");
    expect((await readPids()).filter((pid, i) => pid === before[i])).toEqual([]);
    await expectNoLoss(hosts, database);
    console.log(
      `| ${product} | ${name} | quoted ${Math.round((shownMs - (stop?.endedMs ?? 0)) / 1000)} s after its start | ${typed.join("; ")} |`,
    );
  });
}

export function testHealthySoaks(database: Database): void {
  const hosts = sharedCluster(database);
  test("ten healthy rolls in a row with a short soak never pause", LIMIT, async () => {
    await restore(hosts, database);
    for (let round = 0; round < 10; round++) await expectExit(hosts, 0, `roll ${database.cluster} --soak 3s --yes`);
    await expectNoLoss(hosts, database);
  });
}

/** Rolls beside work that `begin` starts, and prints the longest gap between two writes. */
export function testRollBeside(
  database: Database,
  name: string,
  begin: (hosts: Hosts) => Promise<unknown>,
  says = /DONE/,
): void {
  const hosts = sharedCluster(database);
  test(`a roll beside ${name}`, LIMIT, async () => {
    await restore(hosts, database);
    await restartClient(hosts, database);
    await begin(hosts);
    expect(await expectExit(hosts, 0, `roll ${database.cluster} --yes`)).toMatch(says);
    await expectNoLoss(hosts, database);
    const times = await readWriteTimes(hosts);
    const gapMs = Math.max(...times.map((time, i) => time - (times[i - 1] ?? time)));
    console.log(`| ${database.product} | ${name} | longest gap ${(gapMs / 1000).toFixed(1)} s |`);
  });
}

export const startInBackground = (hosts: Hosts, host: string, script: string) =>
  hosts.run(host, ["systemd-run", "--collect", "--property=RuntimeMaxSec=120", "sh", "-c", script]);
