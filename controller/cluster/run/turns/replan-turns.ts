/** Plans the remaining turns of a roll again. The nodes and the overrides stay those that were approved. Pure. */

import { nodeNamed } from "../../../../shared/cluster/cluster.ts";
import { isEnabledHere } from "../../../../shared/definition/feature-flags.ts";
import type {
  Definition,
  FirstPhaseDefinition,
  PhaseDefinition,
  RollDefinition,
} from "../../../../shared/definition/schema.ts";
import { takesDown } from "../../plan/checks/stop-checks.ts";
import { checksWholeCluster, halfOf, procedureOf } from "../../plan/drain/roll-halves.ts";
import { nodeStateNow } from "../../plan/node-states.ts";
import { addGivenValues } from "../../plan/phases/given-values.ts";
import { buildFirstPhases, buildTurnPhases, selectFirstSteps } from "../../plan/phases/rolling-phases.ts";
import { type BoundNodes, select } from "../../plan/phases/select.ts";
import { dropPreparations, findStopIndex, isHandOver, type OrderInput, sortTurns } from "../../plan/phases/turns.ts";
import { EMPTY_CLUSTER_RECORD, type PlannedNode, type PlannedPhase, type PlanRequest } from "../../plan/plan-types.ts";
import { planProxySteps } from "../../plan/proxies/proxy-steps.ts";
import { markAsCanary } from "../../plan/rollout/canary.ts";
import { addSoaks } from "../../plan/rollout/soak-phases.ts";
import { narrowTask } from "../../plan/tasks/requested-tasks.ts";
import { insertTasks, isOfVerb } from "../../plan/tasks/task-phases.ts";
import { currentObservations } from "../base/current-observations.ts";
import { REVERIFY_WITHIN_MS, scaledDeadline } from "../base/deadlines.ts";
import type { Decision, DecisionInput } from "../base/decision.ts";
import { pause, type SeenInstead } from "../base/pause-run.ts";
import { countWaitedMs, delayTurn } from "../base/waits.ts";
import { findRulingVerb, isInCanary, listSoaked } from "../model/evolve-rollout.ts";
import { listUnresolved } from "../model/evolve-trials.ts";
import { currentPhase, listBoundNodes, type Run, type RunPhase } from "../model/run.ts";
import { isTaskOver } from "../model/run-tasks.ts";
import { describeNewPlan, hasIssued, listRunTurns, type RunTurn } from "../model/run-turns.ts";
import { skippedIn } from "../model/skipped-nodes.ts";
import { truncateEvidence } from "../model/truncate-evidence.ts";
import { evaluateNode, isStopped } from "../nodes/evaluate-node.ts";

interface Change {
  readonly reason: string;
  readonly moved?: SeenInstead;
  /** A node whose turn was planned for another state. */
  readonly changed?: string;
  /** The name of a turn that begins again. */
  readonly repeats?: string;
}

export function replanTurns(run: Run, input: DecisionInput, { reason, moved, changed, repeats }: Change): Decision {
  const { definition } = input;
  const { each, phases: written } = readRoll(run, definition);
  const boundNodes = { ...listBoundNodes(run), ...(moved && { [moved.binding]: moved.node }) };
  const turns = sortRemainingTurns(run, input, boundNodes, run.watermark);
  const covered = new Set(select(run.cluster, each.on, boundNodes).map(({ name }) => name));
  const excluded = turns.flatMap(({ nodes }) => nodes).find((node) => !covered.has(node));
  if (excluded !== undefined)
    return pause(input, "lead-moved", `${reason}, and this procedure does not cover ${excluded} now`, null);

  const request = describeRequest(run, input);
  const snapshot = { ...request, baseline: run.plan.baseline };
  const first = replanFirstPhases(run, input, request, boundNodes);
  if (!Array.isArray(first)) return first;
  const leader = Object.values(boundNodes)[0];
  const addDetails = (phases: readonly PlannedPhase[]): readonly PlannedPhase[] =>
    planProxySteps(request, addGivenValues(snapshot, request, phases, leader), leader).phases;
  const rebuilt = [changed, moved?.node, run.bound[moved?.binding ?? ""]?.node];
  const pendingTasks = (run.plan.tasks ?? []).flatMap((task) =>
    task.isOnce || !isOfVerb(task, run.plan.verb) ? [] : narrowTask(task, (node) => !isTaskOver(run, task, node)),
  );
  const ofTurns = turns.flatMap(({ name, nodes, phases }) => {
    const { done = [], left = [] } = Object.groupBy(phases, ({ state }) => (state === "done" ? "done" : "left"));
    if (name !== repeats && !nodes.some((node) => rebuilt.includes(node))) {
      const kept = left.map(({ plan }) => plan);
      return nodes.every((node) => readNodeState(run, input, node) === "stopped")
        ? dropPreparations(definition, kept)
        : kept;
    }
    const members = nodes.map((node) => nodeNamed(run.cluster, node));
    // Only a hand-over is ever planned a second time.
    const ran = done
      .filter((phase) => name !== repeats && hasIssued(phase) && !isHandOver(definition, phase.plan))
      .map(({ plan }) => plan.action);
    const whole = buildTurnPhases(snapshot, request, written, { name, nodes: members }, boundNodes);
    const stop = findStopIndex(definition, whole);
    const own = addDetails(whole.filter(({ action }, index) => index >= stop || !ran.includes(action)));
    const tasks = pendingTasks.map((task) => narrowTask(task, (node) => nodes.includes(node)));
    return insertTasks(definition, run.plan.verb, own, tasks);
  });
  const soakMs = halfOf(run) === "drain" ? 0 : (run.plan.rollout?.soakMs ?? 0);
  const rolled = [...addDetails(first), ...addSoaks(snapshot, ofTurns, soakMs, listSoaked(run), run.trials)];
  const event = {
    type: "turns-replanned",
    reason,
    bound: moved ?? null,
    phases: [...(isInCanary(run) ? rolled.map(markAsCanary) : rolled), ...listPhasesAfterTurns(run)],
    ...(repeats !== undefined && { repeats }),
  } as const;
  return {
    sentence: `The plan changes: ${describeNewPlan(event)}.`,
    timers: input.timers,
    effects: [{ do: "append", event }],
  };
}

/** Lists the phases after the last turn: the stop and start that follow a canary, or the last check of a return. */
export const listPhasesAfterTurns = ({ phases }: Run): PlannedPhase[] =>
  phases.slice(phases.findLastIndex(({ plan }) => plan.turn !== undefined) + 1).map(({ plan }) => plan);

/**
 * Sorts the remaining turns, without skipped nodes. A turn that has done more than a hand-over is finished first. `watermark` decides which
 * observations are new enough to count.
 */
export function sortRemainingTurns(
  run: Run,
  input: DecisionInput,
  boundNodes: BoundNodes,
  watermark: number,
): RunTurn[] {
  const { definition } = input;
  const remaining = listRunTurns(run)
    .filter(({ name, isFinished }) => !isFinished || name === run.repeatedTurn)
    .map((turn) => ({ ...turn, nodes: turn.nodes.filter((node) => !skippedIn(run).includes(node)) }))
    .filter(({ nodes }) => nodes.length > 0);
  const onTrial = listUnresolved(run);
  // While a trial is open, only a node that is already down may finish its turn first.
  const commits = ({ plan }: RunPhase): boolean =>
    onTrial.length > 0 ? takesDown(definition, plan) : !isHandOver(definition, plan);
  const { begun = [], waiting = [] } = Object.groupBy(remaining, ({ name, phases }) =>
    name !== run.repeatedTurn && phases.some((phase) => phase.state === "done" && hasIssued(phase) && commits(phase))
      ? "begun"
      : "waiting",
  );
  const order: OrderInput = {
    each: readRoll(run, definition).each,
    boundNodes,
    onTrial: [...onTrial, ...(remaining.find(({ name }) => name === run.repeatedTurn)?.nodes ?? [])],
    readState: ({ name }) => readNodeState(run, input, name, watermark),
  };
  return [...begun, ...sortTurns(waiting, ({ nodes }) => nodes.map((node) => nodeNamed(run.cluster, node)), order)];
}

export function readNodeState(
  run: Run,
  input: DecisionInput,
  node: string,
  watermark = run.watermark,
): PlannedNode["isNow"] {
  const { cluster, plan } = run;
  const readObservation = currentObservations(run, input, watermark);
  return nodeStateNow(
    { cluster, definition: input.definition, readObservation, baseline: plan.baseline },
    nodeNamed(cluster, node),
  ).isNow;
}

/**
 * Plans the roll's `first` phases again from new observations if some are left, because they depend on the leader too. Returns a decision
 * if the run must wait or pause for those observations.
 */
function replanFirstPhases(
  run: Run,
  input: DecisionInput,
  request: PlanRequest,
  boundNodes: BoundNodes,
): PlannedPhase[] | Decision {
  if (currentPhase(run)?.phase.plan.turn !== undefined) return [];
  const nodes = run.cluster.nodes.filter(
    ({ name }) => !request.options.without.includes(name) && !isStopped(run, input, name),
  );
  const unknown = readRoll(run, input.definition)
    .first.flatMap(({ on, where }) =>
      select({ ...run.cluster, nodes }, on, boundNodes).map(({ name }) => evaluateNode(run, input, name, where)),
    )
    .filter(({ verdict }) => verdict.holds === "unknown");
  if (unknown[0]) {
    const why = `the steps before the first turn must be planned for another leader: ${truncateEvidence(unknown[0].verdict.evidence)}`;
    if (countWaitedMs(input, "turn", "first phases") > scaledDeadline(REVERIFY_WITHIN_MS, input.speed))
      return pause(input, "unseen", why, null);
    const effects = unknown.map(({ probeRequest }) => probeRequest);
    return {
      sentence: `Checking the nodes, because ${why}.`,
      timers: delayTurn(input, "first phases"),
      effects,
      objects: true,
    };
  }
  const snapshot = { ...request, baseline: run.plan.baseline };
  return buildFirstPhases(snapshot, request, selectFirstSteps(snapshot, request, boundNodes).steps);
}

interface WrittenRoll {
  readonly each: RollDefinition;
  readonly first: readonly FirstPhaseDefinition[];
  /** The phases of one turn. */
  readonly phases: readonly PhaseDefinition[];
}

function readRoll(run: Run, definition: Definition): WrittenRoll {
  const verb = findRulingVerb(run);
  const procedure = halfOf(run) ? procedureOf(definition, verb) : definition.procedures[verb];
  if (!procedure || !("phases" in procedure) || !procedure.each)
    throw new TypeError(`run ${run.id}: ${verb} has no turns`);
  const phases = procedure.phases.filter(
    (phase) => !checksWholeCluster(phase) && isEnabledHere(definition, phase, run.cluster.options),
  );
  return { each: procedure.each, first: procedure.first ?? [], phases };
}

/**
 * Builds the planner's request from the run. The proxies are not asked here: the run checks them right before the command that needs them.
 */
function describeRequest(run: Run, input: DecisionInput): PlanRequest {
  const { cluster, plan, debts, options } = run;
  return {
    cluster,
    definition: input.definition,
    verb: findRulingVerb(run),
    readObservation: currentObservations(run, input),
    probing: "live",
    clusterRecord: { ...EMPTY_CLUSTER_RECORD, baseline: plan.baseline, debts },
    options: { overrides: [], leader: null, ...options, without: [...plan.without, ...skippedIn(run)] },
    proxies: (input.proxies ?? []).map((target) => ({ ...target, state: null })),
  };
}
