/**
 * Puts a new certificate authority, and a server and a client certificate from it, on hosts.
 */
import { mkdtempDisposable } from "node:fs/promises";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { execa } from "execa";
import type { Hosts } from "./hosts.ts";

/** The same paths on every host. */
export const TLS = {
  ca: "/etc/lab-tls/ca.pem",
  /** For the host's names and address, localhost and 127.0.0.1. Also valid as a client certificate, as peers need it. */
  serverCert: "/etc/lab-tls/server.pem",
  serverKey: "/etc/lab-tls/server.key",
  clientCert: "/etc/lab-tls/client.pem",
  clientKey: "/etc/lab-tls/client.key",
} as const;

export interface CertificateOptions {
  /** The group that may read the keys besides root: the database's. */
  readonly group: string;
  /** The subject of the client certificate; by default `/CN=muster`. */
  readonly clientSubject?: string;
}

/** On all hosts of the lab. */
export async function installCertificates(hosts: Hosts, options: CertificateOptions): Promise<void> {
  const { group, clientSubject = "/CN=muster" } = options;
  await using folder = await mkdtempDisposable(join(tmpdir(), "muster-certificates-"));
  const create = (name: string, subject: string, extensions: readonly string[]) =>
    execa({ cwd: folder.path, timeout: 60_000 })("openssl", [
      ...["req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-noenc", "-days", "365"],
      ...["-subj", subject, "-keyout", `${name}.key`, "-out", `${name}.pem`],
      ...(name === "ca" ? [] : ["-CA", "ca.pem", "-CAkey", "ca.key", "-addext", "basicConstraints=CA:FALSE"]),
      ...extensions.flatMap((extension) => ["-addext", extension]),
    ]);
  await create("ca", "/CN=Lab CA", ["keyUsage=critical,keyCertSign,cRLSign"]);
  await create("client", clientSubject, ["extendedKeyUsage=clientAuth"]);
  for (const host of hosts.nodes) {
    const fullName = await hosts.run(host, ["hostname", "--fqdn"]);
    const names = `DNS:${host},DNS:${fullName},DNS:localhost,IP:${hosts.address(host)},IP:127.0.0.1`;
    await create("server", `/CN=${host}`, ["extendedKeyUsage=serverAuth,clientAuth", `subjectAltName=${names}`]);
    for (const path of Object.values(TLS))
      await hosts.copy(join(folder.path, basename(path)), host, path, path.endsWith(".key") ? "640" : "644");
    await hosts.run(host, ["chgrp", group, TLS.serverKey, TLS.clientKey]);
  }
}
