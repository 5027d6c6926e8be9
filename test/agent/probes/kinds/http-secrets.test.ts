/** Who gets the secret of an http probe: real servers with certificates, and what they received. */
import { readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { runProbe } from "../../../../agent/probes/run-probe.ts";
import { type Authority, makeAuthority } from "../../../support/certificates.ts";
import { calm, definition, folder, node, ports } from "../support.ts";

let ours: Authority;
let theirs: Authority;
beforeAll(async () => {
  [ours, theirs] = await Promise.all([makeAuthority(), makeAuthority("Another authority")]);
});
afterAll(async () => {
  await Promise.all([ours, theirs].map((authority) => authority[Symbol.asyncDispose]()));
});

async function server(authority: Authority, options: object = {}) {
  const { cert, key } = await authority.issue("localhost");
  const received: (string | undefined)[] = [];
  const https = createServer(
    { ...options, cert: readFileSync(cert ?? ""), key: readFileSync(key ?? "") },
    (request, response) => {
      received.push(request.headers.authorization);
      response.statusCode = Number(request.url?.slice(1)) || 200;
      response.end('{"health":"true","db":{"limit":60,"password":"hidden"}}');
    },
  );
  await new Promise<void>((resolve) => https.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => void https.close());
  return { port: (https.address() as AddressInfo).port, received };
}

async function ask(port: number, more: object) {
  const http = { url: "https://{address}:{port}/health", authority: ours.ca, serverName: "localhost", ...more };
  const options = { scheme: { type: "choice", of: ["http", "https"], default: "http", why: "." } };
  const at = ports({ definitions: new Map([["toy", definition({ options, probes: { health: { http } } })]]) });
  return (await runProbe(node({ keys: { id: null, port, member: null } }), "health", at, calm())).yields;
}

function secret(text: string): string {
  const file = join(folder(), "secret");
  writeFileSync(file, `${text}\n`);
  return file;
}

test("a server with a certificate of the authority gets the user's password, or the token", async () => {
  const { port, received } = await server(ours);
  expect(await ask(port, {})).toMatchObject({ value: { status: 200, json: { health: "true" } } });
  expect(await ask(port, { user: "muster", passwordFile: secret("s3cret") })).toMatchObject({ value: { status: 200 } });
  expect(await ask(port, { tokenFile: secret("t0ken") })).toMatchObject({ value: { status: 200 } });
  expect(received).toEqual([undefined, `Basic ${btoa("muster:s3cret")}`, "Bearer t0ken"]);
});

test("any other server gets no request at all", async () => {
  const { port, received } = await server(theirs);
  expect(await ask(port, { tokenFile: secret("t0ken") })).toMatchObject({ result: "unknown" });
  expect(await ask(port, {})).toMatchObject({ result: "unknown" });
  expect(received).toEqual([]);
});

test("nor does one with the authority's certificate for another name", async () => {
  const { port, received } = await server(ours);
  const yields = await ask(port, { tokenFile: secret("t0ken"), serverName: "db.example" });
  expect(yields).toMatchObject({ result: "unknown" });
  expect(received).toEqual([]);
});

test("a server that requires a client certificate gets it, and each failure names its cause", async () => {
  const { port } = await server(ours, { requestCert: true, ca: readFileSync(ours.ca) });
  const { cert: certificate, key } = await ours.issue("client");
  expect(await ask(port, { certificate, key })).toMatchObject({ value: { status: 200 } });
  // Released definitions search the reasons for tlsCa, tlsCert and tlsServerName.
  const failures: [object, RegExp, string][] = [
    [{}, /tlsCert/, "tls-client|connection-closed"],
    [{ authority: theirs.ca }, /unknown CA.*tlsCa/, "tls-ca"],
    [{ serverName: "db.example" }, /not for db.example.*tlsServerName/, "tls-name"],
    [{ authority: "/no/such.pem" }, /CA file \/no\/such.pem cannot be read/, "tls-other"],
    [{ certificate }, /contains no private key/, "tls-other"],
    [{ url: "http://{address}:{port}/" }, /may require TLS.*tlsCa/, "connection-closed"],
    [{ certificate, key, url: "https://{address}:{port}/401" }, /valid login \(HTTP 401/, "login-refused"],
    [{ certificate, key, url: "https://{address}:{port}/403" }, /denies access/, "access-denied"],
  ];
  for (const [more, cause, code] of failures)
    expect(await ask(port, more)).toMatchObject({
      result: "unknown",
      reason: expect.stringMatching(cause),
      code: expect.stringMatching(code),
    });
});

test("401 is a value for a probe that provides for no login", async () => {
  const { port } = await server(ours);
  expect(await ask(port, { url: "https://{address}:{port}/401" })).toMatchObject({ value: { status: 401 } });
});

test("an option cannot make it send a secret without TLS", async () => {
  const { port } = await server(ours);
  const yields = await ask(port, { url: "{scheme}://{address}:{port}/", tokenFile: secret("t0ken") });
  expect(yields).toMatchObject({ reason: expect.stringContaining("never sent in clear text") });
});

test("with keys, nothing else of the answer is published", async () => {
  const { port } = await server(ours);
  expect(await ask(port, { keys: ["health"] })).toMatchObject({ value: { json: { health: "true" } } });
  expect(JSON.stringify(await ask(port, { keys: ["other"] }))).not.toContain("health");
  expect(JSON.stringify(await ask(port, { keys: ["db.limit", "health.x"] }))).toContain('"json":{"db":{"limit":60}}');
});
