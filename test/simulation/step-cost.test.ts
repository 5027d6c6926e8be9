import { expect, test } from "vitest";
import { probesOf } from "../../controller/cluster/plan/required-probes.ts";
import type { Observation } from "../../shared/state/observation.ts";
import { dice } from "./kernel/dice.ts";
import { Operator } from "./operator.ts";
import { loadProduct } from "./products/all.ts";
import { loadBundled } from "./products/model.ts";
import { Stage } from "./stage.ts";
import { countProbes, countStepCost } from "./step-cost.ts";

test.each([
  ["atscale", 36, 12],
  ["ocient", 27, 13],
  ["singlestore", 33, 19],
])(
  "a step of a restart of %s takes at most %i probes, of which %i may start a process",
  async (product, probes, programs) => {
    const model = await loadProduct(product);
    const stage = new Stage({ model, scene: model.measured, dice: dice(1), controllers: 1 });
    const operator = new Operator(stage, dice(1));
    await stage.someoneLeads();
    await operator.apply(stage.scene.text);
    const observations: Observation[] = [];
    for (const controller of stage.controllers)
      controller.receives = (observation) => observations.push(observation) > 0;
    await operator.start("restart", null);
    const log = stage.witness.logs.of(`${stage.scene.cluster}.1`);
    await stage.clock.until(() => !log.isOpen || log.pausedMs !== null, 3_600_000);
    expect(operator.run?.status).toMatchObject({ is: "ended", how: "done" });
    const cost = countStepCost(model.definition, observations, stage.witness.starts.length);
    expect.soft(cost.probes).toBeLessThanOrEqual(probes);
    expect.soft(cost.programs).toBeLessThanOrEqual(programs);
  },
);

// The generic model replaces the probes of these products, so their definitions are counted.
test.each([
  ["etcd", 20, 12],
  ["galera", 15, 7],
  ["mongodb", 18, 7],
  ["mysql", 11, 5],
  ["rabbitmq", 14, 7],
  ["redis", 22, 17],
])("a node of %s has at most %i probes, of which %i may start a process", (product, probes, programs) => {
  const definition = loadBundled(product);
  const cost = countProbes(definition, probesOf(definition, { roles: Object.keys(definition.roles) }));
  expect.soft(cost.probes).toBeLessThanOrEqual(probes);
  expect.soft(cost.programs).toBeLessThanOrEqual(programs);
});
