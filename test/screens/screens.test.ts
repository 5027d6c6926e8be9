import { beforeAll, describe, expect, it } from "vitest";
import { nextSteps, renderPlan } from "../../controller/cli/output/plan/render-plan.ts";
import { renderRuns } from "../../controller/cli/output/render-lists.ts";
import { renderStatus } from "../../controller/cli/output/render-status.ts";
import { renderExplain } from "../../controller/cli/output/run/render-explain.ts";
import { renderRunLine } from "../../controller/cli/output/run/run-line.ts";
import { renderRunTree } from "../../controller/cli/output/run/run-tree.ts";
import type { TextStyle } from "../../controller/cli/output/text/style.ts";
import { sanitize } from "../../shared/parsers/sanitize.ts";
import type { Plan } from "../../shared/wire/generated/muster/controller/v1/Plan.ts";
import type { Run } from "../../shared/wire/generated/muster/controller/v1/Run.ts";
import type { Status } from "../../shared/wire/generated/muster/controller/v1/Status.ts";
import { compare, WIDTHS } from "./golden.ts";
import { masked, text, WALL_MS } from "./masked.ts";
import { badNight, debtNight, type Night } from "./scene.ts";

const PLAIN = { overrides: [], without: [], leader: null };

const plan = (message: Plan, style: TextStyle) => renderPlan(masked(message), nextSteps(masked(message), PLAIN), style);
const tree = (message: Run, style: TextStyle) =>
  renderRunTree(masked(message), { sinceMs: 0, rows: 0, away: "" }, style);
const explain = (message: Run, style: TextStyle) => renderExplain(masked(message), WALL_MS, style);

const SCREENS: Readonly<Record<string, (night: Night, style: TextStyle) => string>> = {
  "plan-stop": (night, style) => plan(night.again, style),
  "plan-stop-first": (night, style) => plan(night.first, style),
  "plan-stop-refused": (night, style) => plan(night.refused, style),
  "plan-start": (night, style) => plan(night.start, style),
  "run-waiting": (night, style) => tree(night.waiting, style),
  "run-starting": (night, style) => tree(night.starting, style),
  "explain-running": (night, style) => explain(night.waiting, style),
  "explain-roles-changed": (night, style) => explain(night.rolesChanged, style),
  "explain-failed-step": (night, style) => explain(night.failedStep, style),
  "explain-finished": (night, style) => explain(night.stopped, style),
  "explain-aborted": (night, style) => explain(night.aborted, style),
  "explain-refused": (night, style) => explain(night.refusedExplained, style),
  "status-stopped": (night, style) => renderStatus(masked(night.statusStopped), false, style),
  "status-paused": (night, style) => renderStatus(masked(night.statusPaused), false, style),
  runs: (night, style) => renderRuns(masked(night.runs), style),
};

let night: Night;
let owing: Status;
beforeAll(async () => {
  night = await badNight();
  owing = await debtNight();
}, 900_000);

it.each(WIDTHS)("the status with a debt matches the reviewed screen, in %i columns", (width) => {
  compare(`status-debt-${width}`, renderStatus(masked(owing), false, { width, colour: false }));
});

describe.each(Object.keys(SCREENS))("%s", (name) => {
  it.each(WIDTHS)("matches the reviewed screen, in %i columns", (width) => {
    compare(`${name}-${width}`, SCREENS[name]?.(night, { width, colour: false }) ?? "");
  });
});

it("prints the tree's content as one plain line without a terminal", () => {
  compare("run-line", renderRunLine(masked(night.waiting), WALL_MS));
});

it("asks for the cluster's name in a terminal, and starts nothing when another is typed", () => {
  compare(
    "confirmation",
    text(sanitize(night.printed.confirmation ?? ""))
      .split("\n")
      .slice(-6)
      .join("\n"),
  );
});

it("prints the same in a separate process as the renderer, and --check ends 1 where a run is paused", () => {
  const lines = (screen: string) => new Set(screen.split(/\s+/).map((word) => text(word)));
  const shown = lines(night.printed.explain ?? "");
  expect(night.printed.explain).not.toContain("\u001b");
  for (const word of ["PAUSED", "roles-changed", "Choose", "--override"]) expect(shown).toContain(word);
  expect(night.printed.check).toBe("exit 1");
});
