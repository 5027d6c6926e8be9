/** A host that reboots while a job asks for its probes has lost that request. */
import { expect, test } from "vitest";
import { openSharedHosts } from "./shared-site.ts";

test.each([
  ["has taken the request", 50, 8_000],
  ["could not be called", -50, 2_000],
])("a plan goes on as soon as a host is back that %s", async (_, afterMs, offMs) => {
  const { stage, world, pass, muster } = await openSharedHosts();
  const host = stage.hosts.get("c");
  world.startsAtBoot.add("c");
  world.setFault("keys-c", "slow-probes", true);
  const reboot = (): void => {
    host?.losePower(offMs);
    world.clearFaults();
    stage.clock.after(offMs + 200, () => host?.announce());
  };
  if (afterMs > 0) stage.clock.after(afterMs, reboot);
  else {
    reboot();
    await pass(-afterMs);
  }
  const beganMs = stage.clock.nowMs;
  const { out } = await muster("plan roll keys -o json");
  expect(JSON.parse(out).refused.map(({ rule }: { rule: string }) => rule)).not.toContain("agent-silent");
  expect(stage.clock.nowMs - beganMs).toBeLessThan(offMs + 8_000);
});
