/** Gives conda-forge's mongod the user, folders, configuration and unit that the vendor's package has. */
import { fileURLToPath } from "node:url";
import { stringify } from "yaml";
import { installCertificates, TLS } from "../certificates.ts";
import type { Hosts } from "../hosts.ts";

export const SERVER = ["/opt/conda/bin/mongod", "--config", "/etc/mongod.conf"];
export const LOGIN = { user: "muster", pwd: "pä55,=\u00a0word" };
const KEY_FILE = "/etc/mongod.key";
const PASSWORD_FILE = "/etc/muster/mongodb.password";

export async function configureHosts(hosts: Hosts, nodes: readonly string[], tls: boolean): Promise<void> {
  const client = fileURLToPath(new URL("mongo.py", import.meta.url));
  for (const host of hosts.nodes) {
    for (const path of ["/root/mongo.py", "/usr/local/bin/lab-mongo"]) await hosts.copy(client, host, path, "755");
    await hosts.run(host, ["sh", "-ec", "useradd -rU mongodb; install -do mongodb /var/lib/mongodb /var/log/mongodb"]);
  }
  if (tls) await installSecrets(hosts, nodes);
  for (const host of nodes) {
    await hosts.write(host, "/etc/mongod.conf", stringify(buildSettings(tls)));
    const unit = `[Service]\nUser=mongodb\nExecStart=${SERVER.join(" ")}\n[Install]\nWantedBy=multi-user.target\n`;
    await hosts.write(host, "/etc/systemd/system/mongod.service", unit);
  }
}

function buildSettings(tls: boolean): object {
  const required = { mode: "requireTLS", CAFile: TLS.ca, certificateKeyFile: "/etc/lab-tls/server-both.pem" };
  return {
    storage: { dbPath: "/var/lib/mongodb", wiredTiger: { engineConfig: { cacheSizeGB: 0.25 } } },
    systemLog: { destination: "file", path: "/var/log/mongodb/mongod.log", logAppend: true },
    net: { bindIpAll: true, ...(tls && { tls: required }) },
    replication: { replSetName: "docs", oplogSizeMB: 100 },
    ...(tls && { security: { keyFile: KEY_FILE } }),
    // By default every stop takes 15 s.
    setParameter: { shutdownTimeoutMillisForSignaledShutdown: 1000, diagnosticDataCollectionEnabled: false },
  };
}

async function installSecrets(hosts: Hosts, nodes: readonly string[]): Promise<void> {
  await installCertificates(hosts, { group: "mongodb", clientSubject: "/O=clients/CN=muster" });
  const script = `cd /etc/lab-tls; for name in server client; do cat $name.pem $name.key >$name-both.pem; done
    echo ofthelab | install -m 400 -o mongodb /dev/stdin ${KEY_FILE}`;
  for (const host of hosts.nodes) await hosts.run(host, ["sh", "-ec", script]);
  const pinned = { tlsCa: TLS.ca, tlsCert: TLS.clientCert, tlsKey: TLS.clientKey, passwordFile: PASSWORD_FILE };
  for (const host of nodes) {
    await hosts.write(host, PASSWORD_FILE, `${LOGIN.pwd}\n`, "600");
    await hosts.write(host, "/etc/muster/agent.yaml", stringify({ pinnedOptions: { mongodb: pinned } }));
  }
}
