/** What differs between the clusters of a patch night. Everything here works without Muster. */
import { CLUSTER, HOSTS } from "../../lab/atscale/hosts.ts";
import { acknowledged, countWrites } from "../../lab/atscale/seen.ts";
import { restore as restoreAtScale } from "../../lab/atscale/shared-cluster.ts";
import { commandsSince } from "../../lab/atscale/vendor.ts";
import type { Hosts } from "../../lab/hosts.ts";
import { findLeader, patroni } from "../../lab/patroni/database.ts";
import { readWriteTimes, restartClient } from "../../lab/three-nodes/client.ts";
import { judge, untilItWrites } from "../../lab/three-nodes/judge.ts";
import { restore } from "../../lab/three-nodes/shared-cluster.ts";
import { DEFAULT_VARIANT } from "../../lab/variant.ts";

/** Hosts that are down together. Each inner list of `starts` starts at once. */
interface Batch {
  readonly stops: readonly string[];
  readonly starts: readonly (readonly string[])[];
}

export interface Site {
  /** Also the name of its lab, and of its folder here. */
  readonly product: string;
  readonly cluster: string;
  readonly nodes: readonly string[];
  /** The whole cluster stops for the patch. Otherwise one node stops at a time. */
  readonly hasOutage: boolean;
  /** A node of `hosts` serves while this port and path answer with 200. */
  readonly health: { readonly hosts: readonly string[]; readonly port: number; readonly path: string };
  /** Brings every node up, and the client to work. */
  restore(hosts: Hosts): Promise<void>;
  listBatches(hosts: Hosts): Promise<Batch[]>;
  /** Returns the times of the client's acknowledged writes. Throws if one is lost, or if the vendor's order was broken. */
  judge(hosts: Hosts, sinceMs: number): Promise<number[]>;
}

const VENDOR_ORDER = new RegExp(
  "^at-qe\\d stop,at-qe\\d stop,at-eng2 stop,at-eng1 stop,at-coord stop," +
    "at-coord start,at-eng1 start,at-eng2 start,at-qe\\d start,at-qe\\d start$",
);

export const ATSCALE: Site = {
  product: "atscale",
  cluster: CLUSTER,
  nodes: HOSTS,
  hasOutage: true,
  // The coordinator answers no queries. It stops last and starts first, so it does not change the outage.
  health: { hosts: HOSTS.filter((host) => host !== "at-coord"), port: 10502, path: "/ping" },
  restore: restoreAtScale,
  listBatches: async () => [
    {
      stops: ["at-qe1", "at-qe2", "at-eng2", "at-eng1", "at-coord"],
      starts: [["at-coord"], ["at-eng1"], ["at-eng2"], ["at-qe1", "at-qe2"]],
    },
  ],
  async judge(hosts, sinceMs) {
    const commands = await commandsSince(hosts, sinceMs / 1000);
    const sequence = commands.map(({ host, name }) => `${host} ${name.replace("atscale_", "")}`).join();
    if (!VENDOR_ORDER.test(sequence)) throw new Error(`the vendor's order was broken: ${sequence}`);
    const { missing } = await countWrites(hosts, { meta: {} });
    if (missing > 0) throw new Error(`${missing} writes are lost`);
    return (await acknowledged(hosts)).map(({ at }) => at * 1000);
  },
};

const database = patroni(DEFAULT_VARIANT);

export const PATRONI: Site = {
  product: "patroni",
  cluster: database.cluster,
  nodes: database.nodes,
  hasOutage: false,
  health: { hosts: database.nodes, port: 8008, path: "/read-only" },
  async restore(hosts) {
    await restore(hosts, database);
    await restartClient(hosts, database);
  },
  async listBatches(hosts) {
    const leader = await findLeader(hosts);
    return [...database.nodes.filter((host) => host !== leader), leader].map((host) => ({
      stops: [host],
      starts: [[host]],
    }));
  },
  async judge(hosts) {
    await untilItWrites(hosts);
    const { missing } = await judge(hosts, database);
    if (missing.length > 0) throw new Error(`${missing.length} writes are lost`);
    return await readWriteTimes(hosts);
  },
};
