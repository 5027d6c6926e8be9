/** After a canary has failed, no command without a waiver takes a second node down. */
import { randomInt } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import type { RunDocument } from "../../../controller/cli/output/run/shown-run.ts";
import { until } from "../until.ts";
import { runOnAll } from "./bad-changes.ts";
import { expectNoLoss } from "./changes.ts";
import { ADMIN, type Database } from "./database.ts";
import { LIMIT } from "./patching.ts";
import { expectExit } from "./proxied.ts";
import { muster, restore, sharedCluster } from "./shared-cluster.ts";
import { addDropIn } from "./start-gate.ts";

const ALLOW_PATCH = `grep -q ^patching: /etc/muster/agent.yaml ||
  { echo 'patching: {patch: [/bin/true]}' >>/etc/muster/agent.yaml; systemctl restart muster-agent; }`;

export function testFailedTrial(database: Database): void {
  const { cluster, nodes, unit } = database;
  const hosts = sharedCluster(database);
  const readPids = () =>
    Promise.all(nodes.map((host) => hosts.run(host, ["systemctl", "show", unit, "-P", "MainPID"])));
  const readRun = async (): Promise<RunDocument> => JSON.parse((await muster(hosts, `why ${cluster} -o json`)).stdout);
  const type = async (line: string) => {
    const { exitCode, stdout, stderr } = await muster(hosts, line);
    console.log(`$ muster ${line} (exit ${exitCode})\n${`${stderr}${stdout}`.slice(-600)}`);
    await sleep(2_000);
  };
  const applyFile = async (more: string) => {
    await hosts.write(ADMIN, "/root/trial.yaml", `${await database.clusterFile(hosts)}${more}`);
    await muster(hosts, "apply -f /root/trial.yaml");
  };

  test("ten commands at random after a failed trial take no second node down", LIMIT, async () => {
    await runOnAll(hosts, database, ALLOW_PATCH);
    await restore(hosts, database);
    await applyFile("rollout: {canary: true, soak: 3s}\n");
    onTestFinished(() => applyFile(""), 60_000);
    const before = await readPids();
    const listTouched = async () => (await readPids()).flatMap((pid, i) => (pid === before[i] ? [] : nodes[i]));
    const repair = await addDropIn(hosts, database, "ExecStartPre=/bin/false\nRestart=no");
    onTestFinished(async () => void (await repair()), 60_000);
    await expectExit(hosts, 130, `restart ${cluster} --yes --detach`);
    await until("the canary fails", 120_000, async () => (await readRun()).state === "paused");
    const [canary] = await listTouched();
    const changes = ["restart", "roll", "patch --reboot never"].map((verb) => `${verb} ${cluster} --yes --detach`);
    const commands = [...changes, `resume ${cluster}`, `retry ${cluster} ${canary}`, `abort ${cluster}`];
    const drawn = Array.from({ length: 10 }, () => commands[randomInt(commands.length)] ?? "");
    // The last two leave the most to clean up: a drained host and a paused order.
    for (const line of [...drawn, ...changes.slice(-1), `abort ${cluster}`]) {
      // An open run would refuse every change by its lock alone.
      if (changes.includes(line)) await muster(hosts, `abort ${cluster}`);
      await type(line);
      expect(await listTouched()).toEqual([canary]);
    }
    await repair();
    await runOnAll(hosts, database, `systemctl reset-failed ${unit}`);
    await until("the printed choices finish the job", 180_000, async () => {
      const { state, pause } = await readRun();
      if (pause) await type(pause.choices.find(({ asks }) => asks)?.command.replace("muster ", "") ?? "");
      if (["running", "paused", "aborting"].includes(state)) return false;
      if ((await listTouched()).length === nodes.length) return (await muster(hosts, "status --check")).exitCode === 0;
      const { attention } = JSON.parse((await muster(hosts, "status -o json")).stdout);
      const order = /(order\.\d+) paused/.exec(JSON.stringify(attention))?.[1];
      if (order) return await type(`resume ${order}`).then(() => false);
      const advice = /muster ((?:host return|start|roll|resume) [^"]+)"/.exec(JSON.stringify(attention))?.[1];
      await type(`${advice ?? `roll ${cluster}`} --yes`);
      return false;
    });
    await expectNoLoss(hosts, database);
  });
}
