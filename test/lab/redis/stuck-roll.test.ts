/** A roll that cannot go on says why, and the way that it names works. */
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { startInBackground } from "../three-nodes/bad-changes.ts";
import { restore, untilItRests } from "../three-nodes/shared-cluster.ts";
import { installTask } from "../three-nodes/tasks.ts";
import { countLost, database, flavor, hosts, limit, runMuster, runShell } from "./scene.ts";

const DETACHED = 130;
const CONFIG = `/etc/${flavor}/${flavor}.conf`;

test("a full sync that overflows the master's output buffer is explained by the master's log", limit, async () => {
  await restore(hosts, database);
  const master = await database.leader(hosts);
  const replica = database.nodes.find((host) => host !== master);
  const configure = (settings: string) => runShell(master, `lab-cli CONFIG SET ${settings}`);
  await configure("repl-backlog-size 16kb client-output-buffer-limit 'replica 512kb 0 0' rdb-key-save-delay 3000000");
  await startInBackground(hosts, master, `lab-cli -r 5000 -i 0.02 SET filler ${"x".repeat(8192)} >/dev/null`);
  try {
    await runMuster(`roll sessions --nodes ${replica} --yes --detach`, DETACHED);
    const readScreen = async () => (await runMuster("why sessions")).replaceAll(" | ", " ");
    await expect
      .poll(readScreen, { timeout: 90_000, interval: 2_000 })
      .toMatch(new RegExp(`${master} logged meanwhile.*output buffer limits`));
    console.log(await readScreen());
  } finally {
    await configure("rdb-key-save-delay 0");
    // The next overflow ends the slow transfer.
    await sleep(5_000);
    await configure("repl-backlog-size 1mb client-output-buffer-limit 'replica 256mb 64mb 60'");
  }
  expect(await untilItRests(hosts, database)).toMatchObject({ state: "done" });
  expect(await countLost()).toBe(0);
});

test("after a task's template names the first master, the pause's first choice finishes the roll", limit, async () => {
  await restore(hosts, database);
  const first = await database.leader(hosts);
  const template = `sed -i '/^replicaof/d' ${CONFIG}; [ $MUSTER_NODE = ${first} ] || echo 'replicaof ${hosts.address(first)} 6379' >>${CONFIG}`;
  await installTask(hosts, database, template);
  await runMuster("roll sessions --while-down change --yes --detach", DETACHED);
  const { pause } = await untilItRests(hosts, database);
  console.log(JSON.stringify(pause, null, 2));
  const [line] = /replicaof \S+ \d+/.exec(pause?.reason ?? "") ?? [];
  expect(line).toBe(`replicaof ${hosts.address(await database.leader(hosts))} 6379`);
  expect(pause?.choices[0]?.does).toContain("Edit that file");
  await runShell(first, `echo '${line}' >>${CONFIG}`);
  await runMuster(pause?.choices[0]?.command.replace("muster ", "") ?? "");
  expect(await untilItRests(hosts, database)).toMatchObject({ state: "done" });
  expect(await countLost()).toBe(0);
});
