/**
 * Makes a cluster of the lab from a database: its hosts, Muster on them, and the client.
 */
import { fileURLToPath } from "node:url";
import type { LabCluster } from "../clusters.ts";
import type { Hosts } from "../hosts.ts";
import { installMuster } from "../install-muster.ts";
import type { Variant } from "../variant.ts";
import { ADMIN, CLIENT, type Database, type DatabaseOf, getLabName, listEndpoints, PROXY } from "./database.ts";
import { closeWork, restore } from "./shared-cluster.ts";

/** One line per acknowledged write: time, number, host. */
export const ACKNOWLEDGED = "/root/acknowledged";
const CLIENT_PROGRAM = fileURLToPath(new URL("client.py", import.meta.url));

export function clusterOf(of: DatabaseOf, variant: Variant): LabCluster {
  const database = of(variant);
  const { cluster, conda = [], packages, prepare, product, says, servers = [], unusedProbes = {} } = database;
  const nodes = [...database.nodes, ...(database.isProxied ? [PROXY] : [])];
  const name = getLabName(database);
  return {
    says,
    // The product's own cluster covers its probes.
    definition: database.isProxied ? "haproxy" : product,
    offers: { tls: true, servers },
    unusedProbes,
    nodes: [...nodes, ADMIN, CLIENT],
    domain: "corp.example",
    image: { name, packages: [...packages, "nats-server", "dbus"], conda, script: prepare ?? "", reads: [] },
    start: async (hosts) => {
      await database.create(hosts);
      await startClient(hosts, database, variant);
    },
    installMuster: async (hosts, clone) =>
      installMuster(hosts, clone, {
        admin: ADMIN,
        cluster,
        ...(variant.layout
          ? { members: [...nodes, ADMIN], file: null }
          : { members: nodes, file: await database.clusterFile(hosts) }),
      }),
    makeWhole: async (hosts) => {
      await closeWork(hosts, cluster, database.nodes);
      await restore(hosts, database);
    },
    readVersion: database.readVersion,
    tests: `test/lab/${name}`,
    tryThis: [`muster status ${cluster}`, `muster plan roll ${cluster}`],
    admin: ADMIN,
  };
}

async function startClient(hosts: Hosts, database: Database, { tls, layout }: Variant): Promise<void> {
  await hosts.copy(CLIENT_PROGRAM, CLIENT, "/root/client.py");
  await hosts.copy(database.writer, CLIENT, "/root/writer.py");
  const words = ["python3", "/root/writer.py", listEndpoints(hosts, database), ACKNOWLEDGED];
  await hosts.run(CLIENT, [
    "systemd-run",
    "--unit=writer",
    "--property=Restart=always",
    ...(tls ? ["--setenv=LAB_TLS=1"] : []),
    ...(layout === "other" ? ["--setenv=LAB_OTHER_LAYOUT=1"] : []),
    ...words,
  ]);
}
