/**
 * The attacks of docs/security.md, tried on real processes, over real TLS and through a real nats-server. Each has what would be needed if its
 * guard were missing: the right journal, definition and subject.
 */
import { spawnSync } from "node:child_process";
import { chmodSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { ChannelCredentials } from "@grpc/grpc-js";
import { connect, type NatsConnection } from "nats";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { FleetIdentity } from "../../controller/access/fleet-identity.ts";
import { JOURNAL_STREAM } from "../../controller/journal/streams.ts";
import { joinFleet } from "../../shared/identity/join-fleet.ts";
import { encodeObservation, type Observation } from "../../shared/state/observation.ts";
import { journalSubject, leaseSubject, stateSubject } from "../../shared/subjects.ts";
import { startRun, stopNode, stopNodeAs } from "./agent-calls.ts";
import { PATIENTLY, TestFleet } from "./fleet.ts";

const REFUSED = { code: "not-allowed" };
let fleet: TestFleet;
const connections: NatsConnection[] = [];

beforeAll(async () => {
  fleet = await TestFleet.create(["h1", "h2"]);
  await fleet.enrol("user", "admin", { role: "admin", clusters: null });
  await fleet.enrol("user", "viewer", { role: "viewer", clusters: null });
  await fleet.enrol("user", "leaver", { role: "admin", clusters: null });
  await fleet.enrol("controller", "c2");
  await fleet.startNats();
  await Promise.all([fleet.startController(), fleet.startAgent("h1"), fleet.startAgent("h2")]);
  await vi.waitFor(async () => expect(await stateOf("n-h1")).toBe("up"), PATIENTLY);
});
afterAll(async () => {
  await Promise.all(connections.map((connection) => connection.close()));
  await fleet?.remove();
});

async function stateOf(node: string): Promise<string | undefined> {
  const { clusters } = await fleet.root().call("GetStatus", { cluster: "shop" });
  return clusters[0]?.nodes.find((one) => one.node === node)?.state;
}
const stopRequest = () => ({
  ...{ cluster: "shop", verb: "stop", options: { overrides: [], without: [], leader: "" } },
  ...{ pin: "", who: "root", reason: "attack", ticket: "", onPause: "abort" },
});

test("a host cannot run a command on another host, nor start a run", async () => {
  await expect(stopNodeAs(fleet, "h1", "h2")).rejects.toMatchObject(REFUSED);
  await expect(fleet.as("h1").call("StartRun", stopRequest())).rejects.toMatchObject(REFUSED);
  expect(fleet.isUp("h2")).toBe(true);
});

test("a person cannot call an agent, not even an admin", async () => {
  await expect(stopNodeAs(fleet, "admin", "h2")).rejects.toMatchObject(REFUSED);
  expect(fleet.isUp("h2")).toBe(true);
});

test("a viewer sees the cluster and cannot stop it", async () => {
  const viewer = fleet.as("viewer");
  expect((await viewer.call("GetStatus", { cluster: "shop" })).clusters).toHaveLength(1);
  await expect(viewer.call("StartRun", stopRequest())).rejects.toMatchObject(REFUSED);
  await expect(viewer.call("Invite", { kind: "user", name: "x", role: "admin", who: "x" })).rejects.toMatchObject(
    REFUSED,
  );
});

test("a removed person is out at once, also with a connection that was open", async () => {
  const leaver = fleet.as("leaver");
  await leaver.call("GetStatus", { cluster: "shop" });
  await fleet.root().call("RemoveMember", { kind: "user", name: "leaver", who: "root" });
  await expect(leaver.call("GetStatus", { cluster: "shop" })).rejects.toMatchObject(REFUSED);
});

test("a removed controller commands no agent, also after the agent has restarted and before anybody else calls it", async () => {
  const { epoch } = await fleet.root().call("GetStatus", { cluster: "" });
  // The leader's own epoch, so that it goes on leading: the refusal below is another one than this.
  const fence = { epoch: Number(epoch), controller: "c1" };
  await stopNodeAs(fleet, "c2", "h1", fence);
  await vi.waitFor(() => expect(fleet.isUp("h1")).toBe(false), PATIENTLY);
  await fleet.root().call("RemoveMember", { kind: "controller", name: "c2", who: "root" });
  const refused = { ...REFUSED, message: expect.stringContaining("was removed") };
  await vi.waitFor(() => expect(stopNodeAs(fleet, "c2", "h1", fence)).rejects.toMatchObject(refused), PATIENTLY);
  await fleet.run(fleet.root(), "start");
  await fleet.stop("h1");
  const restarted = fleet.startAgent("h1");
  await vi.waitFor(() => expect(stopNodeAs(fleet, "c2", "h1", fence)).rejects.toMatchObject(refused), PATIENTLY);
  await restarted;
  expect(fleet.isUp("h1")).toBe(true);
});

test("without a certificate nobody gets anything, and nothing is served in plain text", async () => {
  const ca = readFileSync(fleet.certificateOf("h1").ca);
  const anyServer = { checkServerIdentity: () => undefined };
  const strangers = [ChannelCredentials.createSsl(ca, null, null, anyServer), ChannelCredentials.createInsecure()];
  for (const credentials of strangers) {
    await expect(stopNode(fleet, "h2", credentials)).rejects.toThrow();
    await expect(startRun(fleet.addressOf("c1"), credentials, stopRequest())).rejects.toThrow();
  }
  expect(fleet.isUp("h2")).toBe(true);
});

test("a token is refused too late, for another host, and the second time", async () => {
  const invitations = new FleetIdentity(fleet.stateOf("c1"));
  const about = { kind: "agent", name: "h9", role: null, clusters: null, who: "root" } as const;
  const { token: late } = invitations.invite(about, Date.now() - 16 * 60_000);
  const joining = (name: string, token: string) =>
    joinFleet({ controller: fleet.addressOf("c1"), token, kind: "agent", name, files: fleet.certificateOf(name) });
  await expect(joining("h9", late)).rejects.toMatchObject({ ...REFUSED, message: expect.stringContaining("too old") });
  const { token } = invitations.invite(about, Date.now());
  await expect(joining("h8", token)).rejects.toMatchObject(REFUSED);
  await joining("h9", token);
  await expect(joining("h9", token)).rejects.toMatchObject(REFUSED);
});

/** Connects to NATS with somebody's certificate. */
async function natsAs(who: string): Promise<NatsConnection> {
  const { ca, cert, key } = fleet.certificateOf(who);
  const tls = { caFile: ca, certFile: cert, keyFile: key, ...{ checkServerIdentity: () => undefined } };
  const connection = await connect({ servers: fleet.addressOf("nats"), tls, reconnect: false, timeout: 10_000 });
  connections.push(connection);
  return connection;
}

test("a host's connection to NATS writes neither a run into the journal nor a claim of the lease", async () => {
  const { epoch } = await fleet.root().call("GetStatus", { cluster: "" });
  const next = Number(epoch) + 1;
  const claim = { journal: fleet.journal, epoch: next, instance: "forged", controller: "forged", address: "h1:7410" };
  const forged = { [journalSubject("shop.900", 1)]: { type: "run-started" }, [leaseSubject(next)]: claim };
  const host = await natsAs("h1");
  const controller = await natsAs("c1");
  const streams = await controller.jetstreamManager();
  for (const [subject, body] of Object.entries(forged)) {
    host.publish(subject, JSON.stringify(body));
    await host.flush();
    const stored = streams.streams.getMessage(JOURNAL_STREAM, { last_by_subj: subject });
    await expect(stored, subject).rejects.toThrow("no message found");
  }
  expect(Number((await fleet.root().call("GetStatus", { cluster: "" })).epoch)).toBe(Number(epoch));
});

test("a host's report about another host's node is dropped", async () => {
  const said = { cluster: "shop", node: "n-h1", probe: "there", host: "h2", boot: "b", start: "s", digest: "" };
  const observation: Observation = {
    ...{ ...said, asker: "", token: Number.MAX_SAFE_INTEGER, sequence: 1_000_000, atMs: Date.now(), tookMs: 1 },
    yields: { result: "seen", value: { exists: false, sha256: null } },
  };
  const host = await natsAs("h2");
  const dropped = () =>
    fleet
      .logOf("c1")
      .split("\n")
      .filter((line) => line.includes("dropped a message")).length;
  const before = dropped();
  // Below its own name NATS lets it through; below the other's it does not.
  host.publish(stateSubject("h1", "shop", "n-h1", "there"), encodeObservation({ ...observation, host: "h1" }));
  host.publish(stateSubject("h2", "shop", "n-h1", "there"), encodeObservation(observation));
  await vi.waitFor(() => expect(dropped()).toBe(before + 1), PATIENTLY);
  expect(fleet.logOf("c1")).toContain("h2 reports n-h1 of shop, which is on h1");
  expect(await stateOf("n-h1")).toBe("up");
});

test.runIf(process.getuid?.() === 0)("a local user cannot open a daemon's socket", async () => {
  // Only the socket's own mode is in the way.
  chmodSync(fleet.dir, 0o755);
  const socket = join(fleet.dir, "c1.sock");
  const script = `
    if (process.argv[1] === "nobody") { process.setgroups([]); process.setgid(65534); process.setuid(65534); }
    require("node:net").connect(${JSON.stringify(socket)})
      .on("connect", () => { console.log("open"); process.exit(); })
      .on("error", (error) => { console.log(error.code); process.exit(); });`;
  const openAs = (who: string) => spawnSync(process.execPath, ["-e", script, who], { encoding: "utf8" }).stdout.trim();
  expect(openAs("root")).toBe("open");
  expect(openAs("nobody")).toBe("EACCES");
});
