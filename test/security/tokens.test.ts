/** API tokens and certificates that expire, at real controllers. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { connect } from "node:tls";
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { LIMITS } from "../../shared/limits.ts";
import { ask } from "../support/http-client.ts";
import { findTool } from "../support/monitoring-tools.ts";
import { startPrometheus } from "../support/prometheus.ts";
import { findLeaks, logIn, makeToken, runMuster } from "./command-line.ts";
import { PATIENTLY, TestFleet } from "./fleet.ts";

const prometheus = findTool("prometheus", "MUSTER_PROMETHEUS", "a scrape with a token");
let fleet: TestFleet;
const secrets: string[] = [];

beforeAll(async () => {
  fleet = await TestFleet.create(["h1"]);
  for (const name of ["ann", "bob"]) await fleet.enrol("user", name, { role: "admin", clusters: null });
  await fleet.enrol("controller", "c2");
  await fleet.startNats();
  await Promise.all([fleet.startController("c1"), fleet.startAgent("h1")]);
  await fleet.startStandby("c2");
}, 2 * PATIENTLY.timeout);
afterAll(() => fleet?.remove());

async function addToken(words: string): Promise<string> {
  const { token } = JSON.parse(
    await runMuster(fleet, `-o json token add ${words}`).then((text) => text.slice(text.indexOf("{"))),
  );
  secrets.push(token.replace("musterapi_", ""));
  return token;
}

const readStatus = (token: string, at = "c1") =>
  ask(`${fleet.urlOf(at)}/v1/status`, { headers: { authorization: `Bearer ${token}` } });
const listProblems = async () =>
  (await fleet.root().call("GetStatus", {})).attention.filter(({ reason }) => reason === "login-expiring");

test("a token works at every controller, over HTTP, gRPC and the command line, until it is withdrawn", async () => {
  const token = await addToken("deploy --role operator --cluster shop --expires 90d");
  await expect.poll(async () => (await readStatus(token, "c2")).status, PATIENTLY).toBe(200);
  await fleet.run(fleet.withToken(token, "c2"), "stop");
  const variables = { MUSTER_TOKEN: token, MUSTER_CA: fleet.certificateOf("c1").ca };
  expect(await runMuster(fleet, "start shop --yes", { variables, exit: 2 })).toContain("needs a controller's address");
  await runMuster(fleet, "start shop --yes", { user: "pipeline", variables });
  expect((await fleet.root().call("ListRuns", {})).runs.map(({ who }) => who)).toEqual([
    "token:deploy",
    "token:deploy",
  ]);
  expect(await runMuster(fleet, "token list")).toMatch(/deploy +API token, operator shop/);
  const { members } = await fleet.root().call("ListMembers", {});
  expect(members.find(({ name }) => name === "deploy")?.usedMs).toBeGreaterThan(Date.now() - PATIENTLY.timeout);
  expect(members.find(({ name }) => name === "bob")?.usedMs).toBe(0);

  const frames = fleet
    .withToken(token)
    .watch("WatchStatus", {}, AbortSignal.timeout(PATIENTLY.timeout))
    [Symbol.asyncIterator]();
  await frames.next();
  await runMuster(fleet, "token withdraw deploy");
  expect((await readStatus(token)).body).toMatchObject({
    status: 401,
    detail: "this token is unknown, or was withdrawn",
  });
  await expect.poll(async () => (await readStatus(token, "c2")).status, PATIENTLY).toBe(401);
  await expect(Array.fromAsync({ [Symbol.asyncIterator]: () => frames })).rejects.toMatchObject({ code: "no-session" });
});

test("a token must expire, is a problem a week ahead, and is replaced by a new one of its name", async () => {
  for (const expires of ["", "never", "401d", "0s"])
    await expect(fleet.root().call("CreateApiToken", { name: "x", role: "viewer", expires })).rejects.toMatchObject({
      code: "bad-input",
    });
  const short = await addToken("scraper --expires 1s");
  await expect
    .poll(async () => (await readStatus(short)).body.detail, PATIENTLY)
    .toBe("token scraper has expired or was withdrawn");
  const soon = await addToken("scraper --expires 6d");
  const [problem] = await listProblems();
  expect(problem?.message).toContain("The token scraper expires at");
  const renewed = await addToken(problem?.command.replace("muster token add ", "") ?? "");
  expect(await listProblems()).toEqual([]);
  expect([(await readStatus(soon)).status, (await readStatus(renewed)).status]).toEqual([401, 200]);
});

test("a person's certificate ends at its expiry, and an admin renews it without a new login", async () => {
  await logIn(fleet, "guest", await makeToken(fleet, "guest --expires 2d"));
  await runMuster(fleet, "user role guest operator");
  expect(await listProblems()).toMatchObject([
    { message: expect.stringContaining("The certificate of guest expires") },
  ]);
  await runMuster(fleet, "user role guest operator --expires 1s");
  const refused = await vi.waitFor(() => runMuster(fleet, "whoami", { user: "guest", exit: 3 }), PATIENTLY);
  expect(refused).toContain("the certificate of user guest expired at");
  await runMuster(fleet, "user role guest operator --expires never");
  expect(await runMuster(fleet, "whoami", { user: "guest" })).toContain("You are guest");
  expect(await listProblems()).toEqual([]);
  await expect(fleet.root().call("Invite", { kind: "controller", name: "c3", expires: "1d" })).rejects.toThrow(
    "never expires",
  );
});

test("the admin who has made a token cannot approve its request", async () => {
  await fleet.changeCluster({ approval: ["stop"] });
  onTestFinished(() => fleet.changeCluster({}));
  const { token } = await fleet.as("ann").call("CreateApiToken", { name: "anns", role: "admin", expires: "30d" });
  const { id: approval } = await fleet.withToken(token).call("AskApproval", { cluster: "shop", verb: "stop" });
  await expect(fleet.as("ann").call("Approve", { approval })).rejects.toMatchObject({ code: "own-approval" });
  expect(fleet.isUp("h1")).toBe(true);
  await fleet.as("bob").call("Approve", { approval });
  await expect.poll(() => fleet.isUp("h1"), PATIENTLY).toBe(false);
});

test("strangers who fill the port do not push out a program with a token", async () => {
  const session = fleet.withToken(await addToken("watcher --expires 30d"));
  const frames = session.watch("WatchStatus", {}, AbortSignal.timeout(PATIENTLY.timeout))[Symbol.asyncIterator]();
  await frames.next();
  const [host = "", port] = fleet.addressOf("c1").split(":");
  for (let count = 0; count < 2 * LIMITS.strangers; count += 1)
    await new Promise((resolve) => {
      const socket = connect({ host, port: Number(port), rejectUnauthorized: false, ALPNProtocols: ["h2"] });
      socket.on("secureConnect", resolve).on("error", resolve);
      onTestFinished(() => void socket.destroy());
    });
  const sinceMs = Date.now();
  while (Date.now() - sinceMs < 2_000) expect((await frames.next()).done).toBe(false);
});

test.skipIf(!prometheus)("the real Prometheus scrapes with a token", async () => {
  const folder = join(fleet.dir, "prometheus");
  mkdirSync(folder);
  writeFileSync(join(folder, "token"), `${await addToken("prometheus --expires 180d")}\n`);
  const job = {
    ...{ job_name: "muster", scheme: "https", scrape_interval: "1s" },
    static_configs: [{ targets: [fleet.addressOf("c1-http")] }],
    authorization: { credentials_file: join(folder, "token") },
    tls_config: { ca_file: fleet.certificateOf("c1").ca, server_name: "c1" },
  };
  await using server = await startPrometheus(prometheus ?? "", () => "", { settings: { scrape_configs: [job] } });
  const query = async (text: string) =>
    (await ask(`${server.url}/api/v1/query?query=${text}`)).body?.data?.result[0]?.value[1];
  await expect.poll(() => query("up"), PATIENTLY).toBe("1");
  expect(Number(await query("scrape_samples_scraped"))).toBeGreaterThan(10);
  await runMuster(fleet, "token withdraw prometheus");
  await expect.poll(() => query("up"), PATIENTLY).toBe("0");
});

test("tokens outlast a restart, and none is in a log, the journal or a backup", async () => {
  const token = await addToken("kept --expires 30d");
  await fleet.stop("c2");
  await fleet.stop("c1");
  await fleet.startController("c1");
  expect((await readStatus(token)).status).toBe(200);
  expect(await findLeaks(fleet, secrets)).toEqual([]);
  expect(await findLeaks(fleet, ["token/kept"])).toContain(join(fleet.dir, "c1.log"));
  expect(readFileSync(join(fleet.stateOf("c1"), "identity/logins.json"), "utf8")).toContain('"kept"');
});
