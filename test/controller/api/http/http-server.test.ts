/** The HTTP API of a rehearsal: what it takes from a browser, from programs and from strangers. */

import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { type HttpServer, openHttp } from "../../../../controller/api/http/http-server.ts";
import { ConsoleAccess } from "../../../../controller/api/http/sessions/console-access.ts";
import { rehearsalSigner } from "../../../../controller/api/http/sessions/signer.ts";
import { openSession } from "../../../../controller/cli/client/session.ts";
import { runCommandLine } from "../../../../controller/cli/command-line.ts";
import { processTerminal } from "../../../../controller/cli/context/terminal.ts";
import { logDocument } from "../../../../controller/cli/output/log/render-log.ts";
import { shownJob } from "../../../../controller/cli/output/run/shown-job.ts";
import { systemClock } from "../../../../shared/clock.ts";
import { InputError } from "../../../../shared/errors.ts";
import { LIMITS } from "../../../../shared/limits.ts";
import { silentLogger } from "../../../../shared/log.ts";
import { FleetClient } from "../../../../shared/wire/fleet-client.ts";
import { type Asked, ask, cookieOf } from "../../../support/http-client.ts";
import { openRun, servedEach } from "../served.ts";

const at = servedEach();
let state: string;
let http: HttpServer;
let link: string;
let cookie: string;

beforeEach(async () => {
  state = mkdtempSync(join(tmpdir(), "muster-test-"));
  const access = new ConsoleAccess({ signer: rehearsalSigner(state), state, clock: systemClock });
  http = await openHttp({
    ...{ listen: "127.0.0.1:0", certificates: undefined, browserCertificate: undefined, api: at.served, access },
    ...{ urlAt: (port) => `http://127.0.0.1:${port}`, name: "ctl-1", log: silentLogger(), signal: at.stop.signal },
  });
  http.begin(at.office, () => null);
  link = access.link({ who: "ann", identity: "", key: "" }).secret;
  cookie = cookieOf(await login());
});
afterEach(async () => {
  at.stop.abort();
  await http.closed;
  rmSync(state, { recursive: true, force: true });
});

const login = () => ask(`${http.url}/v1/session`, { method: "POST", headers: { origin: http.url }, body: { link } });
const call = (path: string, { headers = {}, ...asked }: Asked = {}) =>
  ask(`${http.url}${path}`, { ...asked, headers: { cookie, origin: http.url, ...headers } });
const start = (given: object = {}, headers = {}) =>
  call("/v1/clusters/bi-prod/runs", { method: "POST", headers, body: { verb: "stop", plan: "p", ...given } });

test("a link works once, and without a session nothing is told", async () => {
  expect((await login()).body).toMatchObject({ status: 401, code: "no-session" });
  expect((await ask(`${http.url}/v1/status`)).status).toBe(401);
  expect((await call("/v1/session")).body).toMatchObject({ name: "ann", controller: "ctl-1", leads: true });
});

test("a run is started in the name of the session, with the plan and the key of the request", async () => {
  const { status, headers, body } = await start({ reason: "patch" }, { "idempotency-key": "k" });
  expect({ status, location: headers.location, id: body.id }).toEqual({
    ...{ status: 201, location: "/v1/runs/bi-prod.42", id: "bi-prod.42" },
  });
  expect(at.office.started).toMatchObject([{ who: "ann", pin: "p", reason: "patch", key: "k", verb: "stop" }]);
});

test.each([
  ["another site's page", { origin: "https://evil.example" }],
  ["a page without an origin", { origin: "null" }],
  ["a name that another site has pointed here", { host: "evil.example" }],
  ["a form, which any site may send", { "content-type": "text/plain" }],
])("starts nothing for %s", async (_, headers) => {
  expect((await start({}, headers)).status).toBeGreaterThanOrEqual(400);
  expect(at.office.started).toEqual([]);
});

test("tells all errors of a request at once", async () => {
  const { status, body } = await start({ plan: 7, verbs: "x", options: { without: "bi-01" } });
  expect(status).toBe(400);
  expect(body.problems.map(({ message }: { message: string }) => message.split(":")[0])).toEqual(
    expect.arrayContaining(["plan", "options.without", "Unrecognized key"]),
  );
});

test("names what a request lacks", async () => {
  const { body } = await start({ verb: undefined, plan: undefined });
  expect(body.problems).toMatchObject([
    { message: "verb: missing" },
    { message: "plan: make a plan first, and pass its id here" },
  ]);
});

test("refuses what is too long, too deep, unknown or no method of a path", async () => {
  const long = JSON.stringify({ verb: "x".repeat(LIMITS.httpBodyBytes) });
  const statusOf = async (path: string, asked: Asked) => (await call(path, asked)).status;
  expect(await statusOf("/v1/clusters/bi-prod/plans", { method: "POST", body: long })).toBe(413);
  expect(await statusOf("/v1/clusters/bi-prod/plans", { method: "POST", body: "[".repeat(10_000) })).toBe(400);
  expect(await statusOf("/v1/nothing", {})).toBe(404);
  expect(await statusOf("/../../package.json", {})).toBe(404);
  expect((await call("/v1/status", { method: "DELETE" })).headers.allow).toBe("GET");
});

const buildKeys = (count: number): object => Object.fromEntries(Array.from({ length: count }, (_, i) => [`k${i}`, 1]));

test.each([
  ["too many values", { options: { set: buildKeys(100_000) } }, "it has more than 10000 values"],
  ["too many options", { options: { set: buildKeys(1_000) } }, "1000 options, more than 256"],
  ["a long option", { options: { set: { a: "x".repeat(100_000) } } }, "characters, more than 65536"],
  ["an option with a long name", { options: { set: { ["x".repeat(100_000)]: 1 } } }, "options.set.xxx"],
  ["many unknown keys", buildKeys(9_000), 'Unrecognized keys: "k0", "k1"'],
  ["a long unknown key", { ["x".repeat(100_000)]: 1 }, 'Unrecognized key: "xxx'],
])("a request with %s gets a short refusal", async (_, given, says) => {
  const { status, text, body } = await start(given);
  expect({ status, isShort: text.length < 2_000 }).toEqual({ status: 400, isShort: true });
  expect(body.detail).toContain(says);
});

test("a reader of a run's log goes on after the last id that it has", async () => {
  const { run, ...about } = openRun();
  at.office.records = [{ run, ...about }];
  const created = { type: "run-created", run: run.id, plan: run.plan, who: "ann", reason: "", ticket: "" };
  const events = [created, { type: "looked-anew" }, { type: "run-ended", how: "done", verdict: "OK" }];
  at.office.logs.set(
    run.id,
    events.map((event) => ({ ...event, atMs: 1 })),
  );
  const told = async (after: string) => {
    const { body } = await call(`/v1/runs/bi-prod.42/log?after=${after}`);
    return body.entries.map(({ n }: { n: number }) => n);
  };
  expect(await told("0")).toEqual([1, 2, 3]);
  expect(await told("1")).toEqual([2, 3]);
});

test("answers differ from -o json as docs/reference.md says", async () => {
  const page = readFileSync(new URL("../../../../docs/reference.md", import.meta.url), "utf8");
  const print = async (...words: string[]): Promise<object> => {
    const printed: string[] = [];
    const terminal = { ...processTerminal(true), env: {}, out: (text: string) => void printed.push(text) };
    const fleet = openSession(at.served.address, undefined);
    await runCommandLine([...words, "-o", "json"], terminal, (settings, command) =>
      command({ terminal, settings, fleet: async () => fleet }),
    ).finally(fleet.close);
    return JSON.parse(printed.join(""));
  };
  const expectRow = (name: string, answered: object, printed: object) => {
    const cells = new RegExp(`^\\| ${name} +\\|(.*?)\\|(.*?)\\|`, "m").exec(page)?.slice(1);
    const listExtra = (a: object, b: object) =>
      Object.keys(a)
        .filter((key) => !(key in b))
        .sort();
    expect(
      cells?.map((cell) => (cell.match(/\w+/g) ?? []).sort()),
      name,
    ).toEqual([listExtra(answered, printed), listExtra(printed, answered)]);
  };
  const plan = await call("/v1/clusters/bi-prod/plans", { method: "POST", body: { verb: "stop" } });
  expectRow("plan", plan.body, await print("plan", "stop", "bi-prod"));
  at.office.records = [openRun()];
  expectRow("run", (await call("/v1/runs/bi-prod")).body, await print("why", "bi-prod"));
  const job = FleetClient.service.GetOrder.responseDeserialize(Buffer.alloc(0));
  expectRow("order", job, shownJob(job).document);
  const log = FleetClient.service.GetLog.responseDeserialize(Buffer.alloc(0));
  expectRow("log", log, logDocument(log));
  for (const name of ["status", "hosts", "clusters", "products", "runs", "approvals"])
    expect(await print(name), name).toEqual((await call(`/v1/${name}`)).body);
});

test("ok-to-stop takes hosts separated by commas, and a no is a normal answer", async () => {
  at.office.okToStop = async (hosts) => {
    const reason = { cluster: "pg", rule: "member-floor", message: hosts.join(" and "), passesWhen: "" };
    return { ok: false, reasons: [reason], notes: [], clusters: ["pg"] };
  };
  const body = { ok: false, reasons: [{ cluster: "pg", message: "a and b" }] };
  expect(await call("/v1/ok-to-stop?hosts=a,b")).toMatchObject({ status: 200, body });
  expect((await call("/v1/ok-to-stop?hosts=,")).status).toBe(400);
});

test("a text that a route leaves unbounded has the limit of its call", async () => {
  const { status, body } = await call(`/v1/clusters/bi-prod/windows?from=${"x".repeat(600)}`);
  expect([status, body.detail]).toEqual([400, "from has 600 characters, more than 512"]);
});

test("an error is short, whatever its handler says", async () => {
  const long = "x".repeat(3000);
  at.office.products = () => {
    throw new InputError(Array(101).fill({ file: "a", line: 1, message: long, fix: long }));
  };
  const { body } = await call("/v1/products");
  expect([body.detail.length, body.problems.length, body.problems[0].fix.length]).toEqual([2003, 100, 2003]);
});

test("an answer has no character that controls a terminal, and parses to the same text", async () => {
  const { text, body } = await call(`/v1/clusters/${encodeURIComponent("a\u009b\u202e")}/file`);
  expect(text).toContain(String.raw`a\u009b\u202e`);
  expect(body.detail).toContain("a\u009b\u202e");
});
