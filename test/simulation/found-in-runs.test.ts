/** Faults in the decisions of runs that storms found, each as a single case. */

import { expect, test, vi } from "vitest";
import { choicesOf } from "../../controller/cluster/run/pause-options.ts";
import type { Lease } from "../../controller/journal/leadership/lease.ts";
import { JOURNAL_STREAM } from "../../controller/journal/streams.ts";
import { TRY_AGAIN_MS } from "../../controller/runtime/agents/command-delivery.ts";
import { MusterError } from "../../shared/errors.ts";
import { OC_SMALL } from "../scenarios/ocient-clusters.ts";
import { done } from "./cases/checks.ts";
import { atscaleScene, ocientScene } from "./cases/scenes.ts";
import { dice } from "./kernel/dice.ts";
import { Operator } from "./operator.ts";
import { modelDefinition } from "./products/any-product.ts";
import { THREE } from "./products/atscale.ts";
import { loadBundled } from "./products/model.ts";
import { Stage } from "./stage.ts";

const CANCELLING = { nodes: ["f-1"], set: { onHeld: "cancel" } };

test("a controller that may not issue commands does not list what holds a node again and again", async () => {
  const { fleet } = ocientScene({ text: OC_SMALL, faults: ["f-1:query-holds"] });
  await fleet.start("quiesce", CANCELLING);
  let lists = 0;
  fleet.onWritten = (_log, _n, { type }) => {
    if (type === "held-listed") lists += 1;
  };
  vi.spyOn(fleet.controller.lease as Lease, "held").mockReturnValue(false);
  await fleet.pass(10_000);
  expect(lists).toBe(0);
  vi.restoreAllMocks();
  await fleet.until(() => lists === 1, "it lists them before the command", 10_000);
});

test("a phase does not end while a command against what held its node still runs", async () => {
  const scene = ocientScene({ text: OC_SMALL, faults: ["f-1:query-holds"], setup: { stopTimeoutMs: 360_000 } });
  scene.hosts.setFault("s-1", "commands-return-late", true);
  await done(scene, "quiesce", CANCELLING);
  const last = scene.fleet
    .events()
    .map(({ type }) => type)
    .slice(-4);
  expect(last).toEqual(["step-seen", "command-ended", "phase-ended", "run-ended"]);
});

test("a graceful stop does not wait for the queries of SQL nodes that are down", async () => {
  const { fleet, begun } = ocientScene({ text: OC_SMALL, faults: ["s-1:failed-unit", "s-2:failed-unit"] });
  await fleet.start("stop", { set: { graceful: true } });
  await fleet.until(() => begun().includes("f-1 quiesce rolehostd"), "the phase after the queries", 300_000);
});

test("after a takeover only observations count that were requested once it was journalled", async () => {
  const { fleet, begun } = atscaleScene({ nodes: THREE });
  await fleet.start("stop");
  await fleet.until(() => begun().length === 1, "the first stop runs");
  fleet.takeOver();
  await fleet.until(() => fleet.controller.leads, "it leads");
  expect(fleet.run.watermark).toBeGreaterThan(
    fleet.events().find((event) => event.type === "epoch-began")?.token ?? Number.NaN,
  );
});

test("after a takeover the first stop of a phase checks again who leads", async () => {
  const { fleet, hosts, begun } = atscaleScene({ nodes: THREE });
  fleet.onWritten = (_log, _n, event) => {
    if (event.type === "phase-began" && event.phase === 1) fleet.crash();
  };
  await fleet.start("stop");
  await fleet.settled();
  hosts.fault("e1:leader-moves");
  await fleet.pass(5_000);
  fleet.takeOver();
  expect((await fleet.settled()).status).toMatchObject({ is: "paused", rule: "roles-changed" });
  expect(begun()).toEqual([]);
});

test("a command that an agent refuses as too late is tried again only after a pause", async () => {
  const { fleet, begun } = atscaleScene({ nodes: THREE });
  const refusedMs: number[] = [];
  fleet.fate = (_host, kind) => {
    if (kind !== "execute" || refusedMs.length === 3) return "through";
    refusedMs.push(fleet.clock.nowMs);
    throw new MusterError("too-late", "the agent was suspended");
  };
  await fleet.start("stop");
  await fleet.until(() => begun().length === 1, "the first stop runs");
  const voided = fleet.log.filter(({ event }) => event.type === "command-ended");
  expect(voided.map(({ atMs }, i) => atMs - (refusedMs[i] ?? 0))).toEqual(Array(3).fill(TRY_AGAIN_MS));
});

test("a SIGKILL of a node that an aborted run left quiescing needs an override", async () => {
  const { fleet, begun, harms } = ocientScene({ text: OC_SMALL, faults: ["f-1:query-holds"] });
  await fleet.start("quiesce", { nodes: ["f-1"] });
  await fleet.until(() => begun().includes("f-1 quiesce rolehostd"), "the quiesce");
  await fleet.ask({ do: "abort", who: "test", reason: "enough" });
  await fleet.settled();
  for (const verb of ["stop", "restart"])
    expect((await fleet.plan(verb)).refused).toMatchObject([{ rule: "quiescing", override: "quiescing:f-1" }]);
  expect((await fleet.plan("stop", { overrides: ["quiescing:f-1"] })).refused).toEqual([]);
  expect(harms()).toEqual([]);
});

async function startOnGenericModel(product: string, verb: string): Promise<{ stage: Stage; operator: Operator }> {
  const model = modelDefinition(loadBundled(product));
  let scene = model.measured;
  for (let seed = 1; scene.verb !== verb; seed += 1) scene = model.draw(dice(seed));
  const stage = new Stage({ model, scene, dice: dice(3), controllers: 2 });
  for (const controller of stage.controllers) controller.wallOffsetMs = 0;
  const operator = new Operator(stage, dice(4));
  await stage.someoneLeads();
  await operator.apply(scene.text);
  await operator.start(verb, scene.leader);
  return { stage, operator };
}

test("a command without a goal is not issued for a node that is not seen", async () => {
  const { stage, operator } = await startOnGenericModel("redis", "start");
  await stage.clock.until(() => stage.witness.starts.length > 0, 60_000);
  stage.hosts.get("sentinel1")?.losePower(3_600_000);
  await stage.pass(90_000);
  expect(operator.sentence).toContain("Checking sentinel1 before its command");
  expect([...stage.witness.logs.of("db.1").issued.keys()].join()).not.toContain("sentinel1");
});

test("a run whose hosts are further than its journal does not repeat the lost steps", async () => {
  const { stage, operator } = await startOnGenericModel("mysql", "restart");
  const starts = () => stage.witness.starts.filter(({ id }) => id.includes("/start/"));
  await stage.clock.until(() => starts().length === Object.keys(stage.scene.hosts).length, 600_000);
  stage.leader?.process.freeze();
  const events = stage.witness.logs.of("db.1").events();
  const kept = events.findLastIndex((event) => event.type === "command-ended" && event.id.includes("/stop/")) + 1;
  stage.witness.logs.lost(stage.nats.loseTail(JOURNAL_STREAM, events.length - kept));
  await stage.pass(90_000);
  const run = operator.open?.run;
  expect(run?.status).toMatchObject({
    rule: "journal-behind",
    reason: expect.stringContaining("has already run start"),
  });
  expect(run && choicesOf(run, stage.model.definition).map(({ asks }) => asks)).toEqual(["abort"]);
  await operator.ask({ do: "abort", who: "test", reason: "as advised" });
  await operator.start("start", stage.scene.declared.nodes[0]?.name ?? null);
  await stage.clock.until(() => operator.open === null, 600_000);
  expect(operator.run).toMatchObject({ id: "db.2", status: { how: "done" } });
  expect([...stage.world.harms, ...stage.witness.faults]).toEqual([]);
});

test.each([1, 3])("a new leader keeps its lease although a run has an event behind a gap of %i", async (size) => {
  const { stage, operator } = await startOnGenericModel("etcd", "roll");
  await stage.clock.until(() => stage.witness.starts.length > 0, 60_000);
  stage.leader?.process.freeze();
  const delayed = stage.nats.last(JOURNAL_STREAM, "muster.journal.db.1.*") ?? expect.unreachable();
  stage.witness.logs.lost(stage.nats.loseTail(JOURNAL_STREAM, size + 1).filter((one) => one !== delayed.subject));
  stage.nats.create(JOURNAL_STREAM, delayed.subject, delayed.bytes);
  await stage.pass(120_000);
  expect(operator.run?.status).toMatchObject({ how: "done" });
  expect(
    stage.witness.logs
      .of("db.1")
      .events()
      .filter(({ type }) => type === "epoch-began"),
  ).toHaveLength(1);
});

test("an Ocient node is not taken for stopped on an old listing of ps", async () => {
  const { fleet } = ocientScene({ text: OC_SMALL });
  await fleet.start("stop");
  await fleet.journalled("the roll call ends", ({ type }) => type === "phase-ended");
  fleet.delivers = ({ node, probe }) => node !== "f-1" || probe !== "age";
  expect((await fleet.settled()).status).toMatchObject({ is: "paused", node: "f-1" });
});
