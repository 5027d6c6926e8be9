/** Against the real Network UPS Tools from .tools/nut. */
import { expect, onTestFinished, test } from "vitest";
import { NutClient } from "../../controller/jobs/power/ups/nut-client.ts";
import { upsSchema } from "../../shared/config/ups.ts";
import type { Ups } from "../../shared/wire/generated/muster/controller/v1/Ups.ts";
import { runMuster } from "../security/command-line.ts";
import { TestFleet } from "../security/fleet.ts";
import { writeCluster } from "../simulation/products/model.ts";
import { ask } from "../support/http-client.ts";
import { prepareNut } from "../support/nut.ts";
import { leaderOf, rehearsed } from "../support/rehearsed.ts";
import { startWebhooks } from "../support/webhooks.ts";

const SLOWLY = { timeout: 180_000, interval: 500 };

test("the client logs in over STARTTLS, keeps its login with stale data, and holds the primary until it logs out", async () => {
  const nut = await prepareNut();
  const connect = (changed: object = {}) => {
    const made = new NutClient(upsSchema.parse({ ...nut.settings, ...changed }));
    onTestFinished(() => made.close());
    return made;
  };
  const client = connect();
  const reaches = (answer: object) => expect.poll(() => client.poll(true), SLOWLY).toMatchObject(answer);
  const failure = (text: string) => ({ problem: expect.stringContaining(text) });
  await reaches(failure("ECONNREFUSED"));
  const driver = nut.startDriver();
  const upsd = nut.startUpsd();
  await reaches({ loggedIn: true, reading: { source: "mains", runtimeMs: 3_600_000, charge: 100 } });
  expect(await connect({ tls: true }).poll(true)).toMatchObject({ ...failure("self-signed"), reading: null });
  expect(await connect({ name: "other" }).poll(true)).toMatchObject(failure("UNKNOWN-UPS"));
  const denied = { ...failure("ACCESS-DENIED"), loggedIn: false, reading: { source: "mains" } };
  expect(await connect({ user: "primary", tls: false }).poll(true)).toMatchObject(denied);
  driver.signal("SIGSTOP");
  await reaches({ ...failure("DATA-STALE"), loggedIn: true, reading: null });
  driver.signal("SIGCONT");
  await upsd.stop();
  await reaches({ loggedIn: false });
  nut.startUpsd();
  await reaches({ loggedIn: true, problem: "" });
  nut.startPrimary();
  nut.setUps("OB LB");
  await reaches({ reading: { source: "forced" } });
  nut.setUps("OL");
  await reaches({ reading: { source: "forced", flags: ["FSD", "OL"] } });
  expect(nut.hasShutDown()).toBe(false);
  expect(await client.poll(false)).toMatchObject({ loggedIn: false, reading: { source: "forced" } });
  await expect.poll(nut.hasShutDown, SLOWLY).toBe(true);
}, 600_000);

test("real daemons: the primary waits for the stop although the leader is killed, and the cluster comes back", async () => {
  const nut = await prepareNut();
  nut.startDriver();
  const upsd = nut.startUpsd();
  const text = writeCluster("db", "etcd", { a: ["member"] });
  const settings = { ups: { ...nut.settings, onlineFor: "2s" } };
  await using scene = await rehearsed({ text, speed: 2, controllers: 2, settings });
  const reaches = (ups: Partial<Ups>) => expect.poll(() => scene.call("GetUps", {}), SLOWLY).toMatchObject(ups);
  await reaches({ loggedIn: true, power: "mains" });
  await scene.call("ArmUps", { who: "ann" });
  const leader = await leaderOf(scene);
  nut.startPrimary();
  await scene.stage.agents.get("a")?.kill();
  nut.setUps("OB LB", 300, 10);
  await reaches({ power: "forced", phase: "stopping" });
  await scene.stage.controllers[leader]?.kill();
  await leaderOf(scene, [leader]);
  await scene.stage.restartAgent("a");
  expect(nut.hasShutDown()).toBe(false);
  await expect.poll(nut.hasShutDown, SLOWLY).toBe(true);
  expect((await scene.status()).clusters).toMatchObject([{ state: "stopped" }]);
  nut.setUps("OL");
  await upsd.stop();
  nut.startUpsd();
  await reaches({ phase: "idle", loggedIn: true, lastVerdict: "Stopped: db. Power is back. Started: db" });
  expect(await scene.stage.judge()).toMatchObject({ harm: [], twice: [] });
}, 600_000);

test("an admin's view: command line, HTTP, metrics, doctor, notifications, and a reboot while the cluster is down", async () => {
  const nut = await prepareNut();
  nut.startDriver();
  nut.startUpsd();
  await using hooks = await startWebhooks();
  const fleet = await TestFleet.create(["h1"]);
  onTestFinished(() => fleet.remove());
  const as = await fleet.enrol("user", "ann", { role: "admin", clusters: null });
  const notifications = { receivers: { hook: { type: "json", url: hooks.url } } };
  const config = { ups: { ...nut.settings, onlineFor: "2s" }, notifications };
  await fleet.startNats();
  await Promise.all([fleet.startController("c1", { config }), fleet.startAgent("h1")]);
  const url = `https://${fleet.addressOf("c1-http")}`;
  const muster = (line: string, exit = 0) => runMuster(fleet, line, { exit, user: "root" });
  const reaches = (ups: Partial<Ups>) =>
    expect.poll(async () => (await ask(`${url}/v1/ups`, { as })).body, SLOWLY).toMatchObject(ups);
  const isTold = (text: string) => expect.poll(() => JSON.stringify(hooks.arrived), SLOWLY).toContain(text);
  await reaches({ loggedIn: true, power: "mains" });
  expect(await muster("ups")).toContain("Not armed");
  expect(await muster("doctor", 1)).toContain("HOSTSYNC 660");
  const armed = await ask(`${url}/v1/ups/arm`, { as, method: "POST", body: { reason: "CHG-7" } });
  expect(armed.body).toMatchObject({ armed: true, who: "ann" });

  nut.setUps("OB", 100, 20);
  await reaches({ phase: "stopped" });
  expect(fleet.isUp("h1")).toBe(false);
  expect(await muster("status --check", 1)).toContain("On battery");
  await isTold("UPS: power cut");
  await fleet.stop("c1");
  await fleet.stopNats();
  nut.setUps("OL");
  await fleet.startNats();
  await fleet.startController("c1", { config });
  await isTold("Started: shop");
  expect(fleet.isUp("h1")).toBe(true);
  expect(JSON.stringify(await ask(`${url}/metrics`, { as }))).toContain("muster_ups_fits 1");
  expect(await muster("log order.1")).toContain("ann approved it by arming");
  expect(await muster("ups disarm")).toContain("The battery covers");
  expect(await muster("audit export _fleet")).toContain("ups-armed");
  await muster("audit verify");
}, 600_000);
