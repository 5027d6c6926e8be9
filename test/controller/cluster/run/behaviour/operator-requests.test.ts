/**
 * Requests of operators to a run, and their effects.
 */
import { describe, expect, test } from "vitest";
import { choicesOf } from "../../../../../controller/cluster/run/pause-options.ts";
import { endedOf, pausesOf, twice } from "../../../../simulation/cases/checks.ts";
import { atscaleScene, type Scene } from "../../../../simulation/cases/scenes.ts";
import { THREE } from "../../../../simulation/products/atscale.ts";

const who = "a person";

async function running(options: Parameters<typeof atscaleScene>[0] = {}, verb = "stop"): Promise<Scene> {
  const scene = atscaleScene(options);
  await scene.fleet.start(verb);
  await scene.fleet.until(() => scene.begun().length === 1, "the first command runs");
  return scene;
}

describe("pause", () => {
  test("lets the running command finish, journals its result, and issues nothing more however long it lasts", async () => {
    const scene = await running();
    await scene.fleet.ask({ do: "pause", who });
    await scene.fleet.pass(3_600_000);
    expect(scene.begun()).toEqual(["stop q1"]);
    expect(endedOf(scene.fleet.events())).toEqual(["bi.1/1/q1/stop/1 exited"]);
    await scene.fleet.ask({ do: "resume", who, accept: [] });
    expect((await scene.fleet.settled()).status).toMatchObject({ how: "done" });
    expect(scene.begun()).toHaveLength(5);
    expect(twice(scene)).toEqual([]);
  });

  test("returns the new state, as a resume does, and its reason is recorded", async () => {
    const { fleet } = await running();
    const paused = await fleet.ask({ do: "pause", who, reason: "phone call" });
    expect(paused).toMatch(/^Paused: a person asked for the pause: phone call\./);
    expect(fleet.events().at(-1)).toMatchObject({ type: "paused", who, said: "phone call" });
    expect(await fleet.ask({ do: "resume", who, accept: [] })).not.toContain("Paused");
  });

  test("no command begins between any pause and its resume", { tags: ["long"] }, async () => {
    for (let at = 1; at < 12; at += 1) {
      const scene = atscaleScene({ nodes: THREE, leader: "e2", seed: at });
      const { fleet } = scene;
      await fleet.start("restart");
      await fleet.pass(at * 13_700);
      if (fleet.isSettled()) continue;
      await fleet.ask({ do: "pause", who });
      const before = scene.begun().length;
      await fleet.pass(100_000 + at * 1_000);
      expect(scene.begun()).toHaveLength(before);
      await fleet.ask({ do: "resume", who, accept: [] });
      expect((await fleet.settled()).status, fleet.sentence).toMatchObject({ how: "done" });
      expect([...scene.harms(), ...twice(scene)]).toEqual([]);
    }
  });

  test("a pause while the agent is away withdraws the command if it was never sent", async () => {
    const scene = atscaleScene({ nodes: THREE, leader: "e2" });
    const { fleet } = scene;
    let reachable = false;
    fleet.fate = (host, kind) => (host === "e1" && kind === "execute" && !reachable ? "lost" : "through");
    await fleet.start("stop");
    await fleet.until(() => fleet.run.open.size === 1, "the command is journalled");
    await fleet.ask({ do: "pause", who });
    await fleet.pass(10_000);
    reachable = true;
    await fleet.pass(600_000);
    expect(endedOf(fleet.events())).toEqual(["bi.1/1/e1/stop/1 void"]);
    expect(scene.begun()).toEqual([]);
  });
});

describe("abort", () => {
  test("waits for the running command, undoes nothing and reports each node's state", async () => {
    const scene = await running();
    await scene.fleet.ask({ do: "abort", who, reason: "enough" });
    expect(scene.fleet.run.status.is).toBe("aborting");
    const run = await scene.fleet.settled();
    expect(run.status).toMatchObject({
      is: "ended",
      how: "aborted",
      verdict: expect.stringContaining("q2, e2, e1, c1 not touched"),
    });
    expect(scene.begun()).toEqual(["stop q1"]);
    expect(endedOf(scene.fleet.events())).toEqual(["bi.1/1/q1/stop/1 exited"]);
  });

  test("right after a start leaves a node that is still starting, and the next start waits for it instead of starting it again", async () => {
    const scene = atscaleScene({ nodes: THREE, leader: "e2", start: "stopped" });
    const { fleet } = scene;
    await fleet.start("start", { leader: "e2" });
    await fleet.until(() => endedOf(fleet.events()).length === 3, "the last start has ended");
    await fleet.ask({ do: "abort", who, reason: "enough" });
    expect((await fleet.settled()).status).toMatchObject({ is: "ended", how: "aborted" });
    await fleet.start("start");
    expect((await fleet.settled()).status, fleet.sentence).toMatchObject({ is: "ended", how: "done" });
    expect(scene.begun()).toEqual(["start c1", "start e2", "start e1"]);
    expect([...scene.harms(), ...twice(scene)]).toEqual([]);
  });

  test("instead of a pause, if the run was started with that option", async () => {
    const scene = atscaleScene({ nodes: THREE, leader: "e2" });
    scene.hosts.fault("e1:stop-fails");
    await scene.fleet.start("stop", {}, "abort");
    expect((await scene.fleet.settled()).status).toMatchObject({ is: "ended", how: "aborted" });
    expect(pausesOf(scene.fleet.events())).toEqual(["command-failed"]);
    expect(scene.begun()).toEqual(["stop e1"]);
  });
});

describe("retry and skip", () => {
  test("a retry runs nothing if the goal is reached by then", async () => {
    const scene = atscaleScene({ nodes: THREE, leader: "e2" });
    const { fleet } = scene;
    scene.hosts.fault("e1:stop-fails");
    await fleet.start("stop");
    await fleet.settled();
    scene.hosts.fault("e1:stop-fails", false);
    void scene.hosts.call("e1", "atscale_stop");
    await fleet.pass(120_000);
    await fleet.ask({ do: "retry", who, node: "e1" });
    expect((await fleet.settled()).status).toMatchObject({ how: "done" });
    expect(fleet.startedOn("e1")).toEqual(["bi.1/1/e1/stop/1"]);
  });

  test("a skipped node is left out of what follows, and the summary names it", async () => {
    const scene = atscaleScene({});
    const { fleet } = scene;
    scene.hosts.fault("q1:stop-fails");
    await fleet.start("stop");
    expect((await fleet.settled()).status).toMatchObject({ rule: "command-failed", node: "q1" });
    await fleet.ask({ do: "skip", who, node: "q1", reason: "its host is being rebuilt" });
    const run = await fleet.settled();
    expect(run.status).toMatchObject({ how: "done", verdict: expect.stringContaining("NOT VERIFIED on q1") });
    expect(scene.begun().slice(1)).toEqual(["stop q2", "stop e2", "stop e1", "stop c1"]);
  });

  test("the coordinator cannot be skipped in a restart's stop: the start would begin without it", async () => {
    const scene = atscaleScene({ nodes: THREE, leader: "e1" });
    const { fleet } = scene;
    scene.hosts.fault("c1:stop-fails");
    await fleet.start("restart");
    const paused = await fleet.settled();
    expect(paused.status).toMatchObject({ is: "paused", rule: "command-failed", node: "c1" });
    expect(choicesOf(paused, fleet.definition).some(({ command }) => command.includes("skip"))).toBe(false);
    const skip = fleet.ask({ do: "skip", who, node: "c1", reason: "tired" });
    await expect(skip).rejects.toThrow('no node is left for "Coordinator"');
    expect(scene.begun().filter((command) => command.startsWith("start"))).toEqual([]);
  });

  test("a skip of a node whose command has no outcome is refused", async () => {
    const scene = await running();
    await scene.fleet.ask({ do: "pause", who });
    await expect(scene.fleet.ask({ do: "skip", who, node: "q1", reason: "tired" })).rejects.toThrow("no outcome yet");
  });

  test("a node left out of the plan is never probed, not even after a takeover", async () => {
    const scene = atscaleScene({});
    const { fleet } = scene;
    fleet.cutOff("q2");
    await fleet.start("stop", { without: ["q2"], overrides: [] });
    await fleet.until(() => scene.begun().length === 1, "the first stop");
    fleet.takeOver();
    const run = await fleet.settled();
    expect(run.status, fleet.sentence).toMatchObject({
      how: "done",
      verdict: expect.stringContaining("NOT VERIFIED on q2"),
    });
    expect(scene.begun()).toEqual(["stop q1", "stop e2", "stop e1", "stop c1"]);
  });
});

describe("an agent that is unreachable after a takeover", () => {
  test("pauses after a minute; a resume gives it another one, and the run continues once it answers", async () => {
    const scene = await running({ nodes: THREE, leader: "e2" });
    const { fleet } = scene;
    fleet.cutOff("e1");
    fleet.takeOver();
    expect((await fleet.settled()).status).toMatchObject({ is: "paused", rule: "unsettled" });
    await fleet.pass(600_000);
    await fleet.ask({ do: "resume", who, accept: [] });
    await fleet.pass(30_000);
    expect(fleet.run.status.is).toBe("running");
    fleet.cutOff("e1", false);
    expect((await fleet.settled()).status).toMatchObject({ how: "done" });
    expect(twice(scene)).toEqual([]);
  });
});

describe("a run that cannot finish by itself", () => {
  test("first names the contact in the definition, and what to send there", async () => {
    const scene = atscaleScene({});
    scene.hosts.fault("q1:stop-fails");
    await scene.fleet.start("stop");
    const paused = await scene.fleet.settled();
    if (paused.status.is !== "paused") throw new Error("it did not pause");
    const hopeless = { ...paused, status: { ...paused.status, rule: "hopeless" as const } };
    const supported = { ...scene.fleet.definition, support: "the vendor's support" };
    const [first] = choicesOf(hopeless, supported);
    expect(first?.does).toContain("the vendor's support");
    expect(first?.command).toMatch(/^muster capture \S+ --to \S+-support\.yaml$/);
    expect(choicesOf(hopeless, scene.fleet.definition).some(({ command }) => command.includes("capture"))).toBe(false);
    expect(choicesOf(paused, supported).some(({ command }) => command.includes("capture"))).toBe(false);
  });
});

describe("a node that has become unknown", () => {
  test("can be left out, after a resume and after its deadline", async () => {
    const scene = atscaleScene({ nodes: THREE, leader: "e1", start: "stopped" });
    const { fleet } = scene;
    await fleet.start("start", { leader: "e1" });
    await fleet.until(() => scene.begun().at(-1) === "start e1", "the leader starts");
    scene.hosts.fault("e1:store-down");
    expect((await fleet.settled()).status).toMatchObject({ is: "paused", rule: "stalled", node: "e1" });
    await fleet.ask({ do: "resume", who, accept: [] });
    expect((await fleet.settled()).status).toMatchObject({ is: "paused", rule: "unseen", node: "e1" });
    expect(choicesOf(fleet.run, fleet.definition).map(({ command }) => command)).toContain(
      'muster skip bi.1 e1 --reason "..."',
    );
    await fleet.ask({ do: "skip", who, node: "e1", reason: "its store is broken" });
    expect((await fleet.settled()).phases.find((phase) => phase.plan.name === "Leader")?.state).toBe("done");
  });
});

describe("roles that changed", () => {
  test("between the plan and the phase pause; a resume without accepting is refused; accepted, today's order is kept", async () => {
    const scene = atscaleScene({ leader: "e1" });
    const { fleet } = scene;
    scene.hosts.fault("e1:leader-moves-after-stop=2");
    await fleet.start("stop");
    expect((await fleet.settled()).status).toMatchObject({ is: "paused", rule: "roles-changed", node: "e2" });
    expect(scene.begun()).toEqual(["stop q1", "stop q2"]);
    await expect(fleet.ask({ do: "resume", who, accept: [] })).rejects.toThrow("roles");
    await fleet.ask({ do: "resume", who, accept: ["roles-changed"] });
    expect((await fleet.settled()).status).toMatchObject({ how: "done" });
    expect(scene.begun().slice(2)).toEqual(["stop e1", "stop e2", "stop c1"]);
    expect(scene.harms()).toEqual([]);
    expect(fleet.events().findLast((event) => event.type === "remembered")).toMatchObject({ node: "e2" });
  });
});

describe("engines that somebody else stopped during a restart, leader first", () => {
  /** Somebody stops the leader; the replica takes over and is stopped too, before Muster handles either. */
  async function overtaken(fault?: string): Promise<Scene> {
    const scene = await running({}, "restart");
    await Promise.all([scene.hosts.run("e1", "stop"), scene.fleet.pass(45_000)]);
    await Promise.all([scene.hosts.run("e2", "stop"), scene.fleet.pass(45_000)]);
    if (fault) scene.hosts.fault(fault);
    expect((await scene.fleet.settled()).status).toMatchObject({ is: "paused", rule: "roles-changed" });
    await scene.fleet.ask({ do: "resume", who, accept: ["roles-changed"] });
    await scene.fleet.settled();
    return scene;
  }
  const startedEngines = (scene: Scene) => scene.begun().filter((command) => command.startsWith("start e"));

  test("start by what their disks show: the one that took over comes first", async () => {
    const scene = await overtaken();
    expect(scene.fleet.run.status, scene.fleet.sentence).toMatchObject({ how: "done" });
    expect(startedEngines(scene)).toEqual(["start e2", "start e1"]);
    expect(scene.harms().filter((harm) => harm.includes("stale"))).toEqual([]);
  });

  test("and one that somebody else used while a start was paused keeps precedence over the planned one", async () => {
    const scene = await running({ start: "stopped" }, "start");
    await scene.fleet.ask({ do: "pause", who });
    await Promise.all([scene.hosts.run("e2", "start"), scene.fleet.pass(150_000)]);
    await Promise.all([scene.hosts.run("e2", "stop"), scene.fleet.pass(60_000)]);
    await scene.fleet.ask({ do: "resume", who, accept: [] });
    const { status } = await scene.fleet.settled();
    expect(status, scene.fleet.sentence).toMatchObject({ is: "paused", rule: "roles-changed", node: "e2" });
    expect(startedEngines(scene)).toEqual(["start e2"]);
  });

  test("are not started by what the plan believed where a disk cannot be read", async () => {
    const scene = await overtaken("e1:controldata-unreadable");
    expect(startedEngines(scene)).toEqual([]);
    expect(scene.fleet.run.status, scene.fleet.sentence).toMatchObject({ is: "paused", rule: "leader-unconfirmed" });
  });
});
