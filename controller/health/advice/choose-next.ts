/** Advises what a person should do next about a cluster: the smallest request that mends what is wrong now. Pure. */

import { formatSteering } from "../../../shared/advice/format-request.ts";
import { listNames } from "../../../shared/document/nearest.ts";
import { describeVerb, type Verb } from "../../../shared/verbs.ts";
import { describeUnfinished } from "../../cluster/plan/unfinished/describe-unfinished.ts";
import {
  findRivalry,
  isUnfinishedChange,
  listHostDrains,
  listTrials,
  listUnfinished,
} from "../../cluster/plan/unfinished/unfinished.ts";
import { listRuns } from "../../store/jobs/job.ts";
import { isResting } from "../../store/jobs/occupancy.ts";
import type { JobScope } from "../../store/jobs/scope.ts";
import { lacksNeededNode, listMissing } from "./bring-back.ts";
import { offerEndOfAbort, offerRebuild, offerRepair, offerSilentHosts } from "./by-hand.ts";
import { choosePassing, explainRefusal, offerPreview } from "./evaluate-offers.ts";
import {
  type ClusterNow,
  type FleetState,
  findLastDecisiveRun,
  findRootJobId,
  findRootJobIdOf,
  findUnfinishedOutage,
  isJob,
  listNeighboursOnDrains,
  listWork,
  type Work,
} from "./fleet-state.ts";
import { listSilent } from "./leave-out.ts";
import { findLastWork, listResumeStages } from "./list-resumes.ts";
import type { NextStep, Offer, RequestCheck, Stage } from "./next-step.ts";
import {
  mendsAlarm,
  offerNewTrial,
  offerResume,
  offerReturn,
  offerStart,
  offerStartBeforeReturn,
} from "./suggest-continuation.ts";
import { offerNeeded } from "./suggest-needed.ts";
import { offerAcceptance, offerReversal, offerUndo } from "./suggest-reversal.ts";

/**
 * Lists the next steps for a cluster, or none if there is nothing to do. The step that continues the work comes first, then a start of the
 * nodes that are unexpectedly down and the undo, if those pass too. Without `planner`, only a plan is advised. `asked` names the clusters
 * whose advice is being chosen already, so that two which block each other end the search.
 */
export function listNextSteps(
  fleet: FleetState,
  now: ClusterNow,
  planner: RequestCheck | null,
  asked: readonly string[] = [now.cluster.name],
): NextStep[] {
  const waiting = findWait(fleet, now);
  if (waiting) return [waiting];
  const jobs = listJobs(fleet, now);
  const start = offerStart(fleet, now, listWork(fleet, now)[0]);
  const offers = listOffers(fleet, now, jobs, start);
  if (!planner) return offerUnchecked(now, offers);
  const check: RequestCheck = (request) => planner({ ...request, isAdvice: true });
  const first =
    choosePassing([...offers, ...offerNeeded(fleet, now, offers, check)], check) ??
    offerFallback(fleet, now, offers, check, asked);
  if (!first) return [];
  if (!first.request?.options.powerOn && now.hostsOff.length > 0)
    return [{ command: "muster hosts", says: `First switch on ${listNames(now.hostsOff)}`, needs: "repair" }];
  const ofNeighbour = findWaitOfNeighbour(fleet, now, first);
  if (ofNeighbour) return [ofNeighbour];
  const others = [start, ...jobs.slice(0, 1).map((jobId) => offerUndo(fleet, now, jobId, check))];
  const passing = others.flatMap((offer) => choosePassing([offer], check) ?? []);
  return [first, ...passing.filter(({ command, needs }) => command !== first.command && !needs)];
}

/** Lists what a person who looks at the latest job may want although no alarm asks for it: that job's resume or reversal. */
export function listOtherSuggestions(fleet: FleetState, now: ClusterNow, check: RequestCheck | null): NextStep[] {
  const [latest] = listWork(fleet, now);
  if (!latest) return [];
  const resume = offerResume(fleet, now, findRootJobId(latest));
  if (!check) return offerPreview(resume);
  const suggestions = [
    choosePassing([resume], check) ?? explainRefusal(resume, check),
    choosePassing([offerReversal(now, latest)], check),
  ];
  return suggestions.flatMap((suggestion) => suggestion ?? []);
}

/**
 * Lists the ids of the root jobs that concern the cluster, the latest first. The latest may have been on a shared host, and have changed
 * nothing here.
 */
function listJobs(fleet: FleetState, now: ClusterNow): string[] {
  const lastRun = findLastDecisiveRun(now.runs);
  const ids = [
    ...listWork(fleet, now).slice(0, 1).map(findRootJobId),
    ...listUnfinished(now)
      .flatMap((one) => (isUnfinishedChange(one) || one.kind === "failed-check" ? one.job : []))
      .reverse(),
    ...(lastRun && !lastRun.isUnattended ? [findRootJobId(lastRun)] : []),
  ];
  return [...new Set(ids.map((id) => findRootJobIdOf(fleet, id)))];
}

function listOffers(fleet: FleetState, now: ClusterNow, jobs: readonly string[], start: Offer): Offer[] {
  const resumes = jobs.flatMap((jobId) => {
    const offer = offerResume(fleet, now, jobId);
    return mendsAlarm(fleet, now, jobId, offer.requests) ? offer : [];
  });
  const requests = resumes.flatMap((one) => one.requests);
  const neighbours = listNeighboursOnDrains(fleet, now);
  const offers = [
    ...(resumes.some(({ requests: [first] }) => first && lacksNeededNode(now, first)) ? [start] : []),
    ...resumes,
    ...(Object.values(listTrials(now)).some(({ is }) => is === "failed") ? [offerNewTrial(now)] : []),
    start,
    // A return also waits for the other clusters on its host to be whole.
    ...neighbours.map((other) => offerStart(fleet, other, listWork(fleet, other)[0])),
    ...listHostDrains(now).map((drain) => offerReturn(drain, [now])),
    ...[now, ...neighbours].map(offerStartBeforeReturn),
    // A trial that was only interrupted matters if it blocks what is left of a job.
    ...[...new Set(requests.flatMap(({ clusters }) => [now.cluster.name, ...clusters]))]
      .flatMap((name) => fleet.readCluster(name) ?? [])
      .map(offerNewTrial),
  ];
  const outage = findUnfinishedOutage(now.cluster.name, now.runs, (id) => fleet.jobs.find((one) => one.id === id));
  const isEmpty = offers.every((one) => one.requests.length === 0);
  return outage && isEmpty ? [offerStart(fleet, now, listWork(fleet, now)[0], true)] : offers;
}

/** Advises without the planner, as for a large cluster: previews the first request that the nodes' states alone do not rule out. */
function offerUnchecked(now: ClusterNow, offers: readonly Offer[]): NextStep[] {
  const unstartable = [...listSilent(now).map(({ node }) => node), ...(findRivalry(now)?.nodes ?? [])];
  const isPossible = (request: Stage): boolean =>
    request.verb !== "start" ||
    Boolean(request.options.powerOn) ||
    unstartable.every((node) => request.options.without.includes(node));
  const [preview] = offers.flatMap((offer) => offerPreview({ ...offer, requests: offer.requests.filter(isPossible) }));
  const step = preview ?? offerRebuild(now) ?? (listMissing(now).length > 0 ? offerSilentHosts(now) : undefined);
  return step ? [step] : [];
}

/**
 * Advises when no offer passes. Another cluster may have to move first; otherwise a person removes the blocker, or closes the change by
 * hand.
 */
function offerFallback(
  fleet: FleetState,
  now: ClusterNow,
  offers: readonly Offer[],
  check: RequestCheck,
  asked: readonly string[],
): NextStep | undefined {
  // Only the return of a drained host repeats the check that a node there has failed. Other plans are refused for the drain.
  const returns = listHostDrains(now)
    .filter(({ host }) => listUnfinished(now, { kind: "failed-check", host }).length > 0)
    .map((drain) => offerReturn(drain, [now]));
  const [refused] = [...returns, ...offers].flatMap((offer) => offerRepair(now, offer, check) ?? []);
  const request = refused?.request ?? offers.flatMap(({ requests }) => requests)[0];
  const ofOther = request && findStepOfBlocker(fleet, request, check, asked);
  return ofOther ?? offerAcceptance(now, request ? check(request) : []) ?? refused ?? offerRebuild(now);
}

/** Finds open work in another cluster of the request, or in a cluster that this one needs. Such work comes first. */
function findWaitOfNeighbour(fleet: FleetState, now: ClusterNow, { request, needs }: NextStep): NextStep | undefined {
  const related = [...(request?.clusters ?? []), ...(needs === "repair" ? (now.cluster.needs ?? []) : [])];
  const ofHosts = request?.verb === "return" ? listNeighboursOnDrains(fleet, now) : [];
  const neighbours = [...related.flatMap((name) => fleet.readCluster(name) ?? []), ...ofHosts];
  return neighbours.flatMap((one) => (one === now ? [] : (findWait(fleet, one) ?? [])))[0];
}

/** Finds the next step of another cluster that blocks the request, itself or through `needs`, such as the resume of that cluster's job. */
function findStepOfBlocker(
  fleet: FleetState,
  request: JobScope,
  check: RequestCheck,
  asked: readonly string[],
): NextStep | undefined {
  const names = check(request).flatMap(({ rule, cluster: name = "" }) => {
    if (rule === "needs-down") return fleet.readCluster(name)?.cluster.needs ?? [];
    if (rule !== "needed-by" || request.verb === "stop") return name;
    return fleet.clusters.flatMap(({ cluster }) => (cluster.needs?.includes(name) ? cluster.name : []));
  });
  const blockers = [...new Set(names)].filter((name) => !asked.includes(name));
  return blockers
    .flatMap((name) => fleet.readCluster(name) ?? [])
    .map((other) => listNextSteps(fleet, other, check, [...asked, ...blockers])[0])
    .find((step) => step && step.needs !== "repair");
}

/** Warns when somebody repeats a command whose last run could be resumed instead. */
export function warnOfRepeat(fleet: FleetState, cluster: string, verb: Verb): string[] {
  const now = describeVerb(verb).isChange ? fleet.readCluster(cluster) : undefined;
  const [latest] = now ? listWork(fleet, now) : [];
  if (!now || !latest) return [];
  const jobId = findRootJobId(latest);
  if (findLastWork(fleet, now, jobId)?.verb !== verb || listResumeStages(fleet, now, jobId).length === 0) return [];
  const resume = formatSteering({ do: "resume", target: jobId });
  return [`${jobId} is unfinished, and this ${verb} begins again. To do only what is left: ${resume}`];
}

/** Advises on the open work or running command that the cluster must wait for. Returns undefined if there is none. */
function findWait(fleet: FleetState, now: ClusterNow): NextStep | undefined {
  const { name } = now.cluster;
  const [latest] = listWork(fleet, now);
  // The runs of an aborted job go on, and a resume needs all its clusters.
  const ofLatest = latest && isJob(latest) ? listRuns(latest) : [];
  const isOpen = ({ status }: Work): boolean => status.is !== "ended";
  const open =
    now.runs.find(isOpen) ??
    fleet.jobs.find((one) => isOpen(one) && one.clusters.includes(name) && !isResting(one, name)) ??
    ofLatest.find(isOpen);
  // A job waits for its paused run, which may be that of another cluster.
  const paused = [open, ...(open && isJob(open) ? listRuns(open) : [])].find((one) => one?.status.is === "paused");
  if (paused) return { command: `muster why ${paused.id}`, says: `${paused.id} is paused`, needs: "" };
  const stalled = open && offerEndOfAbort(fleet, open);
  if (stalled) return stalled;
  if (open) return { command: `muster watch ${open.id}`, says: `Wait for the end of ${open.id}`, needs: "wait" };
  // The result of a command on a silent host may never come.
  const running = listUnfinished(now, { kind: "command" }).find(
    ({ command }) => !command.boot && now.isHeard(command.host),
  );
  return running && { command: `muster tasks ${name}`, says: `Wait: ${describeUnfinished(running)}`, needs: "wait" };
}
