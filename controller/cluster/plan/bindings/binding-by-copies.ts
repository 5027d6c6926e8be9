/**
 * Chooses the bound node that starts first, by comparing the copies of the data on disk. The copies take precedence over the cluster
 * record, and a person cannot choose an older copy without being told. Pure.
 */

import { type Cluster, type ClusterNode, findNode, nodeNamed } from "../../../../shared/cluster/cluster.ts";
import type { Definition } from "../../../../shared/definition/schema.ts";
import type { Verb } from "../../../../shared/verbs.ts";
import { candidates, type ObservedBinding, resolveBinding } from "../../observations/bindings.ts";
import { type Copies, copiesOf, describeCopies, furthest } from "../../observations/most-advanced.ts";
import { type ClusterSnapshot, evaluateState, goalOf } from "../node-states.ts";
import { isHostStep, isRestartStep } from "../origin.ts";
import { bindingOf } from "../phases/select.ts";
import type { Part, PlannedBinding, PlanOptions, PlanRequest, RecordedBinding } from "../plan-types.ts";
import { listRivalsLeftOut, omitCopies } from "../unfinished/evaluate-rivalry.ts";
import { accept, fromRecord, type Outcome, refuse, remembered, unseen } from "./binding-outcome.ts";
import {
  advisedOf,
  anotherDatabase,
  behind,
  contradicted,
  findLikelyNewer,
  refuseDiverged,
  refuseRunning,
  unconfirmed,
  unknownBinding,
  when,
} from "./binding-refusals.ts";
import {
  type CopyEvidence,
  hasPassedRecord,
  listCopies,
  refuseDefect,
  refuseNeeded,
  warnOfLoss,
} from "./first-copy.ts";
import { addUndeclaredCopies, findRollback, rankWithRecord } from "./recorded-copies.ts";

interface Question {
  readonly request: PlanRequest;
  readonly name: string;
  readonly seen: Exclude<ObservedBinding, { is: "seen" }>;
  readonly fact: RecordedBinding | undefined;
  readonly copies: Copies;
  /** The identity of the cluster's database, or null if it is unknown. */
  readonly identity: string | null;
}

/**
 * Collects the copies and records from which to choose the bound node. Returns null if the copies cannot decide that for this plan, for
 * example because it begins by stopping nodes that run.
 */
export function copiesToGoBy(
  request: PlanRequest,
  snapshot: ClusterSnapshot,
  name: string,
  parts: readonly Part[],
): CopyEvidence | null {
  const { cluster, definition, options, clusterRecord } = request;
  const binding = definition.bindings[name];
  if (!binding?.furthest || binding.furthest.afterStart || request.probing === "none") return null;
  if (!binding.furthest.whileRunning) {
    if (!parts.includes("start")) return null;
    if (parts[0] !== "start" && listPossiblyBound(request, snapshot, name).length > 0) return null;
  }
  const rivals = listRivalsLeftOut(request, options.without);
  const leftOut = listComparable(cluster, definition, request.verb, options).filter(
    (node) => !rivals.includes(node.name),
  );
  const stopped = leftOut.filter((node) => isStopped(snapshot, node)).map((node) => node.name);
  const copies = copiesOf(cluster, definition, name, request.readObservation, options.without, stopped);
  const recordedBinding = clusterRecord.bindings[name];
  const recorded = recordedBinding?.copies?.filter(({ node }) => !rivals.includes(node)) ?? [];
  const identity = recorded.find(({ node }) => node === recordedBinding?.node)?.of ?? recordedBinding?.identity ?? null;
  const wasReadable = clusterRecord.readableBindings?.includes(name) ?? false;
  if (!copies) return null;
  // The node that was bound last has a refusal of its own.
  const undeclared = recorded.filter(
    ({ node }) => node !== recordedBinding?.node && !findNode(cluster, node) && !cluster.retired?.includes(node),
  );
  const compared = addUndeclaredCopies(rankWithRecord(omitCopies(copies, rivals), recorded), undeclared);
  return { name, copies: compared, recorded, identity, wasReadable };
}

/** Sets `wasReadable` if the copies can be read. The stop of a serving cluster finds that out, and other plans use the cluster record. */
export function markReadable(
  { cluster, definition, options, clusterRecord, readObservation }: PlanRequest,
  name: string,
  parts: readonly Part[],
  bound: PlannedBinding,
): PlannedBinding {
  if (definition.bindings[name]?.furthest?.afterStart) return bound;
  const wasReadable =
    parts[0] === "stop" && bound.standing === "seen"
      ? Boolean(copiesOf(cluster, definition, name, readObservation, options.without)?.read.length)
      : clusterRecord.readableBindings?.includes(name);
  return wasReadable ? { ...bound, wasReadable } : bound;
}

/** The candidates that are not seen stopped. After a confirmed stop of the bound node, those that the plan leaves out count as down. */
export function listPossiblyBound(
  { cluster, definition, clusterRecord, options }: PlanRequest,
  snapshot: ClusterSnapshot,
  name: string,
): ClusterNode[] {
  const binding = definition.bindings[name];
  const recordedBinding = clusterRecord.bindings[name];
  const running = binding ? candidates(cluster, binding).filter((node) => !isStopped(snapshot, node)) : [];
  const isConfirmed =
    recordedBinding?.standing === "confirmed-at-stop" && !options.without.includes(recordedBinding.node);
  return isConfirmed && running.every((node) => options.without.includes(node.name)) ? [] : running;
}

/**
 * Returns the nodes that a start or an outage leaves out, and whose copies it reads if they are stopped. The list is empty if a person
 * names the first node, because that gives up these copies.
 */
export function listComparable(
  cluster: Cluster,
  { bindings }: Definition,
  verb: Verb,
  options: PlanOptions,
): ClusterNode[] {
  const { without, leader } = options;
  const endsInStart =
    verb === "start" || verb === "restart" || (verb === "stop" && (isHostStep(options) || isRestartStep(options)));
  if (!endsInStart || leader !== null) return [];
  return Object.values(bindings)
    .flatMap((binding) => (binding.furthest && !binding.furthest.afterStart ? candidates(cluster, binding) : []))
    .filter(({ name }) => without.includes(name));
}

const isStopped = (snapshot: ClusterSnapshot, node: ClusterNode): boolean =>
  evaluateState(snapshot, node, goalOf(snapshot.definition, "stop")).verdict.holds === "yes";

/** Checks the copy that all others will follow in a start, however it was chosen. */
export function checkCopies(
  chosen: Outcome,
  evidence: CopyEvidence,
  request: PlanRequest,
  snapshot: ClusterSnapshot,
): Outcome {
  if (chosen.bound?.standing !== "seen") return checkFirstCopy(chosen, evidence, request);
  const isDown = (node: string) => isStopped(snapshot, nodeNamed(snapshot.cluster, node));
  const joining = refuseRunning(evidence.name, chosen.bound.node, evidence.copies, isDown);
  return joining ? { ...chosen, refused: [...chosen.refused, joining] } : chosen;
}

function checkFirstCopy(chosen: Outcome, evidence: CopyEvidence, { clusterRecord, options }: PlanRequest): Outcome {
  const { name, copies, recorded } = evidence;
  const diverged = refuseDiverged(name, copies);
  if (diverged) return refuse(diverged);
  const recordedBinding = clusterRecord.bindings[name];
  const last =
    recordedBinding && (recordedBinding.standing === "confirmed-at-stop" || recordedBinding.copies)
      ? recordedBinding.node
      : null;
  // Only a person gives up the writes of the node that stopped last.
  const isLastLost =
    options.leader === null &&
    last !== null &&
    !hasPassedRecord(evidence, chosen.bound?.node ?? "") &&
    refuseDefect(evidence, last) !== null;
  const outcome =
    recordedBinding && isLastLost && chosen.bound?.node !== last
      ? { ...accept(shown(fromRecord(recordedBinding), copies)), refused: behind(name, recordedBinding.node, copies) }
      : chosen;
  if (!outcome.bound)
    return copies.read.length > 0
      ? outcome
      : { ...outcome, warnings: [`No copy could be read. ${listCopies(copies)}.`] };
  const { node } = outcome.bound;
  // A bound node that is left out has a refusal of its own.
  if (options.without.includes(node)) return outcome;
  const defect = refuseDefect(evidence, node);
  const mine = copies.read.find((copy) => copy.node === node);
  // For a copy that was rolled back, the earlier record is kept, so that the rollback can still be detected.
  const current = copies.read.filter((copy) => findRollback(copy, recorded) === null);
  const expected = [...current, ...recorded.filter((copy) => !current.some((one) => one.node === copy.node))];
  const bound: PlannedBinding = {
    ...outcome.bound,
    ...(mine?.of ? { identity: mine.of } : {}),
    ...(defect ? { about: "", detail: describeCopies(copies)[node] ?? "" } : {}),
    ...(defect && outcome.bound.standing === "confirmed-at-stop" ? { standing: "remembered" } : {}),
    ...(expected.length > 0 ? { copies: expected } : {}),
    ...(copies.spared?.length ? { spared: copies.spared.map((copy) => copy.node) } : {}),
  };
  const needed = copies.unread.flatMap((one) => (one.is === "needed" ? refuseNeeded(evidence, one.node) : []));
  if (!defect)
    return { ...outcome, bound, refused: [...outcome.refused, ...needed], warnings: warnOfLoss(evidence, node, last) };
  const others = outcome.refused.filter(({ rule }) => rule !== `${name}-identity`);
  return { bound, refused: [defect, ...others], notes: [] };
}

export function byCopies(question: Question): Outcome {
  const { request, name, seen, fact: recordedBinding, copies } = question;
  const { leader: given } = request.options;
  const advised = advisedOf(copies, recordedBinding);
  const contradiction = seen.is === "unknown" ? [] : [contradicted(name, seen, given !== null, advised)];
  if (given !== null) {
    const bound: PlannedBinding = { ...unseen, node: given, standing: "given", ...remembered(recordedBinding, given) };
    const ofCopies = behind(name, given, copies, findLikelyNewer(copies, given, recordedBinding));
    return { bound: shown(bound, copies), refused: [...ofCopies, ...contradiction], notes: [] };
  }
  const [contradicting] = contradiction;
  const far = furthest(copies);
  if (contradicting && !(far.is === "decided" && awaitsElection(request, name))) return refuse(contradicting);
  if (far.is === "decided") return decided(question, advised ?? far.nodes[0] ?? "");
  // What a finished stop recorded stands, unless a copy is more recent.
  if (recordedBinding?.standing === "confirmed-at-stop")
    return {
      ...accept(shown(fromRecord(recordedBinding), copies)),
      refused: behind(name, recordedBinding.node, copies),
    };
  return refuse(
    recordedBinding ? unconfirmed(name, recordedBinding, copies, request.wallMs) : unknownBinding(name, copies),
  );
}

/**
 * Whether nodes run that could elect a leader, but have not. A start then only adds a better candidate. The result is false if the first
 * node has a command of its own, which founds a cluster.
 */
export function awaitsElection({ cluster, definition, verb, readObservation }: PlanRequest, name: string): boolean {
  const { start } = definition.procedures;
  const phases = verb === "start" && start && "phases" in start ? start.phases : [];
  const own = phases.filter(({ on }) => bindingOf(on) === name);
  const startsAlike = own.length > 1 && own.every((phase) => phase.do === own[0]?.do && !phase.before);
  return startsAlike && resolveBinding(cluster, definition, name, readObservation).is === "absent";
}

function decided({ request, name, fact: recordedBinding, copies, identity: known }: Question, node: string): Outcome {
  const copy = copies.read.find((one) => one.node === node);
  const identity = copy?.of ?? null;
  if (known && identity && known !== identity) return refuse(anotherDatabase(name, node, identity, known));
  if (recordedBinding?.node === node) {
    const standing = recordedBinding.standing === "confirmed-at-stop" ? recordedBinding.standing : "furthest";
    return accept(
      shown({ ...fromRecord(recordedBinding), identity, standing }, copies, "the copies on the disks agree"),
    );
  }
  const bound = shown({ ...unseen, node, identity, standing: "furthest" }, copies);
  if (!recordedBinding) return accept(bound);
  const says = `${node} is taken for ${name}, since its copy is the newest (${copy?.says}); remembered was ${recordedBinding.node} (${recordedBinding.detail && `${recordedBinding.detail}, `}last recorded ${when(recordedBinding, request.wallMs)})`;
  return { ...accept(bound), notes: [says] };
}

/** Adds what each copy shows, for display. */
function shown(bound: PlannedBinding, copies: Copies, about = ""): PlannedBinding {
  const detail = copies.read.find(({ node }) => node === bound.node)?.says ?? bound.detail;
  return { ...bound, detail, rows: describeCopies(copies), about };
}
