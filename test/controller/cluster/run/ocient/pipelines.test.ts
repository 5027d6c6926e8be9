/** Ocient's data pipelines around a stop, with a virtual clock. Judged by the simulated system's own records. */
import { expect, test } from "vitest";
import { JOURNAL_STREAM } from "../../../../../controller/journal/streams.ts";
import type { Pipeline } from "../../../../../controller/rehearsal/simulator/products/ocient/world/state.ts";
import { checkParameters } from "../../../../../shared/definition/template.ts";
import { OC_FOUR } from "../../../../scenarios/ocient-clusters.ts";
import { abortAfter, clean, done, killAt } from "../../../../simulation/cases/checks.ts";
import { type OcientScene, ocientScene } from "../../../../simulation/cases/scenes.ts";
import { dice } from "../../../../simulation/kernel/dice.ts";
import { Operator } from "../../../../simulation/operator.ts";
import { buildScene } from "../../../../simulation/products/model.ts";
import { OcientHosts, ocient, product } from "../../../../simulation/products/ocient.ts";
import { Stage } from "../../../../simulation/stage.ts";

const pipeline = (name: string, state: Pipeline["state"] = "RUNNING", database = "shop"): Pipeline => ({
  database,
  name,
  state,
  node: "l-1",
});
const USUAL = [pipeline("orders"), pipeline("paused", "STOPPED"), pipeline("clicks", "RUNNING", "web")];

const sceneWith = (pipelines: Pipeline[] = USUAL, faults: string[] = []): OcientScene =>
  ocientScene({ text: OC_FOUR, setup: { lat: false, pipelines }, faults });
const states = ({ hosts }: OcientScene): string[] => hosts.world.pipelines.map(({ state }) => state);
const statements = (scene: OcientScene): string[] => scene.begun().filter((command) => command.includes("-pipeline"));
const owed = ({ fleet }: OcientScene): string[] => (fleet.run?.debts ?? []).map(({ what }) => what);

function change({ hosts }: OcientScene, name: string, state: Pipeline["state"]): void {
  for (const one of hosts.world.pipelines) if (one.name === name) one.state = state;
}

test.each([{}, { graceful: true }])(
  "a stop with %j stops running pipelines, and the start resumes only those",
  async (set) => {
    const scene = sceneWith();
    await done(scene, "stop", { set });
    expect(scene.begun().slice(0, 2)).toEqual(["s-1 stop-pipeline orders", "s-1 stop-pipeline clicks"]);
    expect(owed(scene)).toEqual(["pipeline: shop.orders", "pipeline: web.clicks"]);
    await done(scene, "start");
    expect(states(scene)).toEqual(["RUNNING", "STOPPED", "RUNNING"]);
    expect(owed(scene)).toEqual([]);
    clean(scene);
  },
);

test.each([true, false])(
  "with pipelines=%s, the plan of a stop names the loads that it may lose",
  async (pipelines) => {
    const { notes } = await sceneWith().fleet.plan("stop", { set: { pipelines } });
    expect(notes.join("\n")).toMatch(/shop.orders, web.clicks. One that is transactional MAY LOSE ITS UNFINISHED LOAD/);
  },
);

test.each([9, 10, 12])("a restart resumes them, if the controller dies at event %i", async (n) => {
  const scene = sceneWith(USUAL, ["*:pipelines-lower-case"]);
  await killAt(scene, "restart", n);
  expect(states(scene)).toEqual(["RUNNING", "STOPPED", "RUNNING"]);
  expect(statements(scene)).toHaveLength(4);
  clean(scene);
});

test("another SQL node stops them if the first does not answer", async () => {
  const scene = sceneWith(USUAL, ["s-1:pyocient-login"]);
  await done(scene, "stop");
  expect(statements(scene)).toEqual(["s-2 stop-pipeline orders", "s-2 stop-pipeline clicks"]);
  clean(scene);
});

test("without a list the plan warns with the server's error, and the restart works as on a LAT site", async () => {
  const scene = ocientScene({ text: OC_FOUR, faults: ["*:pipelines-unknown"] });
  expect((await scene.fleet.plan("stop")).warnings).toContainEqual(
    expect.stringMatching(/"Pipelines" is left out.*pipeline_status' is not valid/),
  );
  expect((await scene.fleet.plan("stop", { set: { pipelines: false } })).warnings.join()).not.toContain("Pipelines");
  await done(scene, "restart");
  clean(scene);
});

test("a plan has no phase for pipelines, and no warning, if none runs", async () => {
  const { phases, warnings } = await sceneWith([pipeline("paused", "STOPPED")]).fleet.plan("restart");
  expect([...phases.map(({ name }) => name), ...warnings].join()).not.toContain("Pipelines");
});

test("the judge sees a stop that leaves them running", async () => {
  const scene = sceneWith();
  await done(scene, "stop", { set: { pipelines: false } });
  expect(scene.harms()).toEqual([expect.stringContaining("pipeline-still-running")]);
  expect(states(scene)).toEqual(["FAILED", "STOPPED", "FAILED"]);
});

test("names stay text", async () => {
  const names = ["Mixed Case", "a; DROP PIPELINE b --", "it's", "{pyocient}", "select", "a.b", "größe"];
  const scene = sceneWith(names.map((name) => pipeline(name)));
  await done(scene, "restart");
  expect(statements(scene)).toEqual(
    ["stop", "start"].flatMap((how) => names.map((name) => `s-1 ${how}-pipeline ${name}`)),
  );
  clean(scene);
});

const UNQUOTABLE = ['a" b', "a$$", "a\\", "a\nb"];

test.each(UNQUOTABLE)("agents refuse the name %j", (name) => {
  const given = { pipeline: "shop.a", pipelineDatabase: "shop", pipelineName: name };
  expect(() => checkParameters("stop-pipeline", ocient.actions["stop-pipeline"] ?? { parameters: {} }, given)).toThrow(
    "does not match",
  );
});

test("such names reach no statement, and a person stops them", async () => {
  const scene = sceneWith([...UNQUOTABLE, "orders"].map((name) => pipeline(name)));
  await scene.fleet.start("stop");
  expect((await scene.fleet.settled()).status).toMatchObject({ reason: expect.stringContaining("Run STOP PIPELINE") });
  expect(scene.begun()).toEqual(["s-1 stop-pipeline orders"]);
  for (const name of UNQUOTABLE) change(scene, name, "STOPPED");
  await scene.fleet.ask({ do: "resume", who: "test", accept: [] });
  expect((await scene.fleet.settled()).status).toMatchObject({ how: "done" });
  expect(owed(scene)).toEqual(["pipeline: shop.orders"]);
  clean(scene);
});

test("one that a person stops after the plan is not owed, and one that completes gets no statement", async () => {
  const scene = sceneWith(["a", "by_hand", "batch", "z"].map((name) => pipeline(name)));
  await scene.fleet.start("restart");
  change(scene, "by_hand", "STOPPED");
  await scene.fleet.journalled("a command", ({ type }) => type === "command-issued");
  change(scene, "batch", "COMPLETED");
  expect((await scene.fleet.settled()).status).toMatchObject({ how: "done" });
  expect(states(scene)).toEqual(["RUNNING", "STOPPED", "COMPLETED", "RUNNING"]);
  expect(statements(scene)).toHaveLength(4);
  clean(scene);
});

test("without the privilege no node is stopped, and a retry passes over what a person has stopped", async () => {
  const scene = sceneWith(USUAL, ["s-1:pipelines-denied"]);
  await scene.fleet.start("stop");
  expect((await scene.fleet.settled()).status).toMatchObject({ is: "paused", rule: "command-failed" });
  expect(scene.begun()).toEqual(["s-1 stop-pipeline orders"]);
  change(scene, "orders", "STOPPED");
  scene.hosts.fault("s-1:pipelines-denied", false);
  await scene.fleet.ask({ do: "retry", who: "test", node: "s-1" });
  expect((await scene.fleet.settled()).status).toMatchObject({ how: "done" });
  expect(statements(scene)).toEqual(["s-1 stop-pipeline orders", "s-1 stop-pipeline clicks"]);
  clean(scene);
});

test("after an abort, a start resumes what is still stopped and names what failed or is gone", async () => {
  const scene = sceneWith(["a", "by_hand", "broken", "dropped"].map((name) => pipeline(name)));
  await abortAfter(scene, "stop", "Pipelines stopped");
  change(scene, "by_hand", "RUNNING");
  change(scene, "broken", "FAILED");
  scene.hosts.world.pipelines.pop();
  await done(scene, "start");
  expect(statements(scene).slice(4)).toEqual(["s-1 start-pipeline a"]);
  expect(scene.fleet.events().flatMap((event) => (event.type === "step-seen" && event.remarks) || [])).toEqual([
    expect.stringContaining("shop.broken is FAILED"),
    expect.stringContaining("shop.dropped is no longer listed"),
  ]);
  expect(owed(scene)).toEqual([]);
  clean(scene);
});

test("a roll names them and leaves them running", async () => {
  const scene = sceneWith();
  const options = { nodes: ["l-1"] };
  expect((await scene.fleet.plan("roll", options)).notes.join()).toContain("shop.orders, web.clicks");
  await done(scene, "roll", options);
  expect(statements(scene)).toEqual([]);
  clean(scene);
});

async function stopTwoPipelines(): Promise<{ stage: Stage; operator: Operator }> {
  const scene = buildScene(
    ocient,
    { text: OC_FOUR, verb: "stop" },
    (site) => new OcientHosts(site, { pipelines: USUAL }, 10),
  );
  const stage = new Stage({ model: product, scene, dice: dice(3), controllers: 2 });
  const operator = new Operator(stage, dice(4));
  await stage.someoneLeads();
  await operator.apply(scene.text);
  await operator.start("stop", null);
  await stage.clock.until(() => stage.witness.starts.length === 2, 600_000);
  return { stage, operator };
}

test("a leader that has no heartbeat yet finds the debts of a closed run whose end NATS lost", async () => {
  const { stage, operator } = await stopTwoPipelines();
  await operator.ask({ do: "abort", who: "test", reason: "enough" });
  await stage.pass(10_000);
  stage.leader?.process.freeze();
  const { length } = stage.witness.logs.of("oc-four.1").events();
  stage.witness.logs.lost(stage.nats.loseTail(JOURNAL_STREAM, length - 2));
  stage.witness.onEvent.add((_log, _n, { type }) => {
    if (type === "looked-anew") stage.leader?.office?.observations.agents.clear();
  });
  await stage.pass(120_000);
  expect(
    stage.witness.logs
      .of("oc-four.1")
      .events()
      .flatMap((event) => (event.type === "debt-owed" ? event.what : [])),
  ).toEqual(["pipeline: shop.orders", "pipeline: web.clicks", "lat"]);
});

test.each([1, 2])("debts are recorded again if NATS loses the last %i of two commands", async (lost) => {
  const { stage, operator } = await stopTwoPipelines();
  stage.leader?.process.freeze();
  const events = stage.witness.logs.of("oc-four.1").events();
  const debts = events.flatMap(({ type }, i) => (type === "debt-owed" ? [i] : []));
  stage.witness.logs.lost(stage.nats.loseTail(JOURNAL_STREAM, events.length - (debts.at(-lost) ?? 0)));
  await stage.clock.until(() => operator.run?.status.is === "ended", 600_000);
  expect(operator.run?.status).toMatchObject({ how: "done" });
  expect(stage.leader?.office?.readClusterRecord("oc-four").debts.map(({ what }) => what)).toEqual([
    "pipeline: shop.orders",
    "pipeline: web.clicks",
    "lat",
  ]);
  expect(stage.world.harms).toEqual([]);
});
