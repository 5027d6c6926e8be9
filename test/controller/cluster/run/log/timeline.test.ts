/** Timelines of whole runs in virtual time, judged by the delays that the tests cause. */
import { describe, expect, test } from "vitest";
import { buildTimeline, type Timeline } from "../../../../../controller/cluster/run/log/timeline.ts";
import type { RunEvent } from "../../../../../controller/cluster/run/model/run-events.ts";
import { sumSpans } from "../../../../../shared/timeline/spans.ts";
import type { Fleet } from "../../../../simulation/cases/fleet.ts";
import { atscaleScene, type Scene, type SceneOptions } from "../../../../simulation/cases/scenes.ts";
import { product, THREE } from "../../../../simulation/products/atscale.ts";

async function startStop(options: SceneOptions = {}): Promise<Scene> {
  const scene = atscaleScene({ nodes: THREE, leader: "e2", ...options });
  await scene.fleet.start("stop");
  return scene;
}

/** Also checks that every moment of the run counts once. */
async function finish(fleet: Fleet): Promise<Timeline> {
  const { status, startedAtMs, lastAtMs } = await fleet.settled();
  expect(status.is, fleet.sentence).toBe("ended");
  const timeline = buildTimeline(fleet.events(), lastAtMs + 60_000);
  expect(sumSpans(timeline.spans).totalMs).toBeCloseTo(lastAtMs - startedAtMs);
  return timeline;
}

const sumNode = ({ rows }: Timeline, node: string) => sumSpans(rows.get(node) ?? []);
const seconds = (low: number, high: number) => expect.toSatisfy((ms) => ms >= low * 1_000 && ms <= high * 1_000);
const reach = (fleet: Fleet, type: RunEvent["type"]) => fleet.journalled(type, (event) => event.type === type);

describe("the timeline", () => {
  test("charges a process that outlives its command to the database, on that node only", async () => {
    const timeline = await finish((await startStop({ faults: ["e1:stop-lingers"] })).fleet);
    expect([...timeline.rows.keys()].slice(0, 2)).toEqual(["e1", "e2"]);
    expect(sumNode(timeline, "e1")).toMatchObject({ commandMs: seconds(20, 41), databaseMs: seconds(59, 63) });
    expect(sumNode(timeline, "e2").databaseMs).toEqual(seconds(0, 12));
    expect(sumSpans(timeline.spans)).toMatchObject({ musterMs: seconds(0.1, 15), pausedMs: 0, unknownMs: 0 });
  });

  test("gives each node of a parallel phase its own wait", async () => {
    const { fleet } = atscaleScene({ start: "stopped", faults: ["q2:slow-engine"] });
    await fleet.start("start");
    const timeline = await finish(fleet);
    expect(fleet.run.phases.some(({ plan }) => plan.mode === "parallel" && String(plan.nodes) === "q1,q2")).toBe(true);
    expect(sumNode(timeline, "q2").databaseMs).toEqual(seconds(170, 220));
    expect(sumNode(timeline, "q1").databaseMs).toEqual(seconds(10, 60));
  });

  test("charges lost probe results to Muster", async () => {
    const { fleet } = await startStop();
    await reach(fleet, "command-issued");
    fleet.delivers = () => false;
    await reach(fleet, "command-ended");
    await fleet.pass(20_000);
    fleet.delivers = () => true;
    expect(sumNode(await finish(fleet), "e1")).toMatchObject({ musterMs: seconds(20, 35), databaseMs: 0 });
  });

  test.each([
    ["a prescribed hold to the database", { looks: 1, for: 50_000 }, { databaseMs: seconds(50, 64) }],
    ["confirming probes to Muster", { looks: 60, for: 0 }, { databaseMs: seconds(0, 12), musterMs: seconds(10, 130) }],
  ])("charges %s", async (_, steady, times) => {
    const { conditions } = product.definition;
    if (!conditions.stopped) throw new Error("no condition `stopped`");
    const definition = {
      ...product.definition,
      conditions: { ...conditions, stopped: { ...conditions.stopped, steady } },
    };
    expect(sumNode(await finish((await startStop({ definition })).fleet), "e1")).toMatchObject(times);
  });

  test("shows an open pause up to now, and both attempts of a retry", async () => {
    const { fleet } = await startStop({ faults: ["e1:stop-fails"] });
    const { lastAtMs } = await fleet.settled();
    expect(sumNode(buildTimeline(fleet.events(), lastAtMs + 7_000), "e1").pausedMs).toBeCloseTo(7_000);
    await fleet.pass(100_000);
    await fleet.ask({ do: "retry", who: "ann", node: "e1" });
    await fleet.settled();
    await fleet.pass(10_000);
    await fleet.ask({ do: "abort", who: "ann", reason: "" });
    const timeline = await finish(fleet);
    const kinds = timeline.rows.get("e1")?.flatMap(({ kind }) => (kind === "muster" ? [] : kind));
    expect(kinds).toEqual(["command", "paused", "command", "paused"]);
    expect(sumSpans(timeline.spans).pausedMs).toEqual(seconds(110, 111));
    expect(sumNode(timeline, "e2").pausedMs).toBe(0);
  });

  test("does not charge the time without a controller to the command that was open", async () => {
    const { fleet } = await startStop();
    await reach(fleet, "command-issued");
    await fleet.pass(2_000);
    fleet.crash();
    await fleet.pass(300_000);
    fleet.takeOver();
    const timeline = await finish(fleet);
    expect(sumNode(timeline, "e1")).toMatchObject({ unknownMs: seconds(302, 320), commandMs: seconds(0, 5) });
    expect(sumSpans(timeline.spans).unknownMs).toEqual(seconds(302, 320));
  });

  test("does not guess at the waits of an older journal, and survives a clock that was set back", async () => {
    const { fleet } = await startStop();
    const { commandMs, totalMs } = sumSpans((await finish(fleet)).spans);
    const older = fleet.events().map(({ databaseMs: _, ...event }) => event);
    expect(sumSpans(buildTimeline(older, 0).spans)).toMatchObject({ commandMs, totalMs, databaseMs: 0, musterMs: 0 });
    const setBack = fleet.events().map((event, i) => ({ ...event, atMs: event.atMs - (i > 0 ? 3_600_000 : 0) }));
    expect(sumSpans(buildTimeline(setBack, 0).spans).commandMs).toBeCloseTo(commandMs);
  });
});
