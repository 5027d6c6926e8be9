import { TLS } from "../certificates.ts";

const TLS_SETTINGS = Object.fromEntries(
  ["", "PEER_"].flatMap((side) => [
    [`${side}CERT_FILE`, TLS.serverCert],
    [`${side}KEY_FILE`, TLS.serverKey],
    [`${side}TRUSTED_CA_FILE`, TLS.ca],
    [`${side}CLIENT_CERT_AUTH`, "true"],
  ]),
);

/** What an administrator writes into /etc/default/etcd for a store on these hosts. */
export function etcdSettings(
  host: string,
  nodes: readonly string[],
  address: (host: string) => string,
  tls = false,
): string {
  const scheme = tls ? "https" : "http";
  const own = `${scheme}://${address(host)}`;
  const settings = {
    NAME: host,
    DATA_DIR: "/var/lib/etcd/default",
    LISTEN_CLIENT_URLS: `${own}:2379,${scheme}://127.0.0.1:2379`,
    ADVERTISE_CLIENT_URLS: `${own}:2379`,
    LISTEN_PEER_URLS: `${own}:2380`,
    INITIAL_ADVERTISE_PEER_URLS: `${own}:2380`,
    INITIAL_CLUSTER: nodes.map((member) => `${member}=${scheme}://${address(member)}:2380`).join(","),
    // All hosts share this machine's processors.
    HEARTBEAT_INTERVAL: "200",
    ELECTION_TIMEOUT: "2000",
    ...(tls ? TLS_SETTINGS : {}),
  };
  return Object.entries(settings)
    .map(([name, value]) => `ETCD_${name}="${value}"\n`)
    .join("");
}
