/**
 * A person declares a host permanently dead. Judged by the hosts' own record of commands, and by the agents' requests.
 */
import { describe, expect, test } from "vitest";
import { choicesOf } from "../../../../../controller/cluster/run/pause-options.ts";
import { endedOf, pausesOf, twice } from "../../../../simulation/cases/checks.ts";
import { atscaleScene, type Scene } from "../../../../simulation/cases/scenes.ts";
import { THREE } from "../../../../simulation/products/atscale.ts";

const who = "ann";
const dead = { do: "host-dead", who, host: "q1", reason: "its mainboard burnt" } as const;
const commands = (scene: Scene) => choicesOf(scene.fleet.run, scene.fleet.definition).map(({ command }) => command);

/** The first stop runs on q1; then its agent is lost, another controller takes over, and the run pauses. */
async function silenced(verb = "stop"): Promise<Scene> {
  const scene = atscaleScene();
  const { fleet } = scene;
  await fleet.start(verb);
  await fleet.until(() => scene.begun().length === 1, "the first command runs");
  fleet.cutOff("q1");
  fleet.takeOver();
  expect((await fleet.settled()).status).toMatchObject({ is: "paused", rule: "unsettled", node: "q1" });
  return scene;
}

describe("a run that waits for a host that never answers", () => {
  test("offers to declare the host dead, and refuses to skip the node before that", async () => {
    const scene = await silenced();
    expect(commands(scene)).toEqual(["muster resume bi.1", 'muster host dead q1 --reason "..."', "muster abort bi.1"]);
    const skip = scene.fleet.ask({ do: "skip", who, node: "q1", reason: "burnt" });
    await expect(skip).rejects.toThrow("no outcome yet");
  });

  test("settles its command as unknown, never as ended, and continues without the node once it is skipped", async () => {
    const scene = await silenced();
    const { fleet } = scene;
    await fleet.ask(dead);
    expect(fleet.run.open.size).toBe(0);
    expect(fleet.run.phases[1]?.steps.get("q1")).toMatchObject({ is: "ended", ended: { outcome: "unknown" } });
    expect(fleet.run.status).toMatchObject({ is: "paused", rule: "host-dead", node: "q1" });
    expect(fleet.run.status).toMatchObject({ reason: "q1 was declared dead by ann: its mainboard burnt" });
    expect(commands(scene)).toEqual(["muster abort bi.1", 'muster skip bi.1 q1 --reason "..."']);
    await fleet.ask({ do: "skip", who, node: "q1", reason: "burnt" });
    const run = await fleet.settled();
    expect(run.status, fleet.sentence).toMatchObject({
      how: "done",
      verdict: expect.stringContaining("NOT VERIFIED on q1:"),
    });
    expect(scene.begun()).toEqual(["stop q1", "stop q2", "stop e2", "stop e1", "stop c1"]);
    expect(endedOf(fleet.events()).some((said) => said.includes("/q1/"))).toBe(false);
    expect(twice(scene)).toEqual([]);
  });

  test("pauses again at once where a person resumes without skipping, and still sends no request there", async () => {
    const scene = await silenced();
    const { fleet } = scene;
    await fleet.ask(dead);
    const asked: string[] = [];
    fleet.fate = (host, kind) => {
      if (host === "q1") asked.push(kind);
      return "through";
    };
    await fleet.ask({ do: "resume", who, accept: [] });
    expect((await fleet.settled()).status).toMatchObject({ is: "paused", rule: "host-dead", node: "q1" });
    await fleet.pass(600_000);
    expect(asked).toEqual([]);
  });

  test("can be aborted without a request to the host", async () => {
    const scene = await silenced();
    const { fleet } = scene;
    await fleet.ask({ do: "abort", who, reason: "enough" });
    await fleet.pass(600_000);
    expect(fleet.run.status.is).toBe("aborting");
    await fleet.ask(dead);
    expect((await fleet.settled()).status).toMatchObject({ is: "ended", how: "aborted" });
  });
});

describe("a host that was declared dead", () => {
  test("is no longer used although its agent is alive again, and none of its commands runs again", async () => {
    const scene = await silenced("restart");
    const { fleet } = scene;
    await fleet.ask(dead);
    fleet.cutOff("q1", false);
    await expect(fleet.ask({ do: "retry", who, node: "q1" })).rejects.toThrow("its host was declared dead");
    await fleet.ask({ do: "skip", who, node: "q1", reason: "burnt" });
    expect((await fleet.settled()).status, fleet.sentence).toMatchObject({ how: "done" });
    expect(scene.begun().filter((command) => command.endsWith(" q1"))).toEqual(["stop q1"]);
    expect(fleet.startedOn("q1")).toEqual(["bi.1/1/q1/stop/1"]);
  });

  test("stays dead for the controller that takes over, which settles nothing there", async () => {
    const scene = await silenced();
    const { fleet } = scene;
    await fleet.ask(dead);
    fleet.takeOver();
    await fleet.ask({ do: "skip", who, node: "q1", reason: "burnt" });
    expect((await fleet.settled()).status, fleet.sentence).toMatchObject({ how: "done" });
    expect(pausesOf(fleet.events())).toEqual(["unsettled"]);
  });

  test("pauses a running run, if the plan still needs something of it", async () => {
    const scene = atscaleScene();
    const { fleet } = scene;
    await fleet.start("stop");
    await fleet.until(() => scene.begun().length === 1, "the first command runs");
    await fleet.ask({ ...dead, host: "q2" });
    expect((await fleet.settled()).status).toMatchObject({ is: "paused", rule: "host-dead", node: "q2" });
    await fleet.ask({ do: "skip", who, node: "q2", reason: "burnt" });
    expect((await fleet.settled()).status, fleet.sentence).toMatchObject({ how: "done" });
    expect(scene.begun()).toEqual(["stop q1", "stop e2", "stop e1", "stop c1"]);
  });

  test("that a restart cannot do without leaves only an abort", async () => {
    const scene = atscaleScene({ nodes: THREE, leader: "e2" });
    const { fleet } = scene;
    await fleet.start("restart");
    await fleet.until(() => scene.begun().length === 1, "the first command runs");
    await fleet.ask({ ...dead, host: "c1" });
    expect((await fleet.settled()).status).toMatchObject({ rule: "host-dead", node: "c1" });
    expect(commands(scene)).toEqual(["muster abort bi.1"]);
  });

  test("must belong to the run and needs a reason; declaring it twice is one event", async () => {
    const { fleet } = await silenced();
    await expect(fleet.ask({ ...dead, host: "elsewhere" })).rejects.toThrow("no node on elsewhere");
    await expect(fleet.ask({ ...dead, reason: "" })).rejects.toThrow("--reason");
    await fleet.ask(dead);
    await fleet.ask(dead);
    expect(fleet.events().filter(({ type }) => type === "host-dead")).toHaveLength(1);
  });
});
