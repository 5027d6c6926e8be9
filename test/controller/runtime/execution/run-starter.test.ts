import { expect, test } from "vitest";
import { PatchDesk } from "../../../simulation/cases/patch-desk.ts";
import { atscaleScene } from "../../../simulation/cases/scenes.ts";
import { THREE } from "../../../simulation/products/atscale.ts";

test("a second request is refused while the first is being planned, and each node is stopped once", async () => {
  const { fleet, begun } = atscaleScene({ nodes: THREE });
  await fleet.plan("stop");
  const options = { overrides: [], without: [], leader: null };
  const request = { cluster: "bi", verb: "stop", options, pin: "", reason: "", ticket: "", onPause: "ask" } as const;
  const answers = await new PatchDesk(fleet.stage).call((office) =>
    Promise.allSettled(["ann", "bob"].map((who) => office.start({ ...request, who }))),
  );
  expect(answers).toMatchObject([
    { status: "fulfilled" },
    { reason: { code: "run-open", message: expect.stringContaining("someone else is starting a run of bi") } },
  ]);
  await fleet.settled();
  expect(begun()).toEqual(["stop e2", "stop e1", "stop c1"]);
});
