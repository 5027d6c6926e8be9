/** @module-tag long */
import { beforeAll, describe, expect, it, test } from "vitest";
import { planView } from "../../controller/api/messages/plan-message.ts";
import { runView } from "../../controller/api/messages/run-message.ts";
import { nextSteps, renderPlan } from "../../controller/cli/output/plan/render-plan.ts";
import { renderExplain } from "../../controller/cli/output/run/render-explain.ts";
import { renderRunLine } from "../../controller/cli/output/run/run-line.ts";
import { renderRunTree } from "../../controller/cli/output/run/run-tree.ts";
import type { TextStyle } from "../../controller/cli/output/text/style.ts";
import type { PlanOptions } from "../../controller/cluster/plan/plan-types.ts";
import type { Plan } from "../../shared/wire/generated/muster/controller/v1/Plan.ts";
import type { Run } from "../../shared/wire/generated/muster/controller/v1/Run.ts";
import { WH_PROD } from "../scenarios/singlestore-clusters.ts";
import { done } from "../simulation/cases/checks.ts";
import { type SingleStoreScene, singlestoreScene } from "../simulation/cases/scenes.ts";
import { singlestore } from "../simulation/products/singlestore.ts";
import { compare, WIDTHS } from "./golden.ts";
import { masked, WALL_MS } from "./masked.ts";

interface Night {
  readonly stop: Plan;
  readonly recovering: Run;
  readonly hopeless: Run;
}

let night: Night;
beforeAll(async () => {
  night = { ...(await slowNight()), hopeless: await badNight() };
}, 240_000);

const SCREENS: Readonly<Record<string, (night: Night, style: TextStyle) => string>> = {
  "singlestore-plan-stop": ({ stop }, style) => renderPlan(masked(stop), nextSteps(masked(stop), ASKED), style),
  "singlestore-run-recovering": ({ recovering }, style) =>
    renderRunTree(masked(recovering), { sinceMs: 0, rows: 0, away: "" }, style),
  "singlestore-explain-recovering": ({ recovering }, style) => renderExplain(masked(recovering), WALL_MS, style),
  "singlestore-explain-hopeless": ({ hopeless }, style) => renderExplain(masked(hopeless), WALL_MS, style),
};

describe.each(Object.keys(SCREENS))("%s", (name) => {
  it.each(WIDTHS)("matches the reviewed screen, in %i columns", (width) => {
    compare(`${name}-${width}`, SCREENS[name]?.(night, { width, colour: false }) ?? "");
  });
});

test("the start as a line, without a terminal, shows the progress of each leaf", () => {
  compare("singlestore-run-line", renderRunLine(masked(night.recovering), WALL_MS));
});

test("the live start shows all the evidence that it waits for, whatever the wording", () => {
  const tree = renderRunTree(night.recovering, { sinceMs: 0, rows: 0, away: "" }, { width: 400, colour: false });
  for (const evidence of [
    /recovered \(all databases pending\)/,
    /log replay \w+_\d+ \d+%.*\d+\/\d+ databases recovered/,
    /snapshot \w+_\d+ \d+%.*then its log.*\d+\/\d+ databases recovered/,
    /leaf-4.*memsqld runs \(pid \d+\) but does not answer SQL, so it does not count as recovered \(unknown for \d+ s\)/,
    /Master aggregator\s+agg-1 .*· after phases 2 and 4/,
    /The run usually takes /,
    /"pending" is normal while the master is down/,
    /checked \d/,
  ])
    expect(tree).toMatch(evidence);
  // A leaf does not answer, so its progress is unknown.
  expect(tree).not.toContain("Nothing to do");
});

const ASKED: PlanOptions = { overrides: [], without: [], leader: null };

/** Stops and starts once, so that there is a typical duration; then a start with each leaf at a different stage. */
async function slowNight() {
  const scene = singlestoreScene({ text: WH_PROD, attachDelaySeconds: 10, faults: ["leaf-2:autostart"] });
  const made = await scene.fleet.plan("stop");
  const stop = planView(made, scene.fleet.cluster, singlestore, { madeMs: WALL_MS, earlier: [] }) as Plan;
  for (const verb of ["stop", "start", "stop"]) await done(scene, verb);
  for (const fault of ["leaf-2:slow-recovery=600", "leaf-3:slow-recovery=1800", "leaf-4:sql-silent"])
    scene.hosts.fault(fault);
  await scene.fleet.start("start");
  await scene.fleet.pass(420_000);
  return { stop, recovering: running(scene) };
}

async function badNight(): Promise<Run> {
  const scene = singlestoreScene({ text: WH_PROD, start: "stopped", faults: ["leaf-3:recovery-failed"] });
  await scene.fleet.start("start");
  await scene.fleet.settled();
  return running(scene);
}

function running({ fleet }: SingleStoreScene): Run {
  const now = fleet.clock.now();
  const movedAt = fleet.controller.office?.openRuns(null)[0]?.movedAt;
  const record = { run: fleet.run, sentence: fleet.sentence, definition: singlestore, movedAt };
  return runView(record, fleet.view, { now, wallMs: now + fleet.controller.wallOffsetMs }, fleet.earlier()) as Run;
}
