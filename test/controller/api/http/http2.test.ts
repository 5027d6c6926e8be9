/** The HTTP API over TLS as browsers and curl speak to it: HTTP/2 on one connection, and HTTP/1.1 for those who have nothing newer. */
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { type ClientHttp2Session, type ClientHttp2Stream, connect, type OutgoingHttpHeaders } from "node:http2";
import { createConnection } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from "vitest";
import { type HttpServer, openHttp } from "../../../../controller/api/http/http-server.ts";
import { ConsoleAccess } from "../../../../controller/api/http/sessions/console-access.ts";
import { rehearsalSigner } from "../../../../controller/api/http/sessions/signer.ts";
import { systemClock } from "../../../../shared/clock.ts";
import type { TlsConfig } from "../../../../shared/config/parts.ts";
import { Certificates } from "../../../../shared/identity/certificates.ts";
import { LIMITS } from "../../../../shared/limits.ts";
import { type Authority, makeAuthority } from "../../../support/certificates.ts";
import { ask } from "../../../support/http-client.ts";
import { servedEach } from "../served.ts";

/** This server has no members: the refusal shows whose certificate it has read. */
const NAMES_ANN = { detail: "user ann is not a user of this fleet" };

const at = servedEach();
let authority: Authority;
let controller: TlsConfig;
let ann: TlsConfig;
let http: HttpServer;
let access: ConsoleAccess;
let browser: ClientHttp2Session;

beforeAll(async () => {
  authority = await makeAuthority();
  controller = await authority.issue("controller/ctl-1");
  ann = await authority.issue("user/ann");
});
afterAll(() => authority[Symbol.asyncDispose]());
beforeEach(async () => {
  const state = join(authority.directory, "state");
  access = new ConsoleAccess({ signer: rehearsalSigner(authority.directory), state, clock: systemClock });
  const certificates = new Certificates(controller);
  http = await openHttp({
    ...{ listen: "127.0.0.1:0", certificates, browserCertificate: undefined, api: at.served, access },
    ...{ urlAt: (port) => `https://127.0.0.1:${port}`, name: "ctl-1", log: at.log, signal: at.stop.signal },
  });
  http.begin(at.office, () => null);
  browser = opened();
});
afterEach(async () => {
  browser.destroy();
  at.stop.abort();
  await http.closed;
});

function opened(as?: TlsConfig): ClientHttp2Session {
  const certificate = as ? { cert: readFileSync(as.cert), key: readFileSync(as.key) } : {};
  const session = connect(http.url, { rejectUnauthorized: false, ...certificate });
  session.on("error", () => {});
  return session;
}

async function answered(stream: ClientHttp2Stream) {
  const [headers] = await once(stream, "response");
  return { headers, status: headers[":status"], body: JSON.parse(await text(stream)) };
}
const get = (path: string, headers: OutgoingHttpHeaders = {}) => browser.request({ ":path": path, ...headers });

async function login(): Promise<string> {
  const headers = { ":method": "POST", ":path": "/v1/session", "content-type": "application/json", origin: http.url };
  const stream = browser.request(headers);
  stream.end(JSON.stringify({ link: access.link({ who: "ann", identity: "", key: "" }).secret }));
  const { headers: told } = await answered(stream);
  return String(told["set-cookie"]).split(";")[0] ?? "";
}

test("a browser logs in and asks over HTTP/2, a program over HTTP/1.1", async () => {
  expect(await answered(get("/v1/status"))).toMatchObject({ status: 401 });
  const cookie = await login();
  expect(await answered(get("/v1/session", { cookie }))).toMatchObject({ status: 200, body: { name: "ann" } });
  expect(browser.alpnProtocol).toBe("h2");
  expect((await ask(`${http.url}/v1/session`, { as: ann })).body).toMatchObject(NAMES_ANN);
});

test("a client certificate counts over HTTP/2 too", async () => {
  browser = opened(ann);
  expect(await answered(get("/v1/session"))).toMatchObject({ status: 403, body: NAMES_ANN });
});

test("streams that a browser has closed make room for others", async () => {
  const cookie = await login();
  for (let i = 0; i < LIMITS.eventStreams * 2; i++) {
    const stream = get("/v1/events", { cookie });
    const [headers] = await once(stream, "response");
    expect(headers[":status"]).toBe(200);
    await once(stream, "data");
    stream.close();
    await once(stream, "close");
  }
});

test("refuses longer headers than a cookie needs", async () => {
  const long = { "x-long": "x".repeat(LIMITS.httpHeaderBytes) };
  expect(await answered(get("/v1/session", long))).toMatchObject({ status: 431 });
});

test("asking only for the headers of a stream opens none", async () => {
  const cookie = await login();
  for (let i = 0; i <= LIMITS.eventStreams; i++) await text(get("/v1/events", { cookie, ":method": "HEAD" }));
  expect((await once(get("/v1/events", { cookie }), "response"))[0][":status"]).toBe(200);
});

test("takes only short bodies from strangers, who may send thousands at once", async () => {
  const body = { link: "x".repeat(LIMITS.strangersBodyBytes) };
  expect((await ask(`${http.url}/v1/session`, { method: "POST", body })).status).toBe(413);
});

test.each(["//", "//[", "/%"])("a stranger who asks for %s writes no error into the log", async (path) => {
  expect((await once(get(path), "response"))[0][":status"]).toBeLessThan(500);
  expect(at.logged.filter((line) => JSON.parse(line).level >= 50)).toEqual([]);
});

test("idle connections of strangers push out nobody who has proved who they are", async () => {
  const cookie = await login();
  expect(await answered(get("/v1/session", { cookie }))).toMatchObject({ status: 200 });
  const port = Number(new URL(http.url).port);
  const idle = Array.from({ length: LIMITS.strangers * 2 }, () => createConnection(port, "127.0.0.1"));
  const closed = idle.slice(0, LIMITS.strangers).map((socket) => once(socket.resume(), "close"));
  await Promise.all(closed);
  expect(await answered(get("/v1/session", { cookie }))).toMatchObject({ status: 200 });
  for (const socket of idle) socket.destroy();
});
