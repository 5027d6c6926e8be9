/** Notices in a manual run that a node was stopped or started before its turn. Pure. */
import type { Definition } from "../../../../shared/definition/schema.ts";
import { takesDown } from "../../plan/checks/stop-checks.ts";
import { goalOf, isSeenFalse } from "../../plan/node-states.ts";
import { isAuxiliary } from "../../plan/phase-kinds.ts";
import type { PlannedPhase } from "../../plan/plan-types.ts";
import type { Decision, DecisionInput } from "../base/decision.ts";
import { pause } from "../base/pause-run.ts";
import { isOnDeadHost } from "../model/evolve-host-dead.ts";
import { listPending } from "../model/evolve-manual.ts";
import { findSoak } from "../model/evolve-rollout.ts";
import { isOverridden } from "../model/is-overridden.ts";
import { currentPhase, isOver, type Run, type RunPhase } from "../model/run.ts";
import { mayRestartAtOnce } from "../model/run-turns.ts";
import { skippedIn } from "../model/skipped-nodes.ts";
import { shortList } from "../model/truncate-evidence.ts";
import { evaluateNode, readExpression } from "../nodes/evaluate-node.ts";

export const OUT_OF_TURN = "out-of-turn";

type Expected = "running" | "stopped";

/** The definition's conditions for a stopped node and for a stopping node, in that sequence. */
export const listDownConditions = (definition: Definition): string[] =>
  [goalOf(definition, "stop"), definition.standing?.goingDown].flatMap((condition) => condition ?? []);

/** The pause for the first node that has changed its state out of turn, or null. */
export function findOutOfTurn(run: Run, input: DecisionInput): Decision | null {
  for (const [node, expected] of listExpectedStates(run, input.definition)) {
    const happened = describeChange(run, input, node, expected);
    if (happened) return report(run, input, node, expected, happened);
  }
  return null;
}

export const listOutOfTurn = (run: Run, input: DecisionInput): string[] =>
  [...listExpectedStates(run, input.definition)].flatMap(([node, expected]) =>
    describeChange(run, input, node, expected) ? node : [],
  );

function describeChange(run: Run, input: DecisionInput, node: string, expected: Expected): string | null {
  const [stopped, stopping] = listDownConditions(input.definition).map((one) => evaluateNode(run, input, node, one));
  if (expected === "stopped") return stopped && isSeenFalse(stopped) ? "has started" : null;
  if (stopped?.verdict.holds === "yes") return "has stopped";
  if (stopping?.verdict.holds === "yes") return "is stopping";
  return hasDroppedWork(run, input, node) ? "has stopped serving" : null;
}

/**
 * Whether a node has stopped serving and no longer lists its planned work, such as databases to snapshot. This happens when it shuts down,
 * and the run would otherwise take that work as done and go on to the node's turn.
 */
function hasDroppedWork(run: Run, input: DecisionInput, node: string): boolean {
  const plan = currentPhase(run)?.phase.plan;
  const each = plan && input.definition.actions[plan.action]?.each;
  if (!each || plan.part !== "stop" || !plan.each?.[node]?.length) return false;
  if (run.plan.nodes.find((planned) => planned.node === node)?.isNow !== "up") return false;
  const listed = readExpression(run, input, node, each.of);
  const isEmpty = listed.known && Array.isArray(listed.value) && listed.value.length === 0;
  return isEmpty && isSeenFalse(evaluateNode(run, input, node, goalOf(input.definition, "start")));
}

/** The state in which the run expects each node now. Omits the nodes whose turn it is, and those whose state the run does not know. */
export function listExpectedStates(run: Run, definition: Definition): ReadonlyMap<string, Expected> {
  const states = new Map<string, Expected>();
  for (const { node, isNow } of run.plan.nodes) {
    // A start loses nothing if a node that was only partly up ends before its turn.
    const isRunning = isNow === "up" || (isNow === "partial" && run.plan.verb !== "start");
    if (isRunning || isNow === "stopped") states.set(node, isRunning ? "running" : "stopped");
  }
  const shown = new Set(listPending(run).map(({ command }) => command.node));
  for (const [index, phase] of run.phases.slice(0, (currentPhase(run)?.index ?? run.phases.length) + 1).entries()) {
    applyPhase(states, definition, phase, shown);
    if (!mayRestartAtOnce(run, definition, index)) continue;
    for (const [node, step] of phase.steps) if (isOver(step)) states.delete(node);
  }
  const isLeftAlone = (node: string): boolean =>
    findSoak(run)?.phase.plan.nodes.includes(node) ||
    run.plan.without.includes(node) ||
    skippedIn(run).includes(node) ||
    isOnDeadHost(run, node) ||
    isOverridden(run, OUT_OF_TURN, node);
  return new Map([...states].filter(([node]) => !isLeftAlone(node)));
}

function applyPhase(
  states: Map<string, Expected>,
  definition: Definition,
  { plan, steps, state }: RunPhase,
  shown: ReadonlySet<string>,
): void {
  for (const node of state === "ahead" ? plan.nodes : steps.keys()) {
    const step = steps.get(node)?.is ?? "ahead";
    // The nodes of one phase of a stop or start may go in any order. In a roll each one waits for its own checks.
    const hasTurn = plan.part !== "roll" || step !== "ahead" || shown.has(node);
    if (hasTurn && changesState(definition, plan, states.get(node))) states.delete(node);
    if (step !== "seen" && step !== "already") continue;
    if (plan.until === goalOf(definition, "stop")) states.set(node, "stopped");
    if (plan.until === goalOf(definition, "start")) states.set(node, "running");
  }
}

/**
 * Whether the phase may take a node out of the state `from`. Any command of a start or roll may start a stopped node, except a hook and the
 * payment of a debt.
 */
const changesState = (definition: Definition, plan: PlannedPhase, from: Expected | undefined): boolean =>
  from === "running"
    ? takesDown(definition, plan)
    : plan.kind === "action" && plan.part !== "stop" && plan.owing === undefined;

function report(run: Run, input: DecisionInput, node: string, expected: Expected, happened: string): Decision {
  const { definition } = input;
  const ahead = run.phases.filter(({ state }) => state !== "done");
  const turn = ahead.findIndex(({ plan }) => plan.nodes.includes(node) && changesState(definition, plan, expected));
  const own = ahead[turn]?.plan;
  const earlier = ahead
    .slice(0, Math.max(0, turn))
    .filter(({ state, steps }) => state === "ahead" || ![...steps.values()].every(isOver));
  const names = shortList([...new Set(earlier.map(({ plan }) => `"${plan.name}"`))]);
  const when = own
    ? `its turn is "${own.name}", after ${names || "Muster's checks"}`
    : `the rest of this run expects it to stay ${expected}`;
  const reasons = [earlier.findLast(({ plan }) => !isAuxiliary(plan))?.plan, own].flatMap((plan) =>
    plan?.gate.why ? `Why "${plan.name}" has its place in the order: ${plan.gate.why}` : [],
  );
  const risk =
    expected === "running"
      ? "the nodes that still run may fail over, lose their quorum, or be unable to finish their work"
      : "it may serve or lead without the nodes and the data that were to come first";
  const [role] = Object.entries(run.bound).flatMap(([name, bound]) => (bound.node === node ? name : []));
  const reason = [
    `${node}${role ? `, the ${role},` : ""} ${happened} out of turn: ${when}`,
    `The risk is that ${risk}`,
    ...reasons,
  ].join(". ");
  return pause(input, OUT_OF_TURN, reason, node, null, {
    passesWhen: `${node} is ${expected} again`,
    override: `${OUT_OF_TURN}:${node}`,
    risk,
  });
}
