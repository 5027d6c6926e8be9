/**
 * Makes the fleet's authority and its certificates. They never expire, because a tool for outages must not be locked out by a date: who
 * belongs is decided by the list of members. Load this file only where somebody is admitted: the library takes a second.
 */
import "reflect-metadata";
import { createHash, randomBytes, webcrypto } from "node:crypto";
import {
  AuthorityKeyIdentifierExtension,
  BasicConstraintsExtension,
  cryptoProvider,
  ExtendedKeyUsage,
  ExtendedKeyUsageExtension,
  KeyUsageFlags,
  KeyUsagesExtension,
  SubjectAlternativeNameExtension,
  SubjectKeyIdentifierExtension,
  X509Certificate,
  X509CertificateGenerator,
} from "@peculiar/x509";
import { type Identity, identityUri } from "../../shared/identity/identity.ts";
import { keyDnsName } from "./members.ts";

cryptoProvider.set(webcrypto);

const ALGORITHM = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" };
/** No clock is so wrong that it is outside of these. */
const ALWAYS = { notBefore: new Date("1970-01-01T00:00:00Z"), notAfter: new Date("9999-12-31T23:59:59Z") };

/** PEM texts. */
export interface Authority {
  readonly certificate: string;
  readonly key: string;
}

export async function createAuthority(fleet: string): Promise<Authority> {
  const keys = await webcrypto.subtle.generateKey(ALGORITHM, true, ["sign", "verify"]);
  const certificate = await X509CertificateGenerator.createSelfSigned({
    ...ALWAYS,
    serialNumber: serialNumber(),
    name: `CN=Muster fleet ${fleet}`,
    signingAlgorithm: ALGORITHM,
    keys,
    extensions: [
      new BasicConstraintsExtension(true, 0, true),
      new KeyUsagesExtension(KeyUsageFlags.keyCertSign | KeyUsageFlags.cRLSign, true),
      await SubjectKeyIdentifierExtension.create(keys.publicKey),
    ],
  });
  const key = Buffer.from(await webcrypto.subtle.exportKey("pkcs8", keys.privateKey)).toString("base64");
  return {
    certificate: pem(certificate),
    key: `-----BEGIN PRIVATE KEY-----\n${lines(key)}\n-----END PRIVATE KEY-----\n`,
  };
}

/** `publicKey`: DER, as its owner sent it. The answer also contains the authority's certificate, as TLS servers must send it. */
export async function issueCertificate(authority: Authority, identity: Identity, publicKey: Buffer): Promise<string> {
  const issuer = new X509Certificate(authority.certificate);
  const pkcs8 = Buffer.from(authority.key.replace(/-----[^-]+-----|\s/g, ""), "base64");
  const signingKey = await webcrypto.subtle.importKey("pkcs8", pkcs8, ALGORITHM, false, ["sign"]);
  const subjectKey = await webcrypto.subtle.importKey("spki", publicKey, ALGORITHM, true, ["verify"]);
  const certificate = await X509CertificateGenerator.create({
    ...ALWAYS,
    serialNumber: serialNumber(),
    subject: `CN=Muster ${identity.kind}`,
    issuer: issuer.subject,
    signingAlgorithm: ALGORITHM,
    publicKey: subjectKey,
    signingKey,
    extensions: [
      new BasicConstraintsExtension(false, undefined, true),
      new KeyUsagesExtension(KeyUsageFlags.digitalSignature, true),
      new ExtendedKeyUsageExtension([ExtendedKeyUsage.serverAuth, ExtendedKeyUsage.clientAuth]),
      new SubjectAlternativeNameExtension([
        { type: "url", value: identityUri(identity) },
        { type: "dns", value: keyDnsName(createHash("sha256").update(publicKey).digest("hex")) },
        ...routeNames(identity).map((value) => ({ type: "dns", value }) as const),
      ]),
      await AuthorityKeyIdentifierExtension.create(await issuer.publicKey.export()),
    ],
  });
  return pem(certificate) + authority.certificate;
}

/** The nats-servers of several controllers know each other by the names of their hosts. No other member gets such a name. */
const routeNames = ({ kind, name }: Identity) => (kind === "controller" && HOST_NAME.test(name) ? [name] : []);
const HOST_NAME = /^(?=.{1,253}$)[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?(\.[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?)*$/i;
const pem = (certificate: X509Certificate) => `${certificate.toString("pem").trim()}\n`;
const lines = (base64: string) => base64.match(/.{1,64}/g)?.join("\n") ?? "";
/** Positive, as the standard asks for. */
const serialNumber = () => `01${randomBytes(15).toString("hex")}`;
