/** What to check by hand before the first step: the runbook's version of the roll call and the rules. Pure. */
import { type ClusterNode, nodeNamed } from "../../../../shared/cluster/cluster.ts";
import { isEnabledHere } from "../../../../shared/definition/feature-flags.ts";
import type { PhaseDefinition, RuleDefinition } from "../../../../shared/definition/schema.ts";
import { escapePlaceholders } from "../../../../shared/definition/template.ts";
import { withOptions } from "../../../../shared/definition/with-options.ts";
import { candidates } from "../../observations/bindings.ts";
import { listTellers } from "../../observations/layout/compare-layout.ts";
import { probesOfCopies } from "../../observations/most-advanced.ts";
import { ruleNodes } from "../checks/evaluate-rule.ts";
import { listChecks } from "../checks/stop-checks.ts";
import { appliesTo, procedureOf } from "../drain/roll-halves.ts";
import { goalOf } from "../node-states.ts";
import { issuesCommands } from "../phase-kinds.ts";
import { partsOf } from "../phases/phases.ts";
import { gatherChecks, listConditionChecks, listExpectedChecks } from "./check-lines.ts";
import { copiesWork } from "./copies-work.ts";
import { describeNotCovered } from "./not-covered.ts";
import { askProbe } from "./probe-lines.ts";
import {
  boundNodesOf,
  type Check,
  grouped,
  type HandLine,
  type HandWork,
  type RunbookInput,
  say,
  see,
} from "./runbook-steps.ts";
import { filled, typedCommand } from "./typed-command.ts";

export function beginWork(input: RunbookInput): HandWork[] {
  const { plan, snapshot } = input;
  const { cluster } = snapshot;
  const acted = new Set(plan.phases.filter(issuesCommands).flatMap(({ nodes }) => nodes));
  const nodes = cluster.nodes.filter(({ name }) => acted.has(name));
  const on = (list: (input: RunbookInput, node: ClusterNode) => Check[]) =>
    nodes.map((node) => ({ node: node.name, checks: list(input, node) }));
  const rules = listRules(input, acted);
  const ofRules = rules.flatMap(({ name, rule, nodes: evaluated }) =>
    evaluated.map((node) => ({ node: node.name, checks: checkRule(input, name, rule, node) })),
  );
  const down = on(checkDown);
  const lead = down.some(({ checks }) => checks.length > 0) ? [say(MUST_BE_DOWN)] : [];
  const checks = [...on(checkPrograms), ...down, ...on(checkLayout), ...ofRules];
  const owed = nodes.map((node) => ({ node: node.name, lines: maybeOwed(input, node) }));
  return [
    ...findBoundNodes(input),
    ...gatherChecks(cluster, checks, lead),
    ...copiesWork(input),
    ...grouped(cluster, "each", owed),
    ...(nodes.length > 0 ? [describeNotCovered(input, rules)] : []),
  ];
}

const MUST_BE_DOWN = "The cluster must be down. If a node runs, stop it first or ask for help.";

/** Checks that a person can log in to the node's host, and that the user of each step finds its programs. */
function checkPrograms(input: RunbookInput, node: ClusterNode): Check[] {
  const names = input.plan.phases.filter(({ nodes }) => nodes.includes(node.name)).map(({ action }) => action);
  const actions = [...new Set(names)].flatMap((name) => input.definition.actions[name] ?? []);
  return [...Map.groupBy(actions, ({ user, login }) => `${user} ${login}`).values()].map((alike) => {
    const programs = new Set(alike.map(({ run }) => escapePlaceholders(filled(input, node, run[0] ?? ""))));
    const command = { argv: ["ls", "-lL", ...programs], user: alike[0]?.user, login: alike[0]?.login ?? false };
    return { ask: typedCommand(input, node, command), expect: [see("each of these files, with the permission x")] };
  });
}

/**
 * Checks that the node is stopped before a start. A start must begin with everything down, because a node that runs too early does harm.
 */
function checkDown(input: RunbookInput, node: ClusterNode): Check[] {
  const { definition, plan } = input;
  const procedure = procedureOf(definition, plan.verb);
  const stopped = goalOf(definition, "stop");
  const first = partsOf(definition, plan.verb)[0];
  if (first !== "start" || !procedure || !("phases" in procedure) || procedure.adopts || stopped === null) return [];
  return listConditionChecks(input, node, stopped);
}

/** Checks the node's roles and the cluster's members, because the steps come from the cluster file, which may be out of date. */
function checkLayout(input: RunbookInput, node: ClusterNode): Check[] {
  const { definition, snapshot, plan } = input;
  const { members, roles, byHand } = definition.layout ?? {};
  const everywhere = [members ?? [], roles ?? []].flat();
  const check = (source: string | undefined, otherwise: string): Check[] =>
    source === undefined ? [] : listExpectedChecks(input, node, { sources: [source], everywhere, byHand, otherwise });
  const own = check(roles, `that it is ${node.roles.join(" and ")}, unless it is stopped`);
  if (plan.phases[0]?.part === "start" || listTellers(snapshot.cluster, definition)[0] !== node) return own;
  const names = snapshot.cluster.nodes.map(({ member, name }) => member ?? name);
  return [...own, ...check(members, `no member besides ${names.join(", ")}`)];
}

/** Lists the rules that could refuse the plan, each with its nodes. They also apply to work by hand. */
function listRules(input: RunbookInput, acted: ReadonlySet<string>) {
  const { definition, request, snapshot, plan } = input;
  const question = { request, snapshot, acted, boundNodes: boundNodesOf(input) };
  const rules = Object.entries(definition.rules).flatMap(([name, rule]) =>
    appliesTo(rule, plan.verb) ? { name, rule } : [],
  );
  return [...rules, ...listChecks(request).filter(({ effect }) => effect !== "warns")]
    .map(({ name, rule }) => ({ name, rule, nodes: ruleNodes(question, rule) }))
    .filter(({ nodes }) => nodes.length > 0);
}

function checkRule(input: RunbookInput, name: string, rule: RuleDefinition, node: ClusterNode): Check[] {
  const { passes, agree = "", byHand, passesWhen } = rule;
  const otherwise = `no breach of the rule ${name}, which passes when ${withOptions(passesWhen, input.snapshot.cluster.options)}`;
  return listExpectedChecks(input, node, { sources: [passes ?? agree], byHand, otherwise });
}

/**
 * Lists the commands that restore what an earlier stop may have switched off. The cluster file does not show whether it did, so the
 * operator of that stop must have noted it.
 */
function maybeOwed(input: RunbookInput, node: ClusterNode): HandLine[] {
  const { definition, plan, request, snapshot } = input;
  if (request.probing === "live") return [];
  const procedure = procedureOf(definition, plan.verb);
  if (!procedure || !("phases" in procedure) || procedure.each) return [];
  const missing = (phase: PhaseDefinition) =>
    phase.owing !== undefined &&
    isEnabledHere(definition, phase, snapshot.cluster.options) &&
    !plan.phases.some(({ name }) => name === phase.phase);
  return procedure.phases.filter(missing).flatMap((phase) => {
    const action = definition.actions[phase.do];
    if (!action) return [];
    const command = typedCommand(input, nodeNamed(snapshot.cluster, node.name), {
      ...action,
      argv: action.run,
      acts: true,
    });
    return [say(`Only if the last stop has switched this off, restore it: ${phase.owing}.`), ...command];
  });
}

/** How a person finds the bound node if the plan could not. Pure. */
function findBoundNodes(input: RunbookInput): HandWork[] {
  const { definition, plan, snapshot } = input;
  if (plan.refused.length === 0) return [];
  const starts = partsOf(definition, plan.verb)[0] === "start";
  return Object.entries(definition.bindings).flatMap(([name, binding]) => {
    if (plan.bindings[name] !== undefined) return [];
    const { title, furthest, probe } = binding;
    // No listing answers before the first node is up. The data on disk shows which one led last.
    const copies = starts ? furthest : undefined;
    const probes = copies ? probesOfCopies(definition, copies) : [probe];
    const shown =
      copies?.byHand === undefined
        ? `who is ${title}`
        : `of every copy but that of the last ${title}, ${copies.byHand}`;
    const work = candidates(snapshot.cluster, binding).map((node) => ({
      node: node.name,
      lines: [
        say(`Find out who is ${title}, then print this again with --leader NODE:`),
        ...probes.flatMap((one) => askProbe(input, node, one)),
        see(filled(input, node, shown)),
      ],
    }));
    return grouped(snapshot.cluster, "each", work);
  });
}
