/** Asks the interlock before each command that starts or stops a node. Pure. */

import { findNode } from "../../../../shared/cluster/cluster.ts";
import { goalOf } from "../../../../shared/definition/goals.ts";
import {
  evaluateMove,
  isRunning,
  listAwaitedTiers,
  type MemberStates,
  type Verdict,
} from "../../interlock/interlock.ts";
import { type ClusterOrder, findMove, type Move } from "../../interlock/order.ts";
import { type Circumstance, chooseResponse } from "../../interlock/responses.ts";
import { listRisksOfOvertaking, SECOND_CLUSTER } from "../../interlock/risks.ts";
import { agentPresence } from "../../observations/agent-presence.ts";
import { UNDECLARED_NODE } from "../../observations/layout/differences.ts";
import { hasEnded } from "../../observations/observation-reader.ts";
import { isHurried } from "../../plan/origin.ts";
import { coversRisk, OUT_OF_ORDER } from "../../plan/walk/evaluate-order.ts";
import { currentObservations } from "../base/current-observations.ts";
import { REVERIFY_WITHIN_MS, scaledDeadline } from "../base/deadlines.ts";
import type { Decision, DecisionInput, Effect } from "../base/decision.ts";
import { pause } from "../base/pause-run.ts";
import { countWaitedMs, keepWaiting } from "../base/waits.ts";
import { isOnDeadHost } from "../model/evolve-host-dead.ts";
import { isOverridden } from "../model/is-overridden.ts";
import { readPauseRule } from "../model/pause-reasons.ts";
import type { Run, RunPhase } from "../model/run.ts";
import { findTurn } from "../model/run-turns.ts";
import { skippedIn } from "../model/skipped-nodes.ts";
import { shortList } from "../model/truncate-evidence.ts";
import { evaluateNode } from "../nodes/evaluate-node.ts";
import { arrangeRun, hasAchieved, readMembers } from "../nodes/run-members.ts";
import { walkRun } from "../nodes/walk-run.ts";

const ASKED_PER_ROLE = 3;

export function checkOrder(run: Run, input: DecisionInput, phase: RunPhase, nodes: readonly string[]): Decision | null {
  const order = arrangeRun(run, input.definition);
  const states = readMembers(run, input, phase);
  const moves = nodes.flatMap((node) => {
    const move = findMove(order, node, phase.plan.action, phase.plan.until);
    return move ? { node, move } : [];
  });
  // A roll does not stop a node that it could not start again without risk to the data.
  const returns = moves.flatMap(({ node, move }) =>
    move === "stop" && isStartedInTurn(run, order, phase, node) ? { node, move: "start" as const } : [],
  );
  const ofReturns = returns
    .flatMap(({ node, move }) => evaluateMove(order, states, node, move))
    .filter(
      ({ by, risk }) => risk.losesData && risk.name !== SECOND_CLUSTER && !isStartedInTurn(run, order, phase, by),
    );
  const ofMoves = [...moves.flatMap(({ node, move }) => evaluateMove(order, states, node, move)), ...ofReturns];
  const stale = new Map([
    ...[...moves, ...returns].flatMap(({ node, move }) => listStaleMembers(run, input, order, states, node, move)),
    ...(ofMoves.some((one) => blocksRun(run, input, one)) ? listUnseenRoles(run, input, order, states) : []),
  ]);
  if (stale.size > 0 && countWaitedMs(input, "order") <= scaledDeadline(REVERIFY_WITHIN_MS, input.speed)) {
    const sentence = `Before the next command: checking the nodes that must go first, waiting for ${shortList([...stale.keys()])}.`;
    return { sentence, timers: keepWaiting(input, "order"), effects: [...stale.values()] };
  }
  // A stop pauses as soon as a left-out node that it took for down runs again, instead of going on until it reaches that node.
  const hasStartedSince = (name: string): boolean => !wasToldOf(run, name) && isRunning(states.readState(name));
  const ahead =
    phase.plan.part === "stop" && run.plan.without.some(hasStartedSince) ? walkRun(run, input).verdicts : [];
  const verdict = [
    ...ofMoves,
    ...ahead.filter(({ move, by }) => move === "stop" && hasStartedSince(by) && run.plan.without.includes(by)),
  ].find((one) => blocksRun(run, input, one));
  if (!verdict) return null;
  const { by, move, risk } = verdict;
  const isRunningOn = move === "stop" || risk.name === SECOND_CLUSTER;
  const found = verdict.is === "unknown" ? "is not seen" : isRunningOn ? "runs" : "is not ready";
  const passesWhen = `${by} is seen ${isRunningOn ? "stopped" : "ready"}`;
  const refusal = { passesWhen, override: `${risk.name}:${by}` };
  const effect = ofReturns.includes(verdict) ? `, so ${verdict.node} keeps running. At its restart` : ":";
  return pause(input, readPauseRule(risk.name), `${by} ${found}${effect} ${risk.says}`, by, null, refusal);
}

const isStartedInTurn = (run: Run, order: ClusterOrder, phase: RunPhase, node: string): boolean =>
  findTurn(run, phase)?.phases.some(
    ({ plan }) => plan.nodes.includes(node) && findMove(order, node, plan.action, plan.until) === "start",
  ) ?? false;

/** Whether the run must pause: the interlock's verdict needs an override that nobody has given, or has a cost that nobody was told. */
export function blocksRun(run: Run, { definition }: Pick<DecisionInput, "definition">, verdict: Verdict): boolean {
  const { node, move, by, risk } = verdict;
  const circumstance = nameCircumstance(run, verdict);
  const response = chooseResponse(verdict, circumstance);
  if (response === "pass" || isOverridden(run, risk.name, by)) return false;
  if (response === "tell") {
    const isUntold =
      move === "stop"
        ? verdict.is === "blocked" && !wasToldOf(run, by)
        : risk.losesData && !run.plan.goesAheadOf?.includes(by);
    return circumstance === "left-out" && isUntold;
  }
  const waived = run.overrides.map(({ rule }) => rule);
  if (coversRisk(definition, waived, risk)) return false;
  if (!findNode(run.cluster, by)) return !waived.includes(UNDECLARED_NODE);
  // The override of the plan does not cover a node that has gone down since.
  const wasUp = run.plan.nodes.some((one) => one.node === by && one.isNow === "up");
  return move === "stop" || wasUp || !isOverridden(run, OUT_OF_ORDER, node);
}

/** Whether the plan has said what it costs to go on without the node. */
const wasToldOf = ({ plan }: Run, node: string): boolean =>
  Boolean(plan.goesAheadOf?.includes(node) || plan.spared?.includes(node));

function nameCircumstance(run: Run, { move, by }: Pick<Verdict, "move" | "by">): Circumstance {
  const { plan, options } = run;
  if (move === "stop" && options && isHurried(options)) return "deadline";
  if (skippedIn(run).includes(by)) return "skipped";
  if (wasToldOf(run, by)) return "left-out";
  if (!plan.without.includes(by) && !plan.drained?.includes(by)) return "unplanned";
  return options && isHurried(options) ? "unattended" : "left-out";
}

/**
 * Lists the members that must be probed again before this move, each with its request. Where data is at stake, a member counts only by a
 * probe that began after the last result. A silent host is not waited for.
 */
function listStaleMembers(
  run: Run,
  input: DecisionInput,
  order: ClusterOrder,
  states: MemberStates,
  node: string,
  move: Move,
): [string, Effect][] {
  const mover = order.byName.get(node);
  return listAwaitedTiers(order, states, node, move).flatMap(({ members, gate }) =>
    members.flatMap((member): [string, Effect][] => {
      const by = member.name;
      if (!mover || hasAchieved(run, order, by, move)) return [];
      const mayBlock = listRisksOfOvertaking(order, member, mover, move).some(
        (risk) => risk.losesData && blocksRun(run, input, { is: "blocked", node, move, by, risk }),
      );
      return mayBlock ? requestProbe(run, input, by, gate) : [];
    }),
  );
}

/**
 * Requests probes of a few unseen members of each required role. A move may be exempt from the order because the cluster runs on, and only
 * members that were seen lately can show that.
 */
function listUnseenRoles(
  run: Run,
  input: DecisionInput,
  order: ClusterOrder,
  states: MemberStates,
): [string, Effect][] {
  const stopped = goalOf(input.definition, "stop");
  const roles = order.requiredRoles.length > 0 ? order.requiredRoles : [order.members];
  return roles.flatMap((members) => {
    const unseen = members.filter(({ name }) => states.readState(name) === "unknown").slice(0, ASKED_PER_ROLE);
    return unseen.flatMap(({ name }) => (stopped ? requestProbe(run, input, name, stopped) : []));
  });
}

/** Returns the member with the request for its probe. The list is empty if the member has answered, or cannot answer. */
function requestProbe(run: Run, input: DecisionInput, node: string, condition: string): [string, Effect][] {
  const host = findNode(run.cluster, node)?.host;
  if (!host || isOnDeadHost(run, node) || agentPresence(input.observations, host, input.now).is !== "present")
    return [];
  const read = currentObservations(run, input);
  const { verdict, probeRequest } = evaluateNode(run, input, node, condition);
  const isAnswered = probeRequest.do !== "probe" || probeRequest.probes.every((probe) => hasEnded(read(node, probe)));
  return verdict.holds !== "unknown" || isAnswered ? [] : [[node, probeRequest]];
}
