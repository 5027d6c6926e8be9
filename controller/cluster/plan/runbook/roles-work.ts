/**
 * How to check a binding again right before the phase that depends on it, because it may have moved since the plan.
 * Pure.
 */

import { type ClusterNode, nodeNamed } from "../../../../shared/cluster/cluster.ts";
import { freeNames } from "../../../../shared/definition/conditions/expression.ts";
import { variableOf } from "../../../../shared/definition/conditions/probe-variable.ts";
import { withOptions } from "../../../../shared/definition/with-options.ts";
import { candidates } from "../../observations/bindings.ts";
import { ruleNodes } from "../checks/evaluate-rule.ts";
import { appliesTo } from "../drain/roll-halves.ts";
import { issuesCommands } from "../phase-kinds.ts";
import { bindingOf } from "../phases/select.ts";
import type { PlannedPhase } from "../plan-types.ts";
import { copiesWork } from "./copies-work.ts";
import { askProbe } from "./probe-lines.ts";
import { boundNodesOf, type HandWork, type RunbookInput, say, see, spoken } from "./runbook-steps.ts";
import { filled } from "./typed-command.ts";

export function rolesWork(input: RunbookInput, phase: PlannedPhase): HandWork[] {
  const { definition, plan, snapshot } = input;
  const name = bindingOf(phase.on);
  const binding = name === null ? undefined : definition.bindings[name];
  const bound = name === null ? undefined : plan.bindings[name];
  if (!binding || !bound || bound.standing === "only" || phase.nodes.length === 0) return [];
  if (phase.part === "start" && binding.furthest?.afterStart && phase.on !== "all" && phase.on.is === name)
    return copiesWork(input, name);
  if (phase.part === "start" && !ranBefore(input, phase, bound.node)) return [];
  const boundNode = nodeNamed(snapshot.cluster, bound.node);
  const lines = [
    say(`Check again who is ${binding.title}:`),
    ...askProbe(input, boundNode, binding.probe),
    ...[`${bound.node} is ${binding.title}`, ...rechecked(input, phase, boundNode, binding.probe)].map(see),
    say("If it shows anything else: stop here. The order has changed."),
  ];
  return [{ where: `On ${spoken(snapshot.cluster, bound.node)}`, nodes: [bound.node], lines }];
}

/**
 * Whether the node may lead, and an earlier phase of this part has acted on it. In a start, nothing can be observed before such a node is
 * up.
 */
function ranBefore({ definition, plan, snapshot }: RunbookInput, phase: PlannedPhase, node: string): boolean {
  const able = Object.values(definition.bindings).flatMap((binding) => candidates(snapshot.cluster, binding));
  const before = plan.phases.slice(0, plan.phases.indexOf(phase)).filter(({ part }) => part === phase.part);
  return (
    able.some(({ name }) => name === node) &&
    before.some((one) => issuesCommands(one) && [...one.nodes, ...one.already].includes(node))
  );
}

/**
 * What the binding's listing must still show, by the rules that are checked again before each command. Covers only the nodes that have not
 * had their command yet.
 */
function rechecked(input: RunbookInput, phase: PlannedPhase, node: ClusterNode, probe: string): string[] {
  const { definition, plan, request, snapshot } = input;
  const left = plan.phases.slice(plan.phases.indexOf(phase)).filter(({ part }) => part === phase.part);
  const acted = new Set(left.filter(issuesCommands).flatMap(({ nodes }) => nodes));
  const question = { request, snapshot, acted, boundNodes: boundNodesOf(input) };
  return Object.values(definition.rules)
    .filter((rule) => rule.recheck && appliesTo(rule, plan.verb === "restart" ? phase.part : plan.verb))
    .filter((rule) => ruleNodes(question, rule).length > 0)
    .filter(({ passes = "true" }) => freeNames(passes).has(variableOf(probe)) || freeNames(passes).has("row"))
    .flatMap(({ byHand, passesWhen }) => {
      if (byHand === undefined) return withOptions(passesWhen, snapshot.cluster.options);
      const expected = typeof byHand === "string" ? byHand : byHand[probe];
      return expected === undefined ? [] : filled(input, node, expected);
    });
}
