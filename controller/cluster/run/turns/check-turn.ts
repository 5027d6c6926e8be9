/**
 * The policy of a roll or drain. Until a turn has taken its node down, each command first checks that it is still the right turn. If the
 * lead has moved, or a remaining node is down or unhealthy, the remaining turns are planned again. Pure.
 */

import type { Definition } from "../../../../shared/definition/schema.ts";
import { candidates, resolveBinding } from "../../observations/bindings.ts";
import { hasEnded } from "../../observations/observation-reader.ts";
import { takesDown } from "../../plan/checks/stop-checks.ts";
import { halfOf } from "../../plan/drain/roll-halves.ts";
import { goalOf } from "../../plan/node-states.ts";
import { issuesCommands } from "../../plan/phase-kinds.ts";
import { bindingOf } from "../../plan/phases/select.ts";
import { dropPreparations, findStopIndex, isHandOver } from "../../plan/phases/turns.ts";
import { isChange } from "../../plan/rollout/trials.ts";
import { currentObservations } from "../base/current-observations.ts";
import { ROLES_WITHIN_MS, scaledDeadline } from "../base/deadlines.ts";
import type { Decision, DecisionInput, Effect } from "../base/decision.ts";
import type { SeenInstead } from "../base/pause-run.ts";
import { pause } from "../base/pause-run.ts";
import { countWaitedMs, delayTurn } from "../base/waits.ts";
import { describeBound, differs } from "../model/bound-node.ts";
import { listPending } from "../model/evolve-manual.ts";
import { hasBegunOutage } from "../model/evolve-trials.ts";
import { type PauseRule, readPauseRule } from "../model/pause-reasons.ts";
import type { Run, RunPhase } from "../model/run.ts";
import { listBoundNodes } from "../model/run.ts";
import { findTurn, hasIssued, type RunTurn } from "../model/run-turns.ts";
import { skippedIn } from "../model/skipped-nodes.ts";
import { shortList, truncateEvidence } from "../model/truncate-evidence.ts";
import { evaluateNode, isStopped } from "../nodes/evaluate-node.ts";
import { readNodeState, replanTurns, sortRemainingTurns } from "./replan-turns.ts";

/** The most new plans in a row without a finished turn. */
const MAX_REPLANS = 3;
/** After this much real time, the answers about the leader that have arrived are enough, if the turn's own node has answered. */
const ANSWERS_WITHIN_MS = 5_000;
/** A node that is unhealthy for a shorter time is probably connecting to a new leader. */
const UNHEALTHY_FOR_MS = 15_000;

export function precedesStopInRoll(run: Run, definition: Definition, phase: RunPhase): boolean {
  const { part, on, name } = phase.plan;
  if (part !== "roll" || !issuesCommands(phase.plan) || halfOf(run) === "return") return false;
  const turn = findTurn(run, phase);
  if (!turn) return bindingOf(on) !== null;
  const plans = turn.phases.map(({ plan }) => plan);
  const stop = findStopIndex(definition, plans);
  // In a group, an earlier node of the same phase may be down already.
  const hasStopped = turn.phases[stop]?.steps.values().some(({ is }) => is === "seen");
  return !hasStopped && plans.findLastIndex((plan) => plan.name === name) <= stop;
}

/**
 * Whether the phase belongs to a change, and comes no later than the command that takes a node down: in a turn, or before the outage of a
 * restart or a patch.
 */
export function precedesChange(run: Run, definition: Definition, phase: RunPhase): boolean {
  if (phase.plan.part !== "stop") return precedesStopInRoll(run, definition, phase);
  return isChange(run.plan.verb, run.options) && !hasBegunOutage(run);
}

/** Checks the leader and the nodes' health before a command. Returns null if the turn goes on as planned. */
export function checkTurn(run: Run, input: DecisionInput, phase: RunPhase): Decision | null {
  for (const binding of Object.keys(run.bound)) {
    const decision = checkLead(run, input, phase, binding);
    if (decision) return decision;
  }
  return checkHealth(run, input, phase);
}

/** Whether the newest listings name another leader than expected by a command that is decided but not yet sent. */
export function hasLeadMoved(run: Run, input: DecisionInput, phase: RunPhase): boolean {
  if (!precedesStopInRoll(run, input.definition, phase)) return false;
  return Object.keys(run.bound).some((binding) => {
    if (!needsLeader(run, input, phase, binding)) return false;
    const seen = resolveBinding(run.cluster, input.definition, binding, currentObservations(run, input));
    return (
      seen.is === "disagreed" || (seen.is === "seen" && evaluateLead(run, input, phase, binding, seen.node) === "moved")
    );
  });
}

function needsLeader(run: Run, input: DecisionInput, phase: RunPhase, binding: string): boolean {
  const declared = input.definition.bindings[binding];
  if (!declared || candidates(run.cluster, declared).length <= 1) return false;
  // Once a person was asked to hand over, another leader is the expected result.
  if (isHandOver(input.definition, phase.plan)) return listPending(run).length === 0;
  return !phase.steps.keys().every((node) => readNodeState(run, input, node) === "stopped");
}

function checkLead(run: Run, input: DecisionInput, phase: RunPhase, binding: string): Decision | null {
  const [declared, planned] = [input.definition.bindings[binding], run.bound[binding]];
  if (!declared || !planned || !needsLeader(run, input, phase, binding)) return null;
  const read = currentObservations(run, input);
  const unavailable = [...run.plan.without, ...(run.plan.drained ?? []), ...skippedIn(run)];
  const reporters = candidates(run.cluster, declared).flatMap(({ name }) =>
    unavailable.includes(name) || isStopped(run, input, name) ? [] : name,
  );
  const unanswered = reporters.filter((node) => !hasEnded(read(node, declared.probe)));
  const waitedMs = countWaitedMs(input, "turn", binding);
  const wait = (rule: PauseRule, why: string, effects: readonly Effect[], objects = false): Decision =>
    waitedMs > scaledDeadline(ROLES_WITHIN_MS + declared.disagreesFor, input.speed)
      ? pause(input, rule, `the ${binding} is unknown right before ${phase.plan.name}: ${why}`, null)
      : {
          sentence: `Checking who is ${binding}, right before ${phase.plan.name}: ${why}.`,
          timers: delayTurn(input, binding),
          effects,
          objects,
        };
  const ask = (nodes: readonly string[]): Effect[] =>
    nodes.map((node) => ({ do: "probe", node, probes: [declared.probe], watermark: run.watermark }));

  const awaited =
    waitedMs > ANSWERS_WITHIN_MS * input.speed ? unanswered.filter((node) => phase.steps.has(node)) : unanswered;
  if (awaited.length > 0)
    return wait(readPauseRule(`${binding}-unknown`), `waiting for ${shortList(awaited)}`, ask(unanswered));
  const seen = resolveBinding(run.cluster, input.definition, binding, read);
  // A person has named the leader because no node reports it.
  if (seen.is === "unknown" && run.plan.bindings[binding]?.standing === "given") return null;
  if (seen.is !== "seen")
    return wait(readPauseRule(`${binding}-${seen.is}`), seen.reason, ask(reporters), seen.is !== "unknown");
  if (isStopped(run, input, seen.node))
    return wait(
      readPauseRule(`${binding}-absent`),
      `${seen.node} is still listed, but it is stopped`,
      ask(reporters),
      true,
    );

  const now = { binding, node: seen.node, identity: seen.identity, detail: seen.detail };
  if (differs({ ...planned, node: seen.node }, seen)) {
    const reason = `the ${binding} has other data: planned ${describeBound(planned)}, now ${describeBound(now)}`;
    return pause(input, "roles-changed", reason, seen.node, now);
  }
  const verdict = evaluateLead(run, input, phase, binding, seen.node);
  if (verdict === "as-planned") return null;
  if (verdict !== "moved") return wait(readPauseRule(`${binding}-unknown`), `waiting for ${seen.node}`, [verdict]);
  const reason =
    seen.node === planned.node
      ? `${seen.node} is the ${binding} again after its hand-over`
      : `the ${binding} has moved from ${planned.node} to ${seen.node}`;
  if (phase.plan.isCanary) return pauseCanary(input, phase, reason, now);
  if ((run.replans ?? 0) < MAX_REPLANS) return replanTurns(run, input, { reason, moved: now });
  return pause(
    input,
    "lead-unstable",
    `${reason}, and the plan has already changed ${MAX_REPLANS} times without a finished turn`,
    null,
  );
}

/**
 * Pauses when the lead moves during the canary's turn. The order of the restart depends on the leader, so a person decides, as in any
 * restart.
 */
function pauseCanary(input: DecisionInput, { steps }: RunPhase, reason: string, seen: SeenInstead): Decision {
  if (!steps.has(seen.node)) return pause(input, "roles-changed", reason, seen.node, seen);
  return pause(input, "lead-moved", `${reason}, which was to be the canary. A new restart chooses another`, null);
}

/** Evaluates whether `leader` is the one that the plan expects at this phase. Returns a probe request if that is needed to tell. */
function evaluateLead(
  run: Run,
  input: DecisionInput,
  phase: RunPhase,
  binding: string,
  leader: string,
): "as-planned" | "moved" | Effect {
  const { definition } = input;
  const planned = run.bound[binding]?.node ?? "";
  const handOver = run.phases
    .slice(run.leadMovedAt ?? 0)
    .findLast(
      ({ plan, state }) =>
        state === "done" &&
        plan.turn === phase.plan.turn &&
        bindingOf(plan.on) === binding &&
        isHandOver(definition, plan),
    );
  if (!handOver || isHandOver(definition, phase.plan)) return leader === planned ? "as-planned" : "moved";
  if (leader !== planned) return "as-planned";
  const { until, action } = handOver.plan;
  if (until === null) {
    const step = handOver.steps.get(planned);
    const hasSucceeded = step?.is === "seen" && !step.remarks && !run.options?.manual;
    // Without a goal, only an optional action is known to be a hand-over. The definition allows the stop if it has failed.
    return definition.actions[action]?.optional && hasSucceeded ? "moved" : "as-planned";
  }
  // The hand-over's goal is also met where the product has no successor, or several leaders.
  const goal = evaluateNode(run, input, planned, until);
  if (goal.verdict.holds === "unknown") return goal.probeRequest;
  return goal.verdict.holds === "yes" ? "as-planned" : "moved";
}

/**
 * Before a turn's first command, checks whether the nodes' states call for a new plan. Returns null if they do not. Heartbeats show which
 * node may have failed, and new probes confirm it.
 */
function checkHealth(run: Run, input: DecisionInput, phase: RunPhase): Decision | null {
  const turn = findTurn(run, phase);
  const up = goalOf(input.definition, "start");
  if (!turn || up === null || halfOf(run) || turn.phases.some(hasIssued) || (run.replans ?? 0) >= MAX_REPLANS)
    return null;
  const [returned] = takesDown(input.definition, phase.plan) ? phase.plan.already : [];
  if (returned !== undefined && readNodeState(run, input, returned) === "up")
    return replanTurns(run, input, { reason: `${returned} was stopped, and runs again`, changed: returned });
  if (preparesStoppedNode(run, input, turn, phase))
    return replanTurns(run, input, { reason: `${turn.name} has stopped`, changed: turn.name });

  const findFirst = (watermark: number): string | undefined => {
    const [first] = sortRemainingTurns(run, input, listBoundNodes(run), watermark);
    const isDown = (node: string): boolean =>
      ["stopped", "partial"].includes(readNodeState(run, input, node, watermark));
    return first?.name === turn.name ? undefined : first?.nodes.find(isDown);
  };
  const suspect = findFirst(0);
  const waitedMs = countWaitedMs(input, "turn");
  const limitMs = scaledDeadline(UNHEALTHY_FOR_MS, input.speed);
  if (suspect === undefined || waitedMs > 2 * limitMs) return null;
  // If the turn's own node is down too, more than one node has failed, and another order would not help.
  const ownStates = turn.nodes.map((node) => readNodeState(run, input, node));
  if (ownStates.some((state) => state !== "up" && state !== "unknown")) return null;
  const isConfirmed = ownStates.every((state) => state === "up") && findFirst(run.watermark) === suspect;
  const evidence = truncateEvidence(evaluateNode(run, input, suspect, up, 0).verdict.evidence);
  if (isConfirmed && readNodeState(run, input, suspect) === "stopped")
    return replanTurns(run, input, { reason: `${suspect} has stopped` });
  if (isConfirmed && waitedMs > limitMs)
    return replanTurns(run, input, { reason: `${suspect} is not healthy (${evidence})` });
  const conditions = [up, goalOf(input.definition, "stop") ?? up];
  return {
    sentence: `${suspect} is not up (${evidence}). Unless it recovers, it goes before ${turn.name}.`,
    timers: delayTurn(input, ""),
    effects: [suspect, ...turn.nodes].flatMap((node) =>
      conditions.map((one) => evaluateNode(run, input, node, one).probeRequest),
    ),
    objects: true,
  };
}

/** Whether the phase prepares the stop of a node that has already stopped. Such a command would need a running server. */
function preparesStoppedNode(run: Run, input: DecisionInput, turn: RunTurn, phase: RunPhase): boolean {
  const plans = turn.phases.map(({ plan }) => plan);
  if (!turn.nodes.includes(turn.name) || dropPreparations(input.definition, plans).includes(phase.plan)) return false;
  return readNodeState(run, input, turn.name) === "stopped";
}
