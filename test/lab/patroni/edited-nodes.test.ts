import { expect, onTestFinished, test } from "vitest";
import { expectNoLoss } from "../three-nodes/changes.ts";
import { prepareEdit, testEditedNodes } from "../three-nodes/edited-nodes.ts";
import { LIMIT } from "../three-nodes/patching.ts";
import { expectExit } from "../three-nodes/proxied.ts";
import { closeWork, muster, sharedCluster, untilItRests } from "../three-nodes/shared-cluster.ts";
import { until } from "../until.ts";
import { readVariant } from "../variant.ts";
import { CONFIG, selectPaths } from "./configuration.ts";
import { ask, LONG, PATRONICTL, patroni, runAsPostgres } from "./database.ts";

const database = patroni(readVariant());
const { cluster } = database;
const hosts = sharedCluster(database);
const set = (key: string, value: string) => `sed -i "s,\\"${key}\\": \\".*\\",\\"${key}\\": \\"${value}\\"," $FILE`;
const LEADERS_NAME = set("name", "$OTHER");
const OWN_NAMESPACE = `sed -i '1a "namespace": "/other",' $FILE`;
const isPrimary = async (node: string) =>
  (await runAsPostgres(hosts, node, "psql -Atc 'select pg_is_in_recovery()'").catch(() => "")) === "f";

testEditedNodes(database, CONFIG, [
  { kind: "another data folder", script: set("data_dir", "/var/lib/postgresql/other") },
  { kind: "the leader's name", script: LEADERS_NAME },
  { kind: "another cluster's name", script: set("scope", "other") },
  { kind: "a part of the store where it sees no other member", script: OWN_NAMESPACE },
  {
    kind: "a stale leader, which Patroni overwrites",
    script: `sed -i '/"data_dir"/a "recovery_conf": {"primary_conninfo": "host=db-admin"},' $FILE`,
    isHarmless: true,
  },
]);

test("a replica whose file has the leader's name is refused before its stop", LIMIT, async () => {
  const { node } = await prepareEdit(hosts, database, LEADERS_NAME);
  await hosts.run(node, ["sh", "-ec", `cp -a ${CONFIG} /root/before; FILE=${CONFIG} sh -e /root/edit`]);
  onTestFinished(async () => void (await hosts.run(node, ["cp", "-a", "/root/before", CONFIG])));
  const { refused } = JSON.parse(await expectExit(hosts, 3, `plan roll ${cluster} -o json`));
  expect(refused).toMatchObject([{ override: `--override keeps-name:${node}` }]);
  expect((await muster(hosts, `doctor ${cluster} -o json`, LIMIT.timeout)).stdout).toContain("keeps-name");
});

test("two primaries pause the run, and raise an alarm that keeps the first", LIMIT, async () => {
  const { node, other } = await prepareEdit(hosts, database, LEADERS_NAME);
  const { data } = selectPaths(readVariant());
  onTestFinished(async () => {
    await hosts.run(node, ["sh", "-ec", `systemctl stop patroni; cp -a /root/before ${CONFIG}; rm -rf ${data}`], LONG);
    await muster(hosts, `abort ${cluster}`);
    await until("the problem is closed", 60_000, async () => {
      return (await muster(hosts, `tasks ${cluster} --accept two-leaders --reason wiped`)).exitCode === 0;
    });
    await closeWork(hosts, cluster, database.nodes);
  }, LIMIT.timeout);
  await expectExit(
    hosts,
    130,
    `roll ${cluster} --nodes ${node} --while-down change --override keeps-name --yes --detach`,
  );
  const { pause } = await untilItRests(hosts, database);
  expect([await isPrimary(node), await isPrimary(other)]).toEqual([true, true]);
  expect(pause?.rule).toBe("two-leaders");
  const alarm = await until("the status has the alarm", 30_000, async () => {
    const { attention } = JSON.parse((await muster(hosts, `status ${cluster} -o json`)).stdout);
    return attention.find(({ reason }: { reason: string }) => reason === "two-leaders");
  });
  await expectExit(hosts, 0, `status ${cluster}`);
  expect(alarm.message).toContain(`Keep ${other}`);
  expect(alarm.message).toContain(data);
});

test(
  "a replica that has lost its slot and its WAL during a task pauses the run, and reinit repairs it",
  LIMIT,
  async () => {
    const { node, other } = await prepareEdit(
      hosts,
      database,
      "while [ ! -e /root/go ]; do sleep 1; done; rm /root/go",
    );
    await expectExit(hosts, 130, `roll ${cluster} --nodes ${node} --while-down change --yes --detach`);
    await until("the leader has dropped the slot", 120_000, async () => {
      return (
        (await ask(
          hosts,
          `select count(*) from pg_replication_slots where slot_name = '${node.replace("-", "_")}'`,
        )) === "0"
      );
    });
    // Patroni keeps 128 MB of WAL.
    for (let files = 0; files < 12; files++) await ask(hosts, "select txid_current(), pg_switch_wal()");
    for (let round = 0; round < 2; round++) await ask(hosts, "checkpoint");
    await hosts.run(node, ["touch", "/root/go"]);
    const beganMs = Date.now();
    const { pause } = await untilItRests(hosts, database);
    console.log(`paused after ${Date.now() - beganMs} ms: ${pause?.reason}`);
    expect(pause?.rule).toBe("hopeless");
    expect(pause?.reason).toContain(`reinit ${cluster} ${node}`);
    await runAsPostgres(hosts, other, `${PATRONICTL} reinit ${cluster} ${node} --force --wait`);
    await until("it streams again", 120_000, () => database.inStep(hosts));
    await expectExit(hosts, 0, `resume ${cluster}`);
    expect(await untilItRests(hosts, database)).toMatchObject({ state: "done" });
    await expectNoLoss(hosts, database);
  },
);
