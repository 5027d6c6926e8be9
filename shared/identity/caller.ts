/**
 * Who makes a gRPC call, as the connection proves it.
 */
import { createHash, X509Certificate } from "node:crypto";
import type { PeerCertificate } from "node:tls";
import { type Identity, identityIn } from "./identity.ts";

export type Caller =
  /** Over a Unix socket that only root and the daemon's own user can open. */
  | { readonly is: "local" }
  /** The caller owns the key of a certificate that the fleet's authority signed. */
  | { readonly is: "certified"; readonly identity: Identity; readonly key: string }
  /** Showed no certificate, or one of another authority, or one that names nobody. */
  | { readonly is: "stranger" };

export const LOCAL: Caller = { is: "local" };
const STRANGER: Caller = { is: "stranger" };
/** Every call of a connection has the same certificate. More connections than this at once only cost time. */
const MAX_REMEMBERED = 1_000;
const remembered = new Map<string, Caller>();

/** `certificate`: only if the connection has verified it. */
export function callerWith(certificate: PeerCertificate | undefined): Caller {
  if (!certificate?.raw) return STRANGER;
  const known = remembered.get(certificate.fingerprint512);
  if (known) return known;
  const identity = identityIn(certificate.subjectaltname);
  const caller: Caller = identity ? { is: "certified", identity, key: keyFingerprint(certificate.raw) } : STRANGER;
  if (remembered.size >= MAX_REMEMBERED) remembered.clear();
  remembered.set(certificate.fingerprint512, caller);
  return caller;
}

/** SHA-256 of the public key in a certificate, in hexadecimal: stays the same when the certificate is renewed. */
export function keyFingerprint(certificate: Buffer | string): string {
  const key = new X509Certificate(certificate).publicKey.export({ type: "spki", format: "der" });
  return createHash("sha256").update(key).digest("hex");
}

/** A person with a certificate of their own; root on a controller's host is none. */
export const isPerson = (caller: Caller): caller is Extract<Caller, { is: "certified" }> =>
  caller.is === "certified" && caller.identity.kind === "user";

/** For logs and errors. */
export function callerText(caller: Caller): string {
  switch (caller.is) {
    case "local":
      return "root on this host";
    case "certified":
      return `${caller.identity.kind} ${caller.identity.name}`;
    case "stranger":
      return "a caller without a valid certificate";
  }
}
