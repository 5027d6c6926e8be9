/** Gives conda-forge's mongod the user, folders, configuration and unit that the vendor's package has. */
import { fileURLToPath } from "node:url";
import { stringify } from "yaml";
import { installCertificates, TLS } from "../certificates.ts";
import type { Hosts } from "../hosts.ts";
import type { Variant } from "../variant.ts";

export const SERVER = ["/opt/conda/bin/mongod", "--config", "/etc/mongod.conf"];
export const LOGIN = { user: "muster", pwd: "pä55,=\u00a0word" };
const KEY_FILE = "/etc/mongod.key";
const PASSWORD_FILE = "/etc/muster/mongodb.password";

const PACKAGED = { unit: "mongod", user: "mongodb", port: 27017, data: "/var/lib/mongodb", logs: "/var/log/mongodb" };
/** The user and the unit's variables of the vendor's RPMs, with the folders of a site's own, and only the host's address. */
const OTHER = { unit: "docs-db", user: "mongod", port: 27217, data: "/srv/docs/data", logs: "/srv/docs/log" };

export const chooseLayout = ({ layout }: Variant): typeof PACKAGED => (layout === "other" ? OTHER : PACKAGED);

export async function configureHosts(hosts: Hosts, nodes: readonly string[], variant: Variant): Promise<void> {
  const locate = (file: string) => fileURLToPath(new URL(file, import.meta.url));
  const { unit, user, port, data, logs } = chooseLayout(variant);
  const isOther = variant.layout === "other";
  for (const host of hosts.nodes) {
    for (const path of ["/root/mongo.py", "/usr/local/bin/lab-mongo"])
      await hosts.copy(locate("mongo.py"), host, path, "755");
    await hosts.copy(locate("mongosh.py"), host, "/usr/local/bin/mongosh", "755");
    const prepare = `useradd -rU ${user}; install -do ${user} ${data} ${logs}; echo ${port} >/etc/lab-port`;
    await hosts.run(host, ["sh", "-ec", prepare]);
  }
  if (variant.tls) await installSecrets(hosts, variant.layout ? [] : nodes, user);
  for (const host of nodes) {
    const listens = isOther ? { port, bindIp: hosts.address(host) } : { bindIpAll: true };
    await hosts.write(host, isOther ? "/etc/docs.yml" : "/etc/mongod.conf", stringify(buildSettings(variant, listens)));
    const start = isOther
      ? `Environment="OPTIONS=-f /etc/docs.yml"\nExecStart=${SERVER[0]} $OPTIONS`
      : `ExecStart=${SERVER.join(" ")}`;
    const service = `[Service]\nUser=${user}\n${start}\n[Install]\nWantedBy=multi-user.target\n`;
    await hosts.write(host, `/etc/systemd/system/${unit}.service`, service);
  }
}

function buildSettings(variant: Variant, listens: object): object {
  const { tls } = variant;
  const { data, logs } = chooseLayout(variant);
  const required = { mode: "requireTLS", CAFile: TLS.ca, certificateKeyFile: "/etc/lab-tls/server-both.pem" };
  return {
    storage: { dbPath: data, wiredTiger: { engineConfig: { cacheSizeGB: 0.25 } } },
    systemLog: { destination: "file", path: `${logs}/mongod.log`, logAppend: true },
    net: { ...listens, ...(tls && { tls: required }) },
    replication: { replSetName: "docs", oplogSizeMB: 100 },
    ...(tls && { security: { keyFile: KEY_FILE } }),
    // By default every stop takes 15 s.
    setParameter: { shutdownTimeoutMillisForSignaledShutdown: 1000, diagnosticDataCollectionEnabled: false },
  };
}

/** `nodes`: those that get Muster's pins. */
async function installSecrets(hosts: Hosts, nodes: readonly string[], user: string): Promise<void> {
  await installCertificates(hosts, { group: user, clientSubject: "/O=clients/CN=muster" });
  const script = `cd /etc/lab-tls; for name in server client; do cat $name.pem $name.key >$name-both.pem; done
    echo thelongkeyofthelab | install -m 400 -o ${user} /dev/stdin ${KEY_FILE}`;
  for (const host of hosts.nodes) await hosts.run(host, ["sh", "-ec", script]);
  const pinned = { tlsCa: TLS.ca, tlsCert: TLS.clientCert, tlsKey: TLS.clientKey, passwordFile: PASSWORD_FILE };
  for (const host of nodes) {
    await hosts.write(host, PASSWORD_FILE, `${LOGIN.pwd}\n`, "600");
    await hosts.write(host, "/etc/muster/agent.yaml", stringify({ pinnedOptions: { mongodb: pinned } }));
  }
}
