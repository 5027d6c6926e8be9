/**
 * Checks the "way back" of a plan that stops nodes: whether the start or return that must bring them back would be refused in the state
 * that the stop will leave. What cannot be known before the stop causes no refusal. Pure.
 */

import { freeNames } from "../../../../shared/definition/conditions/expression.ts";
import type { RuleDefinition } from "../../../../shared/definition/schema.ts";
import type { Verb } from "../../../../shared/verbs.ts";
import { resolveBindings } from "../bindings/resolve-bindings.ts";
import { evaluateRule, type RuleInput } from "../checks/evaluate-rule.ts";
import { refusals } from "../checks/refusals.ts";
import { takesDown } from "../checks/stop-checks.ts";
import { appliesTo } from "../drain/roll-halves.ts";
import { type ClusterSnapshot, nodeStateNow } from "../node-states.ts";
import { beginsOutage, isHurried, skipsStartChecks } from "../origin.ts";
import { buildPhases, partsOf } from "../phases/phases.ts";
import type { BoundNodes } from "../phases/select.ts";
import type { PlannedBinding, PlannedNode, PlannedPhase, PlanOptions, PlanRequest, Refusal } from "../plan-types.ts";
import { listPhaseNodes } from "../tasks/task-phases.ts";
import { predictAfterStop } from "./after-stop.ts";

export interface PlannedStop {
  readonly request: PlanRequest;
  readonly snapshot: ClusterSnapshot;
  readonly nodes: readonly PlannedNode[];
  readonly phases: readonly PlannedPhase[];
  readonly boundNodes: BoundNodes;
  readonly bindings: Readonly<Record<string, PlannedBinding>>;
}

/**
 * Whether the way back is checked. A stop with a deadline goes on regardless, and one in the middle of an outage was checked before that
 * outage.
 */
const checksWayBack = (options: Partial<PlanOptions>): boolean => !isHurried(options) && !skipsStartChecks(options);

const WAY_BACK: Readonly<Partial<Record<Verb, readonly Verb[]>>> = {
  stop: ["restart", "start"],
  restart: ["start"],
  roll: ["return"],
  drain: ["return"],
};

/** The verbs whose probes a plan needs in addition to its own. */
export const listWayBackVerbs = (verb: Verb, options: Partial<PlanOptions>): readonly Verb[] =>
  (checksWayBack(options) && WAY_BACK[verb]) || [];

/**
 * Returns the refusals that the later start or return would meet, except those in `own`, which the plan already has. A stop that no start
 * follows gets them only as warnings.
 */
export function evaluateWayBack(
  stop: PlannedStop,
  own: readonly Refusal[],
): { readonly refused: Refusal[]; readonly warnings: string[] } {
  const { request, nodes, phases } = stop;
  const { definition, verb, options } = request;
  const stopped = listPhaseNodes(phases.filter((phase) => takesDown(definition, phase)));
  const stopping = new Set(nodes.flatMap(({ node, isNow }) => (isNow !== "stopped" && stopped.has(node) ? node : [])));
  if (stopping.size === 0 || !checksWayBack(options)) return { refused: [], warnings: [] };
  const isOfCluster = phases[0]?.part === "stop" && partsOf(definition, "start").length > 0;
  const isOfNodes = verb === "roll" || verb === "drain";
  const all = isOfCluster ? refuseStart(stop, stopping) : isOfNodes ? refuseReturn(stop, stopping) : [];
  const said = new Set(own.map(identify));
  const found = [...new Map(all.map((one) => [identify(one), one]))].flatMap(([key, one]) =>
    one.isUnknown || said.has(key) ? [] : [one],
  );
  if (verb === "stop" && !beginsOutage(options)) {
    const start = options.without.length > 0 ? "A start without the same nodes" : "The next start";
    const warn = ({ message, passesWhen }: Refusal): string =>
      `${start} would be refused: ${message}. It passes when ${passesWhen}.`;
    return { refused: [], warnings: found.map(warn) };
  }
  const refused = found.map((one) => ({
    ...one,
    message: `the start after the stop would be refused: ${one.message}`,
  }));
  return { refused, warnings: [] };
}

const identify = ({ rule, override, message }: Refusal): string => `${rule} ${override ?? message}`;

function refuseStart(stop: PlannedStop, stopping: ReadonlySet<string>): Refusal[] {
  const { request, snapshot, nodes, phases, boundNodes } = stop;
  const { cluster, definition, verb } = request;
  const readObservation = predictAfterStop(snapshot, stopping);
  const after = { ...snapshot, readObservation };
  const start: PlanRequest = { ...request, verb: "start", readObservation };
  const ofStart = refusals(
    start,
    after,
    cluster.nodes.map((node) => nodeStateNow(after, node)),
    buildPhases(after, start, "start", boundNodes, false),
    boundNodes,
  );
  // A rule that names the restart is written for running nodes, and needs no prediction.
  const isOfRestart = ({ rule }: Refusal): boolean => definition.rules[rule]?.verbs.includes("restart") === true;
  const restart: PlanRequest = { ...request, verb: "restart" };
  const ofRestart = verb === "restart" ? [] : refusals(restart, snapshot, nodes, phases, boundNodes);
  return [
    ...refuseStoppedCopies(stop, request.options.without),
    ...ofRestart.filter(isOfRestart),
    // A job stops a drained node that has come up, and leaves it out of its start.
    ...ofStart.filter(
      (one) =>
        !isOfRestart(one) &&
        !((beginsOutage(request.options) || skipsStartChecks(request.options)) && one.rule === "host-drained"),
    ),
  ];
}

/**
 * Compares the copies of stopped nodes with the leader's, as a start would. Those of running nodes cannot be compared yet, because a stop
 * changes their position.
 */
function refuseStoppedCopies(
  { request, snapshot, nodes, bindings }: PlannedStop,
  without: readonly string[],
): Refusal[] {
  const bound = Object.values(bindings);
  const startsCopy = nodes.some(({ node, isNow }) => isNow === "stopped" && !without.includes(node));
  if (!startsCopy || bound.length === 0 || bound.some(({ standing }) => standing !== "seen")) return [];
  const start: PlanRequest = { ...request, verb: "start", options: { ...request.options, without } };
  return [...resolveBindings(start, snapshot, ["start"]).refused];
}

/**
 * Lists the refusals of the return after a drain or a roll. In a roll, earlier turns change the other nodes, so only rules about the node
 * itself can be evaluated ahead.
 */
function refuseReturn(stop: PlannedStop, stopping: ReadonlySet<string>): Refusal[] {
  const { request, snapshot, nodes, phases, boundNodes } = stop;
  const { definition, verb, options } = request;
  const readObservation = predictAfterStop(snapshot, stopping);
  const input: RuleInput = {
    request: { ...request, verb: "return", readObservation, options: { ...options, nodes: [...stopping] } },
    snapshot: { ...snapshot, readObservation },
    acted: stopping,
    // A node that goes down alone comes back as a follower.
    boundNodes: Object.fromEntries(Object.entries(boundNodes).filter(([, node]) => !stopping.has(node ?? ""))),
  };
  const ofRules = Object.entries(definition.rules)
    .filter(([, rule]) => appliesTo(rule, "return") && !appliesTo(rule, verb))
    .filter(([, rule]) => verb === "drain" || isAboutOneNode(rule))
    .flatMap(([name, rule]) => evaluateRule(input, name, rule).map(({ refusal }) => refusal));
  if (verb === "drain") return ofRules;
  const rolled = listPhaseNodes(phases.filter(({ turn }) => turn !== undefined));
  const others = nodes.flatMap(({ node, isNow }) => (isNow === "stopped" && !rolled.has(node) ? node : []));
  return [...refuseStoppedCopies(stop, [...options.without, ...others]), ...ofRules];
}

function isAboutOneNode({ about, passes }: RuleDefinition): boolean {
  if (passes === undefined || about === "left-out") return false;
  const names = freeNames(passes);
  return !names.has("peers") && !names.has("bearer");
}
