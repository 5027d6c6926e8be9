/**
 * Checks the nodes that a person skipped as a plan checks `--without`: by the requirements that need them and the rules
 * about left-out nodes. A risk with `confirm` refuses in the same way. Pure.
 */

import type { Definition, RuleDefinition } from "../../../../shared/definition/schema.ts";
import { listStatedRisks, type Risk } from "../../interlock/risks.ts";
import { evaluateRule } from "../../plan/checks/evaluate-rule.ts";
import { membersOf, neverHolds } from "../../plan/checks/requirement.ts";
import { goalOf } from "../../plan/node-states.ts";
import { issuesCommands } from "../../plan/phase-kinds.ts";
import type { Refusal } from "../../plan/plan-types.ts";
import type { DecisionInput } from "../base/decision.ts";
import { isOnDeadHost } from "../model/evolve-host-dead.ts";
import { isOverridden } from "../model/is-overridden.ts";
import { isOver, listBoundNodes, type Run, type RunPhase } from "../model/run.ts";
import { skippedIn } from "../model/skipped-nodes.ts";
import { evaluateNode } from "../nodes/evaluate-node.ts";
import { arrangeRun } from "../nodes/run-members.ts";
import { appliesNow, type NeededProbes, neededProbes, ruleInput } from "./rule-input.ts";

export interface SkipRefusal extends Refusal {
  /** The skipped node. */
  readonly node: string;
  /** Whether a rule about left-out nodes was evaluated and is broken, so that its message says what is at stake. */
  readonly isBrokenRule: boolean;
  /** The observations that are missing and could still let the rule pass. */
  readonly awaits: readonly NeededProbes[];
}

/**
 * Lists the refusals that skipped nodes cause for the next command of this phase, and that nobody has overridden. Those that cannot be
 * overridden come first.
 */
export function evaluateSkips(run: Run, input: DecisionInput, phase: RunPhase): SkipRefusal[] {
  const skipped = skippedIn(run);
  if (skipped.length === 0) return [];
  return [
    ...skipped.flatMap((node) => askToConfirm(run, input.definition, phase, node)),
    ...skipped.flatMap((node) => refuseWithoutFirst(run, input, phase, node)),
    ...refuseByRequirements(run, input.definition, phase),
    ...refuseByRules(run, input, phase),
  ]
    .filter(({ rule, node, override }) => override === null || !isOverridden(run, rule, node))
    .toSorted((a, b) => Number(a.override !== null) - Number(b.override !== null));
}

/** The nodes that still get a command in this phase. */
export function listAwaitingCommand({ state, plan, steps }: RunPhase): readonly string[] {
  if (!issuesCommands(plan) || state === "done") return [];
  return state === "ahead" ? plan.nodes : [...steps].flatMap(([node, step]) => (step.is === "ahead" ? [node] : []));
}

/** The risks that the definition states for the commands of this phase without that node. */
export function findSkipRisks(run: Run, definition: Definition, phase: RunPhase, node: string): Risk[] {
  const { part } = phase.plan;
  const order = arrangeRun(run, definition);
  const member = order.byName.get(node);
  // Nothing runs on a dead host, so the others may stop after it.
  if (!member || (part === "stop" && isOnDeadHost(run, node))) return [];
  const acted = listAwaitingCommand(phase).flatMap((name) => order.byName.get(name) ?? []);
  return listStatedRisks(order, member, acted, part);
}

/** Finds a requirement that ends an unfinished phase and can never be met with the nodes that are left. */
export function findUnreachableGate(run: Run, definition: Definition): string | undefined {
  const isAwaited = ({ state, plan, steps }: RunPhase): boolean =>
    state === "ahead" ? plan.nodes.length > 0 : state === "begun" && ![...steps.values()].every(isOver);
  return run.phases
    .flatMap((phase) => (isAwaited(phase) ? (phase.plan.enough ?? []) : []))
    .find((name) => countShortfall(run, definition, name, null, "waived") !== null);
}

/** Lists the requirements of this phase's commands that can never be met with the nodes that are left. */
export function listUnreachableGuards(run: Run, definition: Definition, phase: RunPhase): string[] {
  return (phase.plan.requires ?? []).filter((name) =>
    listAwaitingCommand(phase).some(
      (self) => !isOverridden(run, name, self) && countShortfall(run, definition, name, self, "waived") !== null,
    ),
  );
}

function askToConfirm(run: Run, definition: Definition, phase: RunPhase, node: string): SkipRefusal[] {
  return findSkipRisks(run, definition, phase, node)
    .filter(({ needsConfirmation }) => needsConfirmation)
    .map(({ name, says }) => refuse(name, node, `${node} was skipped: ${says}`));
}

/**
 * Refuses to go on if the skipped node was to start first and is down again, because an older copy would lead. That takes a new plan, which
 * compares the copies.
 */
function refuseWithoutFirst(run: Run, input: DecisionInput, phase: RunPhase, node: string): SkipRefusal[] {
  const stopped = goalOf(input.definition, "stop");
  const wasFirst = run.phases.some(
    ({ plan, skips }) => plan.part === "start" && skips?.has(node) && plan.on !== "all" && plan.on.is !== undefined,
  );
  if (!wasFirst || stopped === null || phase.plan.part !== "start" || isOnDeadHost(run, node)) return [];
  if (evaluateNode(run, input, node, stopped, 0).verdict.holds !== "yes") return [];
  const message = `${node} was skipped and is stopped, so a copy that lacks its last writes would take the lead`;
  return [{ ...refuse("first-skipped", node, message), override: null }];
}

/**
 * Refuses for the requirements that need a skipped node, but that the skip would pass silently. A requirement that cannot be met any more
 * pauses the run by itself.
 */
function refuseByRequirements(run: Run, definition: Definition, phase: RunPhase): SkipRefusal[] {
  const passed = run.phases.slice(0, run.phases.indexOf(phase)).filter(({ plan }) => plan.part === phase.plan.part);
  const gates = passed.flatMap(({ plan, skips }) => (skips ? (plan.enough ?? []) : []));
  const unreachable = listUnreachableGuards(run, definition, phase);
  const guards = (phase.plan.requires ?? []).filter((name) => !unreachable.includes(name));
  const [next = null] = listAwaitingCommand(phase);
  const needs = [...gates.map((name) => ({ name, self: null })), ...guards.map((name) => ({ name, self: next }))];
  return needs.flatMap(({ name, self }) => {
    const requirement = definition.requirements[name];
    const shortfall = countShortfall(run, definition, name, self, "without");
    if (!requirement || shortfall === null) return [];
    return membersOf(describeQuestion(run, definition, name, self), requirement)
      .filter((member) => skippedIn(run).includes(member.name))
      .map((member) =>
        refuse(name, member.name, `${member.name} was skipped, but the run needs ${requirement.says}: ${shortfall}`),
      );
  });
}

/**
 * Says why the skips keep a requirement from ever being met, or returns null if they do not. With `without`, skipped nodes count as a plan
 * counts left-out nodes. With `waived`, they count as in the run, which does not wait for them.
 */
function countShortfall(
  run: Run,
  definition: Definition,
  name: string,
  self: string | null,
  skippedAs: "without" | "waived",
): string | null {
  const requirement = definition.requirements[name];
  const question = describeQuestion(run, definition, name, self);
  if (!requirement || neverHolds(question, requirement) !== null) return null;
  const skipped = skippedIn(run);
  const waived = skippedAs === "waived" ? skipped : [];
  return neverHolds({ ...question, without: [...question.without, ...skipped], waived }, requirement);
}

const describeQuestion = (run: Run, definition: Definition, name: string, self: string | null) => ({
  cluster: run.cluster,
  definition,
  self,
  // The nodes of a dead host are added to the plan's list, but no plan has evaluated them.
  without: run.plan.without.filter((node) => !skippedIn(run).includes(node)),
  relaxed: isOverridden(run, name, null),
  boundNodes: listBoundNodes(run),
});

/**
 * Evaluates the rules about left-out nodes on the skipped nodes. As in a plan, this happens once for a stop or a start, because its own
 * commands change what the rules read.
 */
function refuseByRules(run: Run, input: DecisionInput, phase: RunPhase): SkipRefusal[] {
  const { part } = phase.plan;
  if (run.skipsEvaluatedFor === part) return [];
  const applies = (rule: RuleDefinition): boolean =>
    rule.about === "left-out" && (appliesNow(run, phase, rule) || (part !== "roll" && rule.verbs.includes(part)));
  const skipped = skippedIn(run);
  const question = ruleInput(run, input, phase, []);
  return Object.entries(input.definition.rules)
    .filter(([, rule]) => applies(rule))
    .flatMap(([name, rule]) => {
      const awaits = neededProbes(question, rule, (node) => !skipped.includes(node)).filter(({ stale }) => stale);
      // A rule that passes when it is unknown must not pass only because nothing was asked yet.
      const strict = awaits.length > 0 ? { ...rule, unknown: "refuse" as const } : rule;
      return evaluateRule(question, name, strict).flatMap(({ node, known, refusal }) => {
        if (node === null || !skipped.includes(node)) return [];
        // A plan would be repeated with what is missing, such as an option. A run cannot be, so a person may override the unknown rule.
        const override = known && awaits.length === 0 ? refusal.override : `${name}:${node}`;
        return [{ ...refusal, override, node, awaits, isBrokenRule: known }];
      });
    });
}

const refuse = (rule: string, node: string, message: string): SkipRefusal => ({
  rule,
  node,
  message,
  passesWhen: `${node} is repaired, and a new run includes it`,
  override: `${rule}:${node}`,
  isBrokenRule: false,
  awaits: [],
});
