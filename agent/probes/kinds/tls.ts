/** TLS for http and sql probes: reads their files, and says of a failure what it means and what to do. The server is always verified. */
import { isIP } from "node:net";
import type { ConnectionOptions } from "node:tls";
import type { TlsSettings } from "../../../shared/definition/schema/probe-schema.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import { readSmallFile } from "../../host/small-file.ts";
import { CannotAsk } from "../probe-answer.ts";

/** A system's whole bundle of authorities has about 250 KB. */
const PEM_BYTES = 2 * 1024 * 1024;

export interface TlsFiles {
  readonly ca?: Buffer;
  readonly cert?: Buffer;
  readonly key?: Buffer;
}

/** Read for each connection, so that a renewed certificate is used at once. Without `key`, the certificate's file holds it too. */
export async function readTlsFiles({ authority, certificate, key = certificate }: TlsSettings): Promise<TlsFiles> {
  if (certificate === undefined && key !== undefined)
    throw new CannotAsk(`the key ${key} has no client certificate: set both`);
  return {
    ...(authority === undefined ? {} : { ca: await readPem(authority, "CA", "CERTIFICATE") }),
    ...(certificate === undefined ? {} : { cert: await readPem(certificate, "client certificate", "CERTIFICATE") }),
    ...(key === undefined ? {} : { key: await readPem(key, "key", "PRIVATE KEY") }),
  };
}

async function readPem(file: string, what: string, label: string): Promise<Buffer> {
  const pem = await readSmallFile(file, PEM_BYTES).catch((error: Error) => {
    throw new CannotAsk(`its ${what} file ${file} cannot be read: ${error.message}`);
  });
  if (!pem.includes(`${label}-----`))
    throw new CannotAsk(`its ${what} file ${file} holds no ${label.toLowerCase()} in PEM format`);
  if (what === "key" && pem.includes("ENCRYPTED"))
    throw new CannotAsk(`its key file ${file} has a passphrase: store the key without one`);
  return pem;
}

/** `host`: the address that is connected to. */
export async function readTlsOptions(settings: TlsSettings, host: string): Promise<ConnectionOptions> {
  const name = settings.serverName ?? host;
  return {
    ...(await readTlsFiles(settings)),
    ...(isIP(name) === 0 ? { servername: name } : {}),
    rejectUnauthorized: true,
    checkServerIdentity: (_, certificate) =>
      process.getBuiltinModule("node:tls").checkServerIdentity(name, certificate),
  };
}

export const NEEDS_CERTIFICATE = "set a client certificate and key that it accepts (tlsCert, tlsKey)";

/** By the message, because mysql2 replaces the error's code. The first match counts. */
const CAUSES: readonly (readonly [RegExp, string])[] = [
  [
    /wrong version number|packet length too long|does not support (SSL|secure)/i,
    "it does not speak TLS on this port: check the port, or turn TLS on there or off in Muster's options (scheme, tlsCa)",
  ],
  [/insecure transport/i, "it requires TLS (require_secure_transport): set the CA of its certificate (tlsCa)"],
  [
    /pg_hba.*(no encryption|SSL off)/i,
    "pg_hba.conf does not let this user in without TLS: set the CA of its certificate (tlsCa), or add an entry there",
  ],
  [/alert certificate expired/i, "the client certificate has expired: renew it (tlsCert)"],
  [
    /alert (certificate|bad certificate|unknown ca|unsupported certificate)|requires a valid client certificate/i,
    `it requires a valid client certificate: ${NEEDS_CERTIFICATE}`,
  ],
  [/alert handshake failure/i, `it refused the TLS handshake: allow a current cipher there, or ${NEEDS_CERTIFICATE}`],
  [/alert protocol version|:unsupported protocol/i, "it offers only TLS older than 1.2: allow a newer version there"],
  [/certificate has expired/i, "its certificate has expired: renew it, or correct this host's clock"],
  [/certificate is not yet valid/i, "its certificate is not valid yet: correct this host's clock"],
  [
    /self.signed certificate|unable to (verify the first|get (local )?issuer)|certificate signature failure/i,
    "its certificate is from an unknown CA: set the file of that CA (tlsCa)",
  ],
  [/key values mismatch/i, "the key does not belong to the client certificate: correct tlsCert or tlsKey"],
];

/** Cause and remedy; null if this is no failure of TLS. */
export function explainTlsFailure(error: unknown): string | null {
  const {
    message = "",
    cert,
    host,
  } = error as Error & { cert?: { subjectaltname?: string; subject?: { CN?: string } }; host?: string };
  if (!message.includes("does not match certificate"))
    return CAUSES.find(([pattern]) => pattern.test(message))?.[1] ?? null;
  const names = sanitize(String(cert?.subjectaltname ?? cert?.subject?.CN ?? "another name")).slice(0, 200);
  return `its certificate is for ${names}, not for ${host}: set the name to expect (tlsServerName)`;
}
