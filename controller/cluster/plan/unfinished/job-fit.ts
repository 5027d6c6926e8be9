/** Checks whether an earlier job still fits the cluster's present state. Both its resume and its undo use this one check. Pure. */

import { listNames } from "../../../../shared/document/nearest.ts";
import { inOneUnit } from "../../../../shared/duration-text.ts";
import { nameTask } from "../../../../shared/tasks.ts";
import { PATCH_JOB } from "../drain/drained-nodes.ts";
import type { ClusterSnapshot } from "../node-states.ts";
import { readStepOrigin } from "../origin.ts";
import { groupNodes, readRelease } from "../pending-restart.ts";
import type { PlannedPhase, PlanRequest, Refusal } from "../plan-types.ts";
import type { Release } from "../rollout/rollout-types.ts";
import { isTaskNode, listRequestedTasks, type TaskRequest } from "../tasks/requested-tasks.ts";
import { listPhaseNodes } from "../tasks/task-phases.ts";
import type { RequestedTask } from "../tasks/task-types.ts";
import {
  findAttempt,
  hasHadTask,
  isApplied,
  isUnresolved,
  listAttempts,
  listNewerChanges,
  listUndoable,
  type NodeChange,
} from "./changes.ts";
import { findTaskDigest } from "./outdated-tasks.ts";
import { listLastReleases, listSeriesChanges } from "./version-changes.ts";

export const VERSION_RULE = "version-changed";
export const UNDO_CHANGED = "undo-changed";
const MAY_HAVE_RUN = "task-may-have-run";
/** The rules that no repair of the cluster satisfies, because the job belongs to a state that has gone. */
export const UNFIT_RULES: readonly string[] = [
  "newer-change",
  "upgraded-by-hand",
  "task-unusable",
  VERSION_RULE,
  MAY_HAVE_RUN,
];

/** The plan of a resume or undo mentions the job's age only if its last task ran longer ago than this. */
const MENTIONED_AFTER_MS = 3_600_000;

interface JobRequest extends PlanRequest {
  /** The nodes on which the request would act. */
  readonly acted: ReadonlySet<string>;
  /** By node, the release that it runs now, where that is known. */
  readonly releases: Readonly<Record<string, Release>>;
}

export interface JobFit {
  readonly refused: readonly Refusal[];
  readonly warnings: readonly string[];
  readonly notes: readonly string[];
}

export function evaluateJobFit(
  planned: PlanRequest,
  snapshot: ClusterSnapshot,
  phases: readonly PlannedPhase[],
): JobFit {
  const { undo, resumes } = planned.options;
  // If this is a step of a resumed job, the resume was already evaluated with the job's plan.
  const job = undo || (readStepOrigin(planned.options)?.taskJob ? undefined : resumes);
  if (!job) return { refused: [], warnings: [], notes: [] };
  const found = planned.cluster.nodes.map((node) => [node.name, readRelease(snapshot, node)] as const);
  const releases = Object.fromEntries(found.flatMap(([node, release]) => (release ? [[node, release]] : [])));
  const request = { ...planned, releases, acted: listPhaseNodes(phases) };
  const own = listAttempts(request.clusterRecord.changes).filter(({ change }) => change.job === job);
  const runsTask = listRequestedTasks(request).length > 0;
  return {
    refused: [
      ...(undo ? refuseUndo(request, job) : refuseResume(request, job, own)),
      ...(runsTask ? [...refuseUpgradeByHand(request, job, own), ...refuseMissingTasks(request)] : []),
    ],
    warnings: undo ? [] : warnOfRepeats(request, own),
    notes: describeAge(request, job, own),
  };
}

/**
 * Refuses an undo whose command has changed since its task ran. `findDigest` returns the digest of the undo that the node would get now:
 * undefined or empty if there is none, or if that is not known.
 */
export function refuseChangedUndos(
  { clusterRecord, options }: TaskRequest,
  findDigest: (undone: NodeChange) => string | undefined,
): Refusal[] {
  const edited = listUndoable(clusterRecord.changes, options.undo).filter((one) => {
    const { undoDigest } = one.attempt;
    return !options.without.includes(one.node) && undoDigest !== "" && (findDigest(one) || undoDigest) !== undoDigest;
  });
  return [...Map.groupBy(edited, ({ change }) => change.task)].flatMap(([task, same]) =>
    refuseIf(true, UNDO_CHANGED, {
      message: `agent.yaml on ${listNames([...new Set(same.map(({ attempt }) => attempt.host))])} has another undo for the task ${task} than when it ran`,
      passesWhen: "agent.yaml has the earlier undo again",
      risk: "runs an undo that may belong to another version of the task",
    }),
  );
}

/** Refuses tasks that no host has any more. Only for advice, which asks no host; a live plan quotes the host's own answer. */
function refuseMissingTasks(request: JobRequest): Refusal[] {
  const { cluster, clusterRecord, probing } = request;
  const isMissing = (task: RequestedTask): boolean =>
    cluster.nodes.every(({ host }) => findTaskDigest(clusterRecord, host, task) === "");
  return (probing === "capture" ? listRequestedTasks(request).filter(isMissing) : []).map((task) => ({
    rule: "task-unusable",
    message: `agent.yaml no longer has the ${nameTask(task)}`,
    passesWhen: "agent.yaml has it again",
    override: null,
  }));
}

function refuseUndo(request: JobRequest, job: string): Refusal[] {
  const { changes = [], versionChanges } = request.clusterRecord;
  const planned = listUndoable(changes, job).filter(
    ({ change, node }) => change.scope === "cluster" || request.acted.has(node),
  );
  const newer = planned.flatMap((one) => [
    ...listNewerChanges(changes, one).map((change) => `the task ${change.task} of ${change.job}`),
    ...(one.attempt.patchedBy ? [`the patch of ${one.attempt.patchedBy}`] : []),
  ]);
  const upgraded = planned.length > 0 ? listSeriesChanges(versionChanges, job, request.releases) : [];
  return [
    ...refuseIf(newer.length > 0, "newer-change", {
      message: `these nodes have been changed again since ${job}, by ${listNames([...new Set(newer)])}`,
      passesWhen: "the newer changes are undone, if they have an undo",
      risk: "runs the undo on a state that it was not written for",
    }),
    ...refuseDoubted(request, job, [...new Set(planned.map(({ node }) => node))]),
    ...refuseChangedUndos(request, ({ change, attempt }) =>
      findTaskDigest(request.clusterRecord, attempt.host, { name: change.task, isUndo: true }),
    ),
    ...refuseIf(upgraded.length > 0, "series-changed", {
      message: `${job} has changed the release series: ${describeSteps(upgraded)}`,
      passesWhen: "the upgrade is kept, or the data are restored from a backup of the earlier release",
      risk: "starts the earlier release on data that the later one has written, which it may refuse or damage",
    }),
  ];
}

/** Refuses a resume that no longer fits the cluster. A start that runs no task is never refused here. */
function refuseResume(request: JobRequest, job: string, own: readonly NodeChange[]): Refusal[] {
  const { definition, verb, options, clusterRecord, acted } = request;
  const { changes = [], versionChanges } = clusterRecord;
  const tasks = listRequestedTasks(request);
  const due = [...acted].filter(
    (node) => isTaskNode(options, node) && tasks.some((task) => !hasHadTask(changes, job, task, node)),
  );
  const lastPlace = Math.max(0, ...own.map(({ attempt }) => attempt.place));
  const newer = listAttempts(changes).filter(
    ({ change, node, attempt }) =>
      own.length > 0 &&
      attempt.place > lastPlace &&
      isApplied(attempt) &&
      change.moment !== "before" &&
      !tasks.some(({ name }) => name === change.task) &&
      (change.scope === "cluster" ? due.length > 0 : due.includes(node)),
  );
  const names = [...new Set(newer.map(({ change }) => `the task ${change.task} of ${change.job}`))];
  // A run pauses at the first node that comes back in another series, unless the vendor's own tool upgrades it.
  const isGuarded = definition.running?.upgradedBy !== undefined && !options.byTask && verb !== "start";
  const upgraded =
    isGuarded && (due.length > 0 || options.job === PATCH_JOB) ? listSeriesChanges(versionChanges, job) : [];
  return [
    ...refuseDoubted(request, job, due),
    ...refuseIf(names.length > 0, "newer-change", {
      message: `since ${job}, the nodes that it has yet to change have had ${listNames(names)}`,
      passesWhen: `the newer changes are undone. Otherwise close ${job}, and begin a new job`,
      risk: "runs an older change on top of a newer one",
    }),
    ...refuseIf(upgraded.length > 0, VERSION_RULE, {
      message: `${job} has changed the release series: ${describeSteps(upgraded)}`,
      passesWhen: "those nodes run their earlier release again; ask the vendor's manual whether their data allow that",
      risk: `gives the remaining nodes the same update, although ${definition.title} is upgraded with ${definition.running?.upgradedBy}`,
    }),
  ];
}

/**
 * Refuses to run a task or an undo on `nodes` if they may have had it without a record. An accepted job can still be undone on the nodes
 * that are known to have it.
 */
function refuseDoubted({ clusterRecord, options }: JobRequest, job: string, nodes: readonly string[]): Refusal[] {
  const own = clusterRecord.changes?.filter((change) => change.job === job) ?? [];
  // A job whose first task the journal has lost has no record.
  const doubt =
    own.length === 0 && clusterRecord.hasForgottenRuns ? "lost-runs" : own.find((change) => change.doubt)?.doubt;
  const cause =
    doubt === "accepted"
      ? `${job} was accepted as finished`
      : `the journal has lost runs that may have continued ${job}`;
  return refuseIf(nodes.length > 0 && (options.undo ? doubt === "lost-runs" : doubt !== undefined), MAY_HAVE_RUN, {
    message: `${cause}, so ${listNames(nodes)} may have had its ${options.undo ? "undo" : "task"} already`,
    passesWhen: `you have checked that on their hosts. If the work is finished, ${doubt === "accepted" ? "start what is down" : `close ${job}`} instead`,
    risk: "may run a command a second time on these nodes",
  });
}

/** Refuses if the task has failed and its nodes now run another version than Muster last saw: somebody else has then finished the work. */
function refuseUpgradeByHand(
  { clusterRecord, releases }: JobRequest,
  job: string,
  own: readonly NodeChange[],
): Refusal[] {
  const last = listLastReleases(clusterRecord.versionChanges);
  const isAwaited = (node: string): boolean =>
    clusterRecord.versionChanges?.some((one) => one.node === node && !one.now) ?? false;
  const steps = own.flatMap(({ node, attempt }) => {
    const [was, now] = [last[node]?.version ?? attempt.versionBefore, releases[node]?.version];
    const hasMoved = isUnresolved(attempt) && was && now && was !== now && !isAwaited(node);
    return hasMoved ? `${node} from ${was} to ${now}` : [];
  });
  return refuseIf(steps.length > 0, "upgraded-by-hand", {
    message: `since ${job} failed, something other than Muster has taken ${listNames(steps)}`,
    passesWhen: `the nodes run that earlier version again. If the work is finished, close ${job} instead`,
    risk: "runs a command that was written for another version, which can downgrade the nodes",
  });
}

function warnOfRepeats(request: JobRequest, own: readonly NodeChange[]): string[] {
  const { wallMs } = request;
  const requested = listRequestedTasks(request).map(({ name }) => name);
  const repeated = own.filter(({ change, attempt }) => attempt.outdated && requested.includes(change.task));
  return [...Map.groupBy(repeated, ({ change }) => change).entries()].map(([change, same]) => {
    const nodes = listNames(same.map(({ node }) => node));
    const { outdated, atMs = 0 } = findAttempt(change, same[0]?.node ?? "") ?? {};
    const age = wallMs === undefined ? "long" : inOneUnit(wallMs - atMs);
    return outdated === "task-changed"
      ? `${nodes} had another command for the task ${change.task} than agent.yaml has now, so it runs there again. To keep the earlier one: --override task-changed`
      : `The task ${change.task} ran ${age} ago, so it runs again. To rely on that earlier run: --override task-too-old`;
  });
}

function describeAge({ wallMs }: JobRequest, job: string, own: readonly NodeChange[]): string[] {
  const lastMs = Math.max(0, ...own.map(({ attempt }) => attempt.atMs));
  const isOld = wallMs !== undefined && lastMs > 0 && wallMs - lastMs > MENTIONED_AFTER_MS;
  return isOld ? [`The last task of ${job} ran ${inOneUnit(wallMs - lastMs)} ago`] : [];
}

const refuseIf = (isRefused: boolean, rule: string, texts: Omit<Refusal, "rule" | "override">): Refusal[] =>
  isRefused ? [{ rule, ...texts, override: rule }] : [];

const describeSteps = (steps: readonly { node: string; was: Release; now: Release }[]): string =>
  groupNodes(steps.map(({ node, was, now }) => [node, `from ${was.version} to ${now.version}`]))
    .map(([nodes, step]) => `${listNames(nodes)} ${step}`)
    .join("; ");
