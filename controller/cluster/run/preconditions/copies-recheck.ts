/**
 * Reads the copies of the data during a run: a stop records them once the last node is down, and a start checks them again right before
 * the first node's command. A disk may have been replaced, or another copy used, since the plan. Pure.
 */

import { formatVerb } from "../../../../shared/advice/format-request.ts";
import {
  betterThan,
  type Copies,
  type Copy,
  copiesOf,
  furthest,
  probesOfCopies,
} from "../../observations/most-advanced.ts";
import type { ObservationReader } from "../../observations/observation-reader.ts";
import { refuseDiverged, refuseMixed, refuseRunning } from "../../plan/bindings/binding-refusals.ts";
import { type CopyEvidence, listCopies, refuseDefect, refuseNeeded } from "../../plan/bindings/first-copy.ts";
import { rankWithRecord } from "../../plan/bindings/recorded-copies.ts";
import { chooseFirst } from "../../plan/bindings/started-copies.ts";
import { listPendingProbes, refusePending } from "../../plan/intrusive-probes.ts";
import { goalOf } from "../../plan/node-states.ts";
import { isAuxiliary } from "../../plan/phase-kinds.ts";
import type { Refusal } from "../../plan/plan-types.ts";
import { listRivalsLeftOut, omitCopies } from "../../plan/unfinished/evaluate-rivalry.ts";
import { currentObservations } from "../base/current-observations.ts";
import { scaledDeadline } from "../base/deadlines.ts";
import type { Decision, DecisionInput, Effect } from "../base/decision.ts";
import { pause, type SeenInstead } from "../base/pause-run.ts";
import { countWaitedMs, keepWaiting } from "../base/waits.ts";
import { describeBound } from "../model/bound-node.ts";
import { isOverridden } from "../model/is-overridden.ts";
import { readPauseRule } from "../model/pause-reasons.ts";
import { type BoundNow, expectsReadableCopies, type Run, type RunPhase } from "../model/run.ts";
import { skippedIn } from "../model/skipped-nodes.ts";
import { shortList } from "../model/truncate-evidence.ts";
import { evaluateNode, isStopped } from "../nodes/evaluate-node.ts";

/** How long to wait for all copies to be reported. An agent that restarts is back well within this time. */
const COPIES_WITHIN_MS = 60_000;
/** How long to wait for a probe that has failed: long enough for it to time out once and be requested again. */
const RETRY_WITHIN_MS = 25_000;
/**
 * Checks the copies before each command of the node that starts first, also after a pause or for a retry. Returns null if the command may
 * run.
 */
export function checkCopiesBeforeCommand(run: Run, input: DecisionInput, phase: RunPhase): Decision | null {
  const binding = findFirstBinding(phase);
  if (binding !== null && isReadAfterStart(input, binding)) {
    // After the first such phase the node serves, and its copy grows.
    const isFounding = (one: RunPhase) => findFirstBinding(one) === binding && !isAuxiliary(one.plan);
    if (run.phases.find(isFounding)?.state === "done") return null;
    const chosen = chooseStartedCopy(run, input, phase, binding);
    if ("effects" in chosen) return chosen;
    if (chosen.node === run.bound[binding]?.node) return null;
    const reason = `the newest copy is now that of ${describeBound(chosen)}`;
    return pause(input, "roles-changed", reason, chosen.node, { binding, ...chosen });
  }
  // A hook after the start finds the node running, and its copy in use.
  const started = binding === null ? undefined : run.achieved.get(run.bound[binding]?.node ?? "");
  if (binding === null || (started?.part === "start" && !started.hook)) return null;
  return checkCopies(run, input, phase, false);
}

export const isReadAfterStart = ({ definition }: DecisionInput, binding: string): boolean =>
  definition.bindings[binding]?.furthest?.afterStart === true;

/**
 * Returns the node with the newest copy, where the copies are compared once the servers run. If none can be chosen, it returns a wait or a
 * pause.
 */
export function chooseStartedCopy(
  run: Run,
  input: DecisionInput,
  phase: RunPhase,
  binding: string,
): BoundNow | Decision {
  const evidence = gatherEvidence(run, input, binding);
  if (!evidence) throw new TypeError(`the binding ${binding} compares no copies`);
  const waiting = evidence.copies.unread.filter(({ is }) => is === "unread").map(({ node }) => node);
  if (waiting.length > 0 && countWaitedMs(input, "copies") <= scaledDeadline(COPIES_WITHIN_MS, input.speed))
    return {
      sentence: `Comparing the copies, right before ${phase.plan.name}: waiting for ${shortList(waiting)}.`,
      timers: keepWaiting(input, "copies"),
      effects: requestCopies(run, input, binding, waiting, "start"),
    };
  // In a restart, --leader names the node that stops last.
  const isGiven = run.plan.bindings[binding]?.standing === "given" && run.phases[0]?.plan.part === "start";
  const { first, refused } = chooseFirst(evidence, run.bound[binding]?.node ?? "", isGiven);
  const refusal = refused.find((one) => !isWaived(run, one));
  const bind = (node: string): BoundNow => {
    const copy = evidence.copies.read.find((one) => one.node === node);
    return { node, identity: copy?.of ?? null, detail: copy?.says ?? "" };
  };
  if (!refusal) return bind(first);
  const best = chooseFirst(evidence, first, false).first;
  const newest = refusal.rule === `${binding}-behind` && best !== first ? { binding, ...bind(best) } : null;
  return pauseFor(input, refusal, waiting[0] ?? refusal.override?.split(":")[1] ?? first, newest);
}

const isWaived = (run: Run, { rule, override }: Refusal): boolean =>
  override !== null && isOverridden(run, rule, override.split(":")[1] ?? null);

/**
 * Checks the copies again, and returns null if the start may go on with the planned node. `running` means that a node reports the planned
 * node as bound, so somebody else has started it.
 */
export function checkCopies(run: Run, input: DecisionInput, phase: RunPhase, running: boolean): Decision | null {
  const binding = findFirstBinding(phase);
  const expected = binding === null ? undefined : run.bound[binding];
  // If the first node ran already when the plan was made, the plan has compared its copy with those of the stopped nodes.
  if (binding === null || !expected || (running && phase.plan.nodes.length === 0)) return null;
  const evidence = gatherEvidence(run, input, binding);
  if (!evidence) return null;
  const recovering = awaitIntrusive(run, input, phase);
  if (recovering) return recovering;
  const doubted = running ? null : checkExcludedRunning(run, input, evidence);
  if (doubted) return doubted;
  const found = running
    ? refuseRunning(binding, expected.node, evidence.copies, (node) => isStopped(run, input, node))
    : (refuseDiverged(binding, evidence.copies) ??
      refuseDefect(evidence, expected.node, `abort and run ${formatVerb("start", run.cluster.name)}`) ??
      (evidence.identity === null ? refuseMixed(binding, expected.node, evidence.copies) : null));
  const refusal = found && !isWaived(run, found) ? found : null;
  const failed = evidence.copies.unread.filter(({ node, is }) => refusal && node === expected.node && is === "unread");
  const awaited = listAwaited(evidence.copies);
  const withinMs = awaited.length > 0 ? COPIES_WITHIN_MS : RETRY_WITHIN_MS;
  const waiting = [...new Set([...awaited, ...failed.map(({ node }) => node)])];
  if (waiting.length > 0 && countWaitedMs(input, "copies") <= scaledDeadline(withinMs, input.speed)) {
    const why = failed.flatMap(({ look, reason }) => (look ? [] : [` (${reason})`])).join("");
    const sentence = `Checking again which copy is the newest, right before ${phase.plan.name}: waiting for ${shortList(waiting)}${why}.`;
    return {
      sentence,
      timers: keepWaiting(input, "copies"),
      effects: requestCopies(run, input, binding, waiting, "start"),
    };
  }
  if (refusal) return pauseFor(input, refusal, expected.node);
  const instead = running || isChosen(run, binding) ? null : betterThan(evidence.copies, expected.node);
  if (!instead) return null;
  const now: BoundNow = { node: instead.node, identity: instead.of, detail: instead.says };
  const reason = `the planned ${binding} is not the newest copy: planned ${describeBound(expected)}, but ${describeBound(now)} is ahead`;
  return pause(input, "roles-changed", reason, now.node, { binding, ...now });
}

/** Checks that every node that the plan could do without is still stopped, with a copy that is no newer. Returns null if that is so. */
function checkExcludedRunning(run: Run, input: DecisionInput, evidence: CopyEvidence): Decision | null {
  const { name, copies } = evidence;
  const doubted = (run.plan.bindings[name]?.spared ?? []).filter(
    (node) => !copies.spared?.some((copy) => copy.node === node) && !isWaived(run, refuseNeeded(evidence, node)),
  );
  const [first] = doubted;
  if (first === undefined) return null;
  if (countWaitedMs(input, "copies") > scaledDeadline(COPIES_WITHIN_MS, input.speed))
    return pauseFor(input, refuseNeeded(evidence, first), first);
  const unread = copies.unread.flatMap(({ node, is }) => (is === "unread" || doubted.includes(node) ? node : []));
  return {
    sentence: `Checking again that the start can do without ${shortList(doubted)}. ${listCopies(copies)}.`,
    timers: keepWaiting(input, "copies"),
    effects: [
      ...doubted.map((node) => evaluateNode(run, input, node, goalOf(input.definition, "stop")).probeRequest),
      ...requestCopies(run, input, name, unread, "start"),
    ],
  };
}

/**
 * Waits for the probes that are recovering a node's position, because any such node may turn out to have the newest copy. This wait does
 * not count against the shorter deadlines.
 */
function awaitIntrusive(run: Run, input: DecisionInput, phase: RunPhase): Decision | null {
  const without = [...run.plan.without, ...skippedIn(run)];
  const pending = listPendingProbes(run.cluster, input.definition, currentObservations(run, input), without);
  const [first] = pending;
  if (!first) return null;
  if (input.now - input.timers.sinceMs > scaledDeadline(first.withinMs + COPIES_WITHIN_MS, input.speed))
    return pauseFor(input, { ...refusePending(first), passesWhen: "it has ended" }, first.node);
  const nodes = pending.map(({ node }) => node);
  return {
    sentence: `Waiting for ${shortList(nodes)}, right before ${phase.plan.name} (${first.reason}).`,
    timers: keepWaiting(input, "copies", []),
    effects: pending.map(({ node, probe }) => ({ do: "probe", node, probes: [probe], watermark: run.watermark })),
  };
}

/** Whether the copies alone show that the phase begins with the right node. */
export function copiesConfirm(run: Run, input: DecisionInput, phase: RunPhase): boolean {
  const binding = findFirstBinding(phase);
  const evidence = binding === null ? null : gatherEvidence(run, input, binding);
  if (!evidence) return false;
  const far = furthest(evidence.copies);
  return far.is === "decided" && far.nodes.includes(run.bound[evidence.name]?.node ?? "");
}

/**
 * Returns the copies for the event that begins a phase, if none are on record yet. Without a record, a retry could not tell that the disk
 * is another one than at the first attempt.
 */
export function recordFirstCopies(run: Run, input: DecisionInput, phase: RunPhase): { copies?: readonly Copy[] } {
  const binding = findFirstBinding(phase);
  const evidence = binding === null || isReadAfterStart(input, binding) ? null : gatherEvidence(run, input, binding);
  return evidence?.recorded.length === 0 && evidence.copies.read.length > 0 ? { copies: evidence.copies.read } : {};
}

export const findFirstBinding = ({ plan: { on, part } }: RunPhase): string | null =>
  part === "start" && on !== "all" ? (on.is ?? null) : null;

function gatherEvidence(run: Run, input: DecisionInput, name: string): CopyEvidence | null {
  const copies = readCopies(run, input, name, "start");
  if (!copies) return null;
  const atFirstStart = run.phases.find((phase) => phase.copies && findFirstBinding(phase) === name)?.copies;
  const recorded = run.remembered[name]?.copies ?? run.plan.bindings[name]?.copies ?? atFirstStart ?? [];
  const expected = run.bound[name];
  const identity = expected?.identity ?? recorded.find(({ node }) => node === expected?.node)?.of ?? null;
  const wasReadable = expectsReadableCopies(run, name);
  return { name, copies: rankWithRecord(copies, recorded), recorded, identity, wasReadable };
}

/** Whether the probe may run in this part of the run. A stop never runs a probe that opens the data. */
function isAsked({ definition }: DecisionInput, probe: string, part: "stop" | "start"): boolean {
  const declared = definition.probes[probe];
  return part === "start" || !(declared && "intrusive" in declared && declared.intrusive);
}

export function readCopies(run: Run, input: DecisionInput, binding: string, part: "stop" | "start"): Copies | null {
  const current = currentObservations(run, input);
  const read: ObservationReader = (node, probe) =>
    isAsked(input, probe, part) ? current(node, probe) : { seen: false, why: "not-asked", reason: "not run in a stop" };
  const stopped = run.plan.bindings[binding]?.spared?.filter((node) => isStopped(run, input, node));
  const { cluster, plan } = run;
  const copies = copiesOf(cluster, input.definition, binding, read, [...plan.without, ...skippedIn(run)], stopped);
  if (!copies || !input.clusterRecord || isReadAfterStart(input, binding)) return copies;
  return omitCopies(copies, listRivalsLeftOut({ cluster, clusterRecord: input.clusterRecord }, plan.without));
}

export function requestCopies(
  run: Run,
  input: DecisionInput,
  binding: string,
  nodes: readonly string[],
  part: "stop" | "start",
): Effect[] {
  const declared = input.definition.bindings[binding]?.furthest;
  const probes = (declared ? probesOfCopies(input.definition, declared) : []).filter((p) => isAsked(input, p, part));
  return nodes.map((node) => ({ do: "probe", node, probes, watermark: run.watermark }));
}

export const listAwaited = (copies: Copies | null): string[] =>
  (copies?.unread ?? []).filter(({ look }) => look).map(({ node }) => node);

function pauseFor(
  input: DecisionInput,
  { rule, message, passesWhen, override, risk }: Refusal,
  node: string,
  seen: SeenInstead | null = null,
): Decision {
  return pause(input, readPauseRule(rule), message, node, seen, {
    passesWhen,
    override,
    ...(risk === undefined ? {} : { risk }),
  });
}

/** Whether a person has deliberately chosen an older copy, by overriding the binding's `-behind` rule. */
const isChosen = ({ overrides }: Run, binding: string): boolean =>
  overrides.some(({ rule, wasNeeded }) => wasNeeded && rule === `${binding}-behind`);
