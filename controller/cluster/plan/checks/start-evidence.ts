/** Before a stop, tries the gates of the next start on the nodes that still run. Pure. */

import type { ClusterNode } from "../../../../shared/cluster/cluster.ts";
import { findProbedNode } from "../../../../shared/definition/coordinator.ts";
import { isEnabledHere } from "../../../../shared/definition/feature-flags.ts";
import type { PhaseDefinition } from "../../../../shared/definition/schema.ts";
import { withOptions } from "../../../../shared/definition/with-options.ts";
import type { Verb } from "../../../../shared/verbs.ts";
import { findNodeOptions } from "../../observations/node-evaluation.ts";
import type { Reading } from "../../observations/observation-reader.ts";
import { type ClusterSnapshot, evaluateState, goalOf, readNow } from "../node-states.ts";
import { beginsOutage, skipsStartChecks } from "../origin.ts";
import { issuesCommands } from "../phase-kinds.ts";
import { goalOf as goalOfPhase } from "../phases/build-phase.ts";
import { type BoundNodes, select } from "../phases/select.ts";
import type { PlannedNode, PlannedPhase, PlanRequest, Refusal } from "../plan-types.ts";
import { probesOn, probesReadBy } from "../required-probes.ts";

const RULE = "start-evidence";

/**
 * Reports the nodes whose next start Muster could not confirm. `snapshot` has the baselines that the start will read. A plain stop only
 * gets warnings, and a stop with a deadline is not checked.
 */
export function evaluateStartEvidence(
  { verb, options, probing }: PlanRequest,
  snapshot: ClusterSnapshot,
  nodes: readonly PlannedNode[],
  planned: readonly PlannedPhase[],
  boundNodes: BoundNodes,
): { readonly refused: Refusal[]; readonly warnings: string[] } {
  const acted = new Set(planned.flatMap((phase) => (issuesCommands(phase) ? phase.nodes : [])));
  const states = new Map(nodes.map(({ node, isNow }) => [node, isNow]));
  const isChecked = probing !== "none" && !skipsStartChecks(options) && acted.size > 0;
  const phases = isChecked ? listStartPhases(snapshot, verb) : [];
  const blockers = new Map<string, string>();
  for (const [node, blocker] of phases.flatMap((phase) => tryPhase(snapshot, phase, states, acted, boundNodes)))
    if (blocker && !blockers.has(node)) blockers.set(node, blocker);
  const refused = [...Map.groupBy(blockers, ([, blocker]) => blocker)].map(([blocker, same]): Refusal => {
    const names = same.map(([node]) => node);
    return {
      rule: RULE,
      message: `Muster could not confirm the next start of ${names.join(", ")}: ${blocker}`,
      passesWhen: "that is corrected on the running node",
      override: names.length === 1 ? `${RULE}:${names[0]}` : RULE,
    };
  });
  const onlyWarns = verb === "stop" && !beginsOutage(options);
  return onlyWarns ? { refused: [], warnings: refused.map(({ message }) => `${message}.`) } : { refused, warnings: [] };
}

const STARTED_BY: Readonly<Partial<Record<Verb, Verb>>> = {
  stop: "start",
  restart: "start",
  roll: "roll",
  drain: "roll",
};

/**
 * Returns the phases that bring a node back after this verb. Phases with `owing` are left out: they run only if there is something to
 * restore.
 */
function listStartPhases({ cluster, definition }: ClusterSnapshot, verb: Verb): PhaseDefinition[] {
  const name = STARTED_BY[verb];
  const procedure = name === undefined ? undefined : definition.procedures[name];
  if (!procedure || !("phases" in procedure)) return [];
  const phases = procedure.phases.filter((phase) => !phase.owing && isEnabledHere(definition, phase, cluster.options));
  const endsStopped = (phase: PhaseDefinition): boolean => {
    const goal = goalOfPhase(definition, phase) ?? "";
    return [goal, definition.conditions[goal]?.state].includes(goalOf(definition, "stop") ?? "stopped");
  };
  return phases.slice(phases.findLastIndex(endsStopped) + 1);
}

/** Tries the gates of one phase, and returns each node with its blocker, or with null if it has none. */
function tryPhase(
  snapshot: ClusterSnapshot,
  phase: PhaseDefinition,
  states: ReadonlyMap<string, PlannedNode["isNow"]>,
  acted: ReadonlySet<string>,
  boundNodes: BoundNodes,
): (readonly [string, string | null])[] {
  const { cluster, definition } = snapshot;
  const ofNodes = select(cluster, phase.on, boundNodes)
    .filter(({ name }) => acted.has(name))
    .map((node) => {
      const state = states.get(node.name);
      const ofMarks = state === "up" || state === "moving" ? tryMarks(snapshot, node, phase) : null;
      return [node.name, ofMarks ?? tryGate(snapshot, node, state, goalOfPhase(definition, phase))] as const;
    });
  const requirements = phase.enough.flatMap((name) => definition.requirements[name] ?? []);
  const ofRequirements = requirements.flatMap(({ of, show }) => {
    const healthy = select(cluster, of, boundNodes).filter(({ name }) => states.get(name) === "up");
    const found = healthy.map((node) => [node.name, tryGate(snapshot, node, "up", show)] as const);
    // One node that can meet the requirement's condition may be enough.
    return found.every(([, blocker]) => blocker) ? found : [];
  });
  return [...ofNodes, ...ofRequirements];
}

/** Whether a probe was tried. One that was not requested, or that the node's present state forbids, may well work after the start. */
const wasTried = (reading: Reading): boolean =>
  reading.seen || reading.why === "unknown" || reading.why === "cannot-ask";

/** Returns why the gate would never open on this node, or null if it may open. */
function tryGate(
  snapshot: ClusterSnapshot,
  node: ClusterNode,
  state: PlannedNode["isNow"] | undefined,
  gate: string | null,
): string | null {
  const { definition, readObservation } = snapshot;
  const condition = definition.conditions[gate ?? ""];
  if (!condition || (state !== "up" && state !== "partial")) return null;
  const { holds, evidence } = evaluateState(snapshot, node, gate).verdict;
  if (holds === "hopeless") {
    // A node that has failed is restarted in order to repair it.
    const hasFailed = evaluateState(snapshot, node, goalOf(definition, "start")).verdict.holds === "hopeless";
    return hasFailed ? null : evidence.join(", ");
  }
  if (holds !== "unknown" || state !== "up") return null;
  const probes = probesOn(definition, node, condition);
  const readings = probes.map((probe) => readObservation(findProbedNode(snapshot, node.name, probe), probe));
  // If all probes were read, the definition says "unknown" in order to wait, as for a replica's lag.
  return readings.every(wasTried) && readings.some(({ seen }) => !seen)
    ? `"${condition.says}" cannot be checked: ${evidence.join(", ")}`
    : null;
}

/**
 * Returns why a mark of the phase's action has no value, or null if all have one. A mark is a value that is recorded before the command for
 * the gate to compare with, such as the end of a log.
 */
function tryMarks(snapshot: ClusterSnapshot, node: ClusterNode, phase: PhaseDefinition): string | null {
  const { definition, readObservation } = snapshot;
  for (const [mark, source] of Object.entries(definition.actions[phase.do]?.marks ?? {})) {
    const readings = probesReadBy(definition, node, [source]).map((probe) => ({
      probe,
      reading: readObservation(node.name, probe),
    }));
    if (!readings.every(({ reading }) => wasTried(reading)) || readNow(snapshot, node.name, source) !== null) continue;
    const reasons = readings.flatMap(({ probe, reading }) => {
      if (!reading.seen) return reading.reason;
      const declared = definition.probes[probe];
      if (!declared || !("lines" in declared) || (reading.value as { exists: boolean }).exists) return [];
      const file = withOptions(declared.lines.file, findNodeOptions({ ...snapshot, node }, readings));
      const option = /^\{(\w+)\}$/.exec(declared.lines.file)?.[1];
      return `its log ${file} does not exist${option ? `; the option ${option} must name the right file` : ""}`;
    });
    return reasons[0] ?? `the mark ${mark} has no value`;
  }
  return null;
}
