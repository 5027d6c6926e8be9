/** Single sign-on at real controllers, against npm's `oidc-provider`. test/long/console/single-sign-on.test.ts has the browser. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { exportSPKI, type JWTPayload, SignJWT, UnsecuredJWT } from "jose";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { ask, cookieOf } from "../support/http-client.ts";
import { createSigningKey, type NpmProvider, startNpmProvider } from "../support/sign-on/npm-provider.ts";
import { findLeaks, runMuster, signOn } from "./command-line.ts";
import { PATIENTLY, TestFleet } from "./fleet.ts";

const GROUPS = {
  staff: { role: "viewer" },
  dba: { role: "operator", clusters: ["shop"] },
  leads: { role: "approver" },
};
const accounts: Record<string, object> = {
  u1: { preferred_username: "alee", email: "Ann.Lee@example.com", groups: ["dba", "leads", "choir"] },
  u2: { preferred_username: "bob", groups: ["leads"] },
  u3: { preferred_username: "leaver", groups: ["dba"] },
};
const CONTROLLERS = ["c1", "c2", "c3"];
let fleet: TestFleet;
let provider: NpmProvider;
const secrets: string[] = [];

async function startAll(): Promise<void> {
  const config = { oidc: { ...provider.config, groups: GROUPS } };
  await fleet.startNats();
  await Promise.all([fleet.startController("c1", { config }), fleet.startAgent("h1")]);
  await Promise.all(["c2", "c3"].map((name) => fleet.startStandby(name, { config })));
}

beforeAll(async () => {
  fleet = await TestFleet.create(["h1"]);
  await fleet.enrol("user", "ann.lee", { role: "operator", clusters: null });
  for (const name of ["c2", "c3"]) await fleet.enrol("controller", name);
  provider = await startNpmProvider(
    CONTROLLERS.map((name) => `${fleet.urlOf(name)}/login`),
    accounts,
  );
  await startAll();
}, 2 * PATIENTLY.timeout);
afterAll(async () => {
  provider?.[Symbol.dispose]();
  await fleet?.remove();
});

const post = (path: string, body: object, cookie = "") =>
  ask(`${fleet.urlOf()}${path}`, { method: "POST", body, headers: { origin: fleet.urlOf(), cookie } });
const showSession = (headers: Record<string, string>, at = "c1") => ask(`${fleet.urlOf(at)}/v1/session`, { headers });

function showToken(token: string) {
  secrets.push(token.split(".").at(-1) || token);
  return showSession({ authorization: `Bearer ${token}` });
}

/** Until the provider has sent the browser back. */
async function beginLogin(user: string, change = (_: URL): void => {}) {
  const begun = await post("/v1/sign-on", {});
  const url = new URL(begun.body.url);
  change(url);
  const returned = await provider.visit(url.href, user);
  secrets.push(...returned.searchParams.getAll("code"));
  return { url, returned, cookie: cookieOf(begun) };
}

const finishLogin = ({ returned, cookie }: { returned: URL; cookie: string }) =>
  post("/v1/sign-on/finish", { query: returned.search }, cookie);

async function logIn(user: string): Promise<{ cookie: string }> {
  const finished = await finishLogin(await beginLogin(user));
  expect(finished.status, finished.text).toBe(200);
  secrets.push(cookieOf(finished).slice(20, 400));
  return { cookie: cookieOf(finished) };
}

const sign = (claims: JWTPayload = {}) => provider.sign({ sub: "pipeline", groups: ["staff"], ...claims });
const inSeconds = (seconds: number): number => Math.floor(Date.now() / 1_000) + seconds;

test("a browser logs in with PKCE, has the roles of all its groups at every controller, and logs out of all", async () => {
  const begun = await beginLogin("u1");
  expect(begun.url.searchParams.get("code_challenge_method")).toBe("S256");
  const finished = await finishLogin(begun);
  const rights = { name: "alee", role: "operator", clusters: ["shop"], others: [{ role: "approver", clusters: [] }] };
  expect(finished.body).toMatchObject(rights);
  expect(Number(/Max-Age=(\d+)/.exec(String(finished.headers["set-cookie"]))?.[1])).toBeLessThanOrEqual(12 * 3_600);
  const [session, other] = [{ cookie: cookieOf(finished) }, await logIn("u1")];
  await expect.poll(async () => (await showSession(session, "c2")).body, PATIENTLY).toMatchObject(rights);
  await ask(`${fleet.urlOf()}/v1/session`, { method: "DELETE", headers: { ...session, origin: fleet.urlOf() } });
  expect([(await showSession(session)).status, (await showSession(other)).status]).toEqual([401, 200]);
  await expect.poll(async () => (await showSession(session, "c2")).status, PATIENTLY).toBe(401);
});

test("a replayed code, a wrong state, another browser's code and a redirect elsewhere log nobody in", async () => {
  const expectRefused = async (login: Parameters<typeof finishLogin>[0], cause: string): Promise<void> => {
    const { status, body, headers } = await finishLogin(login);
    expect({ status, detail: body.detail, cookie: headers["set-cookie"] }).toEqual({
      status: 401,
      detail: expect.stringContaining(cause),
    });
  };
  const withState = (returned: URL, state: string): URL => {
    const url = new URL(returned);
    url.searchParams.set("state", state);
    return url;
  };
  const [used, waiting, other] = [await beginLogin("u1"), await beginLogin("u1"), await beginLogin("u2")];
  const stateOfOther = other.returned.searchParams.get("state") ?? "";
  expect((await finishLogin(used)).status).toBe(200);
  await expectRefused(used, "used already");
  await expectRefused({ ...other, returned: withState(used.returned, stateOfOther) }, "invalid_grant");
  await expectRefused({ ...waiting, returned: withState(waiting.returned, "wrong") }, "state");
  await expectRefused({ ...waiting, cookie: "" }, "has not begun a login");
  await expectRefused({ ...other, returned: withState(waiting.returned, stateOfOther) }, "invalid_grant");

  const toOther = await beginLogin("u1", (url) => url.searchParams.set("redirect_uri", `${fleet.urlOf("c2")}/login`));
  await expectRefused(toOther, "invalid_grant");
  const elsewhere = { host: "evil.example", origin: "https://evil.example" };
  expect((await ask(`${fleet.urlOf()}/v1/sign-on`, { method: "POST", body: {}, headers: elsewhere })).status).toBe(400);
  expect((await ask(`${fleet.urlOf()}/v1/leader?path=//evil.example`, { headers: await logIn("u1") })).status).toBe(
    400,
  );
});

test("the provider's JWT is judged by its groups, over HTTP and gRPC", async () => {
  expect((await showToken(await sign())).body).toMatchObject({ name: "pipeline", role: "viewer" });
  await fleet.run(fleet.withToken(await sign({ groups: "dba" })), "stop");
  await expect(
    fleet.withToken(await sign()).call("StartRun", { cluster: "shop", verb: "start" }),
  ).rejects.toMatchObject({ code: "not-allowed" });
  await fleet.run(fleet.root(), "start");
});

const valid = () => ({
  iss: provider.config.issuer,
  aud: "muster",
  sub: "x",
  groups: ["dba"],
  iat: inSeconds(0),
  exp: inSeconds(60),
});

test.for<[string, () => Promise<string> | string, number, string]>([
  ["expired", () => sign({ iat: inSeconds(-600), exp: inSeconds(-120) }), 401, '"exp"'],
  ["just expired", () => sign({ iat: inSeconds(-600), exp: inSeconds(-2) }), 401, "no longer logged in"],
  ["early", () => sign({ nbf: inSeconds(300) }), 401, '"nbf"'],
  ["issued in the future", () => sign({ iat: inSeconds(300) }), 401, '"iat"'],
  ["without an end", () => sign({ exp: undefined as never }), 401, '"exp"'],
  ["valid for years", () => sign({ exp: inSeconds(1e8) }), 401, "more than a day"],
  ["unsigned", () => new UnsecuredJWT(valid()).encode(), 401, '"alg"'],
  ["for another audience", () => sign({ aud: "payroll" }), 401, '"aud"'],
  ["of another issuer", () => sign({ iss: "https://evil.example" }), 401, '"iss"'],
  [
    "signed by another key",
    async () => provider.sign(valid(), await createSigningKey(provider.getKey().kid)),
    401,
    "signature",
  ],
  [
    "signed with the public key",
    async () => {
      const { publicKey, kid } = provider.getKey();
      return new SignJWT(valid())
        .setProtectedHeader({ alg: "HS256", kid })
        .sign(Buffer.from(await exportSPKI(publicKey)));
    },
    401,
    '"alg"',
  ],
  [
    "of an unknown group",
    () => sign({ sub: "singer", groups: ["choir", "constructor"] }),
    403,
    "in none of the groups",
  ],
  ["without groups", () => sign({ groups: undefined }), 403, 'no claim "groups"'],
  ["whose groups were too many", () => sign({ groups: undefined, _claim_names: { groups: "src1" } }), 403, "too many"],
  ["in the name of root", () => sign({ sub: "r", email: "root@example.com" }), 403, "nobody can log in as"],
  [
    "in the name of another account",
    () => sign({ sub: "impostor", preferred_username: "alee" }),
    403,
    "another account",
  ],
])("a token is refused that is %s", async ([, make, status, cause]) => {
  const token = await make();
  expect((await showToken(token)).body).toMatchObject({ status, detail: expect.stringContaining(cause) });
  await expect(fleet.withToken(token).call("GetStatus", {})).rejects.toThrow(cause);
});

test("nobody approves their own request by a second login, or by a new name", async () => {
  await fleet.changeCluster({ approval: ["restart"] });
  onTestFinished(() => fleet.changeCluster({}));
  const { id } = await fleet.as("ann.lee").call("AskApproval", { cluster: "shop", verb: "restart" });
  const approve = async (user: string) =>
    (await post(`/v1/approvals/${id}/approve`, { plan: id }, (await logIn(user)).cookie)).body;
  expect(await approve("u1")).toMatchObject({ code: "own-approval" });
  accounts.u1 = { ...accounts.u1, preferred_username: "somebody", email: "else@example.com" };
  expect(await approve("u1")).toMatchObject({ code: "own-approval" });
  expect(await approve("u2")).toMatchObject({ state: "approved" });
  await runMuster(fleet, "watch shop");
});

test("somebody who has left the group loses every session, and an admin ends sessions at once", async () => {
  const [first, jwt] = [await logIn("u3"), await sign({ sub: "u3", groups: ["dba"], iat: inSeconds(-1) })];
  expect(await runMuster(fleet, "user remove leaver")).toContain("can log in again");
  expect([(await showSession(first)).status, (await showToken(jwt)).status]).toEqual([401, 401]);
  const second = await logIn("u3");
  expect([(await showSession(first)).status, (await showToken(jwt)).status]).toEqual([401, 401]);
  accounts.u3 = { ...accounts.u3, groups: [] };
  expect((await finishLogin(await beginLogin("u3"))).body.detail).toContain("leaver is in none of the groups");
  expect((await showSession(second)).status).toBe(401);
});

test("a rotated key works without a restart", async () => {
  const old = await sign();
  await provider.rotateKey();
  await expect.poll(async () => (await showToken(await sign())).status, PATIENTLY).toBe(200);
  expect((await showToken(old)).status).toBe(401);
  await logIn("u2");
});

test("with the provider hanging, and then gone, three controllers take the site down and bring it back", {
  timeout: 4 * PATIENTLY.timeout,
}, async () => {
  expect(await signOn(fleet, "ann", (url) => provider.visit(url, "u1"))).toContain("You are alee");
  secrets.push(
    JSON.parse(readFileSync(join(fleet.dir, "home/ann/.config/muster/session.json"), "utf8")).token.slice(20, 400),
  );
  const browser = await logIn("u1");
  provider.state.hangs = true;
  const hanging = signOn(fleet, "bob", async () => {}, 3);
  await runMuster(fleet, "stop shop --within 5m --yes", { user: "ann", at: "c3" });
  expect(fleet.isUp("h1")).toBe(false);
  expect(await hanging).toMatch(/localhost:\d+ does not answer.*certificates and root/s);
  expect(await findLeaks(fleet, secrets)).toEqual([]);

  await Promise.all([...CONTROLLERS, "h1"].map((name) => fleet.stop(name)));
  await fleet.stopNats();
  provider.stop();
  await startAll();
  expect((await post("/v1/sign-on", {})).body).toMatchObject({ status: 503, code: "provider-away" });
  expect((await showSession(browser, "c3")).status).toBe(200);
  await expect.poll(() => runMuster(fleet, "start shop --yes", { user: "ann", at: "c2" }), PATIENTLY).toContain("UP");
  expect(fleet.isUp("h1")).toBe(true);
  expect((await fleet.root().call("ListRuns", {})).runs[0]).toMatchObject({ verb: "start", who: "alee" });
  await fleet.run(fleet.as("ann.lee"), "stop");
  await fleet.run(fleet.root(), "start");
  expect(await runMuster(fleet, "logout", { user: "ann" })).toContain("Logged out");
});
