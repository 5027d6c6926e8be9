/** Approvals over HTTP, with the sessions of two people. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { type HttpServer, openHttp } from "../../../../../controller/api/http/http-server.ts";
import { ConsoleAccess } from "../../../../../controller/api/http/sessions/console-access.ts";
import { rehearsalSigner } from "../../../../../controller/api/http/sessions/signer.ts";
import { systemClock } from "../../../../../shared/clock.ts";
import { silentLogger } from "../../../../../shared/log.ts";
import { ask, cookieOf } from "../../../../support/http-client.ts";
import { needSecondPerson } from "../../second-person.ts";
import { servedEach } from "../../served.ts";

const at = servedEach();
let state: string;
let http: HttpServer;
let ann: Call;
let bob: Call;

beforeEach(async () => {
  needSecondPerson(at.office);
  state = mkdtempSync(join(tmpdir(), "muster-test-"));
  const access = new ConsoleAccess({ signer: rehearsalSigner(state), state, clock: systemClock });
  http = await openHttp({
    ...{ listen: "127.0.0.1:0", certificates: undefined, browserCertificate: undefined, api: at.served, access },
    ...{ urlAt: (port) => `http://127.0.0.1:${port}`, name: "ctl-1", log: silentLogger(), signal: at.stop.signal },
  });
  http.begin(at.office, () => null);
  ann = await sessionOf("ann", access);
  bob = await sessionOf("bob", access);
});
afterEach(async () => {
  at.stop.abort();
  await http.closed;
  rmSync(state, { recursive: true, force: true });
});

type Call = Awaited<ReturnType<typeof sessionOf>>;

async function sessionOf(who: string, access: ConsoleAccess) {
  const headers = { origin: http.url };
  const link = access.link({ who, identity: "", key: "" }).secret;
  const cookie = cookieOf(await ask(`${http.url}/v1/session`, { method: "POST", headers, body: { link } }));
  return (path: string, body?: object) =>
    ask(`${http.url}/v1${path}`, { method: body ? "POST" : "GET", headers: { ...headers, cookie }, body });
}

/** The plan of a stop that Ann has asked a second person to approve. */
async function asked(): Promise<string> {
  const plan = (await ann("/clusters/bi-prod/plans", { verb: "stop" })).body.id;
  const alone = await ann("/clusters/bi-prod/runs", { verb: "stop", plan });
  expect(alone.body).toMatchObject({ code: "approval-needed" });
  const { status, body } = await ann("/approvals", { cluster: "bi-prod", verb: "stop", plan, reason: "patch" });
  expect({ status, body }).toMatchObject({ status: 201, body: { id: plan, state: "waiting", who: "ann" } });
  return plan;
}

test("what one person asks for, another one approves, and it starts in the name of the first", async () => {
  const plan = await asked();
  expect((await bob("/approvals")).body).toMatchObject({ approvals: [{ id: plan, reason: "patch" }] });
  expect((await ann(`/approvals/${plan}/approve`, { plan })).body).toMatchObject({ code: "own-approval" });
  expect(at.office.started).toEqual([]);
  const approved = await bob(`/approvals/${plan}/approve`, { plan });
  expect(approved).toMatchObject({ status: 200, body: { state: "approved", by: "bob", run: "bi-prod.42" } });
  expect(at.office.started).toMatchObject([{ who: "ann", pin: plan }]);
  expect((await ann("/runs/bi-prod.42")).body).toMatchObject({ who: "ann", approvedBy: "bob" });
});

test("who approves another plan than was asked for starts nothing, and it must be asked for again", async () => {
  const plan = await asked();
  expect((await bob(`/approvals/${plan}/approve`, { plan: "0a0b0c0d" })).body).toMatchObject({ code: "plan-changed" });
  expect((await ann(`/approvals/${plan}`)).body).toMatchObject({ state: "outdated" });
  expect(at.office.started).toEqual([]);
});

test("what was declined starts no more, and says why", async () => {
  const plan = await asked();
  const { body } = await bob(`/approvals/${plan}/decline`, { reason: "month's end" });
  expect(body).toMatchObject({ state: "declined", by: "bob", sentence: expect.stringContaining("month's end") });
  expect((await bob(`/approvals/${plan}/approve`, { plan })).body).toMatchObject({ code: "approval-over" });
  expect(at.office.started).toEqual([]);
});
