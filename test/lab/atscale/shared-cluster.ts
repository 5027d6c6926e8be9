/**
 * The cluster that all tests in this folder share, and how to reset it to the state in which each test begins.
 */
import { type Hosts, hostsAt, type Place } from "../hosts.ts";
import { until } from "../until.ts";
import { awaitVoters } from "./consul.ts";
import { ADMIN, CLUSTER, HOSTS } from "./hosts.ts";
import { clusterSeen, muster } from "./muster.ts";
import { awaitShutdown, maintenance, start, untilLedBy } from "./vendor.ts";

/** A stopped cluster is probed only every half minute. */
const SEEN_WITHIN_MS = 180_000;

export function sharedCluster(): Hosts {
  const place = process.env.MUSTER_LAB;
  if (!place) throw new Error("These tests need a cluster of real databases: npm run lab -- test atscale");
  return hostsAt(JSON.parse(place) as Place);
}

/** Everything started with at-eng1 as leader, and no open run; uses the vendor's commands, whatever the previous test left. */
export async function restore(hosts: Hosts): Promise<void> {
  for (const host of [ADMIN, ...HOSTS]) {
    await hosts.heal(host);
    if ((await hosts.exec(host, ["true"])).exitCode !== 0) await hosts.start(host);
  }
  await hosts.run(ADMIN, ["systemctl", "start", "muster-nats", "muster-controller"]);
  await muster(hosts, `abort ${CLUSTER}`);
  await Promise.all(HOSTS.map((host) => awaitShutdown(hosts, host)));
  await start(hosts, ...HOSTS);
  await awaitVoters(hosts, "at-coord", ["at-coord", "at-eng1", "at-eng2"]);
  await maintenance(hosts, "at-eng1", "off");
  await untilLedBy(hosts, "at-eng1");
  await until("Muster sees every node up, and who leads", SEEN_WITHIN_MS, async () => {
    const seen = await clusterSeen(hosts);
    const [leader] = seen?.bindings ?? [];
    return seen?.state === "up" && seen.runState === "" && leader?.standing === "seen" && leader.node === "at-eng1";
  });
}
