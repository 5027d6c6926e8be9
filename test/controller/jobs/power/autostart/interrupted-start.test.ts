/** A host reboots in the middle of the start that follows a stop. */
import { expect, test } from "vitest";
import { MINUTE_MS, openAtscale } from "./atscale-site.ts";

test("the coordinator may rejoin engines that an unfinished start has brought up, until the next stop", async () => {
  const { fleet, begun, cut } = await openAtscale();
  const abortAt = async (verb: string, command: string) => {
    await fleet.start(verb);
    await fleet.until(() => begun().at(-1) === command, command);
    await fleet.ask({ do: "abort", who: "ann", reason: "enough" });
    await fleet.settled();
  };
  await abortAt("restart", "start q1");
  cut("c1");
  await fleet.pass(22_000);
  expect((await fleet.plan("start")).refused).toEqual([]);
  await fleet.pass(MINUTE_MS);
  await abortAt("stop", "stop q1");
  expect(fleet.readClusterRecord().isFirstBack).toBeUndefined();
});
