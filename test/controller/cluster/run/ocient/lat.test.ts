/** A LAT that does not stay up after its start. With a virtual clock. */
import { expect, test } from "vitest";
import { OC_FOUR } from "../../../../scenarios/ocient-clusters.ts";
import { clean, pausesOf } from "../../../../simulation/cases/checks.ts";
import { ocientScene } from "../../../../simulation/cases/scenes.ts";

test("a LAT that fails after its start pauses the run at once with its error, and a retry starts it again", async () => {
  const scene = ocientScene({ text: OC_FOUR, start: "stopped", faults: ["l-1:lat-fails"] });
  const { fleet, hosts } = scene;
  await fleet.start("start");
  await fleet.until(() => scene.begun().includes("l-1 start lat"), "LAT is started");
  // It fails after 2 s, and its log is read first.
  await fleet.pass(5_000);
  expect(fleet.run.status).toMatchObject({
    is: "paused",
    rule: "hopeless",
    node: "l-1",
    reason: expect.stringMatching(/LAT failed \(exit-code\)\. Its log says: .*BindException: Address already in use/),
  });

  // The unit is still failed when the retry begins: that is the earlier attempt.
  hosts.fault("l-1:lat-fails", false);
  await fleet.ask({ do: "retry", node: "l-1", who: "ann" });
  expect((await fleet.settled()).status).toMatchObject({ is: "ended", how: "done" });
  expect(pausesOf(fleet.log.map(({ event }) => event))).toEqual(["hopeless"]);
  clean(scene);
});
