/** What a controller's key signs for browsers: it also serves TLS, so a signature must not count for anything else. */
import { createPrivateKey, sign, X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { afterAll, beforeAll, expect, test } from "vitest";
import { admit } from "../../../../../controller/access/members.ts";
import { certificateSigner } from "../../../../../controller/api/http/sessions/signer.ts";
import type { TlsConfig } from "../../../../../shared/config/parts.ts";
import { Certificates } from "../../../../../shared/identity/certificates.ts";
import { type Authority, makeAuthority } from "../../../../support/certificates.ts";

let authority: Authority;
let files: TlsConfig;
beforeAll(async () => {
  authority = await makeAuthority();
  files = await authority.issue("controller/c1");
});
afterAll(() => authority[Symbol.asyncDispose]());

const by = { who: "test", atMs: 0 };
const members = new Map([["controller/c1", admit(new Map(), { kind: "controller", name: "c1" }, null, null, by)]]);

test("a signature that the same key made for something else is none", () => {
  const signer = certificateSigner(new Certificates(files), () => members);
  expect(signer.verify("text", signer.sign("text"))).toBe(true);
  const bare = sign("sha256", Buffer.from("text"), createPrivateKey(readFileSync(files.key)));
  const { raw } = new X509Certificate(readFileSync(files.cert));
  expect(signer.verify("text", `${bare.toString("base64url")}~${raw.toString("base64url")}`)).toBe(false);
});
