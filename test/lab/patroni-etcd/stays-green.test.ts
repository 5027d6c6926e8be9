/** Both products in one boot. Besides Patroni's keys, etcd gets the writes of a client of its own. */
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, expect } from "vitest";
import { MEMBERS, SCOPE } from "../patroni/hosts.ts";
import { database, findRoles, hosts } from "../patroni/operator.ts";
import { CLIENT } from "../three-nodes/database.ts";
import { runBackup, SLOW_TARGET, testStaysGreen } from "../three-nodes/stays-green.ts";
import { STORE } from "./cluster.ts";

const ACKNOWLEDGED = "/root/acknowledged-by-etcd";

beforeAll(async () => {
  await hosts.copy(fileURLToPath(new URL("../etcd/writer.py", import.meta.url)), CLIENT, "/root/etcd-writer.py");
  const words = ["python3", "/root/etcd-writer.py", MEMBERS.map(hosts.address).join(","), ACKNOWLEDGED];
  await hosts.run(CLIENT, ["systemd-run", "--collect", "--unit=etcd-writer", ...words]);
});

afterAll(async () => {
  await hosts.run(CLIENT, ["systemctl", "stop", "etcd-writer"]);
  const numbers = (await hosts.run(CLIENT, ["cut", "-d ", "-f2", ACKNOWLEDGED])).split("\n");
  const keys = new Set((await hosts.run("pg-1", ["etcdctl", "get", "--prefix", "--keys-only", "writes/"])).split("\n"));
  console.log(`${numbers.length} writes to etcd`);
  expect(numbers.filter((number) => !keys.has(`writes/${number}`))).toEqual([]);
});

/** PostgreSQL cancels a dump on a replica that has held up the replay of a vacuum for 30 s. The dump is then taken once more. */
async function dumpReplica(host: string): Promise<void> {
  const dump = () => runBackup(hosts, host, `cd /; runuser -u postgres pg_dump postgres | ${SLOW_TARGET}`);
  await dump().catch((error) => {
    if (!String(error).includes("conflict with recovery")) throw error;
    return dump();
  });
}

testStaysGreen(database, {
  clusters: [SCOPE, STORE],
  async backUp() {
    const { leader, first } = await findRoles();
    const base = `PGPASSWORD=replicator pg_basebackup -h ${hosts.address(leader)} -U replicator -c fast -Ft -X fetch -D -`;
    await Promise.all([
      runBackup(hosts, CLIENT, `${base} | ${SLOW_TARGET}`),
      dumpReplica(first),
      runBackup(hosts, leader, "etcdctl snapshot save /var/tmp/snapshot; etcdctl snapshot status /var/tmp/snapshot"),
    ]);
  },
});
