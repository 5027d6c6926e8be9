/**
 * Roles and bindings that differ from the cluster file or from what was remembered. Judged by the simulator's own logs of commands and
 * harm.
 */
import { expect, test } from "vitest";
import { sortedFromEnd } from "../support/begun.ts";
import type { Scene } from "../support/rehearsed.ts";
import { sharedScene } from "../support/shared-scene.ts";
import { PAIR, starts, stops } from "./atscale-clusters.ts";
import { scenario } from "./scenario.ts";

/** An engine that the file calls a query engine would be stopped first, even if it is the leader. */
const MISDECLARED = PAIR.replace("e2: { roles: [engine] }", "e2: { roles: [query-engine] }");

const QUERY_ENGINES = `
cluster: bi-four
product: atscale
nodes:
  c1: { roles: [coordinator] }
  e1: { roles: [engine] }
  q1: { roles: [query-engine] }
  q2: { roles: [query-engine] }
`;

const pair = sharedScene(scenario, { text: PAIR, leader: "e1" });

test(
  "a cluster that was stopped by hand is started according to its disks; if one cannot be read, a person is asked",
  {
    timeout: 240_000,
  },
  pair("up", async (scene) => {
    await scene.until("the leader was seen", async () => {
      const bindings = (await scene.status()).clusters[0]?.bindings ?? [];
      return bindings.some(({ node, standing }) => node === "e1" && standing === "seen");
    });
    // The controller records the leader every two real seconds, which are two minutes in a rehearsal.
    await scene.pass(6 * 60_000);
    for (const node of ["e2", "e1", "c1"]) {
      await scene.byHand(node, "atscale_stop");
      await scene.until(`${node} is seen stopped`, async () => {
        const nodes = (await scene.status()).clusters[0]?.nodes ?? [];
        return nodes.some((one) => one.node === node && one.state === "stopped");
      });
    }
    await scene.fault("e2:controldata-unreadable");
    const { run, plan } = await refusedOnlyBy(scene, "start", "leader-unconfirmed");
    expect(run).toBeNull();
    expect(plan?.refused[0]).toMatchObject({
      message: expect.stringMatching(
        /^e1 was leader when last recorded \(.+, \d+ (s|min) ago\), but no finished stop confirmed it, .*the copy of e2 cannot be read/,
      ),
      override: "--leader e1",
    });
    await scene.fault("e2:controldata-unreadable", false);
    const before = (await scene.begun()).length;
    const started = await scene.begin("start");
    expect(started.plan?.bindings.map(({ node, standing }) => `${node} ${standing}`)).toEqual(["e1 furthest"]);
    const ended = await scene.settled();
    expect(ended.state, ended.sentence).toBe("done");
    expect((await scene.begun()).slice(before)).toEqual(starts("c1", "e1", "e2"));
    expect((await scene.stage.judge()).harm).toEqual([]);
  }),
);

test(
  "an engine that the file declares a query engine is refused as role-mismatch, and an override is recorded in the plan",
  {
    timeout: 240_000,
  },
  pair("up", async (scene) => {
    await scene.call("apply", { file: "bi-pair.yaml", text: MISDECLARED, who: "test" });
    const { run, plan } = await refusedOnlyBy(scene, "stop", "role-mismatch");
    expect(run).toBeNull();
    expect(plan?.refused.map(({ message, passesWhen, override }) => ({ message, passesWhen, override }))).toEqual([
      {
        message: "e2 is declared query-engine, but AtScale shows it as engine",
        passesWhen: "nodes.e2 in the cluster file has `roles: [engine]`",
        override: "--override role-mismatch:e2",
      },
    ]);
    expect(await scene.begun()).toEqual([]);

    await scene.begin("stop", { overrides: ["role-mismatch:e2"] });
    const ended = await scene.settled();
    expect(ended.state, ended.sentence).toBe("done");
    expect(await scene.begun()).toEqual(stops("e2", "e1", "c1"));
    const [created] = await scene.events(ended.id);
    expect((created?.plan as { overridden?: string[] } | undefined)?.overridden).toEqual([
      expect.stringMatching(/^role-mismatch:e2: e2 is declared query-engine/),
    ]);
    expect((await scene.stage.judge()).harm).toEqual([]);
  }),
);

test("a query engine whose host dies half-way through a stop pauses it; left out by name the stop finishes, and a start brings all back", {
  tags: ["long"],
  timeout: 300_000,
}, async () => {
  await using scene = await scenario({ text: QUERY_ENGINES, faults: ["q1:stop-hangs"] });
  await scene.begin("stop");
  await scene.until("the first stop is under way", async () => (await scene.begun()).length > 0);
  await scene.fault("q2:dead-host");
  await scene.stage.agents.get("q2")?.kill();
  await scene.fault("q1:stop-hangs", false);
  const paused = await scene.settled();
  expect(paused.state, paused.sentence).toBe("paused");
  expect(paused.pause?.node).toBe("q2");
  await scene.ask("abort");
  await scene.until("the run is over", async () => (await scene.run()).state === "aborted");
  expect(await scene.begun()).toEqual(stops("q1"));

  await scene.begin("stop", { without: ["q2"] });
  const stopped = await scene.settled();
  expect(stopped.state, stopped.sentence).toBe("done");
  expect(stopped.verdict).toContain("NOT VERIFIED on q2");
  expect(await scene.begun()).toEqual(stops("q1", "e1", "c1"));

  await scene.fault("q2:dead-host", false);
  await scene.stage.restartAgent("q2");
  await scene.begin("start");
  const started = await scene.settled();
  expect(started.state, started.sentence).toBe("done");
  expect(sortedFromEnd((await scene.begun()).slice(3), 2)).toEqual(starts("c1", "e1", "q1", "q2"));
  expect((await scene.stage.judge()).harm).toEqual([]);
});

/** Retries while there are other refusals: on a busy machine, a probe that times out briefly causes one. */
async function refusedOnlyBy(scene: Scene, verb: string, rule: string) {
  let last = await scene.start(verb);
  await scene.until(
    `a ${verb} is refused by ${rule} alone`,
    async () => {
      const rules = last.plan?.refused.map((one) => one.rule) ?? [];
      if (rules.join() === rule) return true;
      expect(last.run, "it must not start").toBeNull();
      last = await scene.start(verb);
      return false;
    },
    () => last.plan?.refused.map(({ rule: by, message }) => `${by}: ${message}`).join("; ") ?? "",
  );
  return last;
}
