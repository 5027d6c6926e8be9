/** @module-tag long */

import { beforeAll, describe, expect, it } from "vitest";
import { planView } from "../../controller/api/messages/plan-message.ts";
import { runView } from "../../controller/api/messages/run-message.ts";
import { statusView } from "../../controller/api/messages/status-message.ts";
import { nextSteps, renderPlan } from "../../controller/cli/output/plan/render-plan.ts";
import { renderStatus } from "../../controller/cli/output/render-status.ts";
import { renderExplain } from "../../controller/cli/output/run/render-explain.ts";
import { renderRunTree } from "../../controller/cli/output/run/run-tree.ts";
import type { TextStyle } from "../../controller/cli/output/text/style.ts";
import { findObservedBoot, recordHeartbeat } from "../../controller/cluster/observations/observation-store.ts";
import type { PlanOptions } from "../../controller/cluster/plan/plan-types.ts";
import { VERSION } from "../../shared/version.ts";
import type { Plan } from "../../shared/wire/generated/muster/controller/v1/Plan.ts";
import type { Run } from "../../shared/wire/generated/muster/controller/v1/Run.ts";
import type { Status } from "../../shared/wire/generated/muster/controller/v1/Status.ts";
import { FakeOffice } from "../controller/api/fake-orchestrator.ts";
import { OC_SMALL } from "../scenarios/ocient-clusters.ts";
import { type OcientScene, ocientScene } from "../simulation/cases/scenes.ts";
import { ocient } from "../simulation/products/ocient.ts";
import { compare, WIDTHS } from "./golden.ts";
import { masked, WALL_MS } from "./masked.ts";

interface Night {
  readonly stop: Plan;
  readonly roll: Plan;
  readonly held: Run;
  readonly asked: Run;
  readonly gathering: Run;
  readonly status: Status;
}

let night: Night;
beforeAll(async () => {
  night = { ...(await heldNight()), ...(await startNight()) };
});

const SCREENS: Readonly<Record<string, (night: Night, style: TextStyle) => string>> = {
  "ocient-confirmation": ({ stop }, style) => renderPlan(masked(stop), ["", `Plan ${masked(stop).id}.`], style),
  "ocient-plan-roll": ({ roll }, style) => renderPlan(masked(roll), nextSteps(masked(roll), ROLLED), style),
  "ocient-explain-held": ({ held }, style) => renderExplain(masked(held), WALL_MS, style),
  "ocient-explain-held-asked": ({ asked }, style) => renderExplain(masked(asked), WALL_MS, style),
  "ocient-run-gathering": ({ gathering }, style) =>
    renderRunTree(masked(gathering), { sinceMs: 0, rows: 0, away: "" }, style),
  "ocient-status": ({ status }, style) => renderStatus(masked(status), false, style),
};

describe.each(Object.keys(SCREENS))("%s", (name) => {
  it.each(WIDTHS)("matches the reviewed screen, in %i columns", (width) => {
    compare(`${name}-${width}`, SCREENS[name]?.(night, { width, colour: false }) ?? "");
  });
});

it("says how long a quiesce has waited, and never that there is nothing to do while systemd counts down", () => {
  const waiting = renderExplain(night.held, WALL_MS, { width: 300, colour: false });
  expect(waiting).toMatch(/in \d+ min systemd kills it/);
  expect(waiting).not.toContain("Nothing to do");
  expect(night.asked.pause?.reason).toMatch(/not stopped after 25 min/);
});

const ROLLED: PlanOptions = { overrides: [], without: [], leader: null, nodes: ["f-1", "l-1"] };

/** A query holds a quiesce. Before it: what a stop would interrupt, and what a roll would do. */
async function heldNight() {
  const scene = ocientScene({ text: OC_SMALL, faults: ["f-1:query-holds"] });
  await scene.fleet.pass(2_467_000);
  const stop = await planned(scene, "stop");
  const roll = await planned(scene, "roll", { nodes: ["f-1", "l-1"] });
  await scene.fleet.start("quiesce", { nodes: ["f-1"] });
  await scene.fleet.until(() => scene.fleet.sentence.includes("blocked by"), "what blocks it is told");
  const held = running(scene);
  await scene.fleet.settled();
  const asked = running(scene);
  await scene.fleet.plan("stop"); // which looks at every node again, as agents do on their beat
  return { stop, roll, held, asked, status: statusOf(scene) };
}

/** A start in which two of three administrators are not ready yet. */
async function startNight() {
  const scene = ocientScene({ text: OC_SMALL, start: "stopped", faults: ["a-1:slow-ready=90", "a-2:slow-ready=120"] });
  await scene.fleet.start("start");
  await scene.fleet.pass(45_000);
  await scene.fleet.until(
    () => /a-1 to be ready: no successful start logged yet.*1 of 2 so far/.test(scene.fleet.sentence),
    "what the group needs is told",
  );
  return { gathering: running(scene) };
}

async function planned({ fleet }: OcientScene, verb: string, options: Partial<PlanOptions> = {}): Promise<Plan> {
  const made = await fleet.plan(verb, options);
  return planView(made, fleet.cluster, ocient, { madeMs: WALL_MS, earlier: [] }) as Plan;
}

function running({ fleet }: OcientScene): Run {
  const now = fleet.clock.now();
  const record = { run: fleet.run, sentence: fleet.sentence, definition: ocient };
  return runView(record, fleet.view, { now, wallMs: now + fleet.controller.wallOffsetMs }) as Run;
}

function statusOf({ fleet }: OcientScene): Status {
  const orchestrator = new FakeOffice();
  const now = fleet.clock.now();
  orchestrator.now = () => now;
  orchestrator.observations = fleet.view;
  for (const { name, host } of fleet.cluster.nodes)
    hear(orchestrator, host, findObservedBoot(fleet.view, fleet.cluster.name, name)?.id ?? "", now);
  orchestrator.known = [{ cluster: fleet.cluster, text: "", definition: ocient, version: 1, warning: "", behind: [] }];
  orchestrator.records = [{ run: fleet.run, sentence: fleet.sentence, definition: ocient }];
  return statusView(orchestrator, "", now + fleet.controller.wallOffsetMs) as Status;
}

function hear({ observations }: FakeOffice, host: string, boot: string, now: number): void {
  const life = { boot, start: "s", sequence: 9, atMs: now, journal: "j", epoch: 1 };
  const about = { version: VERSION, address: `${host}:7420`, nodes: [], earlier: [], degraded: "" };
  const beat = {
    host,
    beatMs: 30_000,
    pulseMs: 0,
    observeOnly: false,
    hostAddress: "",
    holds: [],
    brokenHolds: [],
    inventory: null,
    tasks: null,
    runs: [],
    ...life,
    ...about,
    digests: { ocient: ocient.digest },
  };
  recordHeartbeat(observations, { heartbeat: beat, receivedAt: now - 900, retained: false });
}
