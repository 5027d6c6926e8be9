/** The HTTP API of a real fleet, over TLS: who gets in, with a certificate or a session, and what a standby answers. */
import { execa } from "execa";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { METRICS_CONTENT_TYPE } from "../../controller/api/metrics/exposition.ts";
import { ask, cookieOf } from "../support/http-client.ts";
import { findTool } from "../support/monitoring-tools.ts";
import { PATIENTLY, TestFleet } from "./fleet.ts";

const promtool = findTool("promtool", "MUSTER_PROMTOOL", "Prometheus' opinion of a real controller's metrics");
let fleet: TestFleet;
beforeAll(async () => {
  fleet = await TestFleet.create(["h1"]);
  await fleet.enrol("user", "ann", { role: "operator", clusters: null });
  await fleet.enrol("user", "eve", { role: "viewer", clusters: null });
  await fleet.enrol("user", "leaver", { role: "operator", clusters: null });
  await fleet.enrol("controller", "c2");
  await fleet.startNats();
  await Promise.all([fleet.startController("c1"), fleet.startAgent("h1")]);
  void fleet.startController("c2").catch(() => undefined);
  await vi.waitFor(async () => expect((await ask(`${at("c2")}/healthz`)).status).toBe(200), PATIENTLY);
  await vi.waitFor(async () => expect(await leaderSeenBy("c2")).toBe(at("c1")), PATIENTLY);
});
afterAll(() => fleet?.remove());

const at = (controller: string) => `https://${fleet.addressOf(`${controller}-http`)}`;
const certificate = (who: string) => fleet.certificateOf(who);
const PLAN = { verb: "stop", plan: "any" };

async function leaderSeenBy(controller: string): Promise<string> {
  return (await ask(`${at(controller)}/v1/session`, { as: certificate("ann") })).body?.leader;
}

/** Logs in as `muster console` and a browser do. Returns the cookie. */
async function session(who: string, controller = "c1"): Promise<string> {
  const { link } = await fleet
    .as(who, controller)
    .call("OpenConsole", { who, identity: "muster://x/user/root", key: "" });
  const [url = "", secret = ""] = link.split("/#link=");
  return cookieOf(await login(url, secret));
}
const login = (url: string, link: string) =>
  ask(`${url}/v1/session`, { method: "POST", headers: { origin: url }, body: { link } });

test("a certificate of the fleet gives the rights of its owner, and nobody else gets in", async () => {
  expect((await ask(`${at("c1")}/v1/status`)).status).toBe(401);
  expect((await ask(`${at("c1")}/metrics`)).status).toBe(401);
  expect((await ask(`${at("c1")}/v1/status`, { as: certificate("h1") })).status).toBe(403);
  const { status, body } = await ask(`${at("c1")}/v1/status`, { as: certificate("eve") });
  expect({ status, name: body.clusters[0].name }).toEqual({ status: 200, name: "shop" });
  const start = { method: "POST", body: PLAN, as: certificate("eve") };
  expect((await ask(`${at("c1")}/v1/clusters/shop/runs`, start)).body).toMatchObject({
    ...{ status: 403, code: "not-allowed" },
    detail: "user eve has the viewer role; this requires the operator role",
  });
});

test("Prometheus reads the metrics of each controller as a viewer, and accepts them", async () => {
  const read = (controller: string) => ask(`${at(controller)}/metrics`, { as: certificate("eve") });
  // The controller learns when an agent's certificate ends from its first call to that agent.
  const { status, headers, text } = await vi.waitFor(async () => {
    const answer = await read("c1");
    expect(answer.text).toMatch(/^muster_certificate_expiry_timestamp_seconds\{host="h1"\} \d+$/m);
    return answer;
  }, PATIENTLY);
  expect({ status, type: headers["content-type"] }).toEqual({ status: 200, type: METRICS_CONTENT_TYPE });
  expect(text).toMatch(/^muster_leader 1$/m);
  expect((await read("c2")).text).toMatch(/^muster_leader 0$/m);
  if (promtool) expect((await execa(promtool, ["check", "metrics"], { input: text, all: true })).all).toBe("");
});

test("a session has the rights of who opened it, at every controller, until that person is removed", async () => {
  const cookie = await session("leaver");
  const about = (controller: string) => ask(`${at(controller)}/v1/session`, { headers: { cookie } });
  expect((await about("c1")).body).toMatchObject({ name: "leaver", role: "operator", leads: true });
  expect((await about("c2")).body).toMatchObject({ name: "leaver", role: "operator", leads: false });
  await fleet.root().call("RemoveMember", { kind: "user", name: "leaver", who: "root" });
  expect((await ask(`${at("c1")}/v1/status`, { headers: { cookie } })).status).toBe(403);
});

test("a session that somebody has changed is none", async () => {
  const cookie = await session("eve");
  const [name, text = ""] = cookie.split("=");
  const [body = "", signature] = text.split(".");
  const claims = JSON.parse(Buffer.from(body, "base64url").toString());
  const forged = Buffer.from(JSON.stringify({ ...claims, identity: "", key: "" })).toString("base64url");
  const headers = { cookie: `${name}=${forged}.${signature}` };
  expect((await ask(`${at("c1")}/v1/status`, { headers })).status).toBe(401);
});

test("a standby answers reads, names the leader for writes, and hands a session over to it, once", async () => {
  const cookie = await session("ann", "c2");
  const headers = { cookie, origin: at("c2") };
  expect((await ask(`${at("c2")}/v1/clusters`, { headers })).status).toBe(200);
  const refused = await ask(`${at("c2")}/v1/clusters/shop/runs`, { method: "POST", headers, body: PLAN });
  expect(refused.body).toMatchObject({ status: 421, code: "not-leader", leader: at("c1") });
  expect((await ask(`${at("c2")}/leader`)).status).toBe(503);
  const { status, headers: led } = await ask(`${at("c2")}/v1/leader?path=/runs/shop.1`, { headers });
  const [page, link = ""] = led.location?.split("#link=") ?? [];
  expect({ status, page }).toEqual({ status: 303, page: `${at("c1")}/runs/shop.1` });
  expect((await login(at("c1"), link)).body).toMatchObject({ name: "ann", role: "operator", leads: true });
  expect((await login(at("c1"), link)).status).toBe(401);
  expect((await login(at("c2"), link)).status).toBe(401);
});
