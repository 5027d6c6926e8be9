/**
 * Starts a phase. If it selects nodes by a binding ("the replica engine"), resolves that now from new observations, and
 * pauses the run if it differs from the plan.
 */
import { formatVerb } from "../../../../../shared/advice/format-request.ts";
import { candidates, resolveBinding } from "../../../observations/bindings.ts";
import type { ObservationReader } from "../../../observations/observation-reader.ts";
import { isLedFromOutside } from "../../../plan/bindings/resolve-bindings.ts";
import { isDebtOf } from "../../../plan/debt.ts";
import { bindingOf } from "../../../plan/phases/select.ts";
import { currentObservations } from "../../base/current-observations.ts";
import { REVERIFY_WITHIN_MS, ROLES_WITHIN_MS, scaledDeadline } from "../../base/deadlines.ts";
import type { Decision, DecisionInput, Effect, UnstampedEvent } from "../../base/decision.ts";
import { pause, type SeenInstead } from "../../base/pause-run.ts";
import { watching } from "../../base/timers.ts";
import { describeBound, differs } from "../../model/bound-node.ts";
import { followBinding } from "../../model/evolve-run.ts";
import { readPauseRule } from "../../model/pause-reasons.ts";
import type { BoundNow, Run, RunPhase } from "../../model/run.ts";
import { shortList } from "../../model/truncate-evidence.ts";
import { evaluateNode, isStopped, readExpression } from "../../nodes/evaluate-node.ts";
import {
  checkCopies,
  chooseStartedCopy,
  copiesConfirm,
  findFirstBinding,
  isReadAfterStart,
  recordFirstCopies,
} from "../../preconditions/copies-recheck.ts";

export function startPhase(run: Run, input: DecisionInput, index: number): Decision {
  const phase = run.phases[index];
  if (!phase) throw new TypeError(`run ${run.id} has no phase ${index}`);
  const binding = bindingOf(phase.plan.on);
  // A roll reads the roles before each command instead.
  if (binding === null || phase.plan.part === "roll" || hasNothingToResolve(run, input, binding, phase))
    return begun(run, input, phase, index, null);
  const timers = watching(input.timers, `roles/${index}/${run.watermark}`, input.now);
  const at = { ...input, timers };
  const readObservation = currentObservations(run, input);
  const seen = resolveBinding(run.cluster, input.definition, binding, readObservation);
  const probed = probeCandidates(run, input, binding, readObservation);
  const expected = run.bound[binding];
  const waited = input.now - timers.sinceMs;
  const rolesWithinMs = scaledDeadline(ROLES_WITHIN_MS, input.speed);
  if (probed.waiting.length > 0 && waited <= rolesWithinMs) {
    const sentence = `Checking again who is ${binding}, right before ${phase.plan.name}: waiting for ${shortList(probed.waiting)}.`;
    return { sentence, timers, effects: probed.looks };
  }
  if (seen.is === "seen") return startSeen(run, at, phase, index, { binding, ...now(seen) });
  if (expected && isLedFromOutside(run.plan.verb, run.options, seen))
    return begun(run, at, phase, index, { binding, ...expected, seen: false });
  // In a start nothing is bound yet, so the remembered node is used unless an observation contradicts it. A stop that was planned without a
  // listing of the roles does not wait for one.
  const stands =
    phase.plan.part === "start"
      ? seen.is === "unknown" || seen.is === "absent"
      : seen.is === "unknown" && isUnlisted(run, binding);
  if (expected && stands) {
    return startUnseen(run, at, index, { binding, ...expected });
  }
  const left =
    waited > rolesWithinMs && seen.is === "unknown" && expected ? lastCandidate(run, input, binding, phase) : null;
  if (left !== null && expected && left === expected.node) {
    const because = `No node reports the roles any more; every other candidate was seen stopped, so the ${binding} is ${left}. `;
    return begun(run, at, phase, index, { binding, ...expected, seen: false }, because);
  }
  // The only candidate needs no confirmation. It is then not stored in the cluster record.
  if (waited > rolesWithinMs && expected && probed.able === 1)
    return begun(run, at, phase, index, { binding, ...expected, seen: false });
  if (waited > rolesWithinMs)
    return pause(
      at,
      readPauseRule(`${binding}-${seen.is}`),
      `the ${binding} is unknown right before ${phase.plan.name}: ${seen.reason}`,
      null,
    );
  return {
    sentence: `Checking again who is ${binding}, right before ${phase.plan.name}: ${seen.reason}.`,
    timers,
    effects: probed.again,
  };
}

function startSeen(run: Run, input: DecisionInput, phase: RunPhase, index: number, seen: SeenInstead): Decision {
  const expected = run.bound[seen.binding];
  // A plan that compares the copies after their start promises no particular node: the rest join whichever node leads the same data.
  const follows = phase.plan.part === "start" && isReadAfterStart(input, seen.binding);
  if (expected && differs(follows ? { ...expected, node: seen.node } : expected, seen)) {
    const reason = `the ${seen.binding} has changed from ${describeBound(expected)} to ${describeBound(seen)}`;
    return pause(input, "roles-changed", reason, seen.node, seen);
  }
  const describeBlocked = follows ? null : checkCopies(run, input, phase, true);
  return describeBlocked ?? begun(run, input, phase, index, { ...seen, seen: true });
}

/** Begins a phase although no listing names the bound node. The planned node is used, unless the copies contradict it. */
function startUnseen(run: Run, input: DecisionInput, index: number, expected: SeenInstead): Decision {
  const phase = run.phases[index];
  if (!phase) throw new TypeError(`run ${run.id} has no phase ${index}`);
  const { binding } = expected;
  if (findFirstBinding(phase) === binding && isReadAfterStart(input, binding)) {
    const chosen = chooseStartedCopy(run, input, phase, binding);
    return "effects" in chosen ? chosen : begun(run, input, phase, index, { binding, ...chosen, seen: false });
  }
  const describeBlocked = checkCopies(run, input, phase, false);
  if (describeBlocked) return describeBlocked;
  if (isUnconfirmed(run, binding) && !copiesConfirm(run, input, phase)) {
    const { verb, cluster } = run.plan;
    const why = `the last ${binding} is unknown: it was ${expected.node} when the ${verb} was planned, and every candidate had stopped before this was checked again`;
    const reason = `${why}. Abort; the plan of ${formatVerb("start", cluster)} compares their copies`;
    return pause(input, readPauseRule(`${binding}-unconfirmed`), reason, null);
  }
  return begun(run, input, phase, index, { ...expected, seen: false });
}

function begun(
  run: Run,
  input: DecisionInput,
  phase: RunPhase,
  index: number,
  bound: Extract<UnstampedEvent, { type: "phase-began" }>["bound"],
  because = "",
): Decision {
  const { plan } = followBinding(run, bound).phases[index] ?? phase;
  const names = new Set([...plan.nodes, ...plan.already]);
  const { owing } = phase.plan;
  const debtors = new Set(run.debts.flatMap((debt) => (isDebtOf(debt, owing) ? [debt.node] : [])));
  const owes = (name: string) => owing === undefined || debtors.has(name);
  const declared = run.cluster.nodes.map((n) => n.name).filter((name) => names.has(name) && owes(name));
  const nodes = plan.part !== "roll" && plan.mode === "serial" ? keepPlannedOrder(declared, plan.nodes) : declared;
  const listed = phaseItems(run, input, phase, index, nodes);
  if (listed.is === "waiting") return listed.decision;
  const sentence =
    nodes.length > 0
      ? `${because}Beginning ${phase.plan.name}: ${shortList(nodes)}.`
      : `${phase.plan.name}: no node is left in it.`;
  const events: UnstampedEvent[] = [];
  // The cluster record is written first: after a crash between the two events the binding is read again, and nothing is lost.
  const wasObserved = bound !== null && (bound.seen || (because !== "" && wasSeen(run, bound)));
  if (phase.plan.remembers !== null && wasObserved && !isRemembered(run, bound)) {
    events.push({
      type: "remembered",
      binding: bound.binding,
      node: bound.node,
      identity: bound.identity,
      detail: bound.detail,
    });
  }
  const values = listed.values ? { values: listed.values } : {};
  events.push({ type: "phase-began", phase: index, nodes, bound, ...values, ...recordFirstCopies(run, input, phase) });
  return { sentence, timers: input.timers, effects: events.map((event) => ({ do: "append", event })) };
}

/**
 * Sorts the nodes that get a command as the plan does, which puts first a node that is still starting or stopping. The nodes that need no
 * command keep their places.
 */
function keepPlannedOrder(nodes: readonly string[], planned: readonly string[]): string[] {
  const [included, acted] = [new Set(nodes), new Set(planned)];
  const queue = planned.values().filter((node) => included.has(node));
  return nodes.map((node) => (acted.has(node) ? (queue.next().value ?? node) : node));
}

/** Whether this binding is already recorded, as by a controller that died right after writing it. */
function isRemembered(run: Run, bound: BoundNow & { readonly binding: string }): boolean {
  const known = run.remembered[bound.binding];
  return known?.node === bound.node && known.identity === bound.identity && known.detail === bound.detail;
}

/** Whether the binding need not be resolved, because there is only one candidate, or every candidate already meets the goal. */
function hasNothingToResolve(run: Run, input: DecisionInput, binding: string, phase: RunPhase): boolean {
  const definition = input.definition.bindings[binding];
  if (!definition) return true;
  const able = candidates(run.cluster, definition).filter((node) => !run.plan.without.includes(node.name));
  if (able.length <= 1 && phase.plan.remembers === null) return true;
  if (phase.plan.part !== "stop") return false;
  return able.every((node) => evaluateNode(run, input, node.name, phase.plan.until, 0).verdict.holds === "yes");
}

/** Builds the probe requests for all candidates that can report the binding, which are those not known to be stopped. */
function probeCandidates(run: Run, input: DecisionInput, binding: string, readObservation: ObservationReader) {
  const definition = input.definition.bindings[binding];
  const able = definition ? candidates(run.cluster, definition) : [];
  const reporters = able.filter((node) => !run.plan.without.includes(node.name) && !isStopped(run, input, node.name));
  const again = reporters.map(
    (node): Effect => ({ do: "probe", node: node.name, probes: [definition?.probe ?? ""], watermark: run.watermark }),
  );
  const unseen = reporters.filter((node) => {
    const reading = readObservation(node.name, definition?.probe ?? "");
    return !reading.seen && reading.why === "stale";
  });
  const waiting = unseen.map((node) => node.name);
  return {
    waiting,
    looks: again.filter((probeRequest) => probeRequest.do === "probe" && waiting.includes(probeRequest.node)),
    again,
    able: able.filter((node) => !run.plan.without.includes(node.name)).length,
  };
}

/**
 * In a stop: the one candidate not known to be stopped, if all others are. With the replicas down, the product's store
 * may have lost its majority, and then no node can answer (measured with three engines and a coordinator, after the
 * second replica).
 */
function lastCandidate(run: Run, input: DecisionInput, binding: string, phase: RunPhase): string | null {
  const definition = input.definition.bindings[binding];
  if (!definition || phase.plan.part !== "stop") return null;
  const left = candidates(run.cluster, definition).filter(
    (node) => !run.plan.without.includes(node.name) && !isStopped(run, input, node.name),
  );
  return left.length === 1 && left[0] ? left[0].name : null;
}

/**
 * Whether the bound node was observed, which includes one that was accepted at a pause. A node that only a person has named is not stored
 * in the cluster record.
 */
const wasSeen = (run: Run, bound: { readonly binding: string; readonly node: string }) => {
  const planned = run.plan.bindings[bound.binding];
  return planned?.standing === "seen" || planned?.node !== bound.node;
};

/** Whether the plan was made without a listing that showed the bound node: a person named it, the copies did, or none is needed. */
const isUnlisted = (run: Run, binding: string) =>
  ["given", "furthest", "provisional", "not-needed"].includes(run.plan.bindings[binding]?.standing ?? "");

/**
 * Whether the candidates stopped by themselves after the plan, before the run could confirm the bound node. Another one may have taken over
 * meanwhile without a record.
 */
const isUnconfirmed = (run: Run, binding: string) =>
  run.plan.bindings[binding]?.standing === "seen" &&
  run.remembered[binding] === undefined &&
  run.phases.some(({ plan }) => plan.part === "stop" && plan.remembers === binding);

const now = ({ node, identity, detail }: BoundNow): BoundNow => ({ node, identity, detail });

type PhaseItems =
  | { readonly is: "listed"; readonly values: Readonly<Record<string, readonly string[]>> | null }
  | { readonly is: "waiting"; readonly decision: Decision };

/**
 * Determines the values for which an action is repeated on each node, such as all user databases. Read from new
 * observations when the phase begins.
 */
function phaseItems(
  run: Run,
  input: DecisionInput,
  phase: RunPhase,
  index: number,
  nodes: readonly string[],
): PhaseItems {
  const each = input.definition.actions[phase.plan.action]?.each;
  if (!each) return { is: "listed", values: null };
  const values: Record<string, readonly string[]> = {};
  const probeRequests: Effect[] = [];
  const reasons: string[] = [];
  for (const node of nodes) {
    const read = readExpression(run, input, node, each.of);
    if (read.known && Array.isArray(read.value)) values[node] = read.value.map(String);
    else {
      const reason = read.known ? "it is not a list" : read.reason;
      reasons.push(reason.includes(node) ? reason : `${node}: ${reason}`);
      if (!read.known && read.probeRequest) probeRequests.push(read.probeRequest);
    }
  }
  if (reasons.length === 0) return { is: "listed", values };
  const timers = watching(input.timers, `values/${index}/${run.watermark}`, input.now);
  const says = `Listing each ${each.parameter} before ${phase.plan.name}: ${shortList(reasons, "; ")}`;
  if (input.now - timers.sinceMs > scaledDeadline(REVERIFY_WITHIN_MS, input.speed))
    return { is: "waiting", decision: pause({ ...input, timers }, "unseen", says, nodes[0] ?? null) };
  return { is: "waiting", decision: { sentence: `${says}.`, timers, effects: probeRequests } };
}
