import { atscale } from "./atscale/cluster.ts";
import { etcd } from "./etcd/database.ts";
import { galera } from "./galera/database.ts";
import { galeraBehindHaproxy } from "./galera-proxy/database.ts";
import type { Hosts } from "./hosts.ts";
import type { Image } from "./image.ts";
import { mongodb } from "./mongodb/database.ts";
import { mysql } from "./mysql/database.ts";
import { ocient } from "./ocient/cluster.ts";
import { patroni } from "./patroni/database.ts";
import { patroniWithEtcd } from "./patroni-etcd/cluster.ts";
import { patroniBehindProxies } from "./patroni-proxy/database.ts";
import { poweredSite } from "./power/cluster.ts";
import { rabbitmq } from "./rabbitmq/database.ts";
import { redis } from "./redis/database.ts";
import { singlestore } from "./singlestore/cluster.ts";
import { clusterOf } from "./three-nodes/cluster.ts";
import type { Variant } from "./variant.ts";

/** A product's cluster that `npm run lab` can boot on this machine. */
export interface LabCluster {
  readonly says: string;
  /** The bundled definition whose probes must return values, if the cluster is not named after it. */
  readonly definition?: string;
  readonly nodes: readonly string[];
  readonly domain: string;
  readonly image: Image;
  /** What `--tls`, `--server` and `--consul-leaves` can select; nothing if left out. */
  readonly offers?: { readonly tls: boolean; readonly servers: readonly string[]; readonly consulLeaves?: boolean };
  /** Probes that cannot return a value on this cluster, each with the reason. All others must. */
  readonly unusedProbes?: Readonly<Record<string, string>>;
  /** Turns booted hosts into a working database. */
  start(hosts: Hosts, variant: Variant): Promise<void>;
  /** Installs or updates Muster from a clone, and applies the cluster file. */
  installMuster(hosts: Hosts, clone: string, variant: Variant): Promise<void>;
  /** Brings every node back, whatever a failed test has left. Left out: each of its tests does that itself. */
  makeWhole?(hosts: Hosts): Promise<void>;
  /** The server's name and version as a host reports it. */
  readVersion?(hosts: Hosts): Promise<string>;
  /** The folder of its tests. */
  readonly tests: string;
  /** The host with the command line, and a first command to type there. */
  readonly admin: string;
  readonly tryThis: readonly string[];
}

export const listClusters = (variant: Variant): Readonly<Record<string, LabCluster>> => ({
  atscale,
  ocient,
  singlestore,
  patroni: clusterOf(patroni, variant),
  "patroni-etcd": patroniWithEtcd(variant),
  "patroni-proxy": clusterOf(patroniBehindProxies, variant),
  power: poweredSite(variant),
  galera: clusterOf(galera, variant),
  "galera-proxy": clusterOf(galeraBehindHaproxy, variant),
  mysql: clusterOf(mysql, variant),
  redis: clusterOf(redis, variant),
  mongodb: clusterOf(mongodb, variant),
  rabbitmq: clusterOf(rabbitmq, variant),
  etcd: clusterOf(etcd, variant),
});
