/** What stands in the way of a paused order, so that resuming it would only lead to the next pause. Pure. */

import { isLarge } from "../../../shared/cluster/cluster.ts";
import { listNames } from "../../../shared/document/nearest.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import { bringsBack, isVerbAmong, takesClusters, type Verb } from "../../../shared/verbs.ts";
import { rankChoices } from "../../cluster/plan/chooser.ts";
import type { Refusal } from "../../cluster/plan/plan-types.ts";
import { listHostDrains, omitOpenWork } from "../../cluster/plan/unfinished/unfinished.ts";
import { CANNOT_FINISH } from "../../cluster/plan/walk/dead-ends.ts";
import { askFor, type Choice } from "../../cluster/run/base/choice.ts";
import { listRisenLeftOut } from "../../store/jobs/left-out-nodes.ts";
import { beganAfter, isRun, listRuns, type Order, type OrderStep, type RunStep } from "../../store/jobs/order.ts";
import type { OrderPauseRule } from "../../store/jobs/order-events.ts";
import { findKind } from "../../store/jobs/scope.ts";
import { isSettled, listDue, listInState } from "../../store/jobs/steps.ts";
import { isWantedDown, listMissing } from "./bring-back.ts";
import { listNextSteps } from "./choose-next.ts";
import { type ClusterNow, type FleetState, NO_OPTIONS } from "./fleet-state.ts";
import { choosePassing } from "./judge-offers.ts";
import { listSilent } from "./leave-out.ts";
import type { Judge, NextStep } from "./next-step.ts";
import { offerReturn, offerStart } from "./ways-on.ts";

/** The planner's rules: for the order's own step, and for any request in a fleet. */
export interface OrderJudges {
  readonly judgeStep: (step: RunStep) => readonly Refusal[];
  readonly createJudge: (fleet: FleetState) => Judge;
}

/** These pass with time, or with the resume itself. */
const PASSING_RULES: readonly OrderPauseRule[] = ["asked", "window", "cluster-changed", "run-open", "still-starting"];

/** The choices of a paused order, the best first. The resume is the first candidate, and the abort is the way out. */
export function rankOrderChoices(fleet: FleetState, order: Order, choices: Choice[], judges: OrderJudges): Choice[] {
  const { id, life } = order;
  const clusters = order.clusters.flatMap((name) => fleet.readCluster(name) ?? []);
  const end = (why: string, follows: string): Choice => ({
    ...{ does: `end the job, because ${why}`, follows },
    ...askFor({ do: "abort", target: id }),
  });
  const [usual] = choices;
  if (life.is !== "paused" || !usual) return choices;
  const superseded = findKind(fleet.kinds, order)?.explainSuperseded?.(order, clusters);
  if (superseded) return [{ ...end(superseded, "no node is touched"), recommended: true }];
  const overtaken = explainOvertaken(fleet, order);
  const small = clusters.filter(({ cluster }) => !isLarge(cluster));
  const mayNeedStep = !overtaken && life.rule !== "asked";
  const step = mayNeedStep ? findPrerequisite(fleet, order, small, judges.createJudge(fleet)) : undefined;
  const first = [...offerAnswer(fleet, order, order.steps[life.step ?? -1]), ...(step ? [offerPreparation(step)] : [])];
  const silent = listAwaitedHosts(order, clusters, life);
  const isStillSilent = silent.length > 0 && listAwaitedHosts(order, clusters, order.resumedFrom).length > 0;
  const hasNotHelped = isStillSilent || isRefusedAgain(order);
  const findObstacle = (): string | undefined =>
    overtaken ??
    explainRefusedStep(fleet, order, judges) ??
    (isStillSilent ? `the agent on ${listNames(silent)} is still silent` : undefined) ??
    (hasNotHelped ? "resuming it has not helped" : undefined);
  const last = silent.length > 0 ? offerHostRepair(silent) : usual;
  const candidates = [...first.map((way) => ({ way, findObstacle: () => undefined })), { way: last, findObstacle }];
  const follows = "no node is touched; the abort suggests what to run next, and the job can be resumed later";
  // The usual choice may only show something, and nothing is known about what follows a resume that has not helped.
  const isAssured = (chosen: Choice): boolean => {
    if (chosen.asks === "abort") return !hasNotHelped;
    return chosen === last ? chosen.asks !== undefined : !step?.risk;
  };
  return rankChoices(choices, candidates, (why) => end(why, follows), isAssured);
}

/** Somebody else's paused run is in the way. */
function offerAnswer(fleet: FleetState, order: Order, paused: OrderStep | undefined): Choice[] {
  const run =
    paused?.kind === "run" && fleet.readCluster(paused.cluster)?.runs.find(({ life }) => life.is === "paused");
  if (!run || run.order?.id === order.id) return [];
  const does = `first continue or end ${run.id}, which is in the way`;
  return [{ does, command: `muster why ${run.id}`, follows: "then resume the job" }];
}

const offerPreparation = ({ command, says, risk }: NextStep): Choice => ({
  does: "first start the nodes that are down",
  command,
  follows: sanitize([says, risk, "Then resume the job"].filter(Boolean).join(". ")),
});

const offerHostRepair = (hosts: readonly string[]): Choice => ({
  does: `first bring back the silent agent on ${listNames(hosts)}`,
  command: "muster hosts",
  follows: "then resume the job. If a host stays dead, end the job; the abort suggests what can run without it",
});

/** The silent hosts without which the step of this pause cannot go on. A host that was told to power off is meant to be silent. */
function listAwaitedHosts(order: Order, clusters: readonly ClusterNow[], pause: Order["resumedFrom"]): string[] {
  const step = order.steps[pause?.step ?? -1];
  if (!pause || !step || isSettled(step) || [...PASSING_RULES, "still-on"].includes(pause.rule)) return [];
  const listHosts = (concerned: readonly ClusterNow[]): string[] => {
    const nodes = concerned.flatMap(listSilent).filter(({ node }) => !order.options.without.includes(node));
    return [...new Set(nodes.map((node) => node.host))];
  };
  if (step.kind === "run")
    return pause.rule === "agent-silent" ? listHosts(clusters.filter((now) => now.cluster.name === step.cluster)) : [];
  if (clusters.some((now) => !now.isHeard(step.host))) return [step.host];
  // In an outage, a command waits until every node of the cluster is seen stopped.
  const stopped = clusters.filter(
    ({ facts, nodes }) => facts.takenDown && nodes.some((node) => node.host === step.host),
  );
  return pause.rule === "not-stopped" ? listHosts(stopped) : [];
}

/** The same run could not begin, for the same reason as before the last resume. */
function isRefusedAgain({ life, steps, resumedFrom }: Order): boolean {
  if (life.is !== "paused" || life.rule !== resumedFrom?.rule || life.step !== resumedFrom.step) return false;
  const step = steps[life.step ?? -1];
  return step?.kind === "run" && step.state === "ahead" && !PASSING_RULES.includes(life.rule);
}

/** What a paused order may need first: the return of a host that others have drained, or the start of nodes that it does not hold. */
function findPrerequisite(
  fleet: FleetState,
  order: Order,
  clusters: readonly ClusterNow[],
  judge: Judge,
): NextStep | undefined {
  const { rule = "", step: index = null } = order.life.is === "paused" ? order.life : {};
  const paused = order.steps[index ?? -1];
  const judgeHosts = (verb: Verb, hosts: readonly string[]): readonly Refusal[] =>
    hosts.length > 0
      ? judge({ verb, clusters: [], options: { ...NO_OPTIONS, hosts, job: order.options.job ?? "" } })
      : [];
  const mayHaveFinished = findKind(fleet.kinds, order)?.mayHaveFinished?.(order, clusters);
  if (mayHaveFinished && judgeHosts(order.verb, order.options.hosts ?? []).length === 0) return undefined;
  const drains = clusters.flatMap((now) => listHostDrains(now));
  const ownHosts = drains.flatMap(({ by, host }) => (by === order.id ? host : []));
  const isDrainRefused = paused?.verb === "drain" && judgeHosts("drain", paused.host?.split(", ") ?? []).length > 0;
  const isInTheWay = (host: string): boolean =>
    order.steps.some((step) => step.host === host) ? rule === "drained-by-other" : isDrainRefused;
  const foreignDrains = drains.filter(({ by, host }) => by !== order.id && isInTheWay(host));
  // A host that the order has taken over stays drained for the cluster of its outage.
  const isOutageHeldUp = isDrainRefused && Boolean(order.options.outage?.length);
  const finishedDrains = drains.filter(({ by, verb }) => isOutageHeldUp && by === order.id && verb === "return");
  const isAboutStart = clusters.some(({ definition }) => definition.rules[rule]?.about === "starting");
  const isReturnHeldUp = paused?.verb === "return" && (paused.state === "broken" || isAboutStart);
  const needsEveryNode =
    isReturnHeldUp ||
    rule === CANNOT_FINISH ||
    judgeHosts("return", ownHosts).some((one) => one.rule === CANNOT_FINISH);
  const fallen = clusters.filter(
    (now) =>
      !takesClusters(order.verb) &&
      !order.options.outage?.includes(now.cluster.name) &&
      now.runs.every(({ life }) => life.is === "ended") &&
      listMissing(now).some(({ node }) => needsEveryNode || !isWantedDown(now, node)),
  );
  return choosePassing(
    [
      ...[...foreignDrains, ...finishedDrains].map((drain) => offerReturn(drain, clusters)),
      ...fallen.map((now) => offerStart(fleet, now, order)),
    ],
    judge,
  );
}

/** The planner's walk refuses the order's next run, and ending the order opens a way on. Otherwise it may as well wait for the repair. */
function explainRefusedStep(
  fleet: FleetState,
  order: Order,
  { judgeStep, createJudge }: OrderJudges,
): string | undefined {
  for (const step of [...listInState(order, "broken"), ...listDue(order)].filter(isRun)) {
    const [refusal] = judgeStep(step);
    if (!refusal) continue;
    const ended = imagineEnded(fleet, order);
    const now = ended.readCluster(step.cluster);
    const [way] = now ? listNextSteps(ended, now, createJudge(ended)) : [];
    if (!way || (way.request && way.needs !== "repair")) return `its next step would be refused (${refusal.rule})`;
  }
  return undefined;
}

function imagineEnded(fleet: FleetState, order: Order): FleetState {
  const life = { is: "ended", how: "aborted", verdict: "", atMs: order.lastAtMs } as const;
  const readCluster = (name: string): ClusterNow | undefined => {
    const now = fleet.readCluster(name);
    return now && { ...now, facts: omitOpenWork(now.facts, order.id) };
  };
  return { ...fleet, readCluster, orders: fleet.orders.map((one) => (one.id === order.id ? { ...one, life } : one)) };
}

/** Why the order cannot go on as it was planned, because of what other jobs have done since. */
function explainOvertaken(fleet: FleetState, order: Order): string | undefined {
  const outdated = findKind(fleet.kinds, order)?.explainOutdated?.(fleet, order);
  if (outdated) return outdated;
  const [risen] = listRisenLeftOut(order);
  if (risen && listRuns(order).length === 0) return `it leaves out ${risen}, which runs again`;
  const isRolling = (cluster: string): boolean =>
    order.steps.some(
      (step) =>
        step.kind === "run" &&
        step.cluster === cluster &&
        isVerbAmong(step.verb, ["return", "roll"]) &&
        !isSettled(step),
    );
  for (const name of bringsBack(order.verb) && !takesClusters(order.verb) ? order.clusters.filter(isRolling) : []) {
    const [last] = fleet.readCluster(name)?.runs ?? [];
    const isOfOthers = last && last.order?.id !== order.id && !last.isUnattended && beganAfter(last, order);
    if (isOfOthers && last.verb === "stop") return `${last.id} has stopped ${name} in the meantime`;
  }
  return undefined;
}
