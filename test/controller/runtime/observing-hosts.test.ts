import { expect, test } from "vitest";
import { spareObservingHosts } from "../../../controller/runtime/planning/observing-hosts.ts";
import { openDesk } from "../cluster/run/attended/desk.ts";

test("with an observing host a plan is shown, only a manual run starts, and its power device is left alone", async () => {
  const { fleet, ...desk } = await openDesk("atscale");
  const { agents } = fleet.view;
  const get = agents.get.bind(agents);
  agents.get = (host) => {
    const received = get(host);
    return received && { ...received, heartbeat: { ...received.heartbeat, observeOnly: host === "e2" } };
  };
  const screen = await desk.exits(3, "plan stop db --step -o wide");
  expect(screen).toContain("atscale_stop");
  expect(screen).toMatch(/only observes e2.*muster stop db --manual\./s);
  await desk.exits(3, "stop db --yes --override observe-only");
  expect(await desk.exits(0, "hosts")).toMatch(/^e2 +present \(observes only\) .* \S*e2$/m);
  await desk.begin("stop db --manual");
  expect(desk.commands()).toEqual([]);

  const called: string[] = [];
  const call = async (host: string) => ({ is: called.push(host) > 0 ? "on" : "off" }) as const;
  const power = { devices: { programOf: () => "fence", call }, staggerMs: 0, bootWithinMs: 0, last: [] };
  const { devices } = spareObservingHosts(power, fleet.view);
  for (const host of ["e1", "e2"]) await devices.call(host, "on");
  expect(called).toEqual(["e1"]);
});
