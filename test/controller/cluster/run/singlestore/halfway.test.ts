/**
 * SingleStore in half-finished states and with killed controllers, with a virtual clock: both procedures finish from any state. Judged by
 * the simulated cluster's own record of commands and harm.
 */
import { describe, expect, test } from "vitest";
import { WH_PAIR } from "../../../../scenarios/singlestore-clusters.ts";
import { abortAfter, done, killAt } from "../../../../simulation/cases/checks.ts";
import { type SingleStoreScene, singlestoreScene } from "../../../../simulation/cases/scenes.ts";
import { clean } from "../../../../support/singlestore-judge.ts";

/** Aborts right after that phase has ended. */
async function abortedAfter(verb: string, phase: string): Promise<SingleStoreScene> {
  const scene = singlestoreScene({ text: WH_PAIR, start: verb === "start" ? "stopped" : "up", attachDelaySeconds: 10 });
  await abortAfter(scene, verb, phase);
  return scene;
}

describe.each([
  ["stop", "Snapshots"],
  ["stop", "Master aggregator"],
  ["stop", "Child aggregators"],
  ["stop", "No aggregator runs"],
  ["start", "Leaves"],
  ["start", "Leaves recovered"],
  ["start", "Child aggregators"],
  ["start", "Leaves recovered, again"],
  ["start", "Master aggregator"],
  ["start", "Every node online"],
])("after a %s aborted behind %s", (verb, phase) => {
  const tags = ["Master aggregator", "Leaves"].includes(phase) ? [] : ["long"];
  test.each(["stop", "start"])("a %s continues from there, and then the other procedure", { tags }, async (next) => {
    const scene = await abortedAfter(verb, phase);
    for (const then of [next, next === "stop" ? "start" : "stop"])
      expect(await done(scene, then)).toMatch(then === "stop" ? /^SAFE TO POWER OFF/ : /^UP: every node/);
    clean(scene);
  });
});

test("while the master still attaches its leaves a stop is refused, and afterwards not", async () => {
  const scene = singlestoreScene({ text: WH_PAIR, start: "stopped" });
  const plan = await scene.fleet.start("start");
  const master = plan.phases.findIndex(({ name }) => name === "Master aggregator");
  await scene.fleet.journalled("the master runs", (event) => event.type === "phase-ended" && event.phase === master);
  await scene.fleet.ask({ do: "abort", who: "test", reason: "half-way" });
  await scene.fleet.settled();
  await scene.fleet.pass(20_000);
  expect((await scene.fleet.plan("stop")).refused.map(({ rule }) => rule)).toContain("not-online");
  await scene.fleet.pass(180_000);
  expect(await done(scene, "stop")).toMatch(/^SAFE TO POWER OFF/);
  clean(scene);
});

test.each(["stop", "start"])(
  "a controller killed at any event of a %s is followed by one that finishes it, and nothing runs twice",
  { tags: ["long"] },
  async (verb) => {
    const from = verb === "start" ? "stopped" : "up";
    const whole = singlestoreScene({ text: WH_PAIR, start: from, attachDelaySeconds: 10 });
    await done(whole, verb);
    for (let n = 2; n < whole.fleet.log.length; n += 5) {
      const scene = singlestoreScene({ text: WH_PAIR, start: from, attachDelaySeconds: 10 });
      await killAt(scene, verb, n);
      clean(scene);
    }
  },
);

test.each([
  ["start", "l2", "Leaves recovered"],
  ["start", "m1", "As found"],
  // Only the master is checked in this phase.
  ["start", "l2", "As found"],
  ["start", "m1", "Partitions counted"],
  ["roll", "l2", "Settled"],
])(
  "a %s pauses once the host of %s is back from a reboot in the phase %s",
  { tags: ["long"] },
  async (verb, node, name) => {
    const scene = singlestoreScene({ text: WH_PAIR, start: verb === "start" ? "stopped" : "up" });
    const { fleet } = scene;
    const { phases } = await fleet.start(verb);
    const index = phases.findIndex(
      (phase) => phase.name.includes(name) && (verb === "start" || phase.nodes.includes(node)),
    );
    await fleet.journalled(name, (event) => event.type === "phase-began" && event.phase === index);
    fleet.host(node).losePower(20_000);
    await fleet.pass(90_000);
    const reason = expect.stringContaining("it was started, but neither memsqld nor memsqld_safe is running now");
    expect(fleet.log.at(-1)?.event).toMatchObject({ type: "paused", rule: "blocked", node, reason });
    await fleet.ask({ do: "abort", who: "ann", reason: "rebooted" });
    await fleet.settled();
    expect(await done(scene, "start")).toMatch(/^UP: every node/);
  },
);

test.each(["l2", "m1"])("a start pauses if %s loses its power between its command and the check", async (node) => {
  const scene = singlestoreScene({ text: WH_PAIR, start: "stopped" });
  const { fleet } = scene;
  await fleet.start("start");
  await fleet.journalled("its end", (event) => event.type === "command-ended" && event.id.includes(node));
  fleet.host(node).losePower(20_000);
  await fleet.pass(90_000);
  const reason = expect.stringContaining("neither memsqld nor memsqld_safe is running");
  expect(fleet.log.at(-1)?.event).toMatchObject({ type: "paused", node, reason });
  await fleet.ask({ do: "retry", who: "ann", node });
  await fleet.settled();
  expect(fleet.log.at(-1)?.event).toMatchObject({ type: "run-ended", how: "done" });
  clean(scene);
});
