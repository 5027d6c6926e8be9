/** Patroni behind Debian's PgBouncer, which pools transactions, and HAProxy. Both are on a host of their own. */
import { fileURLToPath } from "node:url";
import type { Hosts } from "../hosts.ts";
import { patroni } from "../patroni/database.ts";
import { type Database, PROXY } from "../three-nodes/database.ts";
import { startHaproxy } from "../three-nodes/haproxy.ts";
import type { Variant } from "../variant.ts";

export const PROXIES = `proxies:
  lb: { product: haproxy, host: ${PROXY}, backends: [replicas], leaderBackends: [primary] }
  pool: { product: pgbouncer, host: ${PROXY}, leaderBackends: [shop] }
`;
export const THROUGH_HAPROXY = "host=127.0.0.1 port=5000";

export function patroniBehindProxies(variant: Variant): Database {
  const base = patroni(variant);
  return {
    ...base,
    isProxied: true,
    says: "Patroni behind PgBouncer and HAProxy, and a client that writes all the time",
    packages: [...base.packages, "haproxy", "pgbouncer"],
    writer: fileURLToPath(new URL("writer.py", import.meta.url)),
    clusterFile: async (hosts) => `${await base.clusterFile(hosts)}${PROXIES}`,
    async create(hosts) {
      await base.create(hosts);
      const server = ":5432 check port 8008";
      await startHaproxy(hosts, base.nodes, [
        { name: "primary", port: 5000, check: "option httpchk GET /primary", server },
        { name: "replicas", port: 5001, check: "option httpchk GET /replica", server },
      ]);
      await startPgbouncer(hosts, THROUGH_HAPROXY);
    },
  };
}

/** It has no administrator, as the package ships it. */
export async function startPgbouncer(hosts: Hosts, route: string, mode = "transaction", name = "shop"): Promise<void> {
  const settings = `[databases]
${name} = ${route} dbname=postgres
[pgbouncer]
logfile = /var/log/postgresql/pgbouncer.log
pidfile = /var/run/postgresql/pgbouncer.pid
listen_addr = *
listen_port = 6432
unix_socket_dir = /var/run/postgresql
auth_type = scram-sha-256
auth_file = /etc/pgbouncer/userlist.txt
pool_mode = ${mode}
`;
  await hosts.write(PROXY, "/etc/pgbouncer/pgbouncer.ini", settings);
  await hosts.write(PROXY, "/etc/pgbouncer/userlist.txt", '"postgres" "postgres"\n');
  const start = `install -d -o postgres -g postgres /run/postgresql; chown postgres: /etc/pgbouncer/*
    systemctl enable pgbouncer; systemctl kill -s SIGKILL pgbouncer || :; systemctl restart pgbouncer`;
  await hosts.run(PROXY, ["sh", "-ec", start]);
}
