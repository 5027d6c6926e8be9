import { describe, expect, onTestFinished, test } from "vitest";
import { testEditedNodes } from "../three-nodes/edited-nodes.ts";
import { LIMIT } from "../three-nodes/patching.ts";
import { expectExit } from "../three-nodes/proxied.ts";
import { restore, sharedCluster } from "../three-nodes/shared-cluster.ts";
import { until } from "../until.ts";
import { readVariant } from "../variant.ts";
import { nameFlavor } from "./configuration.ts";
import { redis } from "./database.ts";

const variant = readVariant();
const database = redis(variant);
const hosts = sharedCluster(database);
const flavor = nameFlavor(variant);

describe("the server's file", () =>
  testEditedNodes(database, `/etc/${flavor}/${flavor}.conf`, [
    {
      kind: "another data folder",
      script: `install -do ${flavor} /var/lib/${flavor}/other; echo dir /var/lib/${flavor}/other >>$FILE`,
    },
    { kind: "another node's name", script: 'echo "replica-announce-ip $OTHER_ADDRESS" >>$FILE' },
    { kind: "no replication", script: "sed -i /^replicaof/d $FILE" },
    { kind: "a stale leader", script: `sed -i 's/^replicaof .*/replicaof ${hosts.address("db-admin")} 6379/' $FILE` },
  ]));

describe("Sentinel's file", () =>
  testEditedNodes({ ...database, unit: `${flavor}-sentinel` }, `/etc/${flavor}/sentinel.conf`, [
    { kind: "another cluster's name", script: "sed -i 's/ mymaster / other /' $FILE" },
  ]));

test.skipIf(variant.server)("the plan warns of a replica that runs a newer series than its master", LIMIT, async () => {
  await restore(hosts, database);
  const master = await database.leader(hosts);
  const replica = database.nodes.find((node) => node !== master) ?? "";
  const restartWith = (script: string) =>
    hosts.run(replica, ["sh", "-ec", `${script}; systemctl daemon-reload; systemctl restart redis-server`]);
  const folder = "/run/systemd/system/redis-server.service.d";
  // The older server cannot read what the newer one has written.
  const reset = `systemctl stop redis-server; rm -rf ${folder} /var/lib/redis/appendonlydir /var/lib/redis/*.rdb`;
  onTestFinished(async () => void (await restartWith(reset)));
  const unit =
    "[Service]\\nType=simple\\nNoExecPaths=\\nExecStart=\\nExecStart=/opt/conda/bin/redis-server /etc/redis/redis.conf --daemonize no\\n";
  await restartWith(`mkdir -p ${folder}; printf '${unit}' >${folder}/newer.conf`);
  await until("Muster sees all nodes up, in two versions", 180_000, async () => {
    const { clusters, attention } = JSON.parse(await expectExit(hosts, 0, `status ${database.cluster} -o json`));
    return clusters[0].state === "up" && attention.some(({ message }: { message: string }) => message.includes("7.2"));
  });
  expect(await hosts.run(replica, ["lab-cli", "INFO", "server"])).toContain("redis_version:7.2");
  const { warnings } = JSON.parse(await expectExit(hosts, 0, `plan roll ${database.cluster} -o json`));
  expect(warnings.filter((text: string) => text.includes(replica) && text.includes("7.2"))).toHaveLength(1);
});
