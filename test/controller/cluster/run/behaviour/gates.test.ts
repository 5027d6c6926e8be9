/**
 * Which observations open a gate (not retained, old or unrequested ones), and how long it stays open.
 */
import { describe, expect, test } from "vitest";
import {
  emptyObservations,
  type ObservationStore,
  recordObservation,
  recordPulse,
} from "../../../../../controller/cluster/observations/observation-store.ts";
import { freshTimers } from "../../../../../controller/cluster/run/base/timers.ts";
import { decide } from "../../../../../controller/cluster/run/decide/decide-run.ts";
import type { Run } from "../../../../../controller/cluster/run/model/run.ts";
import { atscaleScene, type Scene } from "../../../../simulation/cases/scenes.ts";
import { THREE } from "../../../../simulation/products/atscale.ts";
import { atscale } from "../../../../support/atscale-sight.ts";

/** The run waits until the replica is stopped, and it is; observations as the controller received them. */
async function aboutToOpen(): Promise<{ scene: Scene; run: Run; fleet: ObservationStore; now: number }> {
  const scene = atscaleScene({ nodes: THREE, leader: "e2" });
  const { fleet } = scene;
  await fleet.start("stop");
  await fleet.until(() => fleet.run.open.size === 1, "the first stop");
  let before: Run = fleet.run;
  fleet.onWritten = (_log, _n, event) => {
    if (event.type === "step-seen" && event.phase === 1) before = fleet.run;
  };
  await fleet.journalled("the replica is seen", (event) => event.type === "step-seen" && event.phase === 1);
  return { scene, run: before, fleet: fleet.view, now: fleet.clock.now() };
}

/** One observation is enough, so that each test is only about which ones count. */
const { stopped } = atscale.conditions;
if (!stopped) throw new Error("the definition has no condition `stopped`");
const opensAtOnce = {
  ...atscale,
  conditions: { ...atscale.conditions, stopped: { ...stopped, steady: { for: 0, looks: 1 } } },
};

const decided = (run: Run, observations: ObservationStore, now: number) =>
  decide(run, { definition: opensAtOnce, observations, now, speed: 1, timers: freshTimers }).effects.map((intent) =>
    intent.do === "append" ? intent.event.type : `look ${"node" in intent ? intent.node : intent.do}`,
  );

describe("a gate", () => {
  test("opens on recent observations that were requested after the result and received live", async () => {
    const { run, fleet: observations, now } = await aboutToOpen();
    expect(decided(run, observations, now)).toEqual(["step-seen"]);
  });

  test("does not open on retained observations", async () => {
    const { run, fleet: observations, now } = await aboutToOpen();
    const retained = emptyObservations();
    for (const { observation } of observations.observations.values())
      recordObservation(retained, { observation, receivedAt: now, retained: true });
    expect(decided(run, retained, now)).toEqual(["look e1"]);
  });

  test("does not open on observations older than 30 s, or of a silent agent", async () => {
    const { run, fleet: observations, now } = await aboutToOpen();
    expect(decided(run, observations, now + 29_000)).toEqual(["look e1"]);
    for (const host of observations.agents.keys()) recordPulse(observations, host, now + 29_000);
    expect(decided(run, observations, now + 29_000)).toEqual(["step-seen"]);
    expect(decided(run, observations, now + 31_000)).toEqual(["look e1"]);
  });

  test("does not open while one of its observations was requested before the result", async () => {
    const { run, fleet: observations, now } = await aboutToOpen();
    for (const probe of ["services", "processes", "ports"]) {
      const early = emptyObservations();
      for (const { observation } of observations.observations.values()) {
        const token = observation.node === "e1" && observation.probe === probe ? run.watermark - 1 : observation.token;
        recordObservation(early, { observation: { ...observation, token }, receivedAt: now, retained: false });
      }
      expect(decided(run, early, now), probe).toEqual(["look e1"]);
    }
  });

  test("does not open on observations that another controller requested, whatever their token", async () => {
    const { run, fleet: observations, now } = await aboutToOpen();
    for (const [asker, decides] of [
      ["j-1/m1", ["step-seen"]],
      ["j-1/m2", ["look e1"]],
      ["j-2/m1", ["look e1"]],
    ] as const) {
      const own = emptyObservations("j-1/m1");
      for (const { observation } of observations.observations.values())
        recordObservation(own, { observation: { ...observation, asker }, receivedAt: now, retained: false });
      expect(decided(run, own, now), asker).toEqual(decides);
    }
  });

  test("of a start opens only after two observations of the same processes", async () => {
    const scene = atscaleScene({ nodes: THREE, leader: "e1", start: "stopped" });
    const { fleet } = scene;
    await fleet.start("start", { leader: "e1" });
    await fleet.journalled("the coordinator is up", (event) => event.type === "step-seen" && event.phase === 1);
    const looks = fleet.delivered.filter(
      ({ observation: o }) => o.node === "c1" && o.probe === "services" && o.yields.result === "seen",
    );
    const ages = looks.slice(-2).map(({ observation: o }) => (o.yields.result === "seen" ? pids(o.yields.value) : ""));
    expect(new Set(ages).size).toBe(1);
    expect(fleet.sentences.some((sentence) => sentence.includes("Muster checks that this lasts"))).toBe(true);
  });
});

describe("before a command", () => {
  test("achieved states are verified again after 30 s without observations, with their own minute", async () => {
    const scene = atscaleScene({});
    const { fleet } = scene;
    await fleet.start("stop");
    await fleet.journalled(
      "the first query engine is seen stopped",
      (event) => event.type === "step-seen" && event.phase === 1,
    );
    // The second node is unknown for three minutes; meanwhile every observation of the first has become old.
    scene.hosts.fault("q2:supervisor-denied");
    await fleet.pass(180_000);
    expect(scene.begun()).toEqual(["stop q1"]);
    scene.hosts.fault("q2:supervisor-denied", false);
    await fleet.settled();
    expect(fleet.run.status, fleet.sentence).toMatchObject({ is: "ended", how: "done" });
  });

  test("a change that somebody undid pauses the run", async () => {
    const scene = atscaleScene({});
    const { fleet } = scene;
    await fleet.start("stop");
    await fleet.until(() => scene.begun().at(-1) === "stop e2", "the replica stops");
    void scene.hosts.call("q2", "atscale_start");
    const run = await fleet.settled();
    expect(run.status).toMatchObject({ is: "paused", rule: "changed", node: "q2" });
    expect(scene.begun()).toEqual(["stop q1", "stop q2", "stop e2", "start q2"]);
  });
});

const pids = (value: unknown) =>
  JSON.stringify((value as { services: { pid: number }[] }).services.map(({ pid }) => pid));
