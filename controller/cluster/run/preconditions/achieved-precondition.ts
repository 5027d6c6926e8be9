/**
 * Checks before each command, and while a check waits, that everything the run has achieved is still in effect, with observations as recent
 * as a gate needs. The key nodes, on which the others depend, are probed again for each command.
 */
import type { Definition } from "../../../../shared/definition/schema.ts";
import { memoizeLast } from "../../../../shared/memoize-last.ts";
import { takesDown } from "../../plan/checks/stop-checks.ts";
import { halfOf } from "../../plan/drain/roll-halves.ts";
import { isSeenFalse, spokenState } from "../../plan/node-states.ts";
import { issuesCommands } from "../../plan/phase-kinds.ts";
import { isHandOver, isStartAction } from "../../plan/phases/turns.ts";
import { findHookPoint } from "../../plan/tasks/task-phases.ts";
import { REVERIFY_WITHIN_MS, scaledDeadline } from "../base/deadlines.ts";
import type { Decision, DecisionInput, Effect } from "../base/decision.ts";
import { pause } from "../base/pause-run.ts";
import { countWaitedMs, keepWaiting } from "../base/waits.ts";
import { findSoak } from "../model/evolve-rollout.ts";
import { type Achieved, currentPhase, type Run, type RunPhase } from "../model/run.ts";
import { findTurn, hasIssued, mayRestartAtOnce } from "../model/run-turns.ts";
import { shortList, truncateEvidence } from "../model/truncate-evidence.ts";
import { awaitsCurrentNode, evaluateNode, isStopped, underway } from "../nodes/evaluate-node.ts";
import { hasLeadMoved } from "../turns/check-turn.ts";
import { readKeyRequirements } from "./requirements-precondition.ts";

/**
 * The greatest age of an observation of a key node, in real time. A command that has waited for longer, such as for a stagger or a slow
 * probe, needs a newer one.
 */
export const KEY_NODE_MAX_AGE_MS = 5_000;

/** Waits or pauses unless everything that the run has achieved is seen to be still in effect. Returns null if the next command may run. */
export function recheckAchieved(run: Run, input: DecisionInput, phase: RunPhase): Decision | null {
  const keyNodes = listKeyNodes(run, input, phase);
  const waitedMs = countWaitedMs(input, "achieved");
  const isOverdue = waitedMs > scaledDeadline(REVERIFY_WITHIN_MS, input.speed);
  const mayStillArrive = waitedMs <= scaledDeadline(phase.plan.withinMs ?? REVERIFY_WITHIN_MS, input.speed);
  // The allowed age grows with the wait, so that a quick answer does not expire while a slow one is awaited.
  const keyMaxAgeMs = KEY_NODE_MAX_AGE_MS * input.speed + waitedMs;
  const waiting: string[] = [];
  let missing: string | null = null;
  const probeRequests: Effect[] = [];
  const achieved = everything(run, input.definition).map(([node, condition]) => ({
    node,
    condition,
    isKey: keyNodes.includes(node),
  }));
  const required = readKeyRequirements(run, input, phase, run.watermark).flatMap(({ nodes, condition }) =>
    nodes.map((node) => ({ node, condition, isKey: true })),
  );
  for (const { node, condition, isKey } of [
    ...achieved,
    ...required,
    ...listOwnEarlierGoals(run, input.definition, phase),
  ]) {
    const evaluation = evaluateNode(run, input, node, condition, isKey ? run.watermark : 0);
    const { holds } = evaluation.verdict;
    const isOld = isKey && holds === "yes" && (evaluation.ageMs ?? 0) > keyMaxAgeMs;
    if ((holds === "yes" && !isOld) || awaitsCurrentNode(run, input, evaluation)) continue;
    const isAwaited = mayStillArrive && isSeenFalse(evaluation) && isArriving(run, input, phase, node);
    if (isSeenFalse(evaluation) && !isAwaited && (isOverdue || !mayFollowNewLeader(run, input, node))) {
      const { what, state } = spokenState(input.definition, node, condition);
      const reason = `${what} was ${state}, and is no longer: ${evaluation.verdict.evidence.join(", ")}`;
      return pause(input, "changed", reason, node);
    }
    if (!isAwaited) missing ??= node;
    waiting.push(`${node} (${isOld ? "no new result yet" : (evaluation.verdict.evidence[0] ?? "not seen")})`);
    probeRequests.push(evaluation.probeRequest);
  }
  if (waiting.length === 0) return null;
  const timers = keepWaiting(input, "achieved");
  if (isOverdue && missing !== null) {
    const reason = `not seen any more, so nothing further is stopped or started: ${shortList(waiting, "; ")}`;
    return pause({ ...input, timers }, "unseen", reason, missing);
  }
  const sentence = `Before the next command, checking that the steps done so far are still in effect: waiting for ${shortList(waiting, "; ")}.`;
  return { sentence, timers, effects: probeRequests };
}

/** Whether a node that needed no command in this phase is still on its way to the goal. Its probes may have shown different moments. */
const isArriving = (run: Run, input: DecisionInput, { plan, steps }: RunPhase, node: string): boolean =>
  steps.get(node)?.is === "already" && underway(run, input, node, plan) === "yes";

/**
 * Lists the earlier goals that the nodes of this phase must still meet before their command. A node's first command of a phase clears what
 * the run had achieved there. If that was the node's start, as with a service that runs beside the server, a further attempt still depends
 * on it. Likewise a further stop depends on that service being down, because a reboot may have started it.
 */
function listOwnEarlierGoals(
  run: Run,
  definition: Definition,
  phase: RunPhase,
): { node: string; condition: string; isKey: boolean }[] {
  const { part, turn, until } = phase.plan;
  const isStop = takesDown(definition, phase.plan);
  const earlier = run.phases
    .slice(0, currentPhase(run)?.index)
    .filter(({ plan }) => plan.part === part && plan.turn === turn && plan.kind === "action" && plan.until);
  return [...phase.steps].flatMap(([node, step]) => {
    if (step.is !== "ahead" || run.achieved.has(node)) return [];
    const { plan, steps } = earlier.findLast((one) => one.steps.has(node)) ?? {};
    const wasVerified = ["seen", "already"].includes(steps?.get(node)?.is ?? "");
    if (!plan?.until || plan.until === until || !wasVerified) return [];
    const isOfService = definition.conditions[plan.until]?.of !== undefined;
    if (!(isStop ? isOfService && step.attempt > 1 : isStartAction(definition, plan.action, plan.until))) return [];
    return { node, condition: plan.until, isKey: step.attempt > 1 };
  });
}

/** For a command that is decided and has not reached its agent yet: whether the newest observations of the key nodes still allow it. */
export function areKeyNodesUnchanged(run: Run, input: DecisionInput, index: number): boolean {
  const phase = run.phases[index];
  if (!phase) return true;
  if (hasLeadMoved(run, input, phase)) return false;
  // A remedy ends what blocks a command that has already begun.
  const required = phase.remedies.length > 0 ? [] : readKeyRequirements(run, input, phase, 0);
  if (required.some(({ isMet }) => !isMet)) return false;
  return listKeyNodes(run, input, phase).every((node) =>
    listConditions(run.achieved.get(node)).every((condition) => {
      const evaluation = evaluateNode(run, input, node, condition, 0);
      return evaluation.verdict.holds === "yes" || awaitsCurrentNode(run, input, evaluation);
    }),
  );
}

/** The probes of key nodes that `recheckAchieved` will read, so that they can run beside the step's own. */
export function listKeyProbes(run: Run, input: DecisionInput, phase: RunPhase): Effect[] {
  return listKeyNodes(run, input, phase).flatMap((node) =>
    listConditions(run.achieved.get(node)).map((condition) => evaluateNode(run, input, node, condition).probeRequest),
  );
}

/**
 * The nodes on whose earlier stop or start the commands of this phase rely: a bound node, such as the leader, and the node of a role that
 * exists only once. Their number does not grow with the cluster. A roll has key requirements instead.
 */
function listKeyNodes(run: Run, { definition }: DecisionInput, { plan, steps }: RunPhase): string[] {
  if (plan.part === "roll") return [];
  const bound = Object.values(run.bound).map(({ node }) => node);
  return [...new Set([...bound, ...listSingleNodes(run.cluster, definition)])].filter(
    (node) => run.achieved.get(node)?.part === plan.part && !steps.has(node),
  );
}

const listSingleNodes = memoizeLast(({ nodes }: Run["cluster"], definition: Definition): readonly string[] =>
  nodes.filter(({ roles }) => roles.some((role) => definition.roles[role]?.max === 1)).map(({ name }) => name),
);

/**
 * Pauses a check that waits in vain for a node that it has passed, or does not cover. That is so if such a node has lost what the run
 * achieved there, and a `blocked` clause of the check is true on it. Requests no probes, because heartbeats show this.
 */
export function pauseIfBlocked(run: Run, input: DecisionInput, { plan }: RunPhase): Decision | null {
  const { blocked = [] } = input.definition.conditions[plan.until ?? ""] ?? {};
  if (issuesCommands(plan) || blocked.length === 0 || (plan.enough ?? []).length > 0) return null;
  for (const [node, { condition }] of run.achieved) {
    const { holds } = evaluateNode(run, input, node, condition, 0).verdict;
    if (holds === "yes" || holds === "unknown") continue;
    const { verdict } = evaluateNode(run, input, node, plan.until, 0);
    if (verdict.holds !== "hopeless" || verdict.passesWhen === undefined) continue;
    const reason = `${plan.name} cannot end without ${node}: ${truncateEvidence(verdict.evidence)}`;
    return pause(input, "blocked", reason, node, null, { passesWhen: verdict.passesWhen, override: null });
  }
  return null;
}

function everything(run: Run, definition: Definition): [node: string, condition: string][] {
  return [...run.achieved].flatMap(([node, achieved]) => {
    if (!mustLast(run, definition, achieved)) return [];
    const conditions = [...listConditions(achieved), ...listServerGoal(run, definition, node, achieved)];
    return conditions.map((condition): [string, string] => [node, condition]);
  });
}

/** Lists the goal of the server's own start, where the goal of a service that starts beside it has replaced that goal. Both must last. */
function listServerGoal(
  run: Run,
  definition: Definition,
  node: string,
  { condition, part, phase }: Achieved,
): string[] {
  const isOfService = (name: string | null): boolean => definition.conditions[name ?? ""]?.of !== undefined;
  if (part !== "start" || !isOfService(condition)) return [];
  const started = run.phases.slice(0, phase).findLast(({ plan, steps }) => {
    const isVerified = plan.part === part && ["seen", "already"].includes(steps.get(node)?.is ?? "");
    return isVerified && isStartAction(definition, plan.action, plan.until) && !isOfService(plan.until);
  });
  return started?.plan.until ? [started.plan.until] : [];
}

const listConditions = (achieved: Achieved | undefined): string[] =>
  achieved ? [achieved.condition, achieved.also].filter((condition) => condition !== null) : [];

/**
 * Whether what a node has achieved must still be in effect before later commands. A hand-over need not be: if the lead comes back, the roll
 * plans another.
 */
export function mustLast(run: Run, definition: Definition, { phase }: Achieved): boolean {
  const plan = run.phases[phase]?.plan;
  // A soak evaluates its own nodes.
  if (plan?.turn !== undefined && plan.turn === findSoak(run)?.phase.plan.turn) return false;
  // The task's own step checks that the node is down, and a person may accept that it is not.
  const isBeforeTask =
    run.plan.tasks &&
    plan &&
    takesDown(definition, plan) &&
    findTurn(run, run.phases[phase])?.phases.some(
      (one) => one.plan.kind === "task" && findHookPoint(one.plan.task) === "whileDown" && hasIssued(one),
    );
  if (isBeforeTask) return false;
  return !plan || !(isHandOver(definition, plan) || mayRestartAtOnce(run, definition, phase));
}

/**
 * Whether a node may be connecting to a new leader. In a roll, a node that has had its turn and still runs may then be unhealthy for a
 * moment.
 */
export function mayFollowNewLeader(run: Run, input: DecisionInput, node: string): boolean {
  const turn = findTurn(run, run.phases[run.achieved.get(node)?.phase ?? -1]);
  return turn?.isFinished === true && Object.keys(run.bound).length > 0 && !halfOf(run) && !isStopped(run, input, node);
}
