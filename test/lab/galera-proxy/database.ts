/** Galera behind Debian's HAProxy, and a client that connects for each write. */
import { fileURLToPath } from "node:url";
import { galera, query } from "../galera/database.ts";
import { type Database, PROXY } from "../three-nodes/database.ts";
import { startHaproxy } from "../three-nodes/haproxy.ts";
import type { Variant } from "../variant.ts";

export function galeraBehindHaproxy(variant: Variant): Database {
  const base = galera(variant);
  return {
    ...base,
    isProxied: true,
    says: "Galera behind HAProxy, and a client that connects for each write",
    packages: [...base.packages, "haproxy"],
    writer: fileURLToPath(new URL("writer.py", import.meta.url)),
    clusterFile: async (hosts) =>
      `${await base.clusterFile(hosts)}proxies:\n  lb: { product: haproxy, host: ${PROXY}, backends: [galera] }\n`,
    async create(hosts) {
      await base.create(hosts);
      await query(hosts, "gal-1", "create user haproxy@'%'");
      const check = "option mysql-check user haproxy";
      await startHaproxy(hosts, base.nodes, [{ name: "galera", port: 3306, check, server: ":3306 check" }]);
    },
  };
}
