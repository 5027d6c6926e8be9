/**
 * Evaluates the nodes that a task, an undo or a patch has changed. Before its start a node must pass the rules and checks of a plan, and
 * its configuration must keep its identity. After the start, the server must report that same identity. Pure.
 */

import type { Definition, RuleDefinition } from "../../../../shared/definition/schema.ts";
import type { Verb } from "../../../../shared/verbs.ts";
import { hasEnded } from "../../observations/observation-reader.ts";
import type { RuleInput } from "../../plan/checks/evaluate-rule.ts";
import { listRecordChecks, MOVES_DATA, type RecordCheck } from "../../plan/checks/identity.ts";
import { evaluateCheck, listChecks, takesDown, toRule } from "../../plan/checks/stop-checks.ts";
import { issuesCommands } from "../../plan/phase-kinds.ts";
import { isStartAction } from "../../plan/phases/turns.ts";
import type { RecordedBinding, Refusal } from "../../plan/plan-types.ts";
import { isStartRule } from "../../plan/unfinished/changed-nodes.ts";
import { scaledDeadline } from "../base/deadlines.ts";
import type { Decision, DecisionInput, Effect } from "../base/decision.ts";
import { pause } from "../base/pause-run.ts";
import { watching } from "../base/timers.ts";
import { countWaitedMs, keepWaiting } from "../base/waits.ts";
import { isOverridden } from "../model/is-overridden.ts";
import { readPauseRule } from "../model/pause-reasons.ts";
import { currentPhase, isOver, type Run, type RunPhase } from "../model/run.ts";
import type { UncheckedRule } from "../model/run-events.ts";
import { shortList } from "../model/truncate-evidence.ts";
import { neededProbes, ruleInput } from "./rule-input.ts";

/** How long an answer is waited for beyond its probe's own deadline. A check without an answer by then only warns. */
const ANSWER_WITHIN_MS = 30_000;

interface Question {
  readonly name: string;
  readonly rule: RuleDefinition;
  readonly nodes: readonly string[];
  /** Whether the rule compares the data folder with the one that the node had before the change. */
  readonly isOfFolder?: boolean;
}

interface Occasion {
  readonly moment: "before-start" | "after-start";
  readonly phase: RunPhase;
  readonly nodes: readonly string[];
  readonly questions: readonly Question[];
  readonly waitedMs: number;
}

export const startsChangedNodes = (run: Run, definition: Definition, { plan }: RunPhase): boolean =>
  run.changedNodes !== undefined && (plan.part === "start" || (plan.part === "roll" && startsNode(definition, plan)));

const startsNode = (definition: Definition, plan: RunPhase["plan"]): boolean =>
  plan.kind === "action" && isStartAction(definition, plan.action, plan.until);

/**
 * Checks changed nodes before their start, and returns null if none is left to check. An outage checks all its changed nodes before the
 * first command of its start.
 */
export function checkChangedNodes(
  run: Run,
  input: DecisionInput,
  phase: RunPhase,
  acted: readonly string[],
): Decision | null {
  const { cluster, changedNodes = {} } = run;
  const { definition } = input;
  const isOutage = phase.plan.part === "start";
  const cleared = new Set(run.clearedNodes);
  const nodes = (isOutage ? listNodesToStart(run) : acted).filter(
    (node) => Object.hasOwn(changedNodes, node) && !cleared.has(node),
  );
  if (nodes.length === 0) return null;
  // The plan has evaluated the rules for what an earlier run has changed.
  const changedHere = nodes.filter((node) => changedNodes[node]?.run === run.id);
  const verb = isOutage ? "restart" : "roll";
  const questions = [
    ...Object.entries(definition.rules)
      .filter(([, rule]) => isStartRule(rule, isOutage) && changedHere.length > 0)
      .map(([name, rule]) => ({ name, rule: { ...rule, about: "acted" as const }, nodes: changedHere })),
    ...listChecks({ cluster, definition, verb }, definition.checks ?? {})
      .filter(({ interrupts }) => !interrupts)
      .map(({ name, rule }) => ({ name, rule: { ...rule, about: "acted" as const }, nodes })),
    ...askIdentity(listRecordChecks(definition, "next"), verb, nodes),
  ];
  const waitedMs = countWaitedMs(input, "change");
  const at = { ...input, timers: keepWaiting(input, "change") };
  return evaluateNodes(run, at, { moment: "before-start", phase, nodes, questions, waitedMs });
}

function listNodesToStart({ phases }: Run): string[] {
  const waiting = phases
    .filter(({ plan, state }) => plan.part === "start" && state !== "done" && issuesCommands(plan))
    .flatMap(({ state, plan, steps }) =>
      state === "ahead" ? plan.nodes : [...steps].flatMap(([node, { is }]) => (is === "ahead" ? node : [])),
    );
  return [...new Set(waiting)];
}

/**
 * Checks that the changed nodes have come back with their identity, at the end of a node's turn and at the end of the run. Returns null if
 * no changed node has come back.
 */
export function confirmIdentities(run: Run, input: DecisionInput): Decision | null {
  const { definition } = input;
  const next = currentPhase(run)?.phase.plan;
  const returned = Object.keys(run.changedNodes ?? {}).flatMap((node) => {
    const start = findLastStart(run, definition, node);
    const isDue = start && (!next || start.plan.turn !== next.turn);
    return isDue ? { node, start } : [];
  });
  const [first] = returned;
  if (!first) return null;
  const nodes = returned.map(({ node }) => node);
  const verb = first.start.plan.part === "roll" ? "roll" : "restart";
  const questions = askIdentity(listRecordChecks(definition, "is"), verb, nodes);
  const timers = watching(input.timers, `identity/${run.watermark}`, input.now);
  const waitedMs = input.now - timers.sinceMs;
  return evaluateNodes(
    run,
    { ...input, timers },
    { moment: "after-start", phase: first.start, nodes, questions, waitedMs },
  );
}

/** The phase that has brought the node back, unless it was stopped or changed again since. */
function findLastStart({ phases }: Run, definition: Definition, node: string): RunPhase | undefined {
  const isStart = ({ plan }: RunPhase): boolean =>
    plan.kind === "task" ? plan.task.moment === "byTask" : plan.part !== "stop" && startsNode(definition, plan);
  const last = phases.findLast((phase) => {
    const { plan, steps } = phase;
    if (plan.kind !== "task") return steps.has(node) && (isStart(phase) || takesDown(definition, plan));
    return phase.state === "done" && plan.task.moment !== "after" && (plan.task.isOnce || steps.has(node));
  });
  const step = last?.steps.get(node);
  const isBack = last?.state === "done" && isStart(last) && (!step || (isOver(step) && step.is !== "skipped"));
  return isBack ? last : undefined;
}

const askIdentity = (checks: readonly RecordCheck[], verb: Verb, nodes: readonly string[]): Question[] =>
  checks
    .filter(([, { verbs }]) => verbs.includes(verb))
    .map(([name, check, part]) => ({ name, rule: toRule(check), nodes, isOfFolder: part === "data" }));

function evaluateNodes(run: Run, input: DecisionInput, occasion: Occasion): Decision {
  const { moment, nodes, questions, waitedMs } = occasion;
  const { definition, timers, speed } = input;
  const base = buildRuleInput(run, input, occasion.phase);
  const asked = questions.map((question) => ({ ...question, about: { ...base, acted: new Set(question.nodes) } }));
  const isAwaited = (node: string, probe: string): boolean =>
    !hasEnded(base.request.readObservation(node, probe)) &&
    waitedMs <= scaledDeadline((definition.probes[probe]?.within ?? 0) + ANSWER_WITHIN_MS, speed);
  const needed = asked.flatMap(({ about, rule }) => neededProbes(about, rule, () => false));
  const requests = [...Map.groupBy(needed, ({ node }) => node)].flatMap(([node, same]): Effect[] => {
    const probes = [...new Set(same.flatMap((one) => one.probes))].filter((probe) => isAwaited(node, probe));
    return probes.length > 0 ? [{ do: "probe", node, probes, watermark: run.watermark }] : [];
  });
  if (requests.length > 0)
    return { sentence: `Checking ${shortList(nodes)} after the change.`, timers, effects: requests };
  const { findings, unchecked } = collectFindings(run, asked);
  const event = { type: "change-checked", ignorable: true, moment, nodes, findings, unchecked } as const;
  const checked: Effect = { do: "append", event };
  const [first, ...others] = Object.entries(findings);
  if (!first)
    return { sentence: `${shortList(nodes)} passed the checks after the change.`, timers, effects: [checked] };
  const [node, { rule, message, passesWhen, override }] = first;
  const more = others.length > 0 ? `. The checks also fail on ${shortList(others.map(([name]) => name))}` : "";
  const paused = pause(input, readPauseRule(rule), `after the change, ${message}${more}`, node, null, {
    passesWhen,
    override,
  });
  return { ...paused, effects: [checked, ...paused.effects] };
}

function collectFindings(
  run: Run,
  asked: readonly (Question & { readonly about: RuleInput })[],
): { findings: Record<string, Refusal>; unchecked: UncheckedRule[] } {
  const findings: Record<string, Refusal> = {};
  const unchecked: UncheckedRule[] = [];
  // A new data folder may be intended, so any other finding is reported first.
  const inOrder = asked.toSorted((a, b) => Number(a.isOfFolder ?? false) - Number(b.isOfFolder ?? false));
  for (const { name, rule, about, nodes, isOfFolder } of inOrder) {
    const strict = rule.unknown === "warn" ? { ...rule, unknown: "refuse" as const } : rule;
    const waivers = isOfFolder ? [name, MOVES_DATA] : [name];
    for (const { node: named, refusal, known, why } of evaluateCheck(about, { name, rule: strict })) {
      const node = named ?? nodes[0] ?? "";
      if (refusal.override !== null && waivers.some((waiver) => isOverridden(run, waiver, named))) continue;
      if (known) findings[node] ??= isOfFolder ? { ...refusal, override: MOVES_DATA } : refusal;
      else unchecked.push({ rule: name, node, why: why ?? refusal.message });
    }
  }
  return { findings, unchecked };
}

/** Builds the input for rules as the plan of a start would have it, with the copies that the stop has recorded. */
function buildRuleInput(run: Run, input: DecisionInput, phase: RunPhase): RuleInput {
  const plain = ruleInput(run, input, phase, []);
  const withIdentity = Object.entries(run.changedNodes ?? {}).map(([node, { identity }]) => [
    node,
    { ...run.plan.baseline[node], identity },
  ]);
  const bindings = Object.entries(run.plan.bindings).map(([binding, planned]): [string, RecordedBinding] => [
    binding,
    { ...planned, atMs: 0, ...run.remembered[binding], binding, standing: "seen", run: run.id },
  ]);
  const clusterRecord = { ...plain.request.clusterRecord, bindings: Object.fromEntries(bindings) };
  return {
    ...plain,
    request: { ...plain.request, clusterRecord, verb: phase.plan.part === "start" ? "start" : plain.request.verb },
    snapshot: { ...plain.snapshot, baseline: { ...run.plan.baseline, ...Object.fromEntries(withIdentity) } },
  };
}
