/** What to check by hand before the first step: the runbook's version of the roll call and the rules. Pure. */
import { type ClusterNode, nodeNamed } from "../../../shared/cluster/cluster.ts";
import { isEnabledHere } from "../../../shared/definition/feature-flags.ts";
import type { PhaseDefinition, RuleDefinition } from "../../../shared/definition/schema.ts";
import { withOptions } from "../../../shared/definition/with-options.ts";
import { candidates } from "../../observations/bindings.ts";
import { probesOfCopies } from "../../observations/furthest.ts";
import { listTellers } from "../../observations/layout/compare-layout.ts";
import { ruleNodes } from "../checks/evaluate-rule.ts";
import { listChecks } from "../checks/stop-checks.ts";
import { appliesTo, procedureOf } from "../drain/roll-halves.ts";
import { goalOf } from "../node-states.ts";
import { partsOf } from "../phases/phases.ts";
import { probesReadBy } from "../required-probes.ts";
import { checkLines, statementsRead } from "./check-lines.ts";
import { copiesWork } from "./copies-work.ts";
import { askProbe } from "./probe-lines.ts";
import {
  boundNodesOf,
  grouped,
  type HandLine,
  type HandWork,
  merged,
  type RunbookInput,
  run,
  say,
  see,
} from "./runbook-steps.ts";
import { filled, typedCommand } from "./typed-command.ts";

export function beginWork(input: RunbookInput): HandWork[] {
  const { cluster } = input.snapshot;
  const { plan } = input;
  const acted = plan.phases.filter(({ kind }) => kind === "act");
  const nodes = cluster.nodes.filter(({ name }) => acted.some((phase) => phase.nodes.includes(name)));
  const on = (lines: (input: RunbookInput, node: ClusterNode) => HandLine[]): HandWork[] =>
    grouped(
      cluster,
      "each",
      nodes.map((node) => ({ node: node.name, lines: lines(input, node) })),
    );
  const rules = ruleWork(input, new Set(nodes.map(({ name }) => name)));
  return merged([
    ...findBoundNodes(input),
    ...on(mayRun),
    ...on(notAhead),
    ...copiesWork(input),
    ...on(compareLayoutByHand),
    ...rules,
    ...on(maybeOwed),
  ]);
}

/** Checks that one can log in, and that the user of each step can run its commands. */
function mayRun(input: RunbookInput, node: ClusterNode): HandLine[] {
  const actions = input.plan.phases.filter(({ nodes }) => nodes.includes(node.name)).map(({ action }) => action);
  const programs = [...new Set(actions)].flatMap((name) => {
    const action = input.definition.actions[name];
    if (!action) return [];
    const argv = ["test", "-x", action.run[0] ?? ""];
    return typedCommand(input, node, { argv, user: action.user, login: action.login });
  });
  const lines = [...new Set(programs.map(({ text }) => text))].map(run);
  return lines.length === 0 ? [] : [say("You can log in, and may run what the steps need:"), ...lines, see("no error")];
}

/** A start must begin with everything down, because a node that runs too early does harm. */
function notAhead(input: RunbookInput, node: ClusterNode): HandLine[] {
  const { definition, plan } = input;
  const procedure = procedureOf(definition, plan.verb);
  const stopped = goalOf(definition, "stop");
  const first = partsOf(definition, plan.verb)[0];
  if (first !== "start" || !procedure || !("phases" in procedure) || procedure.adopts || stopped === null) return [];
  return [
    say("It is down. If it is already running, stop it first or ask for help:"),
    ...checkLines(input, node, stopped),
  ];
}

/** The steps come from the cluster file, which may be out of date. */
function compareLayoutByHand(input: RunbookInput, node: ClusterNode): HandLine[] {
  const { definition, snapshot, plan } = input;
  const check = (source: string | undefined, expected: string): HandLine[] => {
    const sources = source === undefined ? [] : [source];
    const lines = probesReadBy(definition, node, sources).flatMap((probe) =>
      askProbe(input, node, probe, statementsRead(probe, sources)),
    );
    return lines.length === 0 ? [] : [say("Begin only if this check passes:"), ...lines, see(expected)];
  };
  const listsMembers = plan.phases[0]?.part !== "start" && listTellers(snapshot.cluster, definition)[0] === node;
  return [
    ...(listsMembers ? check(definition.layout?.members, "no member that the cluster file lacks") : []),
    ...check(definition.layout?.roles, "what fits its role here, unless it is stopped"),
  ];
}

/** Rules that would refuse a plan also apply to work by hand. */
function ruleWork(input: RunbookInput, acted: ReadonlySet<string>): HandWork[] {
  const { definition, request, snapshot, plan } = input;
  const question = { request, snapshot, acted, boundNodes: boundNodesOf(input) };
  const rules = Object.values(definition.rules).filter((rule) => appliesTo(rule, plan.verb));
  const checks = listChecks(request).flatMap(({ rule, effect }) => (effect === "warns" ? [] : [rule]));
  return [...rules, ...checks].flatMap((rule) => {
    const nodes = ruleNodes(question, rule);
    const work = nodes.map((node) => ({ node: node.name, lines: ruleLines(input, rule, node) }));
    return grouped(snapshot.cluster, "each", work);
  });
}

function ruleLines(input: RunbookInput, rule: RuleDefinition, node: ClusterNode): HandLine[] {
  const sources = [rule.passes ?? rule.agree ?? ""];
  const lines = probesReadBy(input.definition, node, sources).flatMap((probe) =>
    askProbe(input, node, probe, statementsRead(probe, sources)),
  );
  if (lines.length === 0) return [];
  const passesWhen = withOptions(rule.passesWhen, input.snapshot.cluster.options);
  if (rule.byHand === undefined) return [say(`Begin only if ${passesWhen}:`), ...lines];
  return [say("Begin only if this check passes:"), ...lines, see(filled(input, node, rule.byHand))];
}

/** The cluster file does not show what an earlier stop switched off: its operator must have noted it. */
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
    return [say(`Only if ${phase.owing} was disabled by the previous stop, restore it:`), ...command];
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
