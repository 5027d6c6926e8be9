/** Against the real Network UPS Tools from .tools/nut. */
import { expect, onTestFinished, test } from "vitest";
import { NutClient } from "../../controller/orchestrator/ups/nut-client.ts";
import { upsSchema } from "../../shared/config/ups.ts";
import type { Ups } from "../../shared/wire/generated/muster/controller/v1/Ups.ts";
import { writeCluster } from "../simulation/products/model.ts";
import { prepareNut } from "../support/nut.ts";
import { leaderOf, rehearsed } from "../support/rehearsed.ts";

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
  await reaches({ phase: "idle", loggedIn: true, lastVerdict: "Power is back. Started: db" });
  expect(await scene.stage.judge()).toMatchObject({ harm: [], twice: [] });
}, 600_000);
