/** The exact commands that run a plan or do it by hand. */
import type { Plan } from "../../../../shared/wire/generated/muster/controller/v1/Plan.ts";
import type { PlanOptions } from "../../../plan/plan-types.ts";
import { typedCommand, typedFlags } from "../../../plan/typed-flags.ts";

/** `options`: repeated in the commands. Returns lines, the first one empty. */
export function nextSteps(plan: Plan, options: PlanOptions): string[] {
  const flags = typedFlags(options);
  const given = flags === "" ? "" : ` ${flags}`;
  const byHand = plan.phases.some(({ nodes }) => nodes.length > 0);
  return [
    "",
    `Plan ${plan.id}. Nothing was executed.`,
    ...(plan.refused.length > 0
      ? []
      : [`  run      ${typedCommand(plan.verb, plan.cluster, options)} --plan ${plan.id} --reason "..."`]),
    ...(byHand ? [`  by hand  muster plan ${plan.verb} ${plan.cluster}${given} -o runbook`] : []),
  ];
}
