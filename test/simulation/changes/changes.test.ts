/** Single changes under a roll of Patroni's model. test/long/changes.test.ts has the whole table. */

import { expect, test } from "vitest";
import { adviseAfterWork } from "../../../controller/api/messages/next-steps.ts";
import { decide } from "../../../controller/cluster/run/decide/decide-run.ts";
import { sound, soundController } from "../bugs/flaws.ts";
import { loadProduct } from "../products/all.ts";
import type { AnyHosts } from "../products/any-product.ts";
import { ChangedRun, chooseScene } from "./changed-run.ts";
import { playTable } from "./table.ts";

const model = await loadProduct("patroni");

function createRun(verb: Parameters<typeof playTable>[1] = "roll") {
  const run = new ChangedRun(model, chooseScene(model)(), verb);
  const world = run.stage.world as AnyHosts;
  world.inStorm = false;
  const [first = "", second = ""] = world.listSuccessors();
  const resume = async () => {
    await run.operator.ask({ do: "resume", who: "ann", accept: [] });
    await run.settle(0);
  };
  return { run, world, first, second, leader: run.nodes.find(world.leads) ?? "", resume };
}

test.for(["lead", "blackout"] as const)("the table of a drain is clean: %s", async (change) => {
  const { rows, faults } = await playTable(model, "drain", change);
  expect(faults).toEqual([]);
  expect(rows).toBeGreaterThan(3);
});

test("the table catches an engine that trusts its plan", async () => {
  const think: typeof decide = (run, input) => decide(Object.assign(run, { bound: {} }), input);
  const flaws = { ...sound, controller: () => ({ ...soundController, think }) };
  expect((await playTable(model, "drain", "lead", { flaws })).faults).not.toEqual([]);
});

test("a stopped replica goes first, and is only started", async () => {
  const { run, first, second, leader } = createRun();
  run.killNode(second);
  await run.begin();
  await run.settle(0);
  expect(run.status).toMatchObject({ how: "done" });
  expect(run.stopped).toEqual([first, leader]);
});

test("a go-ahead shows its command, and does not hold for a node that has become the leader", async () => {
  const { run, world, first, second, leader, resume } = createRun();
  await run.begin("", "step");
  await run.settle(0);
  expect(run.operator.open?.run.status).toMatchObject({
    commands: [/ stop$/, / start$/].map((line) => ({ host: first, line: expect.stringMatching(line) })),
  });
  world.moveLead(first);
  await resume();
  expect(run.stopped).toEqual([]);
  for (let asked = 0; asked < 12 && run.status?.is === "paused"; asked++) await resume();
  expect(run.stopped).toEqual([second, leader, first]);
  expect(world.harms).toEqual([]);
});

test("a lead that keeps moving pauses the roll before any stop", async () => {
  const { run, world, first } = createRun();
  run.stage.witness.onEvent.add((_log, _n, event) => {
    if (event.type === "run-created") world.moveLead(first);
    if (event.type === "turns-replanned") world.moveLead(event.phases[0]?.turn ?? "");
  });
  await run.begin();
  await run.settle(0);
  expect(run.status).toMatchObject({ is: "paused", rule: "lead-unstable" });
  expect(run.stopped).toEqual([]);
});

test("a paused roll hides no dead node, and does not keep the cluster down after a blackout", async () => {
  const { run, second } = createRun();
  await run.begin("", "step");
  await run.settle(0);
  run.cutPower();
  await run.settle();
  expect(run.nodes.filter(run.isRunning)).toEqual(run.nodes);
  expect(run.status).toMatchObject({ how: "aborted", verdict: expect.stringContaining("Left: the roll of member1, ") });
  expect(adviseAfterWork(run.office, "db", 0)[0]).toMatchObject({
    command: "muster resume db",
    options: { step: true },
  });
  await run.begin("", "step");
  await run.settle(0);
  run.killNode(second);
  await run.settle();
  expect(run.listAlarms()).toContain(`node-differs: ${second} is stopped`);
});

test("a manual roll gets no command after a blackout, and the outage is reported", async () => {
  const { run } = createRun();
  await run.begin("", "manual");
  await run.stage.pass(5_000);
  run.cutPower();
  await run.stage.pass(5 * 60_000);
  expect(run.stage.witness.starts).toEqual([]);
  expect(run.listAlarms().join()).toContain("cluster-stopped");
});

test("a stop that a person asked for stays a stop", async () => {
  const { run } = createRun();
  await run.desk.apply(`${run.stage.scene.text}autostart: true\n`);
  await run.settle();
  await run.operator.start("stop", null, [], "step");
  run.cutPower();
  await run.stage.pass(5 * 60_000);
  expect(run.nodes.filter(run.isRunning)).toEqual([]);
});

test("a manual roll goes on after a restart that no probe has seen", async () => {
  const { run, world, first, second } = createRun();
  await run.begin("", "manual");
  await run.stage.pass(10_000);
  expect(run.operator.sentence).toContain(`run stop on ${first}`);
  Object.assign(world.world.hosts[first] ?? {}, { starts: 1 });
  await run.stage.pass(30_000);
  expect(run.operator.sentence).toContain(`run stop on ${second}`);
});

test("no override lets a roll start its node into a cluster that a blackout has left down", async () => {
  const galera = await loadProduct("galera");
  const run = new ChangedRun(galera, chooseScene(galera)(), "roll");
  await run.desk.apply(run.stage.scene.text);
  await run.settle();
  await run.operator.start("roll", null);
  await run.stage.clock.until(() => run.stopped.length === 1, 600_000);
  run.cutPower();
  await run.settle();
  const commands = run.stage.witness.starts.length;
  for (const accept of [[], ["others-serve"]]) {
    await run.operator.ask({ do: "resume", who: "ann", accept });
    await run.settle(0);
  }
  expect(run.status, run.pauses.join()).toMatchObject({ is: "paused", rule: "cluster-down" });
  expect(run.stage.witness.starts).toHaveLength(commands);
});
