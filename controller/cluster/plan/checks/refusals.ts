/** Collects all refusals of a plan at once, each with what would make it pass and which flag overrides it. */

import { formatVerb } from "../../../../shared/advice/format-request.ts";
import { type ClusterNode, findNode } from "../../../../shared/cluster/cluster.ts";
import { suggestNodes } from "../../../../shared/cluster/names.ts";
import type { RuleDefinition } from "../../../../shared/definition/schema.ts";
import { LIMITS } from "../../../../shared/limits.ts";
import type { Verb } from "../../../../shared/verbs.ts";
import { evaluateOnNode, ROLL_CALL_PROBE } from "../../observations/node-evaluation.ts";
import { awaitsElection } from "../bindings/binding-by-copies.ts";
import { STATE_CHECK } from "../drain/drain-phases.ts";
import { drainRefusals, PATCH_JOB } from "../drain/drained-nodes.ts";
import { appliesTo, isRollHalf, procedureOf, whyNotDrainable } from "../drain/roll-halves.ts";
import { refuseLaterDrains, refuseUnsafeStop } from "../drain/unsafe-drains.ts";
import {
  type ClusterSnapshot,
  evaluateState,
  goalOf,
  isSeenFalse,
  moving,
  nodeStateNow,
  spokenState,
} from "../node-states.ts";
import { isHostStep } from "../origin.ts";
import { isAuxiliary, issuesCommands } from "../phase-kinds.ts";
import type { BoundNodes } from "../phases/select.ts";
import { findProcedureOfPart, isStartAction } from "../phases/turns.ts";
import type { Part, PlannedNode, PlannedPhase, PlanRequest, Refusal } from "../plan-types.ts";
import { rollCallAbout, rollCallCondition } from "../roll-call.ts";
import { listPhaseNodes } from "../tasks/task-phases.ts";
import { isEvaluatedAfterTask } from "../unfinished/changed-nodes.ts";
import { evaluateRule, readsFileOnly } from "./evaluate-rule.ts";
import { refuseGatesOfLeftOutPhases, requirementRefusals } from "./requirement-refusals.ts";
import { isInCapture } from "./rule-scope.ts";
import { takesDown } from "./stop-checks.ts";

export const CLUSTER_DOWN = "cluster-down";

export function refusals(
  request: PlanRequest,
  snapshot: ClusterSnapshot,
  nodes: readonly PlannedNode[],
  phases: readonly PlannedPhase[],
  boundNodes: BoundNodes,
): Refusal[] {
  const misnamed = invalidNames(request, phases);
  if (misnamed.length > 0) return misnamed;
  const first = phases[0]?.part;
  if (first === undefined) return [];
  const own = phases.filter((phase) => phase.part === first);
  const isEvaluatedNow = createTurnFilter(request, nodes, own);
  const always = [
    ...drainRefusals(request, nodes, phases),
    ...requirementRefusals(
      request,
      snapshot,
      phases.filter((phase) => phase.part === first || phase.enough).filter(isEvaluatedNow),
      boundNodes,
    ),
    ...refuseGatesOfLeftOutPhases(request, boundNodes),
    // What the cluster file alone rules out need not wait for its turn.
    ...requirementRefusals(
      { ...request, probing: "none" },
      snapshot,
      own.filter((phase) => !isEvaluatedNow(phase)),
      boundNodes,
    ),
    ...ruleRefusals(request, snapshot, nodes, own, isEvaluatedNow, boundNodes),
  ];
  if (request.probing === "none") return always;
  const ofStopped = refuseTurnsOfStoppedCluster(request, nodes, own);
  // Every other refusal would only follow from the cluster being down.
  if (ofStopped.length > 0) return ofStopped;
  const found = [
    // The roll call covers all parts, so a restart whose start is not possible is refused before its stop.
    ...callTheRoll(request, snapshot, phases),
    // Advice quotes the first refusal. A node that does not answer because it is stopping needs a wait, and must not be left out.
    ...(isRollHalf(request.verb)
      ? wrongWay(snapshot, own, request.verb === "drain" ? "stop" : "start", true)
      : wrongWay(snapshot, own, first, adopts(request, first))),
    // A node that is starting may not answer yet. A return waits for it, and gives no command before it is seen.
    ...(request.verb === "return" ? [] : unseen(snapshot, own)),
    ...blockedNodes(snapshot, own),
    ...(first === "start" && !adopts(request, first) && !isRejoin(request, own) ? aheadOfOrder(snapshot, own) : []),
    ...always,
  ];
  if (request.verb === "roll" && request.options.job === PATCH_JOB)
    return [...found, ...refuseLaterDrains(request, nodes, own, found)];
  return request.verb === "drain" ? [...found, ...refuseUnsafeStop(request, found)] : found;
}

/** Refuses turns that would start nodes one by one in a cluster that is down. A return to such a cluster has its own refusal. */
function refuseTurnsOfStoppedCluster(
  { cluster, definition, verb, clusterRecord }: PlanRequest,
  nodes: readonly PlannedNode[],
  phases: readonly PlannedPhase[],
): Refusal[] {
  if (verb === "return" || nodes.length === 1 || !definition.procedures.start) return [];
  const starts = phases.filter(
    ({ turn, kind, action, until }) =>
      turn !== undefined && kind === "action" && isStartAction(definition, action, until),
  );
  const started = listPhaseNodes(starts);
  if (!nodes.some(({ node, isNow }) => isNow === "stopped" && started.has(node))) return [];
  const isNoneSeenRunning = nodes.every(({ isNow }) => isNow === "stopped" || isNow === "unknown");
  // After an aborted stop, the last nodes may only be slow to end.
  const isGoingDown = verb === "roll" && clusterRecord.isStoppedOnPurpose && nodes.every(({ isNow }) => isNow !== "up");
  if (!isNoneSeenRunning && !isGoingDown) return [];
  const message = `no node of ${cluster.name} is seen ${isNoneSeenRunning ? "running" : "up"}, and only a start knows which node goes first`;
  const passesWhen = `it was started: ${formatVerb("start", cluster.name)}`;
  return [{ rule: CLUSTER_DOWN, message, passesWhen, override: null }];
}

/** Picks the phases to check now. An undo or a resume first brings its failed node back; the run checks later turns as they begin. */
function createTurnFilter(
  { verb, options }: PlanRequest,
  nodes: readonly PlannedNode[],
  phases: readonly PlannedPhase[],
): (phase: PlannedPhase) => boolean {
  const first = phases.find(({ turn }) => turn !== undefined)?.turn;
  const isRepair = verb === "roll" && (options.undo || options.resumes) && nodes.some(({ isNow }) => isNow !== "up");
  return ({ turn = first }) => !isRepair || turn === first;
}

/** Refuses names on the command line that are not nodes, or not nodes that this procedure can take one by one. */
function invalidNames(request: PlanRequest, phases: readonly PlannedPhase[]): Refusal[] {
  const { cluster, definition, options, verb } = request;
  const declared = (name: string) => cluster.nodes.some((node) => node.name === name);
  const nodes = options.nodes ?? [];
  const procedure = procedureOf(definition, verb);
  const each = procedure && "phases" in procedure ? procedure.each : undefined;
  // One refusal is enough to refuse the plan, and a request may have thousands for each cluster of a job.
  const refuseUnknown = (flag: string, names: readonly string[]): Refusal[] =>
    [...new Set(names.filter((name) => !declared(name)))]
      .slice(0, LIMITS.problems)
      .map((name) => noSuchNode(flag, name, cluster));
  const unknown = [...refuseUnknown("--without", options.without), ...refuseUnknown("--nodes", nodes)];
  if (nodes.length > 0 && !each) return [...unknown, noSelection(verb)];
  if (options.ifNeeded && (verb !== "roll" || !each)) return [...unknown, notConditional(verb)];
  const isRolled = (name: string) => options.ifNeeded || phases.some((phase) => touches(phase, name));
  const left = nodes.filter((name) => declared(name) && !isRolled(name));
  const none = each?.named === true && nodes.length === 0 ? [nobodyNamed(verb)] : [];
  return [
    ...unknown,
    ...left.map((name) => (isRollHalf(verb) ? notDrained(request, name) : notRolled(verb, name))),
    ...none,
  ];
}

const touches = (phase: PlannedPhase, name: string) =>
  (issuesCommands(phase) || phase.action === STATE_CHECK) && [...phase.nodes, ...phase.already].includes(name);

function adopts({ definition, verb }: PlanRequest, part: Part): boolean {
  const procedure = findProcedureOfPart(definition, verb, part);
  return procedure !== undefined && "phases" in procedure && procedure.adopts;
}

function callTheRoll(request: PlanRequest, snapshot: ClusterSnapshot, phases: readonly PlannedPhase[]): Refusal[] {
  // The run's own roll call waits for every node of that phase. A patch has no such roll call, although it is planned as a roll.
  const called = phases.flatMap(({ kind, nodes }) =>
    kind === "roll-call" && !isHostStep(request.options) ? nodes : [],
  );
  const named = isRollHalf(request.verb) ? request.options.nodes : called;
  return actedOn(snapshot, phases, named).flatMap(({ node, actions }) => {
    if (request.probing === "capture" && !isInCapture(request, node, ROLL_CALL_PROBE)) return [];
    const about = rollCallAbout(request.definition, actions);
    const { verdict } = evaluateOnNode({ ...snapshot, node, baseline: {}, about }, rollCallCondition, [
      ROLL_CALL_PROBE,
    ]);
    if (verdict.holds === "yes") return [];
    const message = `${node.name}: ${verdict.evidence.join("; ")}`;
    if (verdict.holds === "unknown") {
      const otherwise = isRollHalf(request.verb)
        ? "a host that is gone for good is taken out of the cluster file"
        : `the node is left out: --without ${node.name}`;
      const power = request.verb === "start" ? "; if the host is off, add --power-on" : "";
      const passesWhen = `its agent answers (muster-agent.service on ${node.host}${power}), or ${otherwise}`;
      return [{ rule: "agent-silent", message, passesWhen, override: null, isUnknown: true }];
    }
    return [
      {
        rule: "roll-call",
        message,
        passesWhen: "the agent has the controller's definition, and may run its commands",
        override: null,
      },
    ];
  });
}

/** Refuses the plan for each node of which it is unknown whether it has already reached its phase's goal. */
function unseen(snapshot: ClusterSnapshot, phases: readonly PlannedPhase[]): Refusal[] {
  const begun = new Set<string>();
  return phases.flatMap((phase) =>
    acting(phase).flatMap((name) => {
      // In a roll, only the first step of a node starts from its current state. Removing it from a load balancer does
      // not change that state.
      const isBegun = begun.has(name);
      if (!isAuxiliary(phase)) begun.add(name);
      if (phase.part === "roll" && isBegun) return [];
      // For an action with `via`, only the node that runs the command can tell the state, and only once this plan has started that node.
      const via = snapshot.definition.actions[phase.action]?.via;
      if (via && [...begun].some((other) => findNode(snapshot.cluster, other)?.roles.includes(via))) return [];
      const node = findNode(snapshot.cluster, name);
      if (!node || phase.until === null) return [];
      const { verdict } = evaluateState(snapshot, node, phase.until);
      if (verdict.holds !== "unknown") return [];
      const { what, state } = spokenState(snapshot.definition, name, phase.until);
      const message = `unknown whether ${what} is ${state}: ${verdict.evidence.join("; ")}`;
      return [
        {
          rule: "unseen",
          message,
          passesWhen: `it can be checked, or is left out: --without ${name}`,
          override: `unseen:${name}`,
          isUnknown: true,
        },
      ];
    }),
  );
}

/** Refuses nodes with the opposite move in progress, or any move in a roll. A stop with `adopts` also takes down starting nodes. */
function wrongWay(
  snapshot: ClusterSnapshot,
  phases: readonly PlannedPhase[],
  part: Part,
  adopting: boolean,
): Refusal[] {
  if (part === "stop" && adopting) return [];
  const others: readonly Part[] = part === "stop" ? ["start"] : part === "start" ? ["stop"] : ["start", "stop"];
  return actedOn(snapshot, phases).flatMap(({ node }) => {
    const other = others.find((one) => moving(snapshot, node, one));
    if (other === undefined || (part !== "roll" && moving(snapshot, node, part))) return [];
    const message = `${node.name} has a ${other} in progress`;
    return [
      { rule: "out-of-order", message, passesWhen: `its ${other} has ended`, override: `out-of-order:${node.name}` },
    ];
  });
}

/** Whether nodes return to a cluster that served without them: no stop has begun since, and the first node to start is up or awaited. */
const isRejoin = (request: PlanRequest, phases: readonly PlannedPhase[]): boolean =>
  (!request.clusterRecord.isStoppedOnPurpose || request.clusterRecord.isFirstBack === true) &&
  phases.some(
    ({ on, nodes, already }) =>
      on !== "all" &&
      on.is !== undefined &&
      ((nodes.length === 0 && already.length > 0) ||
        (!request.clusterRecord.isStoppedOnPurpose && awaitsElection(request, on.is))),
  );

/** Refuses a start for each node that already runs although an earlier one is not up yet. */
function aheadOfOrder(snapshot: ClusterSnapshot, phases: readonly PlannedPhase[]): Refusal[] {
  const stopped = goalOf(snapshot.definition, "stop");
  const restart = formatVerb("restart", snapshot.cluster.name);
  const found: Refusal[] = [];
  // A phase may have work for a node that is up, such as switching something on again.
  const needsStart = (name: string): boolean => {
    const node = findNode(snapshot.cluster, name);
    return !node || nodeStateNow(snapshot, node).isNow !== "up";
  };
  let waitingFor: string | null = null;
  for (const phase of phases.filter((p) => p.kind === "action")) {
    if (waitingFor !== null) {
      for (const name of [...phase.nodes, ...phase.already]) {
        const node = findNode(snapshot.cluster, name);
        if (!node || !isSeenFalse(evaluateState(snapshot, node, stopped))) continue;
        const message = `${name} is already up, but ${waitingFor} must start first`;
        found.push({
          rule: "out-of-order",
          message,
          passesWhen: `${name} is stopped. To stop what runs and start all in order: ${restart}`,
          override: `out-of-order:${name}`,
        });
      }
    }
    waitingFor ??= phase.nodes.find(needsStart) ?? null;
  }
  return found;
}

const INSTEAD_OF_NODES: Readonly<Partial<Record<Verb, string>>> = {
  restart: ". To restart single nodes, use muster roll CLUSTER --nodes NODE",
  stop: ". To stop the nodes of one host, use muster host drain HOST",
};

const noSelection = (verb: Verb): Refusal => ({
  rule: "no-selection",
  message: `--nodes: ${verb} goes by the whole cluster's order, not node by node`,
  passesWhen: `--nodes is left out; --without NODE leaves one out${INSTEAD_OF_NODES[verb] ?? ""}`,
  override: null,
});

const notConditional = (verb: Verb): Refusal => ({
  rule: "no-selection",
  message: `--if-needed selects the nodes of a roll that goes node by node, not those of this ${verb}`,
  passesWhen: "--if-needed is left out",
  override: null,
});

const nobodyNamed = (verb: Verb): Refusal => ({
  rule: "no-selection",
  message: `${verb} is for nodes that are named`,
  passesWhen: "--nodes NODE,... names them",
  override: null,
});

const notRolled = (verb: Verb, name: string): Refusal => ({
  rule: "no-such-node",
  message: `--nodes ${name}: ${verb} does nothing on a node of its roles`,
  passesWhen: "it names a node that the procedure is about",
  override: null,
});

const notDrained = ({ definition, cluster, verb }: PlanRequest, name: string): Refusal => ({
  rule: "no-procedure",
  message: `Muster cannot ${verb} ${name}: ${whyNotDrainable(definition)?.replace(/\.$/, "") ?? "the roll does not cover it"}`,
  passesWhen:
    verb === "drain"
      ? `the cluster is stopped first, which is an outage: ${formatVerb("stop", cluster.name)}`
      : `the node is up: ${formatVerb("start", cluster.name, { overrides: ["host-drained"] })}`,
  override: null,
});

const noSuchNode = (flag: string, name: string, cluster: PlanRequest["cluster"]): Refusal => ({
  rule: "no-such-node",
  message: `${flag} ${name}: the cluster has no such node${suggestNodes(cluster, name)}`,
  passesWhen: "it names a declared node",
  override: null,
});

const acting = (phase: PlannedPhase) => (issuesCommands(phase) ? phase.nodes : []);

function actedOn(
  snapshot: ClusterSnapshot,
  phases: readonly PlannedPhase[],
  also: readonly string[] = [],
): { node: ClusterNode; actions: string[] }[] {
  const steps = phases.flatMap((phase) => acting(phase).map((name) => ({ name, action: phase.action })));
  const byNode = Map.groupBy(steps, ({ name }) => name);
  const named = new Set(also);
  return snapshot.cluster.nodes.flatMap((node) => {
    const actions = (byNode.get(node.name) ?? []).map(({ action }) => action);
    return actions.length > 0 || named.has(node.name) ? [{ node, actions: [...new Set(actions)] }] : [];
  });
}

/** Refuses nodes that cannot reach their goal until somebody fixes something else. A run would pause there, so the plan says so first. */
function blockedNodes(snapshot: ClusterSnapshot, phases: readonly PlannedPhase[]): Refusal[] {
  const seen = new Set<string>();
  return phases.flatMap((phase) =>
    phase.nodes.flatMap((name): Refusal[] => {
      const { until, enough = [] } = phase;
      // In a roll, only the first step of a node starts from its current state.
      if (!issuesCommands(phase) || until === null || enough.length > 0 || seen.has(name)) return [];
      seen.add(name);
      const node = findNode(snapshot.cluster, name);
      const verdict = node && evaluateState(snapshot, node, until).verdict;
      if (verdict?.holds !== "hopeless" || verdict.passesWhen === undefined) return [];
      const { what, state } = spokenState(snapshot.definition, name, until);
      const message = `${what} will not be ${state} without your help: ${verdict.evidence.join(", ")}`;
      return [{ rule: "blocked", message, passesWhen: verdict.passesWhen, override: null }];
    }),
  );
}

/** Evaluates the definition's rules for the phases that are evaluated now. Rules that read only the cluster file cover every phase. */
function ruleRefusals(
  request: PlanRequest,
  snapshot: ClusterSnapshot,
  nodes: readonly PlannedNode[],
  all: readonly PlannedPhase[],
  isEvaluatedNow: (phase: PlannedPhase) => boolean,
  boundNodes: BoundNodes,
): Refusal[] {
  const phases = all.filter(isEvaluatedNow);
  const stops = phases.some((phase) => phase.part === "stop");
  const stopped = new Set(nodes.flatMap(({ node, isNow }) => (stops && isNow === "stopped" ? [node] : [])));
  const listActed = (some: readonly PlannedPhase[]): Set<string> =>
    new Set(some.filter(issuesCommands).flatMap((phase) => phase.nodes.filter((name) => !stopped.has(name))));
  const [actedNow, actedEver] = [listActed(phases), listActed(all)];
  // A roll first brings a stopped node back. What the run checks again before each stop is evaluated then.
  const first = phases.find(({ turn }) => turn !== undefined);
  const isRestoring =
    request.verb === "roll" && nodes.some(({ node, isNow }) => node === first?.turn && isNow === "stopped");
  const isDeferred = ({ recheckBefore }: RuleDefinition): boolean =>
    isRestoring && phases.some((phase) => phase.action === recheckBefore && takesDown(request.definition, phase));
  return Object.entries(request.definition.rules)
    .filter(([, rule]) => appliesTo(rule, request.verb) && !isDeferred(rule))
    .flatMap(([name, rule]) => {
      const acted = readsFileOnly(rule) ? actedEver : actedNow;
      const broken = evaluateRule({ request, snapshot, acted, boundNodes }, name, rule);
      return broken.filter(({ node }) => readsFileOnly(rule) || !isEvaluatedAfterTask(request, rule, nodes, node));
    })
    .map(({ refusal }) => refusal);
}
