/**
 * The configuration that AtScale's installer would write on each host: supervisor, Consul, Patroni, and its own list of hosts.
 */
import { ENGINES, type Engine, HOSTS, type Host, qualified, ROLES, type Role } from "./hosts.ts";

const ROOT = "/opt/atscale";
const PYTHON = `${ROOT}/current/python/bin/python3`;
export const CONSUL = `${ROOT}/current/bin/consul`;
/** The query engines run Consul as clients. */
const CONSUL_SERVERS: readonly Host[] = ["at-coord", ...ENGINES];
/** AtScale's own services in start order; Postgres and Consul are real. */
const SERVICES: Readonly<Record<Role, readonly string[]>> = {
  coordinator: ["agent", "egress", "ingress", "coordinator"],
  engine: [
    "agent",
    "egress",
    "ingress",
    "directory",
    "engine",
    "gov_enforce",
    "gov_rules",
    "modeler",
    "servicecontrol",
  ],
  "query-engine": ["agent", "egress", "ingress", "engine"],
};

type Address = (host: string) => string;

/** Paths below /opt/atscale/conf, and their content. */
export function configurationOf(host: Host, address: Address, consulLeaves: boolean): Readonly<Record<string, string>> {
  return {
    "atscale.yaml": [
      "service_account: atscale",
      "hosts:",
      ...HOSTS.map((each) => `  - dnsname: ${qualified(each)}`),
      "",
    ].join("\n"),
    "supervisord.conf": supervisor(host),
    "consul.json": JSON.stringify(configureConsul(host, address, consulLeaves), null, 2),
    ...(isEngine(host) ? { "patroni.yml": JSON.stringify(patroni(host, address), null, 2) } : {}),
  };
}

const isEngine = (host: Host): host is Engine => ROLES[host] === "engine";

function supervisor(host: Host): string {
  const programs = [
    program("service_registry", 10, `${CONSUL} agent -config-file ${ROOT}/conf/consul.json`),
    ...(isEngine(host)
      ? [program("database", 20, `${PYTHON} ${ROOT}/current/bin/database/patroni ${ROOT}/conf/patroni.yml`)]
      : []),
    ...SERVICES[ROLES[host]].map((name) => program(name, 30, `${PYTHON} ${ROOT}/current/bin/service.py ${name}`)),
  ];
  return `[unix_http_server]
file=${ROOT}/run/supervisor.sock
[supervisord]
logfile=${ROOT}/log/supervisord.log
pidfile=${ROOT}/run/supervisord.pid
childlogdir=${ROOT}/log
[rpcinterface:supervisor]
supervisor.rpcinterface_factory = supervisor.rpcinterface:make_main_rpcinterface
[supervisorctl]
serverurl=unix://${ROOT}/run/supervisor.sock
${programs.join("")}`;
}

function program(name: string, priority: number, command: string): string {
  return `
[program:${name}]
command=${command}
priority=${priority}
autorestart=true
stopwaitsecs=120
stdout_logfile=${ROOT}/log/${name}.log
redirect_stderr=true
`;
}

/**
 * The supervisor stops Consul with SIGTERM. By default a server then exits and remains a voter, and a client leaves. With
 * leave_on_terminate a server gives up its vote first. AtScale does not document which of the two its servers do.
 */
function configureConsul(host: Host, address: Address, leaves: boolean): object {
  const server = { server: true, bootstrap_expect: CONSUL_SERVERS.length, leave_on_terminate: leaves };
  return {
    node_name: host,
    data_dir: `${ROOT}/data/registry`,
    bind_addr: address(host),
    retry_join: CONSUL_SERVERS.map(address),
    disable_update_check: true,
    ...(CONSUL_SERVERS.includes(host) ? server : {}),
  };
}

/** Patroni's defaults for ttl, loop_wait and similar settings. */
function patroni(host: Engine, address: Address): object {
  return {
    scope: PATRONI_SCOPE,
    name: qualified(host),
    restapi: { listen: `${address(host)}:10521`, connect_address: `${qualified(host)}:10521` },
    // The warning in the vendor's sample of postgres_nodes shows that Patroni registers a service.
    consul: { host: "127.0.0.1:8500", register_service: true },
    bootstrap: {
      dcs: {
        ttl: 30,
        loop_wait: 10,
        retry_timeout: 10,
        maximum_lag_on_failover: 1_048_576,
        postgresql: {
          use_pg_rewind: true,
          use_slots: true,
          parameters: { max_connections: 60, shared_buffers: "32MB" },
        },
      },
      initdb: [{ encoding: "UTF8" }, "data-checksums"],
      pg_hba: ["local all all trust", "host replication replicator samenet md5", "host all all samenet md5"],
    },
    postgresql: {
      listen: "0.0.0.0:10520",
      connect_address: `${qualified(host)}:10520`,
      data_dir: `${ROOT}/data/postgres`,
      bin_dir: `${ROOT}/current/pgsql/bin`,
      pgpass: `${ROOT}/run/pgpass`,
      authentication: {
        superuser: { username: "postgres", password: "postgres" },
        replication: { username: "replicator", password: "replicator" },
        rewind: { username: "rewind", password: "rewind" },
      },
      parameters: { unix_socket_directories: "/tmp" },
    },
  };
}

export const PATRONI_SCOPE = "atscale_postgres15_cluster";
