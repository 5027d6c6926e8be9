/** A graceful stop that meets a long query, with a virtual clock. Judged by the simulated system's own records. */

import { expect, test } from "vitest";
import { stepViews } from "../../../../../controller/api/messages/step-message.ts";
import { emptyObservations } from "../../../../../controller/cluster/observations/observation-store.ts";
import type { Run } from "../../../../../controller/cluster/run/model/run.ts";
import { choicesOf } from "../../../../../controller/cluster/run/pause-options.ts";
import { OC_FOUR, OC_ONE } from "../../../../scenarios/ocient-clusters.ts";
import { clean, done } from "../../../../simulation/cases/checks.ts";
import { type OcientScene, ocientScene } from "../../../../simulation/cases/scenes.ts";
import { ocient } from "../../../../simulation/products/ocient.ts";

const GRACEFUL = { graceful: true, drainLimit: "20s" };
const listVerbs = (scene: OcientScene): string[] => scene.begun().map((command) => command.split(" ")[1] ?? "");
const listChoices = (run: Run) => choicesOf(run, ocient).map(({ asks, accept }) => accept?.[0] ?? asks);

async function pauseAtQuery(set = {}, ...faults: string[]) {
  const scene = ocientScene({ text: OC_ONE, faults: ["s-1:query-holds", ...faults] });
  await scene.fleet.start("stop", { set: { ...GRACEFUL, ...set } });
  return { scene, fleet: scene.fleet, run: await scene.fleet.settled() };
}

test("the pause names the query, and the only SQL node cancels it once a person chooses so", async () => {
  const { scene, fleet, run } = await pauseAtQuery();
  const query = `query ${scene.hosts.world.queries[0]?.id} \\(report@system, 00:00:\\d\\d: "SELECT region, count[^"]+"\\)`;
  expect(run.status).toMatchObject({ rule: "held", reason: expect.stringMatching(query) });
  expect(listChoices(run)).toEqual(["resume", "onHeld=cancel", "onHeld=kill", "queries-ended", "abort"]);
  const view = { run, definition: ocient, observations: emptyObservations(), now: 0 };
  const lines = run.phases.flatMap((phase, index) => (phase.state === "begun" ? stepViews(view, phase, index) : []));
  expect(lines).toMatchObject([{ says: expect.stringMatching(/^waits for no running queries/) }]);
  expect(scene.begun()).toEqual([]);
  await fleet.ask({ do: "resume", who: "ann", accept: ["onHeld=cancel"] });
  expect((await fleet.settled()).status).toMatchObject({ how: "done" });
  expect(listVerbs(scene)).toEqual(["cancel", "quiesce", "quiesce"]);
  clean(scene);
});

test("--on-held kill ends a query once, although two SQL nodes list it", async () => {
  const scene = ocientScene({ text: OC_FOUR, faults: ["s-2:query-holds", "*:cancel-ignored"] });
  const options = { set: { ...GRACEFUL, onHeld: "kill" } };
  expect((await scene.fleet.plan("stop", options)).notes.join()).toMatch(/will kill running queries .* lists 1 now/);
  await done(scene, "stop", options);
  expect(listVerbs(scene).slice(0, 5)).toEqual(["stop", "cancel", "cancel-unquoted", "kill-query", "quiesce"]);
  clean(scene);
});

test("a cancel that did not help is named in the pause, and not offered again", async () => {
  const { run } = await pauseAtQuery({ onHeld: "cancel" }, "s-1:cancel-denied");
  expect(run.status).toMatchObject({
    rule: "held",
    reason: expect.stringContaining("still listed after cancel-query"),
  });
  expect(listChoices(run)).toEqual(["resume", "onHeld=kill", "queries-ended", "abort"]);
});

test("going on despite the query verifies nothing, and keeps the SQL node in the stop", async () => {
  const { scene, fleet } = await pauseAtQuery();
  await fleet.ask({ do: "resume", who: "ann", accept: ["queries-ended"] });
  await fleet.until(() => scene.begun().length > 0, "the first quiesce");
  expect(scene.hosts.world.queries).toHaveLength(1);
  scene.hosts.fault("s-1:query-holds", false);
  const { phases } = await fleet.settled();
  expect(phases.find(({ plan }) => plan.name === "Queries end")?.steps.get("s-1")?.is).toBe("ahead");
  expect(scene.begun()).toEqual(["f-1 quiesce rolehostd", "s-1 quiesce rolehostd"]);
});
