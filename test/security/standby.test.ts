/**
 * Root on a standby's host stops a cluster, although another host's controller leads.
 *
 * @module-tag long
 */
import { afterAll, beforeAll, expect, test } from "vitest";
import { openSession } from "../../controller/cli/client/session.ts";
import { TestFleet } from "./fleet.ts";

let fleet: TestFleet;
beforeAll(async () => {
  fleet = await TestFleet.create(["h1"]);
  await fleet.enrol("controller", "c2");
  await fleet.startNats();
  await Promise.all([fleet.startController("c1"), fleet.startAgent("h1")]);
});
afterAll(() => fleet?.remove());

test("root on a standby's host commands the leader", async () => {
  const leadsLater = fleet.startController("c2");
  const root = openSession(`unix:${fleet.dir}/c2.sock`, undefined, async () => fleet.certificateOf("c2"));
  try {
    await fleet.run(root, "stop");
    const { runs } = await fleet.root("c1").call("ListRuns", { cluster: "shop" });
    expect(runs.map(({ verb, who }) => ({ verb, who }))).toEqual([{ verb: "stop", who: "root for test" }]);
  } finally {
    root.close();
  }
  await fleet.stop("c1");
  await leadsLater;
});
