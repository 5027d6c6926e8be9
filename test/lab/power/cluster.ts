/**
 * The two clusters of `patroni-etcd` behind a UPS, with a BMC for each host. Muster's power settings are left to the tests, or to a reader of docs/power.md.
 */
import type { LabCluster } from "../clusters.ts";
import { patroni } from "../patroni/database.ts";
import { MEMBERS } from "../patroni/hosts.ts";
import { patroniWithEtcd } from "../patroni-etcd/cluster.ts";
import { clusterOf } from "../three-nodes/cluster.ts";
import { ADMIN } from "../three-nodes/database.ts";
import type { Variant } from "../variant.ts";
import { BMC_PACKAGES, RACK, startBmcs } from "./bmcs.ts";
import { NUT_PACKAGES, restartNut } from "./nut.ts";

export function poweredSite(variant: Variant): LabCluster {
  const base = patroniWithEtcd(variant);
  const { image } = clusterOf(patroni, variant);
  return {
    ...base,
    says: "Patroni and its etcd behind NUT, with a simulated BMC for each host",
    nodes: [...base.nodes, RACK],
    image: { ...image, name: "power", packages: [...image.packages, "etcd-client", ...BMC_PACKAGES, ...NUT_PACKAGES] },
    tests: "test/lab/power",
    tryThis: ["muster plan stop --all --within 8m", `upsc ups@${RACK}`],
    async start(hosts) {
      await startBmcs(hosts, [...MEMBERS, ADMIN]);
      await restartNut(hosts);
      await base.start(hosts, variant);
    },
  };
}
