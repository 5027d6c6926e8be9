/**
 * A master whose memsqld outlives its stop, with real processes. The option that identifies a process's node comes late in its command
 * line. Judged by the simulator's own harm log, which counts processes, not what memsqlctl lists.
 */
import { expect, test } from "vitest";
import { rehearsed } from "../support/rehearsed.ts";
import { begun, SPEED, WH_ONE } from "./singlestore-clusters.ts";

test("no leaf is stopped while the master's memsqld still runs", { tags: ["long"] }, async () => {
  await using scene = await rehearsed({ text: WH_ONE, speed: SPEED, faults: ["m1:stop-lingers"] });
  expect(await begun(scene, "stop", { set: { snapshot: false } })).toEqual([]);
  const down = await scene.settled();
  expect(down.state, down.sentence).toBe("done");
  expect(await scene.begun()).toEqual(["m1 stop-node", "l1 stop-node"]);
  expect((await scene.stage.judge()).harm).toEqual([]);
});
