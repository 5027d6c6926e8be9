/** Each failure has its code, and keeps the words that released definitions search its reason for. */
import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { encodeCommand } from "../../../agent/probes/kinds/op-msg.ts";
import { explainTlsFailure } from "../../../agent/probes/kinds/tls.ts";
import { runProbe } from "../../../agent/probes/run-probe.ts";
import { readingOf } from "../../../controller/cluster/observations/observation-store.ts";
import { decodeObservation, encodeObservation } from "../../../shared/state/observation.ts";
import { calm, definition, node, ports } from "./support.ts";

const MISSING = { run: ["/no/such/tool"], format: "text" };
const WORKS = { run: ["/bin/true"], format: "text" };
const printAsRedis = (line: string) => ({ run: ["/bin/echo", line], format: "redis-server" });

/** What the controller reads of the probe. */
async function readProbe(probe: object) {
  const toy = definition({ probes: { probe, missing: MISSING, works: WORKS } });
  const { yields } = await runProbe(node(), "probe", ports({ definitions: new Map([["toy", toy]]) }), calm());
  const names = { cluster: "c", node: "n", host: "h", probe: "p", asker: "", boot: "b", start: "s", digest: "" };
  const sent = encodeObservation({ ...names, token: 0, sequence: 1, atMs: 0, tookMs: 0, yields });
  return readingOf(decodeObservation(sent), 0);
}

test.each([
  ["program-missing", "is not there", MISSING],
  ["program-missing", "was not run", { ...WORKS, run: ["/bin/sh", "-c", "/no/such/tool"], env: { A: "1" } }],
  ["program-missing", "is not there", { ...WORKS, askIf: { probe: "missing", that: "true" } }],
  ["program-missing", "is not there", { ...WORKS, given: { text: { probe: "works", is: "missing.text" } } }],
  ["not-asked", "not checked", { ...WORKS, askIf: { probe: "works", that: "false" } }],
  ["secret-missing", "/no/secret", { ...WORKS, secrets: { A: "/no/secret" } }],
  ["login-required", "NOAUTH", printAsRedis("NOAUTH Authentication required.")],
  ["connection-closed", "tlsCa", printAsRedis("Error: Connection reset by peer")],
  ["tls-ca", "tlsCa", printAsRedis("SSL_connect failed: certificate verify failed")],
])("a command fails with %s and %j", async (code, words, probe) => {
  expect(await readProbe(probe)).toMatchObject({ code, reason: expect.stringContaining(words) });
});

function refuseCommand(socket: Socket): void {
  const reply = encodeCommand(1, { ok: 0, code: 13, errmsg: "requires authentication" });
  reply.writeInt32LE(1, 8);
  socket.write(reply);
}
const askForMd5 = (socket: Socket) => socket.write("R\0\0\0\x0c\0\0\0\x05salt");
const close = (socket: Socket) => socket.end();

test.each([
  ["op-msg", "login-required", /set a login/, refuseCommand, {}],
  ["op-msg", "connection-closed", /tlsCa/, close, {}],
  ["postgres", "login-required", /password/, askForMd5, {}],
  ["postgres", "secret-missing", /^127.0.0.1:.*password file \/no\/secret/, askForMd5, { passwordFile: "/no/secret" }],
])("%s fails with %s and %s", async (protocol, code, words, answer, more) => {
  const server = createServer((socket) => socket.on("error", () => {}).once("data", () => answer(socket)));
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const port = String((server.address() as AddressInfo).port);
  const sql = { protocol, port, user: "muster", ask: { one: '{"ping": 1}' }, ...more };
  expect(await readProbe({ sql })).toMatchObject({ code, reason: expect.stringMatching(words) });
});

test.each([
  ["SELF_SIGNED_CERT_IN_CHAIN", "", "tls-ca", "tlsCa"],
  ["HANDSHAKE_SSL_ERROR", "self-signed certificate in certificate chain", "tls-ca", "tlsCa"],
  ["ERR_TLS_CERT_ALTNAME_INVALID", "", "tls-name", "tlsServerName"],
  ["ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED", "", "tls-client", "tlsCert"],
  ["ER_SECURE_TRANSPORT_REQUIRED", "", "tls-required", "tlsCa"],
])("the error %s %j is %s and names %s", (own, message, code, words) => {
  expect(explainTlsFailure({ code: own, message })).toMatchObject({ code, reason: expect.stringContaining(words) });
});
