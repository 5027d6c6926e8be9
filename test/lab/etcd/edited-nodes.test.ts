import { expect, test } from "vitest";
import { expectNoLoss } from "../three-nodes/changes.ts";
import { countStarts, prepareEdit, testEditedNodes } from "../three-nodes/edited-nodes.ts";
import { LIMIT } from "../three-nodes/patching.ts";
import { expectExit } from "../three-nodes/proxied.ts";
import { sharedCluster, untilItRests } from "../three-nodes/shared-cluster.ts";
import { readVariant } from "../variant.ts";
import { etcd } from "./database.ts";

const database = etcd(readVariant());
const hosts = sharedCluster(database);
const set = (name: string, value: string) => `sed -i /^ETCD_${name}=/d $FILE; echo "ETCD_${name}=${value}" >>$FILE`;
const NEW_FOLDER = set("DATA_DIR", "/var/lib/etcd/new");

// A member that has a log ignores the settings for founding a cluster.
testEditedNodes(database, "/etc/default/etcd", [
  { kind: "another data folder", script: NEW_FOLDER },
  {
    kind: "an older copy of its data",
    script: `cp -aT /var/lib/etcd/default /var/lib/etcd/old; ${set("DATA_DIR", "/var/lib/etcd/old")}`,
  },
  { kind: "another node's name", script: set("NAME", "$OTHER") },
  { kind: "another cluster's name", script: set("INITIAL_CLUSTER_TOKEN", "other"), isHarmless: true },
  { kind: "no replication", script: set("FORCE_NEW_CLUSTER", "true") },
  {
    kind: "a stale list of members",
    script: set("INITIAL_CLUSTER", "$OTHER=http://$OTHER_ADDRESS:2380"),
    isHarmless: true,
  },
]);

test(
  "a restart whose task names a new data folder starts no member, and its undo brings all keys back",
  LIMIT,
  async () => {
    await prepareEdit(hosts, database, NEW_FOLDER);
    const readStarts = () => Promise.all(database.nodes.map((node) => countStarts(hosts, database, node)));
    const starts = await readStarts();
    await expectExit(hosts, 130, "restart keys --while-down change --no-canary --yes --detach");
    expect.soft(await untilItRests(hosts, database)).toMatchObject({ state: "paused" });
    await expectExit(hosts, 0, "abort keys");
    await expectExit(hosts, 0, "status keys");
    for (const node of database.nodes) await hosts.exec(node, ["systemctl", "start", "etcd"]);
    expect.soft(await readStarts()).toEqual(starts);
    await expectExit(hosts, 0, "abort keys --undo --yes");
    await expectNoLoss(hosts, database);
  },
);
