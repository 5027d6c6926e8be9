/**
 * Agents that restart, are unreachable, or do not know what became of a command.
 */
import { describe, expect, test } from "vitest";
import { endedOf, twice } from "../../../../simulation/cases/checks.ts";
import { atscaleScene, type Scene } from "../../../../simulation/cases/scenes.ts";
import { THREE } from "../../../../simulation/products/atscale.ts";
import { gateFaults } from "../../../../support/gate-judge.ts";

const FIRST = "bi.1/1/e1/stop/1";

async function stopping(): Promise<Scene> {
  const scene = atscaleScene({ nodes: THREE, leader: "e2" });
  await scene.fleet.start("stop");
  await scene.fleet.until(() => scene.begun().length === 1, "the first stop runs");
  return scene;
}

function done(scene: Scene): void {
  const { fleet } = scene;
  expect(fleet.run.status, fleet.sentence).toMatchObject({ is: "ended", how: "done" });
  expect(scene.begun()).toEqual(["stop e1", "stop e2", "stop c1"]);
  expect(scene.harms()).toEqual([]);
  expect(twice(scene)).toEqual([]);
  expect(gateFaults(fleet.cluster, fleet.log, fleet.delivered)).toEqual([]);
}

describe("an agent", () => {
  test("that restarts while its command runs reports the outcome afterwards", async () => {
    const scene = await stopping();
    scene.fleet.host("e1").killAgent();
    await scene.fleet.settled();
    done(scene);
  });

  test("that restarts after the result, and has lost the token, gets the request again", async () => {
    const scene = await stopping();
    await scene.fleet.journalled("the result", (event) => event.type === "command-ended");
    scene.fleet.host("e1").killAgent();
    scene.fleet.host("e1").beat();
    await scene.fleet.settled();
    done(scene);
  });

  test("opens no gate with periodic observations without a token", async () => {
    const scene = await stopping();
    const { fleet } = scene;
    await fleet.until(() => fleet.run.open.size === 0, "the result");
    let asked = false;
    fleet.fate = (host, kind) => (host === "e1" && kind === "look" && !asked ? "lost" : "through");
    fleet.host("e1").killAgent();
    for (let i = 0; i < 6; i += 1) {
      await fleet.pass(5_000);
      fleet.host("e1").beat();
    }
    expect(fleet.events().filter((event) => event.type === "step-seen" && event.phase > 0)).toEqual([]);
    asked = true;
    await fleet.settled();
    done(scene);
  });

  test("that cannot be reached for five minutes is waited for, and the sentence says so", async () => {
    const scene = await stopping();
    const { fleet } = scene;
    fleet.cutOff("e1");
    await fleet.pass(300_000);
    expect(fleet.run.status.is).toBe("running");
    expect(fleet.sentence).toContain("Cannot be asked now: e1");
    fleet.cutOff("e1", false);
    await fleet.settled();
    done(scene);
  });

  test("that cannot be reached when its turn comes is waited for until the deadline; then the run pauses and touches nothing", async () => {
    const scene = await stopping();
    const { fleet } = scene;
    fleet.cutOff("e2");
    const run = await fleet.settled();
    expect(run.status).toMatchObject({ is: "paused", rule: "unseen", node: "e2" });
    expect(scene.begun()).toEqual(["stop e1"]);
    fleet.cutOff("e2", false);
    await fleet.ask({ do: "resume", who: "a person", accept: [] });
    await fleet.settled();
    done(scene);
  });

  test("whose observations are lost gets the request again", async () => {
    const scene = await stopping();
    const lost = new Set<string>();
    scene.fleet.delivers = ({ node, probe, token }) => {
      const known = lost.has(`${node}/${probe}/${token}`);
      lost.add(`${node}/${probe}/${token}`);
      return known;
    };
    await scene.fleet.settled();
    done(scene);
  });
});

describe("a command that does not reach its agent", () => {
  test("within half a minute is settled as void and decided again from new observations", async () => {
    const scene = atscaleScene({ nodes: THREE, leader: "e2" });
    const { fleet } = scene;
    let reachable = false;
    fleet.fate = (host, kind) => (host === "e1" && kind !== "look" && !reachable ? "lost" : "through");
    await fleet.start("stop");
    await fleet.until(() => fleet.run.open.size === 1, "the command is journalled");
    await fleet.pass(120_000);
    expect(scene.begun()).toEqual([]);
    reachable = true;
    await fleet.settled();
    done(scene);
    expect(endedOf(fleet.events()).slice(0, 2)).toEqual([`${FIRST} void`, "bi.1/1/e1/stop/2 exited"]);
  });

  test("never starts if somebody undoes its preconditions meanwhile", async () => {
    const scene = atscaleScene({});
    const { fleet } = scene;
    let reachable = false;
    fleet.fate = (host, kind) => (host === "e2" && kind !== "look" && !reachable ? "lost" : "through");
    await fleet.start("stop");
    await fleet.until(
      () => [...fleet.run.open.values()].some((command) => command.node === "e2"),
      "the replica's stop is journalled",
    );
    void scene.hosts.call("q1", "atscale_start");
    await fleet.pass(120_000);
    reachable = true;
    const run = await fleet.settled();
    expect(run.status).toMatchObject({ is: "paused", rule: "changed", node: "q1" });
    expect(scene.begun()).toEqual(["stop q1", "stop q2", "start q1"]);
  });
});

describe("an outcome", () => {
  test("that is unknown pauses; once it is known, the run continues without a second command", async () => {
    const scene = await stopping();
    const { fleet } = scene;
    fleet.report("e1", FIRST, { outcome: "UNKNOWN", reason: "its unit is gone" });
    const paused = await fleet.settled();
    expect(paused.status).toMatchObject({ is: "paused", rule: "command-unknown", node: "e1" });
    await expect(fleet.ask({ do: "retry", who: "a person", node: "e1" })).rejects.toThrow("may still be running");
    await fleet.pass(300_000);
    expect(scene.begun()).toEqual(["stop e1"]);
    fleet.report("e1", FIRST, { outcome: "EXITED", exitCode: 0 });
    await fleet.ask({ do: "resume", who: "a person", accept: [] });
    await fleet.settled();
    done(scene);
  });

  test("that is interrupted lets the run continue if the node is seen moving and then in its goal state", async () => {
    const scene = atscaleScene({});
    const { fleet } = scene;
    await fleet.start("stop");
    await fleet.until(() => scene.begun().length === 1, "the first stop runs");
    fleet.report("q1", "bi.1/1/q1/stop/1", { outcome: "INTERRUPTED", reason: "the agent's host lost its session" });
    await fleet.settled();
    expect(fleet.run.status, fleet.sentence).toMatchObject({ is: "ended", how: "done" });
    expect(scene.begun()).toEqual(["q1", "q2", "e2", "e1", "c1"].map((node) => `stop ${node}`));
  });

  test("that is interrupted pauses the run otherwise, and a retry runs it once more", async () => {
    const scene = atscaleScene({ nodes: THREE, leader: "e2" });
    const { fleet } = scene;
    scene.hosts.fault("e1:stop-fails");
    await fleet.start("stop");
    await fleet.until(() => scene.begun().length === 1, "the first stop runs");
    fleet.report("e1", FIRST, { outcome: "INTERRUPTED", reason: "killed" });
    expect((await fleet.settled()).status).toMatchObject({ is: "paused", rule: "command-failed", node: "e1" });
    scene.hosts.fault("e1:stop-fails", false);
    await fleet.ask({ do: "retry", who: "a person", node: "e1" });
    await fleet.settled();
    expect(fleet.run.status).toMatchObject({ is: "ended", how: "done" });
    expect(scene.begun()).toEqual(["stop e1", "stop e1", "stop e2", "stop c1"]);
    expect(endedOf(fleet.events()).slice(0, 2)).toEqual([`${FIRST} interrupted`, "bi.1/1/e1/stop/2 exited"]);
  });

  test("other than zero pauses with it where the goal is not seen", async () => {
    const scene = atscaleScene({ nodes: THREE, leader: "e2" });
    scene.hosts.fault("e1:stop-fails");
    await scene.fleet.start("stop");
    const run = await scene.fleet.settled();
    expect(run.status).toMatchObject({
      is: "paused",
      rule: "command-failed",
      reason: expect.stringContaining("exited with 1"),
    });
  });

  test("other than zero aborts a run that was told to abort at a pause, and nobody sees it wait for a person", async () => {
    const scene = atscaleScene({ nodes: THREE, leader: "e2" });
    scene.hosts.fault("e1:stop-fails");
    await scene.fleet.start("stop", {}, "abort");
    const run = await scene.fleet.settled();
    expect(run.status, scene.fleet.sentence).toMatchObject({ is: "ended", how: "aborted" });
    expect(scene.fleet.shown).toContain("aborting");
    expect(scene.fleet.shown).not.toContain("paused");
    expect(scene.fleet.events().slice(-3)).toMatchObject([
      { type: "paused", rule: "command-failed" },
      { type: "abort-asked", who: "--on-pause abort", reason: expect.stringContaining("exited with 1") },
      { type: "run-ended", how: "aborted" },
    ]);
  });
});

test("a stop that a signal has ended, and that left its node running, pauses the run", async () => {
  const scene = atscaleScene({ nodes: THREE, leader: "e2", faults: ["e1:stop-fails"] });
  scene.fleet.report("e1", FIRST, { outcome: "SIGNALLED", signal: "SIGKILL" });
  await scene.fleet.start("stop");
  const { status } = await scene.fleet.settled();
  expect(status).toMatchObject({ is: "paused", rule: "command-failed", node: "e1" });
  expect(scene.fleet.sentence).toContain("the command on e1 was ended by SIGKILL");
  expect(scene.begun()).toEqual(["stop e1"]);
});

test("a node that is already stopping gets no command, and the run pauses if that never ends", async () => {
  const scene = atscaleScene({ nodes: THREE, leader: "e2", faults: ["c1:stop-hangs"] });
  const { fleet, hosts } = scene;
  await fleet.start("stop");
  await fleet.until(() => scene.begun().length === 2, "the leader is being stopped");
  void hosts.run("c1", "stop");
  const { status } = await fleet.settled();
  expect(status).toMatchObject({ is: "paused", rule: "deadline", node: "c1" });
  expect(fleet.sentence).toContain("c1 has been starting or stopping without a command");
  expect(fleet.startedOn("c1")).toEqual([]);
});

test("no database host is stopped while nobody can tell which of them leads", async () => {
  const scene = atscaleScene();
  const { fleet, hosts } = scene;
  await fleet.start("stop");
  await fleet.until(() => scene.begun().length === 2, "the last query engine is being stopped");
  for (const node of ["e1", "e2"]) hosts.fault(`${node}:store-down`);
  expect((await fleet.settled()).status).toMatchObject({ is: "paused", rule: "leader-unknown" });
  expect(scene.begun()).toEqual(["stop q1", "stop q2"]);
});

test("a run that is to abort instead of pausing does so also if its controller dies in between", async () => {
  const scene = atscaleScene({ nodes: THREE, leader: "e2", faults: ["e1:stop-fails"] });
  const { fleet } = scene;
  fleet.onWritten = (_log, _n, event) => {
    if (event.type === "paused") fleet.crash();
  };
  await fleet.start("stop", {}, "abort");
  await fleet.until(() => !fleet.alive, "the pause is in the journal");
  fleet.takeOver();
  await fleet.until(() => fleet.run.status.is === "ended", "the run ends");
  expect(fleet.run.status).toMatchObject({ how: "aborted" });
  expect(scene.begun()).toEqual(["stop e1"]);
});
