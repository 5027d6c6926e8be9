/**
 * Real nodes that run but cannot serve, and a replaced disk. Each test ends by following Muster's advice.
 */
import { afterEach, beforeEach, expect, test } from "vitest";
import type { PlanDocument } from "../../../controller/cli/output/plan/plan-document.ts";
import { judge, untilItWrites } from "../three-nodes/judge.ts";
import { muster, restore, sharedCluster } from "../three-nodes/shared-cluster.ts";
import { until } from "../until.ts";
import { readVariant } from "../variant.ts";
import { nameNode } from "./configuration.ts";
import { LONG, rabbitmq } from "./database.ts";

const LIMIT = { timeout: 20 * 60_000 };
const variant = readVariant();
const usesKhepri = variant.server === "4.2";
const database = rabbitmq(variant);
const hosts = sharedCluster(database);

const runOn = (host: string, line: string) => hosts.run(host, ["sh", "-ec", line], LONG);

async function makePlan(verb: string, flags = ""): Promise<PlanDocument> {
  return JSON.parse((await muster(hosts, `plan ${verb} orders ${flags} -o json`, LONG.deadlineMs)).stdout);
}

const listRefusals = async (flags = "") => (await makePlan("start", flags)).refused.map(({ rule }) => rule);

async function runMuster(line: string): Promise<void> {
  const { exitCode, stdout, stderr } = await muster(hosts, `${line} --yes`, LIMIT.timeout);
  expect(exitCode, stdout + stderr).toBe(0);
}

/** A roll of a healthy node is refused at every attempt, also while the cause is not known yet. */
async function expectNotUp(cause: string): Promise<void> {
  await until(`a refusal names the cause: ${cause}`, LONG.deadlineMs, async () => {
    const { refused } = await makePlan("roll", "--nodes mq-1");
    expect(
      refused.map(({ rule }) => rule),
      cause,
    ).toContain("others-up");
    return refused.some(({ message }) => message.includes(cause));
  });
  expect((await muster(hosts, "status orders --check")).exitCode).not.toBe(0);
}

beforeEach(() => restore(hosts, database), LIMIT.timeout);

afterEach(async () => {
  await untilItWrites(hosts);
  expect(await judge(hosts, database)).toMatchObject({ missing: [], twice: [] });
}, LIMIT.timeout);

test("a healthy node is read without erl_call, and without rabbitmqctl unless nodes use TLS", LIMIT, async () => {
  const isUpWithout = async (program: string) => {
    await runOn("mq-3", `mv ${program} ${program}.kept`);
    const { nodes } = await makePlan("roll").finally(() => runOn("mq-3", `mv ${program}.kept ${program}`));
    return nodes.every(({ isNow }) => isNow === "up");
  };
  expect(await isUpWithout("/usr/sbin/rabbitmqctl")).toBe(!variant.tls);
  expect(await isUpWithout("/usr/bin/erl_call")).toBe(true);
});

test("a node in maintenance mode, with an alarm or after stop_app is not up", LIMIT, async () => {
  for (const [fault, cause, remedy] of [
    ["rabbitmq-upgrade drain", "mq-3: it is in maintenance mode", "rabbitmq-upgrade revive"],
    ["rabbitmqctl set_disk_free_limit 900000GB", "mq-3: its disk alarm", "rabbitmqctl set_disk_free_limit 50MB"],
    ["rabbitmqctl stop_app", "rabbitmqctl start_app", "rabbitmqctl start_app"],
  ] as const) {
    await runOn("mq-3", fault);
    await expectNotUp(cause).finally(() => runOn("mq-3", remedy));
  }
});

test("a node that is cut off from its peers is not up, and no other one may be rolled", LIMIT, async () => {
  // Its agent and the client still reach it.
  const changeRoutes = async (verb: string) => {
    for (const peer of ["mq-1", "mq-2"]) await runOn("mq-3", `ip route ${verb} blackhole ${hosts.address(peer)}`);
  };
  // RabbitMQ itself lists the peers as running for about a minute. A shorter cut leaves no partition.
  const checkCutOff = async () => {
    await expectNotUp("mq-3: it reaches only 1 of 3 nodes");
    return JSON.parse(await runOn("mq-3", "rabbitmqctl -q cluster_status --formatter=json")).running_nodes.length === 1;
  };
  await changeRoutes("add");
  try {
    await until("mq-3 gives up on its peers", LONG.deadlineMs, checkCutOff).finally(() => changeRoutes("del"));
    if (!usesKhepri) await expectNotUp("Mnesia reports a network partition");
  } finally {
    if (!usesKhepri) await runOn("mq-3", "systemctl restart rabbitmq-server");
  }
});

test(
  "the node that stopped last loses its disk: it is not started, and the advice keeps every write",
  LIMIT,
  async () => {
    const replaced = nameNode("mq-3", variant);
    await runMuster("stop orders");
    expect(await listRefusals("--without mq-1,mq-2")).toEqual(usesKhepri ? ["start-majority", "start-majority"] : []);
    await runOn("mq-3", "rm -r /var/lib/rabbitmq/mnesia/*");
    expect(await listRefusals()).toEqual(["no-data"]);

    // A new installation has no peer discovery, and no login for the client.
    const file = "/etc/rabbitmq/rabbitmq.conf";
    await runOn("mq-3", `sed -i.kept '/^cluster_formation/d; /^default_/d' ${file}`);
    await runOn("mq-3", "systemctl start rabbitmq-server; systemctl stop rabbitmq-server");
    expect(await listRefusals()).toEqual(["own-cluster"]);

    if (!usesKhepri) {
      const { refused } = await makePlan("start", "--without mq-3");
      expect(refused).toMatchObject([{ rule: "awaited", message: expect.stringMatching(/to stop: mq-2$/) }]);
      await runOn("mq-2", "rabbitmqctl force_boot");
    }
    await runMuster("start orders --without mq-3");
    await runOn("mq-1", `rabbitmqctl forget_cluster_node ${replaced}`);

    await runOn("mq-3", "systemctl start rabbitmq-server");
    await expectNotUp("mq-3: it runs as a cluster of its own");
    await runOn(
      "mq-3",
      `rabbitmqctl stop_app; rabbitmqctl join_cluster ${nameNode("mq-1", variant)}; rabbitmqctl start_app`,
    );
    await runOn("mq-3", `mv ${file}.kept ${file}`);
    await runOn("mq-1", `rabbitmq-queues grow ${replaced} all`);
    await runOn("mq-1", "rabbitmq-upgrade await_online_quorum_plus_one");
    await expect.poll(async () => (await makePlan("roll")).refused, { timeout: LONG.deadlineMs }).toEqual([]);
  },
);
