/** The history on real processes: three controllers, three nats-servers, and a simulated AtScale. */
import { expect, test } from "vitest";
import type { EventList } from "../../shared/wire/generated/muster/controller/v1/EventList.ts";
import { BI_PROD } from "../scenarios/atscale-clusters.ts";
import { direct, eventually, leaderOf, rehearsed } from "../support/rehearsed.ts";

test("a problem that began under one controller ends under the next, in the same row", {
  timeout: 600_000,
}, async () => {
  await using scene = await rehearsed({ text: BI_PROD, leader: "bi-03", controllers: 3, natsServers: 3, speed: 20 });
  const list = async (at: number) => ((await direct(scene, at, "listEvents", {})) as EventList).events;
  const listSilences = async (at: number) =>
    (await list(at)).filter(({ code, subjects }) => code === "agent-silent" && subjects.includes("bi-05"));
  const findLeader = async (except: number[]): Promise<number> => {
    await eventually("a controller leads", async () => (await leaderOf(scene, except)) >= 0);
    return await leaderOf(scene, except);
  };
  const first = await findLeader([]);
  const standbys = [0, 1, 2].filter((at) => at !== first);
  await scene.stage.agents.get("bi-05")?.kill();
  for (const at of standbys) await eventually("a standby lists it", async () => (await listSilences(at)).length > 0);
  const [began] = await listSilences(first);

  await scene.stage.controllers[first]?.kill();
  const next = await findLeader([first]);
  await eventually(
    "the takeover is listed",
    async () => (await list(next)).filter(({ kind }) => kind === "controller").length > 1,
  );
  expect(await listSilences(next)).toEqual([began]);

  await scene.stage.restartAgent("bi-05");
  for (const at of standbys) {
    await eventually("it has ended", async () => (await listSilences(at)).every(({ state }) => state === "ended"));
    expect(await listSilences(at)).toMatchObject([{ id: began?.id, beganMs: began?.beganMs }]);
    // A restart of the agent is no reboot.
    expect((await list(at)).filter(({ kind }) => kind === "reboot")).toEqual([]);
  }
});
