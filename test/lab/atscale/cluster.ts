/**
 * An AtScale-like cluster on seven hosts of this machine: real supervisor, Patroni, PostgreSQL and Consul, run from /opt/atscale by the user
 * atscale; AtScale's own services are stand-ins. Muster is installed on it.
 */
import { fileURLToPath } from "node:url";
import type { LabCluster } from "../clusters.ts";
import { installMuster } from "../install-muster.ts";
import { closeWork } from "../three-nodes/shared-cluster.ts";
import { CONSUL } from "./configuration.ts";
import { startFirstTime } from "./first-start.ts";
import { ADMIN, CLIENT, CLUSTER, DOMAIN, HOSTS, ROLES } from "./hosts.ts";
import { restore } from "./shared-cluster.ts";

const FILE = `cluster: ${CLUSTER}
product: atscale
nodes:
${HOSTS.map((host) => `  ${host}: { roles: [${ROLES[host]}] }\n`).join("")}`;

const here = (name: string) => fileURLToPath(new URL(name, import.meta.url));

export const atscale: LabCluster = {
  says: "AtScale with real Consul, Patroni and PostgreSQL, and a client that writes all the time",
  nodes: [...HOSTS, ADMIN, CLIENT],
  domain: DOMAIN,
  image: {
    name: "atscale",
    packages: [
      "sudo",
      ...["patroni", "postgresql", "python3-consul", "python3-psycopg2"],
      ...["supervisor", "nats-server", "dbus"],
    ],
    script: here("tree.sh"),
    reads: [
      ...["atscale_start", "atscale_stop", "atscale_service_control"],
      ...["postgres_nodes", "pg_controldata", "service.py"],
    ]
      .map((name) => here(`on-hosts/${name}`))
      .concat(here("fetch-consul.mjs")),
  },
  offers: { tls: true, servers: [], consulLeaves: true },
  unusedProbes: { balancer: "the lab has no load balancer" },
  readVersion: async (hosts) => {
    const [consul] = (await hosts.run("at-eng1", [CONSUL, "version"])).split("\n");
    return `stand-in with ${await hosts.run("at-eng1", ["patroni", "--version"])} and ${consul}`;
  },
  start: startFirstTime,
  installMuster: (hosts, clone, { tls }) =>
    installMuster(hosts, clone, {
      admin: ADMIN,
      members: HOSTS,
      cluster: CLUSTER,
      file: tls ? `${FILE}options: { scheme: https }\n` : FILE,
    }),
  makeWhole: async (hosts) => {
    await closeWork(hosts, CLUSTER, HOSTS);
    await restore(hosts);
  },
  tests: "test/lab/atscale",
  tryThis: [`muster status ${CLUSTER}`, `muster plan stop ${CLUSTER}`],
  admin: ADMIN,
};
