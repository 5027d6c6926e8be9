/**
 * Decides whether one cluster keeps serving when its nodes on some hosts are stopped cleanly and together. It applies the requirements and
 * rules of the product's roll, so it works for every definition. Pure.
 */
import { formatVerb } from "../../../../shared/advice/format-request.ts";
import type { ClusterNode } from "../../../../shared/cluster/cluster.ts";
import { isEnabledHere } from "../../../../shared/definition/feature-flags.ts";
import { isCheckAction } from "../../../../shared/definition/procedures.ts";
import type { PhaseDefinition } from "../../../../shared/definition/schema.ts";
import { listNames } from "../../../../shared/document/nearest.ts";
import { resolveBinding } from "../../observations/bindings.ts";
import { compareLayout } from "../../observations/layout/compare-layout.ts";
import { evaluateRule } from "../checks/evaluate-rule.ts";
import { refuseDifference } from "../checks/layout-refusals.ts";
import { planNotes } from "../checks/notes.ts";
import { type ClusterSnapshot, evaluateState, goalOf } from "../node-states.ts";
import { goalOf as goalOfPhase } from "../phases/build-phase.ts";
import { type BoundNodes, bindingOf, select } from "../phases/select.ts";
import type { PlanRequest, Refusal } from "../plan-types.ts";
import { checkGroupRequirements, type StoppingGroup } from "./group-requirements.ts";

/** `verb`: "ok-to-stop" if the nodes go down at the same moment, "drain" if Muster stops them in turn. */
export type StopRequest = Omit<PlanRequest, "options">;

export interface StopFindings {
  readonly refused: readonly Refusal[];
  readonly notes: readonly string[];
}

export function findStopRefusals(
  request: StopRequest,
  hosts: ReadonlySet<string>,
  drainedHosts: ReadonlySet<string>,
): StopFindings {
  const { cluster, definition, readObservation, probing, clusterRecord, verb } = request;
  const snapshot: ClusterSnapshot = {
    cluster,
    definition,
    readObservation,
    baseline: clusterRecord.baseline,
    forgiving: probing === "capture",
  };
  const isStopped = (node: ClusterNode) =>
    evaluateState(snapshot, node, goalOf(definition, "stop")).verdict.holds === "yes";
  const going = cluster.nodes.filter((node) => hosts.has(node.host) && !isStopped(node));
  if (going.length === 0) return { refused: [], notes: ["its nodes there are already stopped"] };

  const { roll } = definition.procedures;
  if (!roll || !("phases" in roll) || !roll.each) return { refused: [refuseUnrolled(request, going)], notes: [] };
  const phases = listStoppingPhases(snapshot, roll.phases);
  const used = [roll.each.last ?? null, bindingOf(roll.each.on), ...phases.map(({ on }) => bindingOf(on))];
  const { boundNodes, ...leaders } = findLeaders(snapshot, used, going);
  const rolled = new Set(select({ ...cluster, nodes: going }, roll.each.on, boundNodes));
  const unrolled = going.filter((node) => !rolled.has(node));
  if (unrolled.length > 0) return { refused: [refuseUnrolled(request, unrolled)], notes: [] };

  const drained = new Set(cluster.nodes.filter(({ host }) => drainedHosts.has(host)).map(({ name }) => name));
  const down = [...new Set([...going.map(({ name }) => name), ...drained])];
  const group: StoppingGroup = {
    snapshot,
    going,
    drained,
    down,
    boundNodes,
    inTurn: verb === "drain",
    evaluated: new Map(),
  };
  const asPlan: PlanRequest = { ...request, options: { overrides: [], without: [], leader: null } };
  return {
    refused: [
      ...checkGroupRequirements(group, phases, leaders.notes.length > 0),
      ...checkRules(asPlan, group),
      ...leaders.refused,
      // The plan of a drain has already compared the cluster file with the observed layout.
      ...(verb === "drain" ? [] : compareLayout(snapshot).differences.map(refuseDifference)),
    ],
    notes: [...leaders.notes, ...planNotes(asPlan, { ...snapshot, down }, boundNodes)],
  };
}

/** Lists the roll's phases up to the one that stops a node, or all of them if one command both stops and starts it. */
function listStoppingPhases(
  { cluster, definition }: ClusterSnapshot,
  all: readonly PhaseDefinition[],
): PhaseDefinition[] {
  const phases = all.filter((phase) => isEnabledHere(definition, phase, cluster.options));
  const last = phases.findLastIndex(
    (phase) => !isCheckAction(phase.do) && goalOfPhase(definition, phase) === goalOf(definition, "stop"),
  );
  return last < 0 ? phases : phases.slice(0, last + 1);
}

/** Resolves the bindings. For each that the roll depends on (`used`), adds a refusal if it is unknown, or a note if its node goes down. */
function findLeaders(
  { cluster, definition, readObservation }: ClusterSnapshot,
  used: readonly (string | null)[],
  going: readonly ClusterNode[],
): StopFindings & { readonly boundNodes: BoundNodes } {
  const boundNodes: Record<string, string> = {};
  const refused: Refusal[] = [];
  const notes: string[] = [];
  for (const name of Object.keys(definition.bindings)) {
    const binding = resolveBinding(cluster, definition, name, readObservation);
    if (binding.is === "seen") boundNodes[name] = binding.node;
    if (!used.includes(name)) continue;
    if (binding.is !== "seen")
      refused.push({
        rule: `no-${name}`,
        message: `the ${name} is not known: ${binding.reason}`,
        passesWhen: `the members agree on one ${name}`,
        override: null,
      });
    const leader = going.find((node) => node.name === boundNodes[name]);
    if (leader)
      notes.push(
        `${leader.name} is the ${name}: clients wait until another node takes over. Prefer ${formatVerb("drain", [], { hosts: [leader.host] })}`,
      );
  }
  return { boundNodes, refused, notes };
}

function checkRules(request: PlanRequest, { snapshot, going, down, boundNodes }: StoppingGroup): Refusal[] {
  const acted = new Set(going.map(({ name }) => name));
  const input = { request, snapshot: { ...snapshot, down }, acted, boundNodes };
  return Object.entries(request.definition.rules)
    .filter(([, { verbs }]) => verbs.includes("roll") || verbs.includes(request.verb))
    .flatMap(([name, rule]) =>
      evaluateRule(input, name, rule)
        // A rule that also guards a start is about the node's way back. A silent node already counts as down.
        .filter(({ known }) => known || !rule.verbs.includes("start"))
        .map(({ refusal }) => refusal),
    );
}

const refuseUnrolled = ({ cluster, definition }: StopRequest, nodes: readonly ClusterNode[]): Refusal => ({
  rule: "cannot-roll",
  message: `${definition.title} has no procedure that stops ${listNames(nodes.map(({ name }) => name))} without an outage`,
  passesWhen: `the cluster is stopped: ${formatVerb("stop", cluster.name)}`,
  override: null,
});
