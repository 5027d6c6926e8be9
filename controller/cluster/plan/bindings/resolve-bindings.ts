/**
 * Resolves the bindings of a plan, such as the leader. An observation takes precedence over what a person says, and that over the cluster
 * record. A binding that stays unknown refuses the plan.
 */

import { findNode } from "../../../../shared/cluster/cluster.ts";
import { listNames } from "../../../../shared/document/nearest.ts";
import type { Verb } from "../../../../shared/verbs.ts";
import { candidates, type ObservedBinding, resolveBinding } from "../../observations/bindings.ts";
import type { ClusterSnapshot } from "../node-states.ts";
import { isDeadlineStep, isHostStep, isRestartStep, skipsStartChecks } from "../origin.ts";
import { type BoundNodes, bindingOf } from "../phases/select.ts";
import { findProcedureOfPart } from "../phases/turns.ts";
import type { Part, PlannedBinding, PlanOptions, PlanRequest, RecordedBinding, Refusal } from "../plan-types.ts";
import { byCopies, checkCopies, copiesToGoBy, listPossiblyBound, markReadable } from "./binding-by-copies.ts";
import { accept, fromRecord, type Outcome, refuse, remembered, unseen } from "./binding-outcome.ts";
import { contradicted, notACandidate, refuseUndeclared, silentProbe, unconfirmed } from "./binding-refusals.ts";
import { type CopyEvidence, findSurvivor, hasPassedRecord, listCopies } from "./first-copy.ts";
import { isChosenInRun, planStartedCopies, refuseRestart } from "./started-copies.ts";

export interface ResolvedBindings {
  readonly boundNodes: BoundNodes;
  readonly bindings: Readonly<Record<string, PlannedBinding>>;
  readonly refused: readonly Refusal[];
  readonly notes: readonly string[];
  readonly warnings: readonly string[];
}

export function resolveBindings(
  request: PlanRequest,
  snapshot: ClusterSnapshot,
  parts: readonly Part[],
): ResolvedBindings {
  const boundNodes: Record<string, string | undefined> = {};
  const bindings: Record<string, PlannedBinding> = {};
  const refused: Refusal[] = [];
  const notes: string[] = [];
  const warnings: string[] = [];
  for (const name of bindingsUsed(request, parts)) {
    const evidence = copiesToGoBy(request, snapshot, name, parts);
    const chosen = resolveOne(request, snapshot, name, parts, evidence);
    const checked = evidence && parts.includes("start") ? checkCopies(chosen, evidence, request, snapshot) : chosen;
    const outcome = refuseDropped(request, name, parts, evidence) ?? checked;
    warnings.push(...(outcome.warnings ?? []));
    if (!evidence && parts[0] === "start" && outcome.bound)
      warnings.push(...warnOfOtherFirst(request, name, outcome.bound));
    refused.push(...outcome.refused, ...refuseRestart(request, name, parts));
    notes.push(...outcome.notes);
    if (!outcome.bound) continue;
    if (parts.includes("start")) refused.push(...leftOut(request, name, outcome.bound, evidence));
    boundNodes[name] = outcome.bound.node;
    bindings[name] = markReadable(request, name, parts, outcome.bound);
  }
  return { boundNodes, bindings, refused, notes, warnings };
}

function resolveOne(
  request: PlanRequest,
  snapshot: ClusterSnapshot,
  name: string,
  parts: readonly Part[],
  evidence: CopyEvidence | null,
): Outcome {
  const { cluster, definition, options } = request;
  const binding = definition.bindings[name];
  if (!binding) return { bound: null, refused: [], notes: [] };
  const able = candidates(cluster, binding);
  const seen = resolveBinding(cluster, definition, name, request.readObservation);
  const recordedBinding = request.clusterRecord.bindings[name];
  if (options.leader !== null && !able.map(nameOf).includes(options.leader))
    return refuse(notACandidate(name, options.leader, able.map(nameOf)));
  if (seen.is === "seen") return seenNow(name, seen, recordedBinding, options.leader);
  if (isLedFromOutside(request.verb, options, seen))
    return accept({ ...unseen, node: "an undeclared member", standing: "not-needed" });
  if (isChosenInRun(request, name, parts, seen)) return planStartedCopies(request, name, parts, able.map(nameOf));
  const [only] = able;
  if (only && able.length === 1) return accept({ ...unseen, node: only.name, standing: "only" });
  if (evidence && evidence.copies.read.length > 0)
    return byCopies({ ...evidence, request, seen, fact: recordedBinding });
  if (options.leader !== null) {
    const given = accept({
      ...unseen,
      node: options.leader,
      standing: "given",
      ...remembered(recordedBinding, options.leader),
    });
    return { ...given, refused: refuseContradiction(name, seen) };
  }
  if (parts[0] === "stop") {
    const running = listPossiblyBound(request, snapshot, name);
    // A stop has no order to keep among nodes that it leaves out. An outage must still know its leader, for the start that follows.
    const isOutage = parts.includes("start") || isHostStep(options) || isRestartStep(options);
    const isOrdered = running.some((node) => isOutage || !options.without.includes(node.name));
    if (request.probing === "none" || isOrdered) return resolveUnlistedStop(request, name, seen, running.map(nameOf));
    // No node is bound and none will be stopped. A restart that begins here is a start, and needs what a start needs.
    if (!parts.includes("start"))
      return recordedBinding ? accept(fromRecord(recordedBinding)) : { bound: null, refused: [], notes: [] };
  }
  if (seen.is !== "unknown") return refuse(contradicted(name, seen, false));
  if (recordedBinding?.standing === "confirmed-at-stop") return accept(fromRecord(recordedBinding));
  if (!recordedBinding) return refuse(contradicted(name, seen, false));
  // If the definition reads the copies from disk, the listing of stopped nodes is not expected to answer.
  const silent = binding.furthest ? null : silentProbe(binding.probe, able.map(nameOf), request.readObservation);
  return refuse(unconfirmed(name, recordedBinding, null, request.wallMs, silent));
}

/**
 * Handles a stop for which no listing names the bound node, so that the order is unknown. The stop is refused, unless it cannot wait and
 * only one candidate runs, which needs no order.
 */
function resolveUnlistedStop(
  { verb, options }: PlanRequest,
  name: string,
  seen: Exclude<ObservedBinding, { is: "seen" }>,
  running: readonly string[],
): Outcome {
  if (running.length !== 1 || seen.is !== "unknown" || verb !== "stop" || !skipsStartChecks(options))
    return refuse(contradicted(name, seen, false));
  const note = `The ${name} is unknown, but every candidate except ${running[0]} is stopped`;
  return { ...accept({ ...unseen, node: "not known", standing: "not-needed" }), notes: [note] };
}

/** Refuses a start if the cluster file lacks the node that was bound last, and nobody has given up its writes. */
function refuseDropped(
  { cluster, definition, options, clusterRecord, readObservation }: PlanRequest,
  name: string,
  parts: readonly Part[],
  evidence: CopyEvidence | null,
): Outcome | null {
  const recordedBinding = clusterRecord.bindings[name];
  const beginsWithStart = parts[0] === "start" || (evidence !== null && parts.includes("start"));
  if (!recordedBinding || !beginsWithStart || !definition.bindings[name]?.furthest) return null;
  if (
    options.leader !== null ||
    findNode(cluster, recordedBinding.node) ||
    cluster.retired?.includes(recordedBinding.node)
  )
    return null;
  const { is } = resolveBinding(cluster, definition, name, readObservation);
  if (is === "seen" || is === "unmatched") return null;
  if (evidence?.copies.read.some(({ node }) => hasPassedRecord(evidence, node))) return null;
  return refuse(refuseUndeclared(name, recordedBinding, evidence ? findSurvivor(evidence)?.node : undefined));
}

/** Whether a stop with a deadline goes ahead under a leader that the cluster file lacks. Every declared node is then a follower. */
export const isLedFromOutside = (
  verb: Verb,
  options: Pick<PlanOptions, "origin"> | null | undefined,
  seen: ObservedBinding,
): boolean => seen.is === "unmatched" && verb === "stop" && isDeadlineStep(options);

const refuseContradiction = (name: string, seen: Exclude<ObservedBinding, { is: "seen" }>): Refusal[] =>
  seen.is === "unknown" ? [] : [contradicted(name, seen, true)];

const nameOf = ({ name }: { readonly name: string }) => name;

function seenNow(
  name: string,
  seen: ObservedBinding & { is: "seen" },
  recordedBinding: RecordedBinding | undefined,
  given: string | null,
): Outcome {
  const { is: _, ...told } = seen;
  const bound: PlannedBinding = { ...told, standing: "seen" };
  const refused: Refusal[] = [];
  if (given !== null && given !== seen.node) {
    refused.push({
      rule: `${name}-differs`,
      message: `--leader names ${given}, but the ${name} is ${seen.node} according to ${listNames(seen.by)}`,
      passesWhen: `--leader names ${seen.node}, or is left out`,
      override: null,
    });
  }
  if (recordedBinding?.identity && seen.identity && recordedBinding.identity !== seen.identity) {
    refused.push({
      rule: `${name}-identity`,
      message: `${seen.node} leads another database than Muster remembers: its id is ${seen.identity}, not ${recordedBinding.identity}`,
      passesWhen: "the remembered one is what runs here",
      // A name of its own, so that an override for one foreign copy does not accept another database too.
      override: `${name}-rebuilt`,
      risk: "takes this database as the cluster's from now on: a node that joins it may lose its own data",
    });
  }
  return { bound, refused, notes: [] };
}

/**
 * Refuses a start that leaves out the bound node. The first node to start would take its place, and that must not be an old copy unless a
 * person names it.
 */
function leftOut(
  { options, cluster, definition }: PlanRequest,
  name: string,
  bound: PlannedBinding,
  evidence: CopyEvidence | null,
): Refusal[] {
  const binding = definition.bindings[name];
  const others = binding ? candidates(cluster, binding).filter((node) => !options.without.includes(node.name)) : [];
  if (bound.standing === "seen" || others.length === 0 || !options.without.includes(bound.node)) return [];
  return [
    {
      rule: `${name}-left-out`,
      message: `${bound.node} was ${name} and is left out; a copy that may lack its last writes would take its place${evidence ? `. ${listCopies(evidence.copies)}` : ""}`,
      passesWhen: `--leader names another, or ${bound.node} is not left out`,
      override: `--leader ${(evidence && findSurvivor(evidence)?.node) ?? "NODE"}`,
      risk: `loses the last writes, which only ${bound.node} has`,
    },
  ];
}

/** Warns if --leader names another node than the one that stopped last. This is for products whose copies cannot be compared. */
function warnOfOtherFirst(
  { definition, clusterRecord }: PlanRequest,
  name: string,
  { node, standing }: PlannedBinding,
): string[] {
  const recordedBinding = clusterRecord.bindings[name];
  if (definition.bindings[name]?.furthest?.afterStart) return [];
  if (standing !== "given" || recordedBinding?.standing !== "confirmed-at-stop" || recordedBinding.node === node)
    return [];
  return [`The last writes are lost: ${recordedBinding.node} took writes after ${node} had stopped.`];
}

function bindingsUsed({ definition, verb }: PlanRequest, parts: readonly Part[]): string[] {
  const used = parts.flatMap((part) => {
    const procedure = findProcedureOfPart(definition, verb, part);
    if (!procedure || !("phases" in procedure)) return [];
    const { each } = procedure;
    const roll = each ? [each.last ?? [], bindingOf(each.on) ?? []].flat() : [];
    return [
      ...roll,
      ...[...(procedure.first ?? []), ...procedure.phases].flatMap((phase) => bindingOf(phase.on) ?? []),
    ];
  });
  return [...new Set(used)];
}
