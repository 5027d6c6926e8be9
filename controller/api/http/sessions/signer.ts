/** Signs what browsers keep for the controller: sessions, and links that begin one. */
import {
  createHmac,
  createPrivateKey,
  type KeyObject,
  randomBytes,
  sign,
  timingSafeEqual,
  verify,
  X509Certificate,
} from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { keyFingerprint } from "../../../../shared/identity/caller.ts";
import { type Certificates, certificatesIn } from "../../../../shared/identity/certificates.ts";
import { identityIn } from "../../../../shared/identity/identity.ts";
import { replaceFileSync } from "../../../../shared/replace-file.ts";
import { type Members, memberOf } from "../../../access/members.ts";

export interface Signer {
  /** Text without a dot. */
  sign(text: string): string;
  /** Whether a controller of this fleet has signed the text. Never throws. */
  verify(text: string, signature: string): boolean;
}

const KEY_BYTES = 32;

/** For a rehearsal, which has no certificates: a random key in its state folder, so that a restart logs nobody out. */
export function rehearsalSigner(state: string): Signer {
  const file = join(state, "console.key");
  if (!existsSync(file)) replaceFileSync(file, randomBytes(KEY_BYTES).toString("hex"));
  const key = Buffer.from(readFileSync(file, "utf8"), "hex");
  const sign = (text: string) => createHmac("sha256", key).update(text).digest();
  return {
    sign: (text) => sign(text).toString("base64url"),
    verify: (text, signature) => {
      const given = Buffer.from(signature, "base64url");
      const right = sign(text);
      return given.length === right.length && timingSafeEqual(given, right);
    },
  };
}

/** Between signature and certificate; neither has one. */
const AND = "~";

/**
 * Begins all that is signed here, so that no signature made for something else counts here, or the other way round. The key also serves TLS, where
 * a caller of TLS 1.2 chooses the first 32 bytes of what is signed: this text is much longer.
 */
const PURPOSE = "Muster web console: a session or a link to another controller, version 1\n";
const signedBytes = (text: string) => Buffer.from(`${PURPOSE}${text}`);

/**
 * Signs with the controller's own key. The certificate travels with the signature, so that every controller of the
 * fleet can check it and nobody needs a shared secret. `members`: who belongs now. What a removed controller has
 * signed counts no more.
 */
export function certificateSigner(certificates: Certificates, members: () => Members): Signer {
  const isController = (certificate: X509Certificate): boolean => {
    const identity = identityIn(certificate.subjectAltName);
    if (identity?.kind !== "controller" || identity.fleet !== certificates.identity.fleet) return false;
    if (!memberOf(members(), identity, keyFingerprint(certificate.raw))) return false;
    const own = new X509Certificate(certificates.pem.cert).raw.equals(certificate.raw);
    return own || certificatesIn(certificates.pem.ca).some((issuer) => hasIssued(issuer, certificate));
  };
  return {
    sign: (text) => {
      const key = createPrivateKey(certificates.pem.key);
      const signature = sign(algorithmOf(key), signedBytes(text), key);
      const { raw } = new X509Certificate(certificates.pem.cert);
      return `${signature.toString("base64url")}${AND}${raw.toString("base64url")}`;
    },
    verify: (text, signed) => {
      const [signature = "", raw = ""] = signed.split(AND);
      try {
        const certificate = new X509Certificate(Buffer.from(raw, "base64url"));
        // First, so that no stranger chooses a key that takes long.
        if (!isController(certificate)) return false;
        const { publicKey } = certificate;
        return verify(algorithmOf(publicKey), signedBytes(text), publicKey, Buffer.from(signature, "base64url"));
      } catch {
        return false;
      }
    },
  };
}

/** Ed25519 and Ed448 have one of their own. */
const algorithmOf = ({ asymmetricKeyType }: KeyObject) => (asymmetricKeyType?.startsWith("ed") ? null : "sha256");

/** With its dates: those of Muster's own certificates never end. */
function hasIssued(issuer: X509Certificate, certificate: X509Certificate): boolean {
  const now = Date.now();
  const inTime = Date.parse(certificate.validFrom) <= now && now <= Date.parse(certificate.validTo);
  return inTime && certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey);
}
