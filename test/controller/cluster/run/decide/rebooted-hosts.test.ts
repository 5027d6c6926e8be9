/** A host reboots while a run waits for its node. */
import { expect, test } from "vitest";
import { choicesOf } from "../../../../../controller/cluster/run/pause-options.ts";
import { atscaleScene } from "../../../../simulation/cases/scenes.ts";
import { THREE } from "../../../../simulation/products/atscale.ts";

/** The coordinator's command has ended, and its host is down for five seconds. */
async function rebootAfterCommand(verb: "start" | "stop") {
  const scene = atscaleScene({ nodes: THREE, start: verb === "start" ? "stopped" : "up" });
  const { fleet } = scene;
  await fleet.start(verb, verb === "start" ? { leader: "e1" } : {});
  await fleet.journalled("its end", (event) => event.type === "command-ended" && event.id.includes("/c1/"));
  fleet.host("c1").losePower(5_000);
  return scene;
}

test.each([
  { who: "the same controller", isReplaced: false },
  { who: "the next controller", isReplaced: true },
])("$who pauses a start within a minute, and repeats the command only when asked", async ({ isReplaced }) => {
  const { fleet, begun } = await rebootAfterCommand("start");
  if (isReplaced) fleet.takeOver();
  await fleet.pass(60_000);
  expect(fleet.run.status).toMatchObject({ is: "paused", rule: "host-rebooted", node: "c1" });
  expect(begun()).toEqual(["start c1"]);
  expect(choicesOf(fleet.run, fleet.definition).map(({ asks }) => asks)).toContain("retry");
  await fleet.ask({ do: "retry", who: "ann", node: "c1" });
  expect((await fleet.settled()).status).toMatchObject({ is: "ended", how: "done" });
});

test("a node that starts at boot is waited for", async () => {
  const { fleet, hosts } = await rebootAfterCommand("start");
  await fleet.pass(5_100);
  void hosts.call("c1", "atscale_start");
  expect((await fleet.settled()).status).toMatchObject({ is: "ended", how: "done" });
});

test("a stop pauses if the boot has started its node again", async () => {
  const { fleet, hosts } = await rebootAfterCommand("stop");
  fleet.delivers = () => false;
  await fleet.pass(5_100);
  void hosts.call("c1", "atscale_start");
  await fleet.pass(10_000);
  fleet.delivers = () => true;
  expect((await fleet.settled()).status).toMatchObject({ is: "paused", rule: "host-rebooted", node: "c1" });
});
