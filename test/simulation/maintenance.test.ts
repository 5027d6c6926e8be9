/**
 * Patroni enters maintenance mode during a restart: the leader must not be stopped in it. Judged by the world's log of harm.
 */
import { expect, test } from "vitest";
import { decide } from "../../controller/cluster/run/decide/decide-run.ts";
import type { Definition } from "../../shared/definition/schema.ts";
import { type Flaws, sound, soundController } from "./bugs/flaws.ts";
import { dice } from "./kernel/dice.ts";
import { Operator } from "./operator.ts";
import { product } from "./products/atscale.ts";
import { Stage } from "./stage.ts";

async function pausedPatroni(flaws: Flaws = sound): Promise<{ stage: Stage; operator: Operator }> {
  const stage = new Stage({ model: product, scene: product.measured, dice: dice(3), controllers: 1, flaws });
  const operator = new Operator(stage, dice(4));
  await stage.someoneLeads();
  await operator.apply(stage.scene.text);
  await operator.start("restart", null);
  // The last possible moment: every copy except the leader was seen stopped.
  await stage.clock.until(() => operator.open?.run.achieved.get("e2")?.part === "stop", 600_000);
  stage.world.setFault?.("e1", "paused", true);
  await stage.clock.until(() => operator.run?.status.is !== "running" || stage.world.harms.length > 0, 600_000);
  return { stage, operator };
}

test("the run pauses before the leader's stop, and continues once Patroni is resumed", async () => {
  const { stage, operator } = await pausedPatroni();
  expect(operator.run?.status).toMatchObject({ is: "paused", rule: "paused", node: "e1" });
  expect(stage.witness.starts.filter(({ id }) => id.includes("/e1/"))).toEqual([]);
  stage.world.setFault?.("e1", "paused", false);
  await operator.ask({ do: "resume", who: "a person", accept: [] });
  await stage.clock.until(() => operator.run?.status.is === "ended", 900_000);
  expect(operator.run?.status).toMatchObject({ is: "ended", how: "done" });
  expect([...stage.world.harms, ...stage.witness.faults]).toEqual([]);
});

test("a controller that checks rules only in the plan stops the leader in maintenance mode, and that is detected", async () => {
  const once = withoutRechecks(product.definition);
  const think: typeof decide = (run, input) => decide(run, { ...input, definition: once });
  const { stage } = await pausedPatroni({ ...sound, controller: () => ({ ...soundController, think }) });
  expect(stage.world.harms.map(({ harm }) => harm)).toContain("leader-stopped-in-maintenance-mode");
});

function withoutRechecks(definition: Definition): Definition {
  const rules = Object.entries(definition.rules).map(([name, rule]) => [name, { ...rule, recheck: false }]);
  return { ...definition, rules: Object.fromEntries(rules) };
}
