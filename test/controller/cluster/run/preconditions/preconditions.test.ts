import { expect, test } from "vitest";
import { issuesCommands } from "../../../../../controller/cluster/plan/phase-kinds.ts";
import { listPreconditions } from "../../../../../controller/cluster/run/preconditions/preconditions.ts";
import { ChangedRun, chooseScene } from "../../../../simulation/changes/changed-run.ts";
import { loadProduct } from "../../../../simulation/products/all.ts";

const model = await loadProduct("patroni");

test.for([
  [
    "roll",
    [
      "stop: turn trials starting site neighbours checks layout rules requirements achieved order leader",
      "start: rivals checks rules requirements cluster-runs achieved order",
      "hand-over: turn trials starting site neighbours checks layout rules requirements achieved order leader",
    ],
  ],
  [
    "restart",
    [
      "take-checkpoint: trials site neighbours checks rules requirements achieved order",
      "stop: trials site neighbours checks layout roles rules requirements achieved order leader",
      "start: rivals rules requirements achieved order copies",
      "start: rivals rules requirements achieved order",
    ],
  ],
] as const)("which preconditions apply to which command of a %s", async ([verb, expected]) => {
  const changed = new ChangedRun(model, chooseScene(model)(), verb);
  await changed.begin();
  const run = changed.operator.open?.run;
  const rows = run?.phases
    .filter(({ plan }) => issuesCommands(plan))
    .map((phase) => {
      const names = listPreconditions(run, model.definition, phase).map(({ name }) => name);
      return `${phase.plan.action}: ${names.join(" ")}`;
    });
  expect([...new Set(rows)]).toEqual(expected);
});
