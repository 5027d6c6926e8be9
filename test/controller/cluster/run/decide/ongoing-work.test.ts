/**
 * A pause stops Muster, but not systemd: compares what the run says will continue with what the simulated hosts then do.
 */
import { expect, test } from "vitest";
import { runView } from "../../../../../controller/api/messages/run-message.ts";
import { statusView } from "../../../../../controller/api/messages/status-message.ts";
import { OC_SMALL } from "../../../../scenarios/ocient-clusters.ts";
import { type OcientScene, ocientScene } from "../../../../simulation/cases/scenes.ts";
import { ocient } from "../../../../simulation/products/ocient.ts";
import { FakeOffice } from "../../../api/fake-orchestrator.ts";

/** TimeoutStopSec of the unit. */
const LIMIT_MS = 6 * 60_000;

const shown = ({ fleet }: OcientScene) =>
  runView({ run: fleet.run, sentence: fleet.sentence, definition: ocient }, fleet.view, {
    now: fleet.clock.now(),
    wallMs: fleet.clock.now() + fleet.controller.wallOffsetMs,
  });

/** What `muster status` lists as needing a person. */
function attention({ fleet }: OcientScene): string {
  const orchestrator = new FakeOffice();
  orchestrator.observations = fleet.view;
  orchestrator.now = () => fleet.clock.now();
  orchestrator.known = [{ cluster: fleet.cluster, definition: ocient, text: "", version: 1, warning: "", behind: [] }];
  orchestrator.records = [{ run: fleet.run, sentence: fleet.sentence, definition: ocient }];
  const status = statusView(orchestrator, fleet.cluster.name, fleet.clock.now() + fleet.controller.wallOffsetMs);
  return (status.attention ?? []).map(({ message }) => message).join("\n");
}

async function quiescing(faults: readonly string[]): Promise<OcientScene> {
  const scene = ocientScene({ text: OC_SMALL, faults, setup: { stopTimeoutMs: LIMIT_MS }, looksOnBeat: true });
  await scene.fleet.start("quiesce", { nodes: ["f-1"] });
  await scene.fleet.until(() => scene.fleet.sentence.includes("blocked by"), "what blocks it is told");
  return scene;
}

test("a quiesce that a person was asked about says when systemd kills it, and then it does", async () => {
  const scene = await quiescing(["f-1:query-holds"]);
  expect((await scene.fleet.settled()).status).toMatchObject({ is: "paused", rule: "held" });
  await scene.fleet.pass(10_000);
  const { pause, sentence } = shown(scene);
  const [going] = pause?.goingOn ?? [];
  expect(going?.node).toBe("f-1");
  expect(going?.says).toMatch(/^rolehostd is quiescing; in [23] min systemd kills it \(SIGKILL\)/);
  for (const said of [sentence, attention(scene)]) expect(said).toContain(`f-1: ${going?.says}`);
  const state = () => scene.hosts.world.hosts["f-1"]?.units.rolehostd.state;
  await scene.fleet.pass(Number(going?.leftMs) - 15_000);
  expect(state()).toBe("stopping");
  await scene.fleet.pass(30_000);
  expect(state()).toBe("failed");
  expect(shown(scene).pause?.goingOn).toEqual([]);
});

test("so does one that a person paused, and what holds it can be cancelled from there", async () => {
  const scene = await quiescing(["f-1:query-holds"]);
  await scene.fleet.ask({ do: "pause", who: "test", reason: "lunch" });
  await scene.fleet.pass(2 * 60_000);
  const { pause } = shown(scene);
  expect(pause?.goingOn?.map(({ node }) => node)).toEqual(["f-1"]);
  expect(Number(pause?.goingOn?.[0]?.leftMs)).toBeLessThan(LIMIT_MS - 2 * 60_000);
  const accept = pause?.choices?.find(({ command }) => command?.endsWith("--override onHeld=cancel"));
  expect(accept, "cancelling is offered").toBeDefined();
  await scene.fleet.ask({ do: "resume", who: "test", accept: ["onHeld=cancel"] });
  expect((await scene.fleet.settled()).status, scene.fleet.sentence).toMatchObject({ is: "ended", how: "done" });
  expect(scene.harms()).toEqual([]);
  expect(scene.begun().map((command) => command.split(" ").slice(0, 2).join(" "))).toEqual([
    "f-1 quiesce",
    "s-1 cancel",
  ]);
});

test("a node that somebody else takes down meanwhile is named, without an invented time", async () => {
  const scene = ocientScene({ text: OC_SMALL, faults: ["l-1:quiesce-times-out"], looksOnBeat: true });
  await scene.fleet.start("roll", { nodes: ["f-1"] });
  await scene.fleet.ask({ do: "pause", who: "test" });
  void scene.hosts.call("l-1", "systemctl", "stop", "--no-block", "rolehostd");
  await scene.fleet.pass(20_000);
  expect(shown(scene).pause?.goingOn).toEqual([
    {
      node: "l-1",
      says: expect.stringMatching(/^rolehostd is quiescing; at its own limit systemd kills it/),
      leftMs: -1,
    },
  ]);
});

test("a node whose agent became silent does not count as idle", async () => {
  const scene = await quiescing(["f-1:query-holds"]);
  await scene.fleet.ask({ do: "pause", who: "test" });
  scene.fleet.cutOff("f-1");
  await scene.fleet.pass(3 * 60_000);
  expect(shown(scene).pause?.goingOn).toEqual([
    { node: "f-1", says: expect.stringMatching(/unknown whether .*; at its own limit systemd kills it/), leftMs: -1 },
  ]);
});

test("in a rehearsal the remaining time is real time, in which the hosts reach their limit sooner", async () => {
  const scene = await quiescing(["f-1:query-holds"]);
  await scene.fleet.ask({ do: "pause", who: "test" });
  await scene.fleet.pass(10_000);
  const { run, sentence, view, clock } = scene.fleet;
  const issuedMs = run.issued.get("f-1")?.atMs ?? 0;
  const left = (speed: number, afterMs: number) =>
    runView({ run, sentence, definition: ocient, speed }, view, { now: clock.now(), wallMs: issuedMs + afterMs }).pause
      ?.goingOn?.[0]?.leftMs;
  expect(left(1, 120_000)).toBe(LIMIT_MS - 120_000);
  expect(left(60, 2_000)).toBe(LIMIT_MS / 60 - 2_000);
});
