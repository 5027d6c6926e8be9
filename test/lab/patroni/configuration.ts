/**
 * What an administrator writes on each host for Debian's packages of Patroni and etcd.
 */
import { TLS } from "../certificates.ts";
import { etcdSettings } from "../etcd/configuration.ts";
import type { Variant } from "../variant.ts";
import { type Address, MEMBERS, type Member, SCOPE } from "./hosts.ts";

export const CONFIG = "/etc/patroni/config.yml";
/** Read by Debian's unit alone: patronictl must get the REST API's login from Muster. */
export const UNIT_ENVIRONMENT = "/etc/patroni_env.conf";
/** By path. */
export const SECRETS = { "/etc/muster/postgres-password": "monitor", "/etc/muster/rest-password": "switch" };

export const usesQuorumCommit = ({ release }: Variant): boolean => release === 13;

export function selectPaths({ release }: Variant): { readonly programs: string; readonly data: string } {
  const major = { 11: 13, 12: 15, 13: 17 }[release];
  return { programs: `/usr/lib/postgresql/${major}/bin`, data: `/var/lib/postgresql/${major}/main` };
}

/** By path, for one host. */
export function configurationOf(host: Member, address: Address, variant: Variant): Readonly<Record<string, string>> {
  const files = {
    "/etc/default/etcd": etcdSettings(host, MEMBERS, address),
    [CONFIG]: JSON.stringify(buildSettings(host, address, variant), null, 2),
  };
  if (!variant.tls) return files;
  const login = { [UNIT_ENVIRONMENT]: "PATRONI_RESTAPI_USERNAME=operator\nPATRONI_RESTAPI_PASSWORD=switch\n" };
  if (variant.layout) return { ...files, ...login };
  const [passwordFile, restPasswordFile] = Object.keys(SECRETS);
  const pinned = {
    ...{ scope: SCOPE, ...selectPaths(variant) },
    ...{ scheme: "https", tlsCa: TLS.ca, tlsCert: TLS.clientCert, tlsKey: TLS.clientKey },
    ...{ postgresUser: "muster", passwordFile, restUser: "operator", restPasswordFile },
  };
  return {
    ...files,
    ...SECRETS,
    ...login,
    "/etc/muster/agent.yaml": JSON.stringify({ pinnedOptions: { patroni: pinned } }),
  };
}

/** Patroni's defaults. With TLS the REST API requires a client certificate, and PostgreSQL a password, also at its socket. */
export function buildSettings(host: string, address: Address, variant: Variant) {
  const { tls } = variant;
  const { programs, data } = selectPaths(variant);
  const remote = tls ? "hostssl" : "host";
  return {
    scope: SCOPE,
    name: host,
    restapi: {
      listen: "0.0.0.0:8008",
      connect_address: `${address(host)}:8008`,
      ...(tls && { cafile: TLS.ca, certfile: TLS.serverCert, keyfile: TLS.serverKey, verify_client: "required" }),
    },
    ...(tls && { ctl: { cacert: TLS.ca, certfile: TLS.clientCert, keyfile: TLS.clientKey } }),
    etcd3: { hosts: MEMBERS.map((member) => `${address(member)}:2379`) },
    bootstrap: {
      dcs: {
        ttl: 30,
        loop_wait: 10,
        retry_timeout: 10,
        maximum_lag_on_failover: 1_048_576,
        ...(usesQuorumCommit(variant) && { synchronous_mode: "quorum" }),
        postgresql: { use_pg_rewind: true, use_slots: true, parameters: { shared_buffers: "32MB" } },
      },
      // Without auth-host, PostgreSQL 13 stores the superuser's password as MD5.
      initdb: [{ encoding: "UTF8" }, { "auth-host": "scram-sha-256" }, "data-checksums"],
    },
    postgresql: {
      listen: "0.0.0.0:5432",
      connect_address: `${address(host)}:5432`,
      data_dir: data,
      bin_dir: programs,
      pg_hba: [
        `local all all ${tls ? "scram-sha-256" : "peer"}`,
        `${remote} replication replicator samenet scram-sha-256`,
        `${remote} all all samenet scram-sha-256`,
      ],
      authentication: {
        superuser: { username: "postgres", password: "postgres" },
        replication: { username: "replicator", password: "replicator" },
        rewind: { username: "rewind", password: "rewind" },
      },
      parameters: {
        unix_socket_directories: "/var/run/postgresql",
        password_encryption: "scram-sha-256",
        ...(tls && { ssl: "on", ssl_cert_file: TLS.serverCert, ssl_key_file: TLS.serverKey }),
      },
    },
  };
}
