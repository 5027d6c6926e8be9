/** A site's own scripts as tasks, on a real database under writes. */
import { expect, test } from "vitest";
import { parse } from "yaml";
import { configureAgent } from "../agent-config.ts";
import type { Hosts } from "../hosts.ts";
import { expectNoLoss, listStops } from "./changes.ts";
import { ADMIN, type Database } from "./database.ts";
import { LIMIT } from "./patching.ts";
import { expectExit } from "./proxied.ts";
import { restore, sharedCluster, untilItRests } from "./shared-cluster.ts";

const RECORD = "/root/tasks-ran";

/** Replaces the tasks of every host by this line of YAML. */
export async function configureTasks(hosts: Hosts, database: Database, tasks: string): Promise<void> {
  for (const host of database.nodes) await configureAgent(hosts, host, { tasks: parse(`{${tasks}}`) });
  await restore(hosts, database);
}

/** Makes these scripts the task `change` of every host. Returns a reader of what has run since. */
export async function installTask(hosts: Hosts, database: Database, run: string, undo = "", keys = "") {
  for (const host of database.nodes) {
    for (const [name, script] of Object.entries({ run, undo }))
      await hosts.write(
        host,
        `/root/task-${name}`,
        `#!/bin/sh -e\necho "${name} $MUSTER_NODE" >>${RECORD}\n${script}\n`,
        "700",
      );
    await hosts.run(host, ["sh", "-ec", `: >${RECORD}`]);
  }
  await configureTasks(hosts, database, `change: {run: [/root/task-run], undo: [/root/task-undo], ${keys}}`);
  return async () => {
    const records = await Promise.all(database.nodes.map((host) => hosts.run(host, ["cat", RECORD])));
    return records.flatMap((text) => text.split("\n").filter(Boolean));
  };
}

/** `fatal`: a line that, added to `file`, keeps the server from starting. */
export function testTasks(database: Database, file: string, fatal: string): void {
  const { cluster, nodes } = database;
  const hosts = sharedCluster(database);

  test.for(["roll", "restart --canary"])(
    "a fatal setting of a %s touches one host, and its undo ends at 3 of 3",
    LIMIT,
    async (verb) => {
      const readRecord = await installTask(
        hosts,
        database,
        `cp ${file} /root/before; echo '${fatal}' >>${file}`,
        `cp /root/before ${file}`,
      );
      const sinceMs = Date.now();
      await expectExit(hosts, 130, `${verb} ${cluster} --while-down change --yes --detach`);
      const { pause } = await untilItRests(hosts, database);
      console.log(JSON.stringify(pause, null, 2));
      const undo = pause?.choices.find(({ asks }) => asks === "undo")?.command ?? "";
      await expectExit(hosts, 0, undo.replace("muster ", ""));
      const [node, ...others] = new Set(await listStops(hosts, database, sinceMs));
      expect(others).toEqual([]);
      expect(await readRecord()).toEqual([`run ${node}`, `undo ${node}`]);
      expect(await expectExit(hosts, 0, "status --check")).toContain("3/3");
      await expectExit(hosts, 3, undo.replace("muster ", ""));
      await expectNoLoss(hosts, database);
    },
  );

  test("the undo of a finished restart is a roll, and loses no write", LIMIT, async () => {
    const readRecord = await installTask(hosts, database, "true");
    await expectExit(hosts, 0, `restart ${cluster} --while-down change --yes`);
    const sinceMs = Date.now();
    expect(await expectExit(hosts, 0, `abort ${cluster} --undo`)).toContain(`ROLL ${cluster}`);
    expect((await listStops(hosts, database, sinceMs)).sort()).toEqual(nodes);
    expect(await readRecord()).toEqual(nodes.flatMap((node) => [`run ${node}`, `undo ${node}`]));
    expect(await expectExit(hosts, 0, `tasks ${cluster}`)).toMatch(new RegExp(`${nodes.join(", ")} +undone`));
    await expectExit(hosts, 0, "status --check");
    await expectNoLoss(hosts, database);
  });

  test("after an abort and a correction of the task, the advice gives every node the same command", LIMIT, async () => {
    const record = `echo $1 >/root/installed; [ $1 = new ] || [ $MUSTER_NODE != $(cat /root/failing) ]`;
    await installTask(hosts, database, record);
    const configure = (version: string) =>
      configureTasks(hosts, database, `change: {run: [/root/task-run, ${version}]}`);
    await configure("old");
    const plan = JSON.parse(await expectExit(hosts, 0, `plan roll ${cluster} -o json`));
    const [, second] = new Set<string>(
      plan.phases.flatMap((phase: { action: string; nodes: string[] }) =>
        phase.action.startsWith("check") ? [] : phase.nodes,
      ),
    );
    for (const host of nodes) await hosts.write(host, "/root/failing", `${second}`, "600");
    await expectExit(hosts, 130, `roll ${cluster} --while-down change --yes --detach`);
    expect(await untilItRests(hosts, database)).toMatchObject({ state: "paused" });
    await expectExit(hosts, 0, `abort ${cluster}`);
    for (const host of nodes)
      await configureAgent(hosts, host, { tasks: { change: { run: ["/root/task-run", "new"] } } });
    const readStatus = async () => JSON.parse(await expectExit(hosts, 0, `status ${cluster} -o json`));
    await expect
      .poll(async () => JSON.stringify(await readStatus()), { timeout: 90_000, interval: 2_000 })
      .toMatch(/another command.*"muster resume/);
    const [{ command }] = (await readStatus()).attention;
    console.log(await expectExit(hosts, 0, `${command.replace("muster ", "")} --yes`));
    for (const host of nodes) expect((await hosts.run(host, ["cat", "/root/installed"])).trim()).toBe("new");
    await expectExit(hosts, 0, "status --check");
    await expectNoLoss(hosts, database);
  });

  test("a good task reaches each node once, although controller and agent are killed during it", LIMIT, async () => {
    const readRecord = await installTask(hosts, database, 'sleep 8; echo "settings of $MUSTER_CLUSTER written"');
    await expectExit(hosts, 130, `roll ${cluster} --while-down change --yes --detach`);
    for (const count of [1, 2]) {
      await expect.poll(readRecord, { timeout: 120_000, interval: 500 }).toHaveLength(count);
      await hosts.run(ADMIN, ["systemctl", "kill", "-s", "KILL", "muster-controller"]);
      for (const host of nodes) await hosts.run(host, ["systemctl", "kill", "-s", "KILL", "muster-agent"]);
    }
    await expect.poll(() => untilItRests(hosts, database), { timeout: 180_000 }).toMatchObject({ state: "done" });
    expect(await readRecord()).toEqual(nodes.map((node) => `run ${node}`));
    expect((await expectExit(hosts, 0, `log ${cluster}`)).split(`settings of ${cluster} written`)).toHaveLength(4);
    await expectNoLoss(hosts, database);
  });
}
