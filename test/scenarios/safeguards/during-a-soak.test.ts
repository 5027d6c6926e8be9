import { expect, test } from "vitest";
import { openDrifting } from "../../simulation/drift/play-drift.ts";

async function beginSoak() {
  const cli = await openDrifting("singlestore");
  const site = { failure: null as string | null, waitsMs: 60_000 };
  cli.fleet.controller.askSite = async () => ({ ...site });
  cli.fleet.controller.stop();
  cli.fleet.controller.start();
  await cli.pass(30_000);
  await cli.exits(130, "roll db --soak 40m --site-checks shop --yes --detach");
  await cli.fleet.until(() => cli.fleet.sentence.startsWith("Soaking"), "the soak begins");
  return { ...cli, site };
}

test("a stop with a deadline says that it will abort the soak, and how to stop at once", async () => {
  const { muster, exits } = await beginSoak();
  expect((await muster("plan stop db --within 5m")).out).toMatch(/aborted at the last moment.*muster abort db\.1/s);
  await exits(130, "stop db --within 5m --yes --detach");
  expect((await muster("why db")).out).toContain("order.1");
});

test("a failing site check says when the run will pause, and has its own clock", async () => {
  const { site, pass, muster, fleet } = await beginSoak();
  site.failure = "it answers 503";
  await pass(40_000);
  expect((await muster("why db")).out).toMatch(/answers 503.* pauses /);
  expect(fleet.run.status.is).not.toBe("paused");
  await pass(40_000);
  expect(fleet.run.status).toMatchObject({ is: "paused", reason: expect.stringContaining("503") });
});
