/**
 * Design Center and the authentication service during a start.
 * @module-tag long
 */
import { expect, test } from "vitest";
import { ONE_ENGINE, starts, stops } from "./atscale-clusters.ts";
import { scenario } from "./scenario.ts";

test.each([
  ["e1:authentication-bad", "the authentication service reports the status bad"],
  ["e1:endpoints-closed", "Design Center does not listen on port 10500, where it answered before the stop"],
])("%s pauses a start, which continues after the repair", { timeout: 240_000 }, async (fault, reason) => {
  await using scene = await scenario({ text: ONE_ENGINE, speed: 60 });
  await scene.begin("stop");
  await scene.settled();
  await scene.fault(fault);
  await scene.begin("start");
  expect((await scene.settled("stay")).pause?.reason).toContain(reason);
  await scene.fault(fault, false);
  await scene.resume();
  expect((await scene.settled()).state).toBe("done");
  expect(await scene.begun()).toEqual([...stops("e1", "c1"), ...starts("c1", "e1")]);
});

test("an installation that never had these endpoints restarts", { timeout: 240_000 }, async () => {
  await using scene = await scenario({ text: ONE_ENGINE, faults: ["e1:endpoints-closed"], speed: 60 });
  const { plan } = await scene.begin("restart");
  expect(plan?.notes).toContain("e1: not checked: the authentication service does not listen on port 10503");
  expect((await scene.settled()).state).toBe("done");
});
