/**
 * Turns booted hosts into a running AtScale cluster with a client that writes into its database.
 */
import { installCertificates, TLS } from "../certificates.ts";
import type { Hosts } from "../hosts.ts";
import type { Variant } from "../variant.ts";
import { configurationOf } from "./configuration.ts";
import { CLIENT, ENGINES, HOSTS, qualified } from "./hosts.ts";
import { start, untilLedBy } from "./vendor.ts";

const WRITER = new URL("../writer.py", import.meta.url).pathname;
/** One line per acknowledged row: time, row, host. */
export const ACKNOWLEDGED = "/root/acknowledged";

export async function startFirstTime(hosts: Hosts, { tls, consulLeaves = false }: Variant): Promise<void> {
  if (tls) await requireTls(hosts);
  await Promise.all(HOSTS.map((host) => configure(hosts, host, consulLeaves)));
  // All at once: a new Consul cluster elects no leader until all its servers have joined.
  await start(hosts, ...HOSTS);
  await untilLedBy(hosts, "at-eng1");
  await hosts.copy(WRITER, CLIENT, "/root/writer.py");
  const writer = ["python3", "/root/writer.py", ENGINES.map(qualified).join(","), "10520", ACKNOWLEDGED];
  await hosts.run(CLIENT, ["systemd-run", "--unit=writer", "--property=Restart=always", ...writer]);
}

async function requireTls(hosts: Hosts): Promise<void> {
  await installCertificates(hosts, { group: "atscale" });
  for (const host of HOSTS) {
    const atscale = { tlsCa: TLS.ca, tlsCert: TLS.clientCert, tlsKey: TLS.clientKey, tlsServerName: qualified(host) };
    await hosts.write(host, "/etc/muster/agent.yaml", JSON.stringify({ pinnedOptions: { atscale } }));
  }
}

async function configure(hosts: Hosts, host: (typeof HOSTS)[number], consulLeaves: boolean): Promise<void> {
  for (const [name, content] of Object.entries(configurationOf(host, hosts.address, consulLeaves)))
    await hosts.write(host, `/opt/atscale/conf/${name}`, content);
  await hosts.run(host, ["chown", "-R", "atscale:", "/opt/atscale/conf"]);
}
