/** TLS for http and sql probes: reads their files, and says of a failure what it means and what to do. The server is always verified. */
import { isIP } from "node:net";
import type { ConnectionOptions } from "node:tls";
import type { TlsSettings } from "../../../shared/definition/schema/probe-schema.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import type { Failure, FailureCode } from "../../../shared/state/failure-code.ts";
import { readSmallFile } from "../../host/small-file.ts";
import { CannotAsk } from "../probe-answer.ts";

/** A system's whole bundle of authorities has about 250 KB. */
const PEM_BYTES = 2 * 1024 * 1024;

export interface TlsFiles {
  readonly ca?: Buffer;
  readonly cert?: Buffer;
  readonly key?: Buffer;
}

/** Read for each connection, so that a renewed certificate is used at once. Without `key`, the certificate's file contains it too. */
export async function readTlsFiles({ authority, certificate, key = certificate }: TlsSettings): Promise<TlsFiles> {
  if (certificate === undefined && key !== undefined)
    throw new CannotAsk(`the key ${key} has no client certificate: set both`, "tls-other");
  return {
    ...(authority === undefined ? {} : { ca: await readPem(authority, "CA", "CERTIFICATE") }),
    ...(certificate === undefined ? {} : { cert: await readPem(certificate, "client certificate", "CERTIFICATE") }),
    ...(key === undefined ? {} : { key: await readPem(key, "key", "PRIVATE KEY") }),
  };
}

async function readPem(file: string, what: string, label: string): Promise<Buffer> {
  const pem = await readSmallFile(file, PEM_BYTES).catch((error: Error) => {
    throw new CannotAsk(`its ${what} file ${file} cannot be read: ${error.message}`, "tls-other");
  });
  if (!pem.includes(`${label}-----`))
    throw new CannotAsk(`its ${what} file ${file} contains no ${label.toLowerCase()} in PEM format`, "tls-other");
  if (what === "key" && pem.includes("ENCRYPTED"))
    throw new CannotAsk(`its key file ${file} has a passphrase: store the key without one`, "tls-other");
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

interface Cause {
  readonly code: FailureCode;
  /** The error codes of Node, OpenSSL and the drivers. */
  readonly errors?: readonly string[];
  /** For an error whose code says too little: mysql2 replaces it, a failed write has EPROTO, and PostgreSQL has one for all of pg_hba.conf. */
  readonly message: RegExp;
  readonly reason: string;
}

/** The first match counts. Released definitions search these reasons for the names of the options. */
const CAUSES: readonly Cause[] = [
  {
    code: "tls-other",
    errors: ["ERR_SSL_WRONG_VERSION_NUMBER", "HANDSHAKE_NO_SSL_SUPPORT"],
    message: /wrong version number|packet length too long|does not support (SSL|secure)/i,
    reason:
      "it does not speak TLS on this port: check the port, or turn TLS on there or off in Muster's options (scheme, tlsCa)",
  },
  {
    code: "tls-required",
    errors: ["ER_SECURE_TRANSPORT_REQUIRED"],
    message: /insecure transport/i,
    reason: "it requires TLS (require_secure_transport): set the CA of its certificate (tlsCa)",
  },
  {
    code: "tls-required",
    message: /pg_hba.*(no encryption|SSL off)/i,
    reason:
      "pg_hba.conf does not let this user in without TLS: set the CA of its certificate (tlsCa), or add an entry there",
  },
  {
    code: "tls-other",
    message: /alert certificate expired/i,
    reason: "the client certificate has expired: renew it (tlsCert)",
  },
  {
    code: "tls-client",
    errors: ["ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED", "ERR_SSL_TLSV1_ALERT_UNKNOWN_CA"],
    message:
      /alert (certificate|bad certificate|unknown ca|unsupported certificate)|requires a valid client certificate/i,
    reason: `it requires a valid client certificate: ${NEEDS_CERTIFICATE}`,
  },
  {
    code: "tls-client",
    message: /alert handshake failure/i,
    reason: `it refused the TLS handshake: allow a current cipher there, or ${NEEDS_CERTIFICATE}`,
  },
  {
    code: "tls-other",
    errors: ["ERR_SSL_TLSV1_ALERT_PROTOCOL_VERSION", "ERR_SSL_UNSUPPORTED_PROTOCOL"],
    message: /alert protocol version|:unsupported protocol/i,
    reason: "it offers only TLS older than 1.2: allow a newer version there",
  },
  {
    code: "tls-other",
    errors: ["CERT_HAS_EXPIRED"],
    message: /certificate has expired/i,
    reason: "its certificate has expired: renew it, or correct this host's clock",
  },
  {
    code: "tls-other",
    errors: ["CERT_NOT_YET_VALID"],
    message: /certificate is not yet valid/i,
    reason: "its certificate is not valid yet: correct this host's clock",
  },
  {
    code: "tls-ca",
    errors: [
      "DEPTH_ZERO_SELF_SIGNED_CERT",
      "SELF_SIGNED_CERT_IN_CHAIN",
      "UNABLE_TO_VERIFY_LEAF_SIGNATURE",
      "UNABLE_TO_GET_ISSUER_CERT_LOCALLY",
    ],
    message: /self.signed certificate|unable to (verify the first|get (local )?issuer)|certificate signature failure/i,
    reason: "its certificate is from an unknown CA: set the file of that CA (tlsCa)",
  },
  {
    code: "tls-other",
    errors: ["ERR_OSSL_X509_KEY_VALUES_MISMATCH"],
    message: /key values mismatch/i,
    reason: "the key does not belong to the client certificate: correct tlsCert or tlsKey",
  },
];

/** Cause and remedy; null if this is no failure of TLS. */
export function explainTlsFailure(error: unknown): Failure | null {
  const {
    message = "",
    code = "",
    cert,
    host,
  } = error as NodeJS.ErrnoException & { cert?: { subjectaltname?: string; subject?: { CN?: string } }; host?: string };
  if (code !== "ERR_TLS_CERT_ALTNAME_INVALID" && !message.includes("does not match certificate"))
    return CAUSES.find((one) => one.errors?.includes(code)) ?? CAUSES.find((one) => one.message.test(message)) ?? null;
  const names = sanitize(String(cert?.subjectaltname ?? cert?.subject?.CN ?? "another name")).slice(0, 200);
  return {
    code: "tls-name",
    reason: `its certificate is for ${names}, not for ${host}: set the name to expect (tlsServerName)`,
  };
}
