/** What a real nats-server lets each member of a fleet do. */
import { spawn } from "node:child_process";
import { generateKeyPairSync } from "node:crypto";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect, type NatsConnection } from "nats";
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { FleetIdentity } from "../../../controller/access/fleet-identity.ts";
import { keepNatsUsers, natsUsers } from "../../../controller/access/nats-users-file.ts";
import { findNatsServer } from "../../../controller/rehearsal/find-nats-server.ts";
import { parseToken } from "../../../shared/identity/join-token.ts";
import { joinedFiles } from "../../../shared/identity/own-certificates.ts";
import { silentLogger } from "../../../shared/log.ts";
import {
  agentSubject,
  journalSubject,
  leaseSubject,
  PRESENCE_REQUEST,
  pulseSubject,
  stateSubject,
} from "../../../shared/subjects.ts";
import { freePorts } from "../../support/nats.ts";

const dir = mkdtempSync(join(tmpdir(), "muster-users-"));
const file = join(dir, "custom/users.conf");
const pidFile = join(dir, "nats.pid");
const fleet = new FleetIdentity(dir);
const open: NatsConnection[] = [];
const stop = new AbortController();
let port = 0;
let server: ReturnType<typeof spawn>;

beforeAll(async () => {
  await fleet.create("c1", Date.now());
  const { ca, cert, key } = joinedFiles(dir);
  [port = 0] = await freePorts(1);
  const tls = `tls { cert_file: "${cert}", key_file: "${key}", ca_file: "${ca}", verify_and_map: true }`;
  writeFileSync(
    join(dir, "nats.conf"),
    `listen: "127.0.0.1:${port}"\npid_file: "${pidFile}"\n${tls}\ninclude "custom/users.conf"\n`,
  );
  const binary = await findNatsServer();
  process.env.PATH = `${join(binary, "..")}:${process.env.PATH}`;
  await keepNatsUsers({ members: fleet.members, fleet: "x", file, pidFile, log: silentLogger(), signal: stop.signal });
  server = spawn(binary, ["-c", join(dir, "nats.conf")], { stdio: "ignore" });
  await vi.waitFor(() => expect(existsSync(pidFile)).toBe(true), { timeout: 60_000 });
});
afterAll(async () => {
  stop.abort();
  await Promise.all(open.map((connection) => connection.close()));
  server.kill("SIGKILL");
  rmSync(dir, { recursive: true, force: true });
});

/** Joins with a key of its own and returns a function that connects with it. */
async function member(kind: "agent" | "user", name: string) {
  const role = kind === "user" ? "admin" : null;
  const { token } = fleet.invite({ kind, name, role, clusters: null, who: "root" }, Date.now());
  const { publicKey, privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const joining = {
    secret: parseToken(token).secret,
    kind,
    name,
    publicKey: publicKey.export({ type: "spki", format: "der" }),
  };
  const { certificate, authority } = await fleet.join(joining, Date.now());
  return () => dial(certificate, privateKey.export({ type: "pkcs8", format: "pem" }).toString(), authority);
}

async function dial(cert: string, key: string, ca: string, at = port): Promise<NatsConnection> {
  // Whoever answers is known by its key, not by a name.
  const tls = { cert, key, ca, ...{ checkServerIdentity: () => undefined } };
  const connection = await connect({ servers: `127.0.0.1:${at}`, tls, reconnect: false, timeout: 10_000 });
  open.push(connection);
  return connection;
}

const connected = (dialing: () => Promise<NatsConnection>) =>
  vi.waitFor(() => dialing(), { timeout: 30_000, interval: 100 });

/** The subjects of all messages that the server accepts from this connection. */
async function accepted(from: NatsConnection, subjects: readonly string[]): Promise<string[]> {
  const { ca, cert, key } = joinedFiles(dir);
  const controller = await dial(readFileSync(cert, "utf8"), readFileSync(key, "utf8"), readFileSync(ca, "utf8"));
  const arrived: string[] = [];
  controller.subscribe(">", { callback: (_, { subject }) => void arrived.push(subject) });
  await controller.flush();
  for (const subject of subjects) from.publish(subject);
  await from.flush();
  await controller.flush();
  return arrived.filter((subject) => subjects.includes(subject));
}

test("an agent publishes for its own host and nothing else", async () => {
  const agent = await connected(await member("agent", "bi-03.example"));
  const alive = [agentSubject("bi-03.example"), pulseSubject("bi-03.example")];
  const own = [...alive, stateSubject("bi-03.example", "bi", "bi-03", "services")];
  const forbidden = [
    agentSubject("bi-04"),
    pulseSubject("bi-04"),
    stateSubject("bi-04", "bi", "bi-04", "services"),
    journalSubject("bi.1", 1),
    leaseSubject(7),
    PRESENCE_REQUEST,
    "muster.beat",
    "$JS.API.STREAM.DELETE.MUSTER_JOURNAL",
  ];
  expect(await accepted(agent, [...own, ...forbidden])).toEqual(own);
});

test("people have no business with NATS, and a removed host is disconnected at once and stays out with its old key", async () => {
  const person = await member("user", "ann");
  const agent = await member("agent", "h2");
  const connection = await connected(agent);
  await expect(person()).rejects.toThrow();
  fleet.remove("agent", "h2", "root", Date.now());
  await connection.closed();
  await expect(agent()).rejects.toThrow();
  const again = await member("agent", "h2");
  await connected(again);
  await expect(agent()).rejects.toThrow();
});

const TMPFILES = readFileSync(new URL("../../../systemd/tmpfiles.d/muster.conf", import.meta.url), "utf8");

test.each([
  ["the file of a new installation", /authorization .*/.exec(TMPFILES)?.[0]],
  ["a list without members", natsUsers(new Map(), "x")],
])("%s admits no certificate", async (_, users) => {
  const [at] = await freePorts(1);
  const tls = /^tls .*/m.exec(readFileSync(join(dir, "nats.conf"), "utf8"));
  writeFileSync(join(dir, "empty.conf"), `listen: "127.0.0.1:${at}"\n${tls}\n${users}`);
  const empty = spawn(findNatsServer(), ["-c", join(dir, "empty.conf")], { stdio: "ignore" });
  onTestFinished(() => void empty.kill("SIGKILL"));
  const read = (part: "ca" | "cert" | "key") => readFileSync(joinedFiles(dir)[part], "utf8");
  const dialing = () => dial(read("cert"), read("key"), read("ca"), at);
  await vi.waitFor(() => expect(dialing()).rejects.toThrow("Authorization Violation"), {
    timeout: 20_000,
    interval: 200,
  });
});
