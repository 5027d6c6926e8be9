/** Ranks the choices of a paused job, by finding the blockers that would make a resume lead only to the next pause. Pure. */

import { isLarge } from "../../../shared/cluster/cluster.ts";
import { listNames } from "../../../shared/document/nearest.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import { bringsBack, isVerbAmong, takesClusters, type Verb } from "../../../shared/verbs.ts";
import { rankChoices } from "../../cluster/plan/chooser.ts";
import type { Refusal } from "../../cluster/plan/plan-types.ts";
import { listHostDrains, omitOpenWork } from "../../cluster/plan/unfinished/unfinished.ts";
import { CANNOT_FINISH } from "../../cluster/plan/walk/dead-ends.ts";
import { askFor, type Choice } from "../../cluster/run/base/choice.ts";
import { beganAfter, isRun, type Job, type JobStep, listRuns, type RunStep } from "../../store/jobs/job.ts";
import type { JobPauseRule } from "../../store/jobs/job-events.ts";
import { listLeftOutStartedSince } from "../../store/jobs/left-out-nodes.ts";
import { findKind } from "../../store/jobs/scope.ts";
import { isResolved, listDue, listInState } from "../../store/jobs/steps.ts";
import { isDesiredDown, listMissing } from "./bring-back.ts";
import { listNextSteps } from "./choose-next.ts";
import { choosePassing } from "./evaluate-offers.ts";
import { type ClusterNow, type FleetState, NO_OPTIONS } from "./fleet-state.ts";
import { listSilent } from "./leave-out.ts";
import type { NextStep, RequestCheck } from "./next-step.ts";
import { offerReturn, offerStart } from "./suggest-continuation.ts";

/** The checks by the planner's rules: one for the job's own step, and one for any request in a fleet. */
export interface JobChecks {
  readonly evaluateStep: (step: RunStep) => readonly Refusal[];
  readonly createCheck: (fleet: FleetState) => RequestCheck;
}

/** The rules of pauses whose cause ends with time, or with the resume itself. */
const PASSING_RULES: readonly JobPauseRule[] = ["asked", "window", "cluster-changed", "run-open", "still-starting"];

/** The choices of a paused job, the best first. The resume is the first candidate, and the abort is the fallback. */
export function rankJobChoices(fleet: FleetState, job: Job, choices: Choice[], checks: JobChecks): Choice[] {
  const { id, status } = job;
  const clusters = job.clusters.flatMap((name) => fleet.readCluster(name) ?? []);
  const end = (why: string, follows: string): Choice => ({
    ...{ does: `end the job, because ${why}`, follows },
    ...askFor({ do: "abort", target: id }),
  });
  const [usual] = choices;
  if (status.is !== "paused" || !usual) return choices;
  const superseded = findKind(fleet.kinds, job)?.explainSuperseded?.(job, clusters);
  if (superseded) return [{ ...end(superseded, "no node is touched"), recommended: true }];
  const overtaken = explainOvertaken(fleet, job);
  const small = clusters.filter(({ cluster }) => !isLarge(cluster));
  const mayNeedStep = !overtaken && status.rule !== "asked";
  const step = mayNeedStep ? findPrerequisite(fleet, job, small, checks.createCheck(fleet)) : undefined;
  const first = [...offerAnswer(fleet, job, job.steps[status.step ?? -1]), ...(step ? [offerPreparation(step)] : [])];
  const silent = listAwaitedHosts(job, clusters, status);
  const isStillSilent = silent.length > 0 && listAwaitedHosts(job, clusters, job.resumedFrom).length > 0;
  const hasNotHelped = isStillSilent || isRefusedAgain(job);
  const findBlocker = (): string | undefined =>
    overtaken ??
    explainRefusedStep(fleet, job, checks) ??
    (isStillSilent ? `the agent on ${listNames(silent)} is still silent` : undefined) ??
    (hasNotHelped ? "resuming it has not helped" : undefined);
  const last = silent.length > 0 ? offerHostRepair(silent) : usual;
  const candidates = [
    ...first.map((suggestion) => ({ suggestion, findBlocker: () => undefined })),
    { suggestion: last, findBlocker },
  ];
  const follows = "no node is touched; the abort suggests what to run next, and the job can be resumed later";
  // The usual choice may only show something, and nothing is known about what follows a resume that has not helped.
  const isAssured = (chosen: Choice): boolean => {
    if (chosen.asks === "abort") return !hasNotHelped;
    return chosen === last ? chosen.asks !== undefined : !step?.risk;
  };
  return rankChoices(choices, candidates, (why) => end(why, follows), isAssured);
}

/** Offers to deal first with somebody else's paused run, if one is in the way. */
function offerAnswer(fleet: FleetState, job: Job, paused: JobStep | undefined): Choice[] {
  const run =
    paused?.kind === "run" && fleet.readCluster(paused.cluster)?.runs.find(({ status }) => status.is === "paused");
  if (!run || run.parentJob?.id === job.id) return [];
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
function listAwaitedHosts(job: Job, clusters: readonly ClusterNow[], pause: Job["resumedFrom"]): string[] {
  const step = job.steps[pause?.step ?? -1];
  if (!pause || !step || isResolved(step)) return [];
  const needsNoHost = [...PASSING_RULES, "still-on"].includes(pause.rule);
  if (needsNoHost) return [];
  const listHosts = (concerned: readonly ClusterNow[]): string[] => {
    const nodes = concerned.flatMap(listSilent).filter(({ node }) => !job.options.without.includes(node));
    return [...new Set(nodes.map((node) => node.host))];
  };
  if (step.kind === "run")
    return pause.rule === "agent-silent" ? listHosts(clusters.filter((now) => now.cluster.name === step.cluster)) : [];
  if (clusters.some((now) => !now.isHeard(step.host))) return [step.host];
  // In an outage, a command waits until every node of the cluster is seen stopped.
  const stopped = clusters.filter(
    ({ clusterRecord, nodes }) => clusterRecord.isStoppedOnPurpose && nodes.some((node) => node.host === step.host),
  );
  return pause.rule === "not-stopped" ? listHosts(stopped) : [];
}

/** Whether the same run could not begin, for the same reason as before the last resume. */
function isRefusedAgain({ status, steps, resumedFrom }: Job): boolean {
  if (status.is !== "paused" || status.rule !== resumedFrom?.rule || status.step !== resumedFrom.step) return false;
  const step = steps[status.step ?? -1];
  return step?.kind === "run" && step.state === "ahead" && !PASSING_RULES.includes(status.rule);
}

/**
 * What a paused job may need first: the return of a host that others have drained, or the start of nodes that it has not stopped itself.
 */
function findPrerequisite(
  fleet: FleetState,
  job: Job,
  clusters: readonly ClusterNow[],
  check: RequestCheck,
): NextStep | undefined {
  const { rule = "", step: index = null } = job.status.is === "paused" ? job.status : {};
  const paused = job.steps[index ?? -1];
  const evaluateHosts = (verb: Verb, hosts: readonly string[]): readonly Refusal[] =>
    hosts.length > 0
      ? check({ verb, clusters: [], options: { ...NO_OPTIONS, hosts, job: job.options.job ?? "" } })
      : [];
  const mayHaveFinished = findKind(fleet.kinds, job)?.mayHaveFinished?.(job, clusters);
  if (mayHaveFinished && evaluateHosts(job.verb, job.options.hosts ?? []).length === 0) return undefined;
  const drains = clusters.flatMap((now) => listHostDrains(now));
  const ownHosts = drains.flatMap(({ by, host }) => (by === job.id ? host : []));
  const isDrainRefused = paused?.verb === "drain" && evaluateHosts("drain", paused.host?.split(", ") ?? []).length > 0;
  const isInTheWay = (host: string): boolean =>
    job.steps.some((step) => step.host === host) ? rule === "drained-by-other" : isDrainRefused;
  const foreignDrains = drains.filter(({ by, host }) => by !== job.id && isInTheWay(host));
  // A host that the job has taken over stays drained for the cluster of its outage.
  const isOutageBlocked = isDrainRefused && Boolean(job.options.outage?.length);
  const finishedDrains = drains.filter(({ by, verb }) => isOutageBlocked && by === job.id && verb === "return");
  const isAboutStart = clusters.some(({ definition }) => definition.rules[rule]?.about === "starting");
  const isReturnBlocked = paused?.verb === "return" && (paused.state === "broken" || isAboutStart);
  const needsEveryNode =
    isReturnBlocked ||
    rule === CANNOT_FINISH ||
    evaluateHosts("return", ownHosts).some((one) => one.rule === CANNOT_FINISH);
  const isMeantToRun = (now: ClusterNow): boolean =>
    !takesClusters(job.verb) && !job.options.outage?.includes(now.cluster.name);
  const isIdle = (now: ClusterNow): boolean => now.runs.every(({ status }) => status.is === "ended");
  const lacksNode = (now: ClusterNow): boolean =>
    listMissing(now).some(({ node }) => needsEveryNode || !isDesiredDown(now, node));
  const unexpectedlyDown = clusters.filter((now) => isMeantToRun(now) && isIdle(now) && lacksNode(now));
  return choosePassing(
    [
      ...[...foreignDrains, ...finishedDrains].map((drain) => offerReturn(drain, clusters)),
      ...unexpectedlyDown.map((now) => offerStart(fleet, now, job)),
    ],
    check,
  );
}

/**
 * Returns a reason to end the job if the planner refuses its next run, and ending the job makes another request possible. Otherwise the job
 * may as well wait for the repair.
 */
function explainRefusedStep(fleet: FleetState, job: Job, { evaluateStep, createCheck }: JobChecks): string | undefined {
  for (const step of [...listInState(job, "broken"), ...listDue(job)].filter(isRun)) {
    const [refusal] = evaluateStep(step);
    if (!refusal) continue;
    const ended = imagineEnded(fleet, job);
    const now = ended.readCluster(step.cluster);
    const [suggestion] = now ? listNextSteps(ended, now, createCheck(ended)) : [];
    if (!suggestion || (suggestion.request && suggestion.needs !== "repair"))
      return `its next step would be refused (${refusal.rule})`;
  }
  return undefined;
}

function imagineEnded(fleet: FleetState, job: Job): FleetState {
  const status = { is: "ended", how: "aborted", verdict: "", atMs: job.lastAtMs } as const;
  const readCluster = (name: string): ClusterNow | undefined => {
    const now = fleet.readCluster(name);
    return now && { ...now, clusterRecord: omitOpenWork(now.clusterRecord, job.id) };
  };
  return { ...fleet, readCluster, jobs: fleet.jobs.map((one) => (one.id === job.id ? { ...one, status } : one)) };
}

/** Why the job cannot go on as it was planned, because of what other jobs have done since. */
function explainOvertaken(fleet: FleetState, job: Job): string | undefined {
  const outdated = findKind(fleet.kinds, job)?.explainOutdated?.(fleet, job);
  if (outdated) return outdated;
  const [unexpectedlyUp] = listLeftOutStartedSince(job);
  if (unexpectedlyUp && listRuns(job).length === 0) return `it leaves out ${unexpectedlyUp}, which runs again`;
  const isUnfinishedTurn = (step: RunStep): boolean => isVerbAmong(step.verb, ["return", "roll"]) && !isResolved(step);
  const isRolling = (cluster: string): boolean =>
    job.steps.some((step) => step.kind === "run" && step.cluster === cluster && isUnfinishedTurn(step));
  for (const name of bringsBack(job.verb) && !takesClusters(job.verb) ? job.clusters.filter(isRolling) : []) {
    const [last] = fleet.readCluster(name)?.runs ?? [];
    const isOfOthers = last && last.parentJob?.id !== job.id && !last.isUnattended;
    if (isOfOthers && beganAfter(last, job) && last.verb === "stop")
      return `${last.id} has stopped ${name} in the meantime`;
  }
  return undefined;
}
