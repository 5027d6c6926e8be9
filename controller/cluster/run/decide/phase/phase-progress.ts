/** Works through a phase: its steps one at a time or in parallel, until every node has reached its goal. */

import { countActive, issuesCommands } from "../../../plan/phase-kinds.ts";
import { bindingOf } from "../../../plan/phases/select.ts";
import { scaledDeadline } from "../../base/deadlines.ts";
import type { Decision, DecisionInput, Effect, StepDecision } from "../../base/decision.ts";
import { pause } from "../../base/pause-run.ts";
import { type Timers, waitingEach, watching } from "../../base/timers.ts";
import { stopWaits } from "../../base/waits.ts";
import { copyOnce } from "../../model/edit-maps.ts";
import { isOver, type OpenCommand, type Run, type RunPhase, type Step } from "../../model/run.ts";
import { listed } from "../../model/truncate-evidence.ts";
import { sentenceOf } from "../../nodes/step-decisions.ts";
import { pauseIfBlocked } from "../../preconditions/achieved-precondition.ts";
import { listChecksAhead } from "../../preconditions/checks-precondition.ts";
import { checkPreconditions, listPreconditions } from "../../preconditions/preconditions.ts";
import { missingMeanwhile } from "../../preconditions/requirements-precondition.ts";
import { pauseAtDeadEnd } from "./dead-end.ts";
import { listEarlyProbes } from "./early-probes.ts";
import { findDecider } from "./phase-deciders.ts";
import { endPhase } from "./phase-end.ts";
import { phaseQuorum, waitForQuorum } from "./phase-quorum.ts";
import { startPhase } from "./phase-start.ts";

/**
 * How long a finished phase waits for a command that ends blocking work: twice the expected time of such a statement. After that, a person
 * should check the host.
 */
const LEFT_WITHIN_MS = 2 * 60_000;
/** The other nodes are probed during a step only if it lasts this long. The next command has requirements of its own. */
const MEANWHILE_AFTER_MS = 1_000;

export function advancePhase(run: Run, input: DecisionInput, index: number): Decision {
  const phase = run.phases[index];
  if (!phase) throw new TypeError(`run ${run.id} has no phase ${index}`);
  const unfinished = [...phase.steps].filter(([, step]) => !isOver(step));
  const left = [...run.open.values()].filter((command) => command.phase === index);
  if (unfinished.length === 0 && left.length > 0) return waitForLeft(input, index, left);
  if (unfinished.length === 0) return endPhase(run, input, phase, index);
  const decider = findDecider(phase.plan);
  if (decider.decidePhase) return decider.decidePhase(run, input, phase, index, phase.plan);
  const active = unfinished.slice(0, countActive(phase.plan));
  // After a pause, all nodes are probed again first. That wait has a key of its own, so every other wait then starts
  // from zero.
  const waits = new Map(
    active.map(([node, step]) => [node, "attempt" in step ? `${step.is}/${step.attempt}` : step.is]),
  );
  const timers = waitingEach(watching(input.timers, `work/${index}`, input.now), waits, input.now);
  const at = { ...input, timers };
  const inVain = pauseAtDeadEnd(run, at, phase);
  if (inVain) return inVain;
  const enough = phaseQuorum(run, at, phase, index);
  if (enough?.ends) return enough.ends;
  if (enough && phase.plan.until === null) {
    const waiting = waitForQuorum(run, at, phase, index, enough);
    const due = waiting.effects.some(isCommand) ? listPreconditions(run, input.definition, phase) : [];
    // Such a command only ends work that blocks the phase, and stops no node.
    const { held: blocked } = checkPreconditions(
      due.filter(({ name }) => name !== "checks" && name !== "site"),
      run,
      at,
      phase,
      [],
    );
    return blocked ?? { ...waiting, timers: { ...timers, waits: undefined } };
  }
  const decided = together(
    run,
    at,
    phase,
    index,
    active.map(([node]) => node),
  );
  const first = decider.listFirst?.(run, phase, decided, phase.plan) ?? [];
  if (first.length > 0) return together(run, at, phase, index, first);
  if (!enough) return withFollowUp(run, at, index, decided, together);
  const sentence = decided.effects.some(isPause) ? decided.sentence : `${decided.sentence} Needed: ${enough.needed}.`;
  return { ...decided, sentence, effects: [...decided.effects, ...enough.probeRequests] };
}

/**
 * Waits for the commands that are still open after every node has reached its goal. A command against blocking work may still run, or its
 * result may be missing.
 */
function waitForLeft(input: DecisionInput, index: number, left: readonly OpenCommand[]): Decision {
  const timers = watching(input.timers, `left/${index}`, input.now);
  const ids = listed(left.map(({ id }) => id));
  if (input.now - timers.sinceMs > scaledDeadline(LEFT_WITHIN_MS, input.speed))
    return pause({ ...input, timers }, "unsettled", `the result of ${ids} is not known yet`, left[0]?.node ?? null);
  return { sentence: `Waiting for ${ids} to end.`, timers, effects: [] };
}

const isCommand = (effect: Effect) => effect.do === "append" && effect.event.type === "command-issued";
const isPause = (effect: Effect) => effect.do === "append" && effect.event.type === "paused";

/**
 * Combines the decisions that the active steps each make for themselves. The first pause wins and stops new commands of a parallel phase.
 */
function together(run: Run, input: DecisionInput, phase: RunPhase, index: number, nodes: readonly string[]): Decision {
  let timers: Timers = input.timers;
  const decided: StepDecision[] = [];
  const edit = copyOnce();
  const decider = findDecider(phase.plan);
  for (const node of nodes) {
    const step = decider.decideStep({ run, view: { ...input, timers }, phase, index, node, edit }, phase.plan);
    timers = step.timers;
    decided.push(step);
  }
  const preconditions = listPreconditions(run, input.definition, phase);
  const { first = [], last = [] } = Object.groupBy(preconditions, ({ precedesStep }) =>
    precedesStep ? "first" : "last",
  );
  const addProbes = (blocked: Decision, others: readonly Effect[]): Decision => {
    const early = blocked.effects.some(isAppend)
      ? []
      : listEarlyProbes(run, { ...input, timers: blocked.timers }, phase, nodes);
    return { ...blocked, effects: [...blocked.effects, ...others, ...early] };
  };
  const isAhead = first.length > 0 && nodes.every((node) => phase.steps.get(node)?.is === "ahead");
  const ofStep = checkPreconditions(isAhead ? first : [], run, { ...input, timers }, phase, nodes);
  if (ofStep.held) return addProbes(ofStep.held, othersOf(decided).filter(isProbe));
  timers = ofStep.timers;
  const pausing = decided.find((step) => step.pauses);
  if (pausing) return { sentence: sentenceOf(pausing), timers, effects: pausing.effects };
  const advances = decided.some((step) => step.effects.some(isAppend));
  const inVain = advances ? null : pauseIfBlocked(run, { ...input, timers }, phase);
  if (inVain) return inVain;
  const waits = nodes.filter((node, i) => isWaiting(phase.steps.get(node)) && !decided[i]?.effects.some(isAppend));
  const meanwhile = missingMeanwhile(run, { ...input, timers }, phase, waits);
  if (meanwhile.pauses) return meanwhile.pauses;
  timers = meanwhile.timers;
  const issuing = decided.filter((step) => step.issues);
  const acted = nodes.filter((_, i) => decided[i]?.issues === true);
  const checked = checkPreconditions(issuing.length > 0 ? last : [], run, { ...input, timers }, phase, acted);
  if (checked.held) return addProbes(checked.held, othersOf(decided));
  const at = { ...input, timers: checked.timers };
  // While the step itself waits for a probe, the clocks of the preconditions stand still.
  timers =
    issuing.length > 0
      ? { ...timers, waits: undefined, checks: new Map(), checked: undefined }
      : stopWaits({ ...input, timers });
  const issued = staggered(issuing, phase.plan.staggerMs, timers, input.now);
  const isLongWait = [...timers.missing.values()].some((sinceMs) => input.now - sinceMs >= MEANWHILE_AFTER_MS);
  const effects: Effect[] = [
    ...othersOf(decided),
    ...issued.flatMap((step) => step.effects),
    ...(isLongWait ? meanwhile.probeRequests : []),
    ...(waits.some((node) => phase.steps.get(node)?.is === "ended") ? listChecksAhead(run, at, index) : []),
    ...(advances ? [] : listEarlyProbes(run, at, phase, nodes)),
  ];
  const waiting = decided.filter((step) => step.effects.length === 0 || !step.issues);
  const shown = new Set(issued.length > 0 ? issued : waiting.length > 0 ? waiting : decided);
  const sentence = inOne(
    phase,
    decided.flatMap((step, i) => (shown.has(step) ? (nodes[i] ?? []) : [])),
    [...shown],
  );
  const told = [sentence, ...meanwhile.missing.map((says) => `Missing: ${says}.`)].join(" ");
  return { sentence: told, timers: issued.length > 0 ? { ...timers, issuedMs: input.now } : timers, effects };
}

/** Whether the step's command runs, or has ended and the step waits for its goal. */
const isWaiting = (step: Step | undefined) => step?.is === "open" || step?.is === "ended";
const isAppend = (effect: Effect) => effect.do === "append";

/** How many nodes the sentence describes in full. The others are summarized, because each has a line of its own next to the sentence. */
const MAX_TOLD = 2;

function inOne({ plan }: RunPhase, nodes: readonly string[], shown: readonly StepDecision[]): string {
  if (nodes.length < 2) return shown.map(sentenceOf).join(" ");
  if (!issuesCommands(plan)) return `${plan.name}: waiting for ${listed(nodes)}.`;
  const more = nodes.slice(MAX_TOLD);
  const rest = more.length === 0 ? [] : [`Also waiting for ${listed(more)}.`];
  const [first = "", second = ""] = shown.slice(0, MAX_TOLD).map(sentenceOf);
  const [one = "", other = ""] = nodes;
  if (second.replaceAll(other, one) === first) return `${first} Also waiting for ${listed(nodes.slice(1))}.`;
  return [first, second, ...rest].join(" ");
}

const othersOf = (decided: readonly StepDecision[]) =>
  decided.filter((step) => !step.issues).flatMap((step) => step.effects);

/**
 * Selects the steps that may issue their commands now: all if `staggerMs` is 0, and otherwise one, once that time has passed since the last
 * command.
 */
function staggered(
  issuing: readonly StepDecision[],
  staggerMs: number,
  timers: Timers,
  now: number,
): readonly StepDecision[] {
  if (staggerMs === 0) return issuing;
  if (timers.issuedMs !== null && now - timers.issuedMs < staggerMs) return [];
  return issuing.slice(0, 1);
}

type Work = (run: Run, input: DecisionInput, phase: RunPhase, index: number, nodes: readonly string[]) => Decision;

/**
 * Starts the next phase on each node as soon as that node has completed a parallel phase, so that one failing engine
 * does not keep the others out of the load balancer. Only starts it: the result is verified when the next phase has
 * its turn. Pure. `decided`: the decision of the current phase. If it only waits, the next phase proceeds on completed
 * nodes.
 */
function withFollowUp(run: Run, input: DecisionInput, index: number, decided: Decision, work: Work): Decision {
  // A person is asked about one phase at a time.
  if (!decided.effects.every(isProbe) || run.options?.manual || run.options?.step) return decided;
  const next = followUp(run, input, index, work);
  // Pauses of the next phase wait for its turn: the current phase has its own.
  if (!next || next.effects.some(isPause)) return decided;
  const sentence = next.effects.every(isProbe) ? decided.sentence : `${next.sentence} ${decided.sentence}`;
  return { ...decided, sentence, effects: [...decided.effects, ...next.effects] };
}

function followUp(run: Run, input: DecisionInput, index: number, work: Work): Decision | null {
  const next = run.phases[index + 1];
  if (!next?.plan.follows || bindingOf(next.plan.on) !== null) return null;
  const there = [...(run.phases[index]?.steps ?? [])].flatMap(([node, step]) =>
    step.is === "seen" || step.is === "already" ? [node] : [],
  );
  if (there.length === 0) return null;
  if (next.state === "ahead") return startPhase(run, input, index + 1);
  const ahead = there.filter((node) => next.steps.get(node)?.is === "ahead");
  return ahead.length === 0 ? null : work(run, input, next, index + 1, ahead);
}

const isProbe = (effect: Effect) => effect.do === "probe";
