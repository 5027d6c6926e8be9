/** What an unattended order does in a person's place. It never repeats a command that has begun, skips a node or declares a host dead. Pure. */

import { isEnabledHere } from "../../../shared/definition/feature-flags.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { isStanding } from "../../cluster/approvals/approval.ts";
import { isUnattendedRequest } from "../../cluster/plan/origin.ts";
import { isCausedBy } from "../../cluster/run/model/pause-reasons.ts";
import { currentPhase, type Run, type Step } from "../../cluster/run/model/run.ts";
import { listed } from "../../cluster/run/model/truncate-evidence.ts";
import { isResting } from "../../store/jobs/occupancy.ts";
import { beganAfter, isPower, isRun, type Order, type RunStep } from "../../store/jobs/order.ts";
import { readOrderNumber } from "../../store/jobs/past-orders.ts";
import { endOrder } from "../../store/jobs/steps.ts";
import { decideDeadline } from "../clusters/deadline.ts";
import { mergeFlags } from "../clusters/estimate-stop.ts";
import { cutWaitsShort, makeWay } from "../clusters/make-way.ts";
import { listSilentNodes } from "../clusters/plan-deadline.ts";
import { append, type OrderEffect, type Policy, type Situation } from "../engine/policy.ts";

/** A pause is checked again after this time. */
const RESUME_AFTER_MS = 10_000;
/** An agent may refuse for a passing reason, such as a busy systemd. Planning again at once would use up the runs. */
const REFUSAL_RESTS_MS = 30_000;
/** Runs of one step. */
const MOST_RUNS = 3;
/** How often each host is powered on again. Mains power may fail several times, but a faulty host must not be cycled without end. */
const MOST_POWER_REPEATS = 5;
/** After a boot, an agent answers calls before its first heartbeat has arrived. */
export const FIRST_HEARTBEAT_MS = 30_000;

export const UNATTENDED_POLICY: Partial<Policy> = {
  decisions: [giveUpIfStopped, powerOnAgain, decideDeadline, abortOtherOrders, cutWaitsShort, answerRuns, makeWay],
};

/** The nodes that autostart has chosen are right only for the facts of that moment. It chooses again once its order has ended. */
export const AUTOSTART_POLICY: Partial<Policy> = {
  decisions: [endIfOutdated, decideDeadline, answerRuns],
  findHold: ({ clusters: [cluster = ""] }, _, { findAutostartChange }) => findAutostartChange(cluster),
  answerGap: (order, reason) => [endOrder(order, "failed", `Given up, because ${reason}`)],
};

function endIfOutdated(order: Order, { findAutostartChange, findOpenRun }: Situation): OrderEffect[] {
  const [cluster = ""] = order.clusters;
  const isOver = order.life.is !== "running" || order.steps.every(({ state }) => state !== "ahead" && state !== "open");
  const reason = isOver ? null : findAutostartChange(cluster);
  if (reason === null) return [];
  const run = findOpenRun(cluster);
  // The run ends first, so that none is left without its order.
  if (run?.order?.id !== order.id) return [append(endOrder(order, "failed", `Given up, because ${reason}`))];
  if (run.life.is === "aborting" || (run.life.is === "paused" && isCausedBy(run.life, "person"))) return [];
  return [{ do: "ask-run", run: run.id, request: { do: "abort", who: order.who, reason } }];
}

/** A person's stop may have waited in line before the start. What that person has stopped stays stopped. */
function giveUpIfStopped(order: Order, { findLastRun }: Situation): OrderEffect[] {
  const { verb, life, steps } = order;
  const ahead = verb === "start" && life.is === "running" ? steps.filter(isRun) : [];
  return ahead.flatMap(({ state, cluster, index }) => {
    const last = state === "ahead" ? findLastRun(cluster) : null;
    if (last?.verb !== "stop" || last.isUnattended || !beganAfter(last, order)) return [];
    return append({ type: "order-gave-up", step: index, reason: `${last.who} has stopped it since, in ${last.id}` });
  });
}

/** The power may fail again unnoticed during a start. Each step reads its device first, and switches only a host that is off. */
function powerOnAgain({ life, steps }: Order, { findPresence, findOpenRun, wallMs }: Situation): OrderEffect[] {
  const ofPower = steps.filter(isPower).filter(({ verb }) => verb === "power-on");
  if (life.is !== "running") return [];
  // A later host is switched on only once the earlier ones are seen.
  const awaitsPower = (cluster: string): boolean =>
    ofPower.some(({ state, clusters }) => state === "ahead" && clusters.includes(cluster));
  const isHeldUp = ({ state, waiting, cluster }: RunStep): boolean =>
    state === "ahead"
      ? waiting !== null || awaitsPower(cluster)
      : state === "open" && findOpenRun(cluster)?.life.is === "paused";
  const heldUp = steps.filter(isRun).filter(isHeldUp);
  const silent = ofPower.filter(({ state, work, host, clusters, repeats }) => {
    const endedMs = state === "done" && work?.life.is === "ended" ? work.life.atMs : wallMs;
    const isLost = Math.abs(wallMs - endedMs) >= FIRST_HEARTBEAT_MS && findPresence(host) === "silent";
    return isLost && repeats < MOST_POWER_REPEATS && heldUp.some(({ cluster }) => clusters.includes(cluster));
  });
  if (!silent[0]) return [];
  const anew = silent.flatMap(({ work }) => work?.id ?? []);
  const reason = `no agent answers any more on ${listed(silent.map(({ host }) => host))}`;
  return [append({ type: "order-repeated", step: silent[0].index, anew, reason })];
}

function abortOtherOrders({ id, verb, who, clusters, life }: Order, { openOrders }: Situation): OrderEffect[] {
  if (verb !== "stop" || life.is !== "running") return [];
  // A later stop waits in line, and keeps its clusters down when the power is back.
  const isSpared = (other: Order): boolean =>
    other.verb === "stop" &&
    Boolean(isUnattendedRequest(other.options) || (other.deadline && readOrderNumber(other.id) > readOrderNumber(id)));
  return openOrders
    .filter((other) => !isSpared(other) && !isResting(other))
    .filter((other) => other.clusters.some((name) => clusters.includes(name)))
    .map((other) => ({
      do: "ask-order",
      order: other,
      request: { do: "abort", who, reason: `${id} stops its clusters` },
    }));
}

/** Its own runs that have paused, and other runs that are in its way. */
function answerRuns(order: Order, situation: Situation): OrderEffect[] {
  const { id, verb, who, life, steps } = order;
  return (life.is === "running" ? steps.filter(isRun) : []).flatMap((step): OrderEffect[] => {
    const run = situation.findOpenRun(step.cluster);
    if (run && step.state === "open") return answerPause(order, step, run, situation);
    if (!run || step.state !== "ahead" || !mustYield(run, order, situation)) return [];
    return [
      { do: "ask-run", run: run.id, request: { do: "abort", who, reason: `${id} must ${verb} ${step.cluster}` } },
    ];
  });
}

/** A new plan would repeat a command whose goal was not seen, or that has none. While there is one, the run checks again, or retries what was refused. */
function answerPause(order: Order, { index, runs, cluster }: RunStep, run: Run, situation: Situation): OrderEffect[] {
  const { id, life } = run;
  const definition = situation.clusters.get(cluster)?.definition;
  if (life.is !== "paused" || isCausedBy(life, "person") || !definition) return [];
  const silent = order.verb === "stop" ? listSilentNodes(situation, cluster, true) : [];
  const dropped = listDroppedPhases(order, run, definition);
  const unproven = listUnproven(run, dropped, situation.wallMs);
  const wouldRepeat = unproven.some((node) => !silent.includes(node));
  const leftOut = unproven.length > 0 && { without: unproven };
  // The step is ahead again then, and the next turn aborts the run.
  if (currentPhase(run) && run.open.size === 0 && !wouldRepeat && runs.length < MOST_RUNS)
    return [append({ type: "order-repeated", step: index, anew: [id], reason: life.reason, ...leftOut })];
  const { node } = life;
  const step = currentPhase(run)?.phase.steps.get(node ?? "");
  if (life.rule === "command-refused" && node !== null && step?.is === "ended" && step.ended.outcome === "refused") {
    const restedMs = Math.abs(situation.wallMs - (run.issued.get(node)?.atMs ?? life.atMs));
    if (restedMs < RESUME_AFTER_MS * step.attempt) return [];
    return [{ do: "ask-run", run: id, request: { do: "retry", who: order.who, node } }];
  }
  const accept = life.rule === "roles-changed" ? [life.rule] : [];
  // Which copy starts first is a person's decision.
  if (accept.length > 0 && run.plan.verb !== "stop") return [];
  if (Math.abs(situation.wallMs - life.atMs) < RESUME_AFTER_MS * run.pauses) return [];
  return [{ do: "ask-run", run: id, request: { do: "resume", who: order.who, accept } }];
}

/** The nodes on which a new plan might run a command on top of what an earlier one did. */
function listUnproven({ phases, life, issued }: Run, dropped: readonly string[], wallMs: number): string[] {
  const rebooted = life.is === "paused" && life.rule === "host-rebooted" ? life.node : null;
  return phases.flatMap(({ plan, steps }, index) => {
    const isUnproven = (node: string, step: Step): boolean => {
      if (step.is !== "ended") return plan.until === null && step.is === "seen" && step.command !== null;
      // A refused command has never begun. Those for its earlier values have.
      if (step.ended.outcome === "refused" && !step.item)
        return Math.abs(wallMs - (issued.get(node)?.atMs ?? wallMs)) < REFUSAL_RESTS_MS;
      if (plan.until === null) return true;
      const isSeenLater = phases
        .slice(index + 1)
        .some((later) => later.plan.until === plan.until && later.steps.get(node)?.is === "seen");
      return node !== rebooted && !isSeenLater;
    };
    return dropped.includes(plan.name)
      ? []
      : [...steps].flatMap(([node, step]) => (isUnproven(node, step) ? node : []));
  });
}

/** Those that a new plan, which takes every shortcut, would leave out. */
function listDroppedPhases({ verb, deadline }: Order, { cluster }: Run, definition: Definition): string[] {
  const procedure = definition.procedures[verb];
  const shortened = { ...cluster.options, ...mergeFlags(deadline?.clusters[cluster.name]?.shortcuts ?? []) };
  const phases = procedure && "phases" in procedure ? procedure.phases : [];
  const kept = phases.filter((phase) => isEnabledHere(definition, phase, shortened)).map(({ phase }) => phase);
  return phases.flatMap(({ phase }) => (kept.includes(phase) ? [] : phase));
}

/** Whether a run that occupies a cluster is aborted. */
function mustYield(
  { life, plan, order, approval }: Run,
  { verb, approval: own }: Order,
  { openOrders }: Situation,
): boolean {
  const isUnattended =
    isStanding(approval) || openOrders.some(({ id, options }) => id === order?.id && isUnattendedRequest(options));
  if (own?.is === "autostart" && !isUnattended) return false;
  // An unattended stop lets a person's stop go on, and the loss of power then pauses that.
  if (life.is === "paused")
    return verb === "stop" || ((isUnattended || plan.verb === "stop") && !isCausedBy(life, "person"));
  return life.is === "running" && verb === "stop" && plan.verb !== "stop";
}
