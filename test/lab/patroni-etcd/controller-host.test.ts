/** The host of the only controller and NATS server also carries a member of etcd, and is patched with the others. */
import { expect, onTestFinished, test } from "vitest";
import { etcdSettings } from "../etcd/configuration.ts";
import { LONG } from "../patroni/database.ts";
import { database, hosts } from "../patroni/operator.ts";
import { ADMIN } from "../three-nodes/database.ts";
import { LIMIT, PATCHED, PatchNight } from "../three-nodes/patching.ts";
import { muster } from "../three-nodes/shared-cluster.ts";
import { until } from "../until.ts";
import { formatStore, STORE } from "./cluster.ts";

const night = new PatchNight(database, ["patroni", "etcd"]);
const ALL = [...database.nodes, ADMIN];

const runEtcdctl = (line: string) =>
  until(`etcdctl ${line}`, LONG.deadlineMs, () => hosts.run("pg-1", ["etcdctl", ...line.split(" ")]).catch(() => null));

async function applyStore(): Promise<void> {
  await hosts.write(ADMIN, `/root/${STORE}.yaml`, await formatStore(hosts));
  await night.expectExit(0, `apply -f ${STORE}.yaml`);
}

/** Until the test ends. */
async function addMember(): Promise<void> {
  const [, id] = (await runEtcdctl(`member add ${ADMIN} --peer-urls=http://${hosts.address(ADMIN)}:2380`)).split(/\s+/);
  onTestFinished(async () => {
    await runEtcdctl(`member remove ${id}`);
    await hosts.run(ADMIN, ["sh", "-ec", "systemctl stop etcd; rm -r /var/lib/etcd/default"], LONG);
    await applyStore();
  }, LIMIT.timeout);
  await hosts.write(
    ADMIN,
    "/etc/default/etcd",
    `${etcdSettings(ADMIN, ALL, hosts.address)}ETCD_INITIAL_CLUSTER_STATE=existing\n`,
  );
  await hosts.run(ADMIN, ["systemctl", "start", "etcd"], LONG);
  await applyStore();
}

test("the patch continues by itself after it has rebooted the controller's own host", LIMIT, async () => {
  await night.prepareHost(ADMIN);
  await addMember();
  await night.waitUntilWhole();
  const order = /order\.\d+/.exec(await night.expectExit(130, "patch --all --yes --detach"))?.[0];
  // The reboot ends this command too.
  await muster(hosts, `watch ${order}`, LIMIT.timeout);
  await until("the controller is back", LONG.deadlineMs, async () => (await muster(hosts, "status")).exitCode === 0);
  await night.expectExit(0, `watch ${order}`);
  expect(await night.readHistories(ALL)).toEqual(ALL.map(() => PATCHED));
});
