/** Warns of the rules that a plan could not evaluate, and that do not refuse it in that case. Pure. */
import type { RuleDefinition } from "../../../../shared/definition/schema.ts";
import { ROLL_CALL_PROBE } from "../../observations/node-evaluation.ts";
import { appliesTo } from "../drain/roll-halves.ts";
import { issuesCommands } from "../phase-kinds.ts";
import type { PlannedNode, PlannedPhase } from "../plan-types.ts";
import { evaluateRule, type RuleInput } from "./evaluate-rule.ts";

interface UncheckedRule {
  readonly name: string;
  readonly node: string;
  readonly why: string | undefined;
}

/**
 * Returns a "Not checked" line for each rule and reason. Rules with `unknown: pass` expect no answer from a stopped node, so for such nodes
 * they share one line that quotes no probe's error.
 */
export function warnOfUncheckedRules(
  input: Omit<RuleInput, "acted">,
  nodes: readonly PlannedNode[],
  phases: readonly PlannedPhase[],
): string[] {
  const acted = new Set(phases.flatMap((phase) => (issuesCommands(phase) ? phase.nodes : [])));
  const stopped = new Set(nodes.filter(({ isNow }) => isNow === "stopped").map(({ node }) => node));
  const groups = Map.groupBy(listUncheckedRules({ ...input, acted }), ({ name, node, why }) =>
    input.request.definition.rules[name]?.unknown === "pass" && stopped.has(node) ? null : `${name} ${why}`,
  );
  return [...groups].map(([key, same]) => {
    const list = (field: "name" | "node"): string => [...new Set(same.map((one) => one[field]))].join(", ");
    const why = key === null ? "not read while a node is stopped" : same[0]?.why;
    return `Not checked: ${list("name")} on ${list("node")}: ${why}`;
  });
}

/** Lists the rules that could not be evaluated. It omits silent agents and probes that a capture lacks, which the plan already reports. */
function listUncheckedRules(input: RuleInput): UncheckedRule[] {
  const { definition, verb, probing, readObservation, options } = input.request;
  const isSilent = (node: string): boolean =>
    probing === "live" && !options.without.includes(node) && !readObservation(node, ROLL_CALL_PROBE).seen;
  return Object.entries(definition.rules).flatMap(([name, rule]) => {
    if (rule.unknown === "refuse" || !appliesTo(rule, verb)) return [];
    return evaluateRule(input, name, makeStrict(rule)).flatMap(({ known, node, why }) =>
      known || node === null || isSilent(node) ? [] : { name, node, why },
    );
  });
}

/**
 * Returns a variant of a rule that reports every node on which it is unknown. A rule with `agree` would report only the first, so its value
 * is evaluated on each node instead.
 */
const makeStrict = ({ agree, ...rule }: RuleDefinition): RuleDefinition => ({
  ...rule,
  unknown: "refuse",
  ...(agree !== undefined && { about: "every", passes: `size([${agree}]) == 1` }),
});
