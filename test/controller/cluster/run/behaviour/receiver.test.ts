/**
 * Patroni lists a copy as running, lag 0, before its leader keeps anything for it. Such a copy is not up.
 */
import { expect, test } from "vitest";
import { atscaleScene } from "../../../../simulation/cases/scenes.ts";
import { THREE } from "../../../../simulation/products/atscale.ts";

test.each([
  ["receives nothing", "e1:not-receiving", "Postgres does not replicate from the leader"],
  ["does not answer yet", "e1:postgres-recovers", "the database system is starting up"],
])("a start waits for a copy that %s, although the listing has it as running", async (_, fault, says) => {
  const { fleet, hosts } = atscaleScene({ nodes: THREE, leader: "e2", start: "stopped" });
  hosts.fault(fault);
  await fleet.start("start");
  await fleet.until(() => fleet.sentence.includes(says), "it is told");
  await fleet.pass(5 * 60_000);
  expect(fleet.run.status.is).toBe("running");
  hosts.fault(fault, false);
  expect((await fleet.settled()).status).toMatchObject({ is: "ended", how: "done" });
});

test("a start goes by the listing where Postgres refuses the login, and says so", async () => {
  const { fleet, hosts } = atscaleScene({ nodes: THREE, leader: "e2", start: "stopped" });
  hosts.fault("*:login-refused");
  await fleet.start("start");
  const { status } = await fleet.settled();
  expect(status).toMatchObject({ is: "ended", how: "done" });
  for (const engine of ["e1", "e2"])
    expect(status).toMatchObject({
      verdict: expect.stringContaining(`${engine} not checked (receiver): password authentication failed`),
    });
});
