/**
 * Repeats the definition's checks while clients are still served: before the first command of a stop or restart, for all nodes, and in a
 * roll before a node's first command and before its stop.
 */
import { type ClusterNode, findNode, isLarge } from "../../../../shared/cluster/cluster.ts";
import { memoizeLast } from "../../../../shared/memoize-last.ts";
import { hasEnded, type ObservationReader } from "../../observations/observation-reader.ts";
import { freshObservations } from "../../observations/observation-store.ts";
import { ruleNodes } from "../../plan/checks/evaluate-rule.ts";
import {
  evaluateCheck,
  listCheckProbes,
  listChecks,
  type StopCheck,
  takesDown,
} from "../../plan/checks/stop-checks.ts";
import { issuesCommands } from "../../plan/phase-kinds.ts";
import { maxObservationAge, scaledDeadline } from "../base/deadlines.ts";
import type { Decision, DecisionInput, Effect } from "../base/decision.ts";
import { pause } from "../base/pause-run.ts";
import { keepWaiting } from "../base/waits.ts";
import { findRulingVerb } from "../model/evolve-rollout.ts";
import { isOverridden } from "../model/is-overridden.ts";
import { readPauseRule } from "../model/pause-reasons.ts";
import type { Run, RunPhase } from "../model/run.ts";
import { findTurn, hasIssued } from "../model/run-turns.ts";
import { shortList } from "../model/truncate-evidence.ts";
import { ruleInput } from "./rule-input.ts";

/** How long a check's answer is waited for beyond its probes' own deadlines. A check without an answer by then is left out. */
const ANSWER_WITHIN_MS = 30_000;
/** A pass that was observed after the last command had ended, while its goal was waited for, counts for this long. */
const PASS_GOOD_MS = 5_000;
/** At most this many nodes are checked at once. More are checked group by group, so that no decision evaluates thousands. */
const CHECKED_AT_ONCE = 256;

type ProbeRequest = Effect & { do: "probe" };

/**
 * Repeats the checks that are due before this command, and returns null if none is. A decision without effects means that the command may
 * run, and that the decision's `timers` are to be kept.
 */
export function checkBeforeStop(
  run: Run,
  input: DecisionInput,
  phase: RunPhase,
  acted: readonly string[],
): Decision | null {
  const { definition } = input;
  const checks = listChecks({
    cluster: run.cluster,
    definition,
    verb: findRulingVerb(run),
    options: run.options,
  }).filter(({ effect }) => effect !== "warns");
  const guarded = checks.length === 0 ? [] : listGuardedNodes(run, input, phase, acted);
  if (guarded.length === 0) return null;
  const fromStart = { watermark: run.watermark, count: 0, isOutdated: false };
  let checked = input.timers.checked?.watermark === run.watermark ? input.timers.checked : fromStart;
  let { timers } = input;
  for (;;) {
    const end = checked.count + CHECKED_AT_ONCE;
    const decision = checkNodes(run, { ...input, timers }, phase, checks, guarded.slice(checked.count, end));
    const isOutdated = checked.isOutdated || (decision.objects === true && checked.count > 0);
    timers = { ...decision.timers, checked: { ...checked, isOutdated } };
    if (decision.effects.length > 0 || (end >= guarded.length && !isOutdated)) return { ...decision, timers };
    checked = isOutdated ? fromStart : { ...checked, count: end };
  }
}

/**
 * Checks that the nodes would start again after a vendor's tool has worked on them: it may leave nodes that run, but would not. Returns
 * null if every check has passed, or cannot tell.
 */
export function checkAfterTool(run: Run, input: DecisionInput, nodes: readonly string[]): Decision | null {
  const { cluster, plan, options, phases } = run;
  const checks = listChecks({ cluster, definition: input.definition, verb: plan.verb, options });
  const last = phases.at(-1);
  const ofStart = checks.filter(({ effect }) => effect === "refuses");
  const decision = last && checkNodes(run, input, last, ofStart, nodes);
  if (!decision || decision.effects.length === 0) return null;
  const isAsking = decision.effects.every((effect) => effect.do === "probe");
  return isAsking ? { ...decision, sentence: "Checking whether the nodes would start again." } : decision;
}

function checkNodes(
  run: Run,
  input: DecisionInput,
  phase: RunPhase,
  checks: readonly StopCheck[],
  guarded: readonly string[],
): Decision {
  const { now, speed } = input;
  const plain = ruleInput(run, input, phase, []);
  const since = new Map<string, number>();
  const countMs = (key: string) => now - (since.set(key, input.timers.checks.get(key) ?? now).get(key) ?? now);
  const blockers: { says: string; request: Effect }[] = [];
  const unanswered: ProbeRequest[] = [];
  const pairs = checks.flatMap((check) =>
    ruleNodes({ ...plain, acted: new Set(guarded) }, check.rule)
      .filter(({ name }) => !isOverridden(run, check.name, name) && !(check.interrupts && wasStopped(run, name)))
      .map((node) => ({ check, node, key: `${check.name}/${node.name}` })),
  );
  const findSources = createSourceFinder(run, input);
  // Evaluating hundreds of nodes again for every few answers would leave no time to ask the others.
  const awaited = (isLarge(run.cluster) ? pairs : []).flatMap(({ check, node, key }): ProbeRequest[] => {
    const { probes, withinMs, readObservation } = findSources(check, node);
    const open = probes.filter((probe) => !hasEnded(readObservation(node.name, probe)));
    const waits = open.length > 0 && countMs(`${key}/asked`) <= withinMs;
    return waits ? [{ do: "probe", node: node.name, probes: open, watermark: run.watermark }] : [];
  });
  const blockingChecks = [...input.timers.checks].filter(([key]) => !key.endsWith("/asked"));
  if (awaited.length > 0 && blockingChecks.length === 0) return awaitAnswers(input, since, awaited);
  for (const { check, node, key } of pairs) {
    const { probes, withinMs, readObservation } = findSources(check, node);
    const findBroken = (read: ObservationReader) =>
      evaluateCheck(
        {
          ...plain,
          request: { ...plain.request, readObservation: read },
          snapshot: { ...plain.snapshot, readObservation: read },
          acted: new Set([node.name]),
        },
        check,
      )[0];
    if (!check.interrupts && !findBroken(readRecent(run, input))) continue;
    const broken = findBroken(readObservation);
    if (!broken) continue;
    const { message, passesWhen, override } = broken.refusal;
    const request = { do: "probe", node: node.name, probes, watermark: run.watermark } as const;
    const open = probes.filter((probe) => !hasEnded(readObservation(node.name, probe)));
    // Work that was seen running blocks the stop until it is seen to have ended.
    const blocks = check.effect === "waits" && (broken.known || input.timers.checks.has(key));
    if (blocks && countMs(key) <= scaledDeadline(check.waitsMs, speed))
      blockers.push({ says: `${message}; waiting until ${passesWhen}`, request });
    else if (!blocks && open.length > 0 && countMs(`${key}/asked`) <= withinMs)
      unanswered.push({ ...request, probes: open });
    else if (blocks || broken.known)
      return pause(input, readPauseRule(check.name), message, node.name, null, { passesWhen, override });
  }
  if (blockers[0]) {
    const checks = new Map([...since].filter(([key]) => !key.endsWith("/asked")));
    const timers = { ...keepWaiting(input, "checks", []), checks };
    return {
      sentence: `Before the stop: ${blockers[0].says}.`,
      timers,
      effects: blockers.map(({ request }) => request),
      objects: true,
    };
  }
  return awaitAnswers(input, since, unanswered);
}

interface CheckSources {
  readonly probes: readonly string[];
  /** How long the answers of the probes are waited for. */
  readonly withinMs: number;
  readonly readObservation: ObservationReader;
}

/** Returns a function that finds the probes of a check on a node, and how to read them. Nodes with the same roles share a result. */
function createSourceFinder(
  run: Run,
  { definition, observations, now, speed }: DecisionInput,
): (check: StopCheck, node: ClusterNode) => CheckSources {
  const found = new Map<string, CheckSources>();
  return (check, node) => {
    const key = `${check.name} ${node.roles}`;
    const known = found.get(key);
    if (known) return known;
    const probes = listCheckProbes(definition, node, [check]);
    const takesMs = probes.reduce((sum, probe) => sum + (definition.probes[probe]?.within ?? 0), 0);
    // The allowed age includes the probes' deadlines, so that a quick answer does not expire while a slow one is awaited.
    const demand = {
      watermark: run.watermark,
      maxAgeMs: maxObservationAge(speed) + takesMs,
      now,
      digest: definition.digest,
    };
    const readObservation = freshObservations(observations, run.cluster.name, demand);
    const sources = { probes, withinMs: scaledDeadline(takesMs + ANSWER_WITHIN_MS, speed), readObservation };
    found.set(key, sources);
    return sources;
  };
}

function awaitAnswers(
  input: DecisionInput,
  since: ReadonlyMap<string, number>,
  unanswered: readonly ProbeRequest[],
): Decision {
  if (unanswered.length === 0) return { sentence: "", timers: { ...input.timers, checks: since }, effects: [] };
  const sentence = `Repeating the checks on ${shortList([...new Set(unanswered.map(({ node }) => node))])} before the next stop.`;
  return { sentence, timers: { ...keepWaiting(input, "checks", []), checks: since }, effects: unanswered };
}

/**
 * Returns a reader of the recent observations that were requested after the last command had ended or a person had answered, even if phases
 * have ended since.
 */
function readRecent(run: Run, { observations, now, definition }: DecisionInput): ObservationReader {
  const watermark = run.resultWatermark ?? run.watermark;
  const demand = { watermark, maxAgeMs: PASS_GOOD_MS, now, digest: definition.digest };
  return freshObservations(observations, run.cluster.name, demand);
}

/**
 * Requests the slow probes that the checks of a roll's next phase will read, while this phase only waits for its goal. They are requested
 * once, so a long wait gains nothing from them.
 */
export function listChecksAhead(run: Run, input: DecisionInput, index: number): Effect[] {
  const { definition } = input;
  const next = run.phases[index + 1]?.plan;
  const node = findNode(run.cluster, next?.nodes[0] ?? "");
  const own = run.phases[index]?.plan;
  if (!node || next?.turn === undefined || !issuesCommands(next)) return [];
  if (!own || takesDown(definition, own) || (own.turn === next.turn && !takesDown(definition, next))) return [];
  const checks = listChecks({ cluster: run.cluster, definition, verb: findRulingVerb(run), options: run.options });
  const read = freshObservations(input.observations, run.cluster.name, {
    watermark: run.watermark,
    maxAgeMs: Number.POSITIVE_INFINITY,
    now: input.now,
  });
  const probes = listCheckProbes(
    definition,
    node,
    checks.filter(({ interrupts, effect }) => !interrupts && effect !== "warns"),
  );
  const missing = probes.filter((probe) => definition.probes[probe]?.verbs && !hasEnded(read(node.name, probe)));
  return missing.length > 0 ? [{ do: "probe", node: node.name, probes: missing, watermark: run.watermark }] : [];
}

function listGuardedNodes(
  run: Run,
  { definition }: DecisionInput,
  phase: RunPhase,
  acted: readonly string[],
): string[] {
  // What a task has changed is checked before the command that follows it.
  const hasRunOnlyTasks =
    run.plan.tasks && !run.phases.some((one) => one.plan.part === "stop" && one.plan.kind !== "task" && hasIssued(one));
  if (phase.plan.part === "stop")
    return run.waited.issuedAtMs === null || hasRunOnlyTasks ? run.plan.nodes.map(({ node }) => node) : [];
  const earlier =
    findTurn(run, phase)?.phases.filter(({ state, plan }) => state === "done" && plan.kind !== "task") ?? [];
  if (earlier.some(({ plan }) => takesDown(definition, plan))) return [];
  if (!takesDown(definition, phase.plan) && earlier.some(hasIssued)) return [];
  return acted.filter((node) => {
    const step = phase.steps.get(node);
    return !wasStopped(run, node) && step?.is === "ahead" && (step.item ?? 0) === 0;
  });
}

const wasStopped = ({ plan }: Run, name: string): boolean => listStopped(plan).has(name);

const listStopped = memoizeLast(
  ({ nodes }: Run["plan"]): ReadonlySet<string> =>
    new Set(nodes.flatMap(({ node, isNow }) => (isNow === "stopped" ? node : []))),
);
