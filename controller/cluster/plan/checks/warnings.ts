/** Collects a plan's warnings: what a person must know before confirming, although it refuses nothing. */

import { isEnabledHere } from "../../../../shared/definition/feature-flags.ts";
import type { SelectorDefinition } from "../../../../shared/definition/schema.ts";
import { hasTasks } from "../../../../shared/tasks.ts";
import { ROLL_CALL_PROBE } from "../../observations/node-evaluation.ts";
import { isRollHalf } from "../drain/roll-halves.ts";
import { warnOfIntrusive } from "../intrusive-probes.ts";
import { issuesCommands } from "../phase-kinds.ts";
import { partsOf } from "../phases/phases.ts";
import { bindingOf, select } from "../phases/select.ts";
import { findProcedureOfPart } from "../phases/turns.ts";
import type { PlannedBinding, PlannedNode, PlannedPhase, PlanRequest, Refusal } from "../plan-types.ts";
import { probesOf } from "../required-probes.ts";

export function planWarnings(
  request: PlanRequest,
  nodes: readonly PlannedNode[],
  phases: readonly PlannedPhase[],
  bindings: Readonly<Record<string, PlannedBinding>>,
  refused: readonly Refusal[],
  pausesPooler: boolean,
): string[] {
  return [
    ...warnOfLostRuns(request),
    ...vendorWarnings(request, phases, bindings, pausesPooler),
    ...(request.verb === "roll" && refused.length === 0 ? warnOfUnhealthy(nodes, phases) : []),
    ...withoutWarnings(request),
    ...(request.probing === "none" ? nothingChecked(phases) : []),
    ...(request.probing === "capture" ? notCaptured(request) : []),
    ...(request.probing === "live" ? warnOfIntrusive(request) : []),
    ...given(bindings),
    // A refused plan may lack phases because nobody knows their order.
    ...(refused.length === 0 && !isRollHalf(request.verb) && !request.options.ifNeeded && !hasTasks(request.options)
      ? nothingToDo(nodes, phases)
      : []),
  ];
}

function warnOfLostRuns({ cluster, clusterRecord }: PlanRequest): string[] {
  if (clusterRecord.lastLostRun === undefined) return [];
  return [
    `The hosts took part in run ${cluster.name}.${clusterRecord.lastLostRun}, which is missing from the journal. If it was a stop, check by hand that whatever it disabled is enabled again after the next start. If it was a drain, check that the work on its host has ended. If it ran a task, check that every node has had it.`,
  ];
}

export function vendorWarnings(
  { cluster, definition, verb }: PlanRequest,
  phases: readonly PlannedPhase[],
  bindings: Readonly<Record<string, PlannedBinding>>,
  pausesPooler: boolean,
): string[] {
  const boundNodes = Object.fromEntries(Object.entries(bindings).map(([name, { node }]) => [name, node]));
  const mayActOn = (on: SelectorDefinition): boolean => {
    const binding = bindingOf(on);
    // Any node may turn out to be the bound one.
    if (binding !== null && !boundNodes[binding]) return true;
    const selected = new Set(select(cluster, on, boundNodes).map(({ name }) => name));
    return phases.some((phase) => issuesCommands(phase) && phase.nodes.some((name) => selected.has(name)));
  };
  return partsOf(definition, verb).flatMap((part) => {
    const procedure = findProcedureOfPart(definition, verb, part);
    if (!procedure || !("warns" in procedure)) return [];
    return procedure.warns.flatMap((warning) => {
      if (typeof warning === "string") return [warning];
      if (!isEnabledHere(definition, warning, cluster.options) || (warning.on && !mayActOn(warning.on))) return [];
      return [(pausesPooler && warning.pooled) || warning.says];
    });
  });
}

function warnOfUnhealthy(nodes: readonly PlannedNode[], phases: readonly PlannedPhase[]): string[] {
  const rolled = new Set(phases.flatMap((phase) => (issuesCommands(phase) ? phase.nodes : [])));
  return nodes.flatMap(({ node, isNow, evidence }) => {
    if (!rolled.has(node)) return [];
    if (isNow === "stopped") return `${node} is stopped, and this roll starts it.`;
    return isNow === "partial" ? `${node} is not healthy, and is restarted as it is: ${evidence}` : [];
  });
}

function withoutWarnings({ options, cluster, readObservation, reported = [] }: PlanRequest): string[] {
  return options.without
    .filter((name) => cluster.nodes.some((node) => node.name === name))
    .map((name) => {
      if (readObservation(name, ROLL_CALL_PROBE).seen)
        return `${name} is left out. Muster has checked it, and sends it no command.`;
      const runs = reported.some(({ node, isNow }) => node === name && isNow !== "stopped" && isNow !== "unknown");
      return runs
        ? `${name} is left out, and its agent reports that it runs. Muster sends it no command, and does not count on it.`
        : `${name} is left out and taken as down. Muster neither touches nor checks it.`;
    });
}

function nothingChecked(phases: readonly PlannedPhase[]): string[] {
  return [
    "Nothing was checked: this is the order for every node. A live plan checks first, and skips nodes that are already in the target state.",
    ...whereNeeded(phases),
  ];
}

/** Returns one line for each action that runs before a whole phase on the nodes that need it. */
function whereNeeded(phases: readonly PlannedPhase[]): string[] {
  const before = new Map<string, Set<string>>();
  for (const { ifNeeded, name } of phases)
    if (ifNeeded !== undefined) before.set(ifNeeded, new Set([...(before.get(ifNeeded) ?? []), name]));
  return [...before].map(
    ([action, names]) => `On nodes that need it, ${action} comes before: ${[...names].join(", ")}.`,
  );
}

/** Warns of the probes that a capture lacks. Nodes that lack the same probes share a line. */
function notCaptured({ cluster, definition, readObservation }: PlanRequest): string[] {
  const byMissing = new Map<string, string[]>();
  for (const node of cluster.nodes) {
    const missing = probesOf(definition, node).filter((probe) => {
      const reading = readObservation(node.name, probe);
      // Only --if-needed reads a `replaced` probe, and it has a warning of its own.
      return !reading.seen && reading.why === "not-looked" && !("replaced" in (definition.probes[probe] ?? {}));
    });
    const key = missing.join(", ");
    if (missing.length > 0) byMissing.set(key, [...(byMissing.get(key) ?? []), node.name]);
  }
  return [...byMissing].map(
    ([missing, names]) => `Not in the capture, so not checked: ${missing} of ${names.join(", ")}.`,
  );
}

function given(bindings: Readonly<Record<string, PlannedBinding>>): string[] {
  return Object.entries(bindings)
    .filter(([, bound]) => bound.standing === "given")
    .map(([name, bound]) => `${bound.node} is ${name} according to --leader, which no check confirms.`);
}

function nothingToDo(nodes: readonly PlannedNode[], phases: readonly PlannedPhase[]): string[] {
  const acts = phases.some((phase) => issuesCommands(phase) && phase.nodes.length > 0);
  return acts || nodes.length === 0 || phases.length === 0
    ? []
    : ["Every node is already in the target state, so there is nothing to do."];
}
