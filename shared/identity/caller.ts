/**
 * Who makes a gRPC call, as the connection proves it.
 */
import { createHash, X509Certificate } from "node:crypto";
import type { PeerCertificate } from "node:tls";
import { type Identity, identityIn } from "./identity.ts";

/** The caller has sent a token that the controller has verified. Whether it still counts is looked up at each call. */
export interface Bearer {
  readonly is: "bearer";
  /** An API token, or a person of single sign-on. */
  readonly kind: "token" | "sso";
  readonly name: string;
  /** Changes when an admin withdraws the token, or ends the person's sessions. */
  readonly key: string;
  /** Milliseconds since 1970. */
  readonly untilMs: number;
  /** The id of a session. */
  readonly session?: string | undefined;
  /** Of the provider's own token. A session has the groups that the provider has told last. */
  readonly groups?: readonly string[] | undefined;
}

export type Caller =
  | Bearer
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

/** Begins the name of an API token in the journal. */
export const TOKEN_NAME_PREFIX = "token:";

/** The name that the journal records for a person or a token. Null for root on a controller's host, a host and a stranger. */
export function nameOf(caller: Caller): string | null {
  if (caller.is === "bearer") return caller.kind === "token" ? `${TOKEN_NAME_PREFIX}${caller.name}` : caller.name;
  return caller.is === "certified" && caller.identity.kind === "user" ? caller.identity.name : null;
}

/** For logs and errors. */
export function callerText(caller: Caller): string {
  switch (caller.is) {
    case "local":
      return "root on this host";
    case "certified":
      return `${caller.identity.kind} ${caller.identity.name}`;
    case "bearer":
      return `${caller.kind === "token" ? "token" : "user"} ${caller.name}`;
    case "stranger":
      return "a caller without a valid certificate";
  }
}
