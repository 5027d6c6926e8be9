/** Names the rules with `unknown: warn` that a plan could not evaluate. Pure. */
import type { RuleDefinition } from "../../../shared/definition/schema.ts";
import { ROLL_CALL_PROBE } from "../../observations/node-evaluation.ts";
import { appliesTo } from "../drain/roll-halves.ts";
import type { PlannedPhase } from "../plan-types.ts";
import { evaluateRule, type RuleInput } from "./evaluate-rule.ts";

/** A silent agent and a probe that a capture lacks are left out: the plan reports both already. */
export function warnOfUncheckedRules(input: Omit<RuleInput, "acted">, phases: readonly PlannedPhase[]): string[] {
  const { definition, verb, probing, readObservation } = input.request;
  const acted = new Set(phases.flatMap(({ kind, nodes }) => (kind === "act" ? nodes : [])));
  const answers = (node: string): boolean => probing !== "live" || readObservation(node, ROLL_CALL_PROBE).seen;
  return Object.entries(definition.rules).flatMap(([name, rule]) => {
    if (rule.unknown !== "warn" || !appliesTo(rule, verb)) return [];
    const unknown = evaluateRule({ ...input, acted }, name, makeStrict(rule)).filter(
      ({ known, node }) => !known && node !== null && answers(node),
    );
    return [...Map.groupBy(unknown, ({ why }) => why)].map(
      ([why, same]) => `Not checked: ${name} on ${same.map(({ node }) => node).join(", ")}: ${why}`,
    );
  });
}

/** A rule with `agree` reports only its first unknown node, so its value is evaluated on each. */
const makeStrict = ({ agree, ...rule }: RuleDefinition): RuleDefinition => ({
  ...rule,
  unknown: "refuse",
  ...(agree !== undefined && { about: "every", passes: `size([${agree}]) == 1` }),
});
