/** Lists what Muster would check, and a person with the runbook cannot. Pure. */
import type { ClusterNode } from "../../../../shared/cluster/cluster.ts";
import { freeNames } from "../../../../shared/definition/conditions/expression.ts";
import type { RuleDefinition } from "../../../../shared/definition/schema.ts";
import { probesReadBy } from "../required-probes.ts";
import { isTypable } from "./probe-lines.ts";
import { type HandWork, type RunbookInput, say } from "./runbook-steps.ts";

const OWN_RECORDS = "its own records: drained hosts, held units, unfinished changes, and clusters that need this one";

interface EvaluatedRule {
  readonly name: string;
  readonly rule: RuleDefinition;
  readonly nodes: readonly ClusterNode[];
}

export function describeNotCovered({ definition, plan }: RunbookInput, rules: readonly EvaluatedRule[]): HandWork {
  const anyNode = { roles: Object.keys(definition.roles) };
  const describe = (sources: readonly string[], byHand: RuleDefinition["byHand"], otherwise: string): string[] => {
    if (typeof byHand === "object") return [byHand.notCovered ?? []].flat();
    const probes = probesReadBy(definition, anyNode, sources);
    const readsMore = sources.some((source) =>
      [...freeNames(source)].some((one) => one !== "node" && one !== "option"),
    );
    const isCovered = probes.length > 0 ? probes.every((probe) => isTypable(definition.probes[probe])) : !readsMore;
    return isCovered ? [] : [otherwise];
  };
  const ofRules = rules.flatMap(({ name, rule }) =>
    describe([rule.passes ?? rule.agree ?? ""], rule.byHand, `the rule ${name}`),
  );
  const requirements = plan.phases.flatMap(({ requires = [], enough = [] }) => [...requires, ...enough]);
  const gates = [
    ...plan.phases.map(({ until }) => until),
    ...requirements.map((name) => definition.requirements[name]?.show),
  ];
  const ofGates = [...new Set(gates)].flatMap((name) => {
    const condition = definition.conditions[name ?? ""];
    if (!condition) return [];
    return describe(
      condition.all.map(({ that }) => that),
      condition.byHand,
      `a part of "${condition.says}"`,
    );
  });
  const { members, byHand } = definition.layout ?? {};
  const ofLayout = members ? describe([members], byHand, "whether the cluster file has every member") : [];
  const items = new Set([...ofLayout, ...ofRules, ...ofGates, OWN_RECORDS]);
  return {
    where: "Not covered, because only Muster can check it",
    nodes: [],
    lines: [...items].map((item) => say(`- ${item}`)),
  };
}
