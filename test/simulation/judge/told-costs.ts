/** Which harm of order a plan has named before a person confirmed it. Only the risks in its warnings count. */

import type { Plan } from "../../../controller/cluster/plan/plan-types.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import type { Harm } from "../products/model.ts";
import { isAbout, namesNode } from "./waivers.ts";

export interface ToldCost {
  readonly codes: readonly string[];
  readonly text: string;
}

export function readToldCosts(plan: Pick<Plan, "warnings" | "risks">, { risks = {} }: Definition): ToldCost[] {
  return (plan.risks ?? []).flatMap(({ name, warning: text }) =>
    plan.warnings.includes(text) ? { codes: [name, ...(risks[name]?.codes ?? [])], text } : [],
  );
}

/** A move ahead of several nodes was told only if each of them was named. */
export function wasTold(harm: Harm, costs: readonly ToldCost[], nodes: readonly string[]): boolean {
  const isOfOrder = /-before-|out-of-order/.test(harm.harm);
  const own = costs.filter(({ codes }) => codes.includes(harm.harm) || (isOfOrder && codes.includes("ahead-of-order")));
  const isNamed = (node: string): boolean => own.some(({ text }) => namesNode(text, node));
  const concerned = nodes.filter((node) => isAbout(harm, node));
  const overtaken = concerned.filter((node) => node !== harm.node);
  return isOfOrder && overtaken.length > 0 ? overtaken.every(isNamed) : concerned.some(isNamed);
}
