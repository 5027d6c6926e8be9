/**
 * Applies maintenance windows to orders: says whether a unit may begin. A unit that has begun is never held. It is asked at every turn and
 * sets no timer, so a stepped clock or a new freeze takes effect at once. Pure.
 */

import { hash } from "node:crypto";
import type { Cluster } from "../../../shared/cluster/cluster.ts";
import { memoizeLast } from "../../../shared/memoize-last.ts";
import { isDisruptive } from "../../../shared/order-need.ts";
import {
  changesHosts,
  isVerbAmong,
  leavesUp,
  restartsClusters,
  takesClusters,
  type Verb,
} from "../../../shared/verbs.ts";
import { findLostRights, RIGHTS_LOST } from "../../cluster/approvals/lost-rights.ts";
import type { Plan, PlannedPhase, PlanOptions, Refusal } from "../../cluster/plan/plan-types.ts";
import { sumSoaks } from "../../cluster/plan/rollout/soak-phases.ts";
import type { RunOutline } from "../../cluster/run/earlier/run-outline.ts";
import { typicalDuration } from "../../cluster/run/earlier/typical-duration.ts";
import {
  assumeDuration,
  judgeWindow,
  refuseByWindow,
  UNMEASURED_MS,
  WINDOW_RULE,
  type WindowVerdict,
} from "../../cluster/windows/window-rule.ts";
import { hasRisen, nameLeftOutKey, RUNNING } from "../../store/jobs/left-out-nodes.ts";
import { findOrderRefusal, hasBegun, isUnderWay, waitsForWindows } from "../../store/jobs/occupancy.ts";
import {
  beganAfterResume,
  listUnits,
  type Order,
  type OrderStep,
  pickSteps,
  readSteps,
  type Unit,
} from "../../store/jobs/order.ts";
import { isPlannedRun, type OrderPauseRule, type PlannedStep } from "../../store/jobs/order-events.ts";
import { estimateUnit } from "../../store/jobs/past-orders.ts";
import { isSettled, listDue } from "../../store/jobs/steps.ts";
import type { PlannedOrder } from "./planned-order.ts";
import { append, type OrderEffect, type Policy, pauseAt, type Situation } from "./policy.ts";

interface Hold {
  readonly reason: string;
  /** Set if waiting does not help: the order pauses by this rule. */
  readonly rule?: OrderPauseRule;
}

type Judged = Pick<Order, "id" | "verb" | "steps" | "options">;

const CLUSTER_CHANGED = "cluster-changed";

export const WINDOW_POLICY: Partial<Policy> = {
  decisions: [decideHolds],
  findHold: (order, step, situation) => findHolds(order, pickSteps(order, [step]), situation).get(step)?.reason ?? null,
};

/** Records which steps wait. A pause is put off while a unit is under way: it would leave that host down. */
function decideHolds(order: Order, situation: Situation): OrderEffect[] {
  if (order.life.is !== "running") return [];
  const due = listDue(order);
  const holds = findHolds(order, due, situation);
  const isIdle = () =>
    !isUnderWay(order) && !due.some(({ index }) => situation.isBeginning({ id: order.id, step: index }));
  const effects: OrderEffect[] = [];
  for (const step of due) {
    const { rule, reason = "" } = holds.get(step.index) ?? {};
    if (rule && isIdle()) {
      const event = pauseAt(order, step, { rule, why: reason });
      const isChanged = event.type === "order-paused" && rule === CLUSTER_CHANGED;
      return [...effects, append(isChanged ? { ...event, digests: digestClusters(order, situation) } : event)];
    }
    if (reason !== (step.waiting?.reason ?? ""))
      effects.push(append({ type: "order-waiting", step: step.index, reason }));
  }
  return effects;
}

/** By step, for those of `due` that must not begin now. */
function findHolds(order: Order, due: readonly OrderStep[], situation: Situation): Map<number, Hold> {
  const holds = new Map<number, Hold>();
  // The first steps of such an order begin together, right after its plans passed the rule.
  const isFirst = order.lastAtMs === order.startedAtMs && due.every(({ after }) => after.length === 0);
  const isAdmitted = !order.options.inWindow && !changesHosts(order.verb) && isFirst;
  if (isAdmitted) return holds;
  const lost = situation.rightsOf && findLostRights(order, order.clusters, situation.rightsOf);
  if (!lost && order.options.overrides.includes(WINDOW_RULE)) return holds;
  const asked = new Set(due.filter(({ verb }) => isDisruptive(verb)).map(({ index }) => index));
  for (const unit of order.units) {
    const steps = unit.steps.filter((i) => asked.has(i));
    if (steps.length === 0 || hasBegun(order, unit)) continue;
    const hold: Hold | null = lost ? { rule: RIGHTS_LOST, reason: lost } : findUnitHold(order, unit, situation);
    if (hold) for (const step of steps) holds.set(step, hold);
  }
  return holds;
}

/** What has happened to the cluster that no person has agreed to. Its file and its stop are agreed to separately. */
function describeChange(order: Order, cluster: Cluster, situation: Situation): string | undefined {
  const { name } = cluster;
  const agreed = [order.digests, order.firstDigests].map((known) => known?.[name]?.split(" ") ?? []);
  const [layout, state] = digestCluster(cluster, order.verb, situation).split(" ");
  const last = restartsClusters(order.verb) ? situation.findLastRun(name) : null;
  // A stop of a cluster that was stopped already changes no digest.
  const wasStoppedSince = last?.verb === "stop" && !last.isUnattended && beganAfterResume(last, order);
  const hasAgreedState = agreed.some((one) => one.length > 0 && one[1] === state) || !restartsClusters(order.verb);
  const changes = [
    ...(wasStoppedSince || !hasAgreedState ? ["was stopped or started"] : []),
    ...(agreed.some(([one]) => one === layout) ? [] : ["has had its cluster file changed"]),
  ];
  return changes.length > 0 ? `${name} ${changes.join(" and ")}` : undefined;
}

function findUnitHold(order: Order, unit: Unit, situation: Situation): Hold | null {
  const clusters = order.options.inWindow ? findClusters(unit, situation) : [];
  const [change] = clusters.flatMap((cluster) => describeChange(order, cluster, situation) ?? []);
  if (change) {
    const reason = `${change} since this was asked for. A resume keeps the planned steps; for a new plan, abort and ask again`;
    return { rule: CLUSTER_CHANGED, reason };
  }
  const [risen] = listNewlyRunning(order, clusters, situation);
  if (risen) {
    const reason = `${risen} was left out, has been down, and runs now. A resume goes on around it; to include it, abort and ask again`;
    return { rule: CLUSTER_CHANGED, reason };
  }
  const verdict = judgeUnit(order, unit, situation);
  if (verdict.is === "never") return { rule: WINDOW_RULE, reason: `${verdict.why}. Apply wider windows, then resume` };
  if (verdict.is === "closed")
    return order.options.inWindow
      ? { reason: `Waiting for the window that opens ${verdict.opens}: ${verdict.why}` }
      : { rule: WINDOW_RULE, reason: `${verdict.why}. Resume when the next window opens, ${verdict.opens}` };
  const [busy] = clusters.flatMap(({ name }) => findOrderRefusal(situation, name, order.verb, order.id) ?? []);
  return busy ? { reason: `Waiting for other work: ${busy.message}` } : null;
}

function judgeUnit(order: Judged, unit: Unit, situation: Situation): WindowVerdict {
  const { wallMs, past, openOrders } = situation;
  const clusters = findClusters(unit, situation).filter(({ windows }) => windows);
  if (!order.options.inWindow || clusters.length === 0) return judgeWindow(clusters, 0, wallMs);
  const measured = estimateUnit(order, unit, past, openOrders);
  const planned = order.steps[unit.steps[0] ?? 0]?.usualMs;
  return judgeWindow(clusters, planned === undefined ? measured : Math.max(planned, measured ?? 0), wallMs);
}

/** For an order that waits for windows, or its resume: the parts that it has done show how long the others take. */
export function refuseUnfitWindows(order: Order, situation: Situation): Refusal | undefined {
  const left = order.units.filter(({ steps }) => !pickSteps(order, steps).every(isSettled));
  const verdict = left.map((unit) => judgeUnit(order, unit, situation)).find(({ is }) => is === "never");
  return verdict?.is === "never" ? { ...refuseByWindow(verdict, order.verb), override: null } : undefined;
}

/** Adds to a plan when the order would wait, and refuses one that could never finish. */
export function reviewWindows(
  planned: PlannedOrder,
  options: PlanOptions,
  situation: Situation,
  runsOf: (cluster: string) => readonly RunOutline[],
): PlannedOrder {
  const { verb } = planned;
  const waits = waitsForWindows({ verb, options });
  // The plans of the clusters have applied the rule, except for a stopped cluster whose hosts are patched.
  if (!waits && (!changesHosts(verb) || options.overrides.includes(WINDOW_RULE))) return planned;
  const units = listUnits(readSteps(planned.steps));
  const steps = waits ? addEstimates(planned, units, situation, runsOf) : planned.steps;
  const draft = { id: "", verb, steps: readSteps(steps), options };
  const warnings = new Set(planned.warnings);
  let { plans } = planned;
  let waitsForWindow = false;
  for (const unit of units) {
    const verdict = judgeUnit(draft, unit, situation);
    if (verdict.is === "open") continue;
    if (waits && verdict.is === "closed") {
      waitsForWindow = true;
      warnings.add(`Waits until ${verdict.opens}, then checks again: ${verdict.why}.`);
    } else if (!plans.some(({ refused }) => refused.some(({ rule }) => rule === WINDOW_RULE))) {
      const name = findClusters(unit, situation).find(({ windows }) => windows)?.name;
      const refuse = (plan: Plan): Plan => ({ ...plan, refused: [...plan.refused, refuseByWindow(verdict, verb)] });
      plans = plans.map((plan) => (plan.cluster === name ? refuse(plan) : plan));
    }
  }
  return { ...planned, steps, plans, waitsForWindow, warnings: [...warnings] };
}

/** From earlier runs with the same plan, each shared out among the units of its cluster. */
function addEstimates(
  { verb, steps, plans }: PlannedOrder,
  units: readonly Unit[],
  situation: Situation,
  runsOf: (cluster: string) => readonly RunOutline[],
): PlannedStep[] {
  const shares = new Map<string, number>();
  for (const plan of plans) {
    const usual = typicalDuration(plan, runsOf(plan.cluster));
    if (usual)
      shares.set(
        plan.cluster,
        Math.max(0, usual.medianMs - sumSoaks(plan.phases)) /
          units.filter(({ clusters }) => clusters.includes(plan.cluster)).length,
      );
  }
  const byFirstStep = new Map(units.map((unit) => [unit.steps[0], unit]));
  return steps.map((step, i) => {
    const unit = byFirstStep.get(i);
    if (!unit) return step;
    const { clusters, steps: own } = unit;
    const soakMs = sumSoaks(own.flatMap((index) => listSoakedPhases(steps[index], plans)));
    const usualMs = Math.ceil(clusters.reduce((sum, name) => sum + (shares.get(name) ?? 0), 0));
    // A part of the work can only show that it takes longer than is assumed anyway.
    const isComplete = !changesHosts(verb) && clusters.every((name) => shares.has(name));
    if (soakMs === 0) return usualMs > (isComplete ? 0 : UNMEASURED_MS) ? { ...step, usualMs } : step;
    return { ...step, usualMs: soakMs + Math.max(usualMs, isComplete ? 0 : estimateUnsoaked(verb, unit, situation)) };
  });
}

/** A measured unit may have had a soak of its own, so it can only lower what is assumed. */
function estimateUnsoaked(verb: Order["verb"], unit: Unit, situation: Situation): number {
  const assumedMs = assumeDuration(findClusters(unit, situation), situation.wallMs);
  const measuredMs = estimateUnit({ id: "", verb }, unit, situation.past, situation.openOrders);
  return Math.ceil(Math.min(assumedMs, measuredMs ?? assumedMs));
}

/** The phases of the previews among which this step has its soaks. */
function listSoakedPhases(step: PlannedStep | undefined, plans: readonly Plan[]): PlannedPhase[] {
  if (!step || !isPlannedRun(step) || !isVerbAmong(step.verb, ["roll", "return", "restart"])) return [];
  const { phases = [] } = plans.find(({ cluster }) => cluster === step.cluster) ?? {};
  return phases.filter(({ nodes }) => !step.nodes || nodes.some((node) => step.nodes?.includes(node)));
}

/** By cluster: a digest of what a person agreed to, for an order that may begin days later. */
export function digestClusters(
  order: Pick<Order, "verb" | "units" | "options">,
  situation: Situation,
): Record<string, string> {
  const clusters = order.units.flatMap((unit) => findClusters(unit, situation));
  return Object.fromEntries([
    ...clusters.map((cluster) => [cluster.name, digestCluster(cluster, order.verb, situation)]),
    ...listLeftOutRunning(order, clusters, situation).map(({ key, digest }) => [key, digest]),
  ]);
}

/** The left-out nodes that run, although they were down when a person last agreed to the order. */
export const listNewlyRunning = (order: Order, clusters: readonly Cluster[], situation: Situation): string[] =>
  listLeftOutRunning(order, clusters, situation).flatMap(({ node, key, digest }) =>
    order.digests && hasRisen(order.digests[key], digest) ? node : [],
  );

/** A stop that goes around a running node breaks the vendor's order. `key`: its entry among the digests. */
function listLeftOutRunning(
  { verb, options }: Pick<Order, "verb" | "options">,
  clusters: readonly Cluster[],
  { observeNode, findBoot }: Situation,
): { node: string; key: string; digest: string }[] {
  const stopsClusters = takesClusters(verb) && !leavesUp(verb);
  const leftOut = stopsClusters || options.outage?.length ? options.without : [];
  return clusters.flatMap(({ name, nodes }) =>
    nodes
      .filter((node) => leftOut.includes(node.name) && observeNode(name, node.name) === "running")
      .map(({ name: node, host }) => ({ node, key: nameLeftOutKey(name, node), digest: findBoot(host) ?? RUNNING })),
  );
}

/** With every cluster that is on its hosts now. */
function findClusters({ clusters, hosts }: Unit, situation: Situation): Cluster[] {
  return [...situation.clusters.values()]
    .map(({ cluster }) => cluster)
    .filter((cluster) => clusters.includes(cluster.name) || hosts.some((host) => listHosts(cluster).has(host)))
    .sort((a, b) => a.name.localeCompare(b.name));
}

/** A restart would start a cluster that somebody has stopped meanwhile. */
const digestCluster = (cluster: Cluster, verb: Verb, { isTakenDown }: Situation): string =>
  `${digestLayout(cluster)}${restartsClusters(verb) && isTakenDown(cluster.name) ? " stopped" : ""}`;

const listHosts = memoizeLast(({ nodes }: Cluster) => new Set(nodes.map(({ host }) => host)));

/** What the steps of an order were derived from. Each run reads the options again. */
const digestLayout = memoizeLast(({ product, nodes, needs }: Cluster) =>
  hash("sha256", JSON.stringify([product, nodes, needs])).slice(0, 12),
);
