/**
 * The state folded from the whole journal in stream order: clusters, runs, jobs, cluster records. Only the newest ended runs of a cluster
 * stay, as summaries, so that the state does not grow with the journal. Events that cannot be read are reported, never dropped silently.
 */

import type { Logger } from "../../shared/log.ts";
import {
  type Approval,
  type ApprovalEvent,
  applyApprovalEvent,
  endApproval,
  type GivenApproval,
  noteChangedFile,
} from "../cluster/approvals/approval.ts";
import type { ListedMember } from "../cluster/observations/layout/read-layout.ts";
import { isRollHalf } from "../cluster/plan/drain/roll-halves.ts";
import { type ClusterRecord, type DrainRecord, EMPTY_CLUSTER_RECORD } from "../cluster/plan/plan-types.ts";
import { applyHoldChanges, type HoldsByHost } from "../cluster/plan/unfinished/holds.ts";
import { type RunSummary, summarizeRun } from "../cluster/run/earlier/summarize-run.ts";
import { RUNS_COUNTED } from "../cluster/run/earlier/typical-duration.ts";
import { type ClusterRecordEvent, evolveClusterRecord, learnFromRun } from "../cluster/run/model/cluster-record.ts";
import { copyAlways, type EditMap } from "../cluster/run/model/edit-maps.ts";
import { begin, evolve } from "../cluster/run/model/evolve-run.ts";
import { updateRanWithout } from "../cluster/run/model/ran-without.ts";
import type { Run } from "../cluster/run/model/run.ts";
import type { RunEvent } from "../cluster/run/model/run-events.ts";
import { numberOf } from "../journal/chain.ts";
import { applyBootEvent, learnFromBoots } from "./desired-state/boot-record.ts";
import type { BootEvent, DesiredState, DesiredStates } from "./desired-state/desired-state.ts";
import { forgetRunning, NO_DESIRED_STATE } from "./desired-state/desired-state.ts";
import {
  learnDesiredStateFromJob,
  learnDesiredStateFromRun,
  learnDesiredStateFromUps,
} from "./desired-state/learn-desired-state.ts";
import { finishRenames, learnFromEdit, type NodeEdits } from "./file-edits.ts";
import { FLEET_LOG, type FleetEvent } from "./fleet-events.ts";
import { learnDrains } from "./jobs/drained-hosts.ts";
import {
  type HostChanges,
  learnChangesFromJob,
  learnChangesFromRecord,
  learnChangesFromRun,
} from "./jobs/host-changes.ts";
import { isJobId, JOB_LOG, type JobEvent } from "./jobs/job-events.ts";
import {
  applyJobEvent,
  applyRunChange,
  emptyJobs,
  findJob,
  forgetOldJobs,
  type JobIndex,
  resolveJobCommand,
} from "./jobs/job-projection.ts";
import { listJobsInUse } from "./jobs/unfinished-jobs.ts";
import { isKnown, newerType } from "./known-events.ts";
import { applyMuteEvent, type Mute, type MuteEvent } from "./mutes.ts";
import { applyNotified, type Notified, type NotifiedEvent } from "./notified.ts";
import { countResult, type RunResults } from "./run-results.ts";
import { evolveUps, NO_UPS_STATE, UPS_LOG, type UpsEvent, type UpsState } from "./ups-state.ts";

/** An event of CLUSTER.inventory, the log of a cluster's files. */
export type InventoryEvent = { readonly atMs: number; readonly who: string } & NodeEdits &
  (
    | {
        readonly type: "applied";
        readonly file: string;
        readonly text: string;
        readonly dropped?: readonly ListedMember[];
      }
    | { readonly type: "cluster-removed"; readonly reason: string }
  );

/** This many ended runs of a cluster are remembered, which is more than a list shows by default and more than estimates use. */
export const RUNS_REMEMBERED = 50;
/** How many examples of a drain or a return `keepExamples` keeps. They are few, because each node's are a kind of their own. */
const EXAMPLES_OF_HALVES = 3;

export interface StoredState extends HostChanges {
  /** The open runs. */
  readonly runs: Map<string, Run>;
  /** The newest ended runs of each cluster. */
  readonly ended: Map<string, RunSummary>;
  /** By cluster, newest first: the ids of older runs that stay in `ended` as examples. See `keepExamples`. */
  readonly examples: Map<string, readonly string[]>;
  /** By cluster: the number of its newest run. */
  readonly newest: Map<string, number>;
  /** By cluster: the counts of all runs that have ever ended. */
  readonly results: Map<string, RunResults>;
  readonly clusterRecords: Map<string, ClusterRecord>;
  /** The drains, by host. Read them with `listDrainedHosts`. */
  readonly drained: Map<string, DrainRecord>;
  readonly holds: HoldsByHost;
  /** By cluster: what should run. */
  readonly desiredStates: DesiredStates;
  /** By cluster: who was notified of what. */
  readonly notified: Map<string, readonly Notified[]>;
  /** The mutes by cluster, or under `_fleet`. Some may have expired. */
  readonly mutes: Map<string, readonly Mute[]>;
  /** By cluster: its newest file, who applied it, and the number of versions. */
  readonly files: Map<
    string,
    { readonly file: string; readonly text: string; readonly who: string; readonly version: number }
  >;
  /** By removed cluster: the version of its last file. */
  readonly removed: Map<string, number>;
  /** For each run that follows skipped numbers, by its id: the number of the run before it. */
  readonly follows: Map<string, number>;
  /** The newest restore from a backup. */
  restored: Extract<FleetEvent, { type: "restored" }> | null;
  ups: UpsState;
  readonly jobs: JobIndex;
  /** By plan: what a second person is or was to approve, oldest first. */
  readonly approvals: Map<string, Approval>;
  /** The number of events in each log. Those of runs and jobs that ended long ago are forgotten: see `headOf`. */
  readonly heads: Map<string, number>;
  /** Describes, for people, an event that only a newer version of Muster understands. Null if all events were understood. */
  newer: string | null;
}

export const emptyState = (): StoredState => ({
  runs: new Map(),
  ended: new Map(),
  examples: new Map(),
  newest: new Map(),
  results: new Map(),
  clusterRecords: new Map(),
  drained: new Map(),
  holds: new Map(),
  patches: new Map(),
  commands: new Map(),
  desiredStates: new Map(),
  notified: new Map(),
  mutes: new Map(),
  files: new Map(),
  removed: new Map(),
  follows: new Map(),
  restored: null,
  ups: NO_UPS_STATE,
  jobs: emptyJobs(),
  approvals: new Map(),
  heads: new Map(),
  newer: null,
});

export const readDesiredState = ({ desiredStates }: StoredState, cluster: string): DesiredState =>
  desiredStates.get(cluster) ?? NO_DESIRED_STATE;

export const clusterRecordLog = (cluster: string) => `${cluster}.facts`;
export const inventoryLog = (cluster: string) => `${cluster}.inventory`;
export const mutesLog = (cluster: string): string => `${cluster}.mutes`;
export const notifiedLog = (cluster: string) => `${cluster}.notified`;

/** The number of events in a log. Infinite for a run or job that ended so long ago that nothing can follow. */
export function headOf(state: StoredState, log: string): number {
  const { series, number } = numberOf(log);
  const last = series === JOB_LOG ? state.jobs.forgotten : (state.newest.get(series) ?? 0) - RUNS_REMEMBERED;
  const isLongAgo = number !== null && number <= last;
  return state.heads.get(log) ?? (isLongAgo ? Number.POSITIVE_INFINITY : 0);
}

/** An open run, or one of the newest that have ended. */
export function findRunSummary({ runs, ended }: StoredState, id: string): RunSummary | null {
  const open = runs.get(id);
  return open ? summarizeRun(open) : (ended.get(id) ?? null);
}

/**
 * Applies event `n` of a log to the state. The calls for a series of events may share one `edit`; then nobody may read the state before the
 * last event is applied. `evolved` is the run after the event, if it is known.
 */
export function applyEvent(
  state: StoredState,
  log: string,
  n: number,
  event: unknown,
  logger: Logger,
  { edit = copyAlways, evolved }: { readonly edit?: EditMap; readonly evolved?: Run | undefined } = {},
): void {
  state.heads.set(log, n);
  const newer = newerType(event);
  if (newer !== null) state.newer ??= `event ${n} of ${log} is "${newer}"`;
  const cluster = log.slice(0, log.lastIndexOf("."));
  const kind = log.slice(cluster.length + 1);
  try {
    const isOfRun = numberOf(log).number !== null && !isJobId(log);
    if (!isOfRun && !isKnown(event)) return;
    if (isJobId(log)) applyToJob(state, log, event as JobEvent);
    else if (log === FLEET_LOG) applyFleetEvent(state, event as FleetEvent);
    else if (log === UPS_LOG) applyUpsEvent(state, event as UpsEvent);
    else if (kind === "boots") applyToBoots(state, cluster, event as BootEvent);
    else if (kind === "approvals") applyApprovalEvent(state.approvals, event as ApprovalEvent);
    else if (kind === "facts") applyClusterRecordEvent(state, cluster, event as ClusterRecordEvent);
    else if (kind === "inventory") applyFileEvent(state, cluster, event as InventoryEvent);
    else if (kind === "mutes")
      state.mutes.set(cluster, applyMuteEvent(state.mutes.get(cluster) ?? [], event as MuteEvent));
    else if (kind === "notified")
      state.notified.set(cluster, applyNotified(state.notified.get(cluster) ?? [], event as NotifiedEvent));
    else applyRunEvent(state, log, event as RunEvent, evolved ?? null, edit);
  } catch (error) {
    logger.error({ log, n, err: error }, "cannot apply an event of the journal");
  }
}

function applyClusterRecordEvent(state: StoredState, cluster: string, event: ClusterRecordEvent): void {
  state.clusterRecords.set(
    cluster,
    evolveClusterRecord(state.clusterRecords.get(cluster) ?? EMPTY_CLUSTER_RECORD, event),
  );
  learnChangesFromRecord(state, event);
  if (event.type === "holds-compared" || event.type === "holds-lifted") applyHoldChanges(state.holds, event);
  if (event.type === "command-settled") resolveJobCommand(state.jobs, event);
}

function applyUpsEvent(state: StoredState, event: UpsEvent): void {
  learnDesiredStateFromUps(state.desiredStates, event, state.ups);
  state.ups = evolveUps(state.ups, event);
}

function applyToJob(state: StoredState, log: string, event: JobEvent): void {
  const hasEnded = applyJobEvent(state.jobs, log, event);
  if ("steps" in event) approved(state, log, event);
  const job = findJob(state.jobs, log);
  if (!job) return;
  learnDesiredStateFromJob(state.desiredStates, job, event, state.ups);
  learnChangesFromJob(state, job, event);
  if (hasEnded)
    for (const id of forgetOldJobs(state.jobs, state.ups.outage, listJobsInUse(state))) state.heads.delete(id);
}

/** Ends the approval with which a run or job was created. A job's runs carry its approval too, but by then it has ended. */
function approved(
  state: StoredState,
  run: string,
  { approval, atMs }: { readonly approval?: GivenApproval; readonly atMs: number },
): void {
  if (approval?.is === "given")
    endApproval(state.approvals, approval.id, { is: "approved", who: approval.who, atMs, run });
}

function applyRunEvent(state: StoredState, log: string, event: RunEvent, evolved: Run | null, edit: EditMap): void {
  if (state.ended.has(log)) throw new TypeError("the run has ended before");
  const before = state.runs.get(log);
  const run = evolved ?? runAfter(before, event, edit);
  if (!run) throw new TypeError("the run's log does not begin with run-created");
  state.runs.set(log, run);
  if (event.type === "run-created") {
    remember(state, log);
    if (event.follows !== undefined) state.follows.set(log, event.follows);
    approved(state, log, event);
  }
  if (run.parentJob && run.status !== before?.status) applyRunChange(state.jobs, summarizeRun(run));
  const name = run.cluster.name;
  // After NATS has lost events, the end of a run may be stored behind the next run, whose debts it must not replace.
  const known = state.clusterRecords.get(name) ?? EMPTY_CLUSTER_RECORD;
  const clusterRecord = learnFromRun(known, run, event);
  const isNewest = numberOf(log).number === state.newest.get(name);
  state.clusterRecords.set(
    name,
    isNewest ? clusterRecord : { ...clusterRecord, debts: known.debts, ...(known.trials && { trials: known.trials }) },
  );
  learnDrains(state.drained, run, event, readDesiredState(state, name));
  learnChangesFromRun(state, run, event, before?.status);
  const jobVerb = state.jobs.open.get(run.parentJob?.id ?? "")?.verb;
  learnDesiredStateFromRun(state.desiredStates, { run, event, status: before?.status, jobVerb });
  if (run.status.is !== "ended") return;
  state.runs.delete(log);
  finishRenames(state, name);
  const summary = summarizeRun(run);
  state.ended.set(log, summary);
  state.results.set(name, countResult(state.results.get(name) ?? {}, summary));
}

/** Notes that a run has begun, and forgets the run that thereby drops out of its cluster's newest ones. */
function remember(state: StoredState, log: string): void {
  const { series, number } = numberOf(log);
  if (number === null) return;
  state.newest.set(series, Math.max(number, state.newest.get(series) ?? 0));
  const old = `${series}.${number - RUNS_REMEMBERED}`;
  if (state.runs.has(old)) return;
  state.heads.delete(old);
  if (state.ended.get(old)?.parentJob) keepExamples(state, series, old);
  else state.ended.delete(old);
}

/**
 * Keeps some old runs of each kind as examples. One patch makes more runs than are remembered, and estimates and the UPS must still find
 * the last stops.
 */
function keepExamples({ ended, examples }: StoredState, cluster: string, added: string): void {
  const nameKind = (id: string) => {
    const { shape, status, pauses, stop } = ended.get(id) ?? {};
    return JSON.stringify([
      shape,
      status?.is === "ended" && status.how === "done" && pauses === 0,
      stop?.whole && stop.flags,
    ]);
  };
  const kind = nameKind(added);
  const max = isRollHalf(ended.get(added)?.verb) ? EXAMPLES_OF_HALVES : RUNS_COUNTED;
  const all = [added, ...(examples.get(cluster) ?? [])];
  const surplus = all.filter((id) => ended.get(id)?.shape === ended.get(added)?.shape && nameKind(id) === kind)[max];
  examples.set(
    cluster,
    all.filter((id) => id !== surplus),
  );
  ended.delete(surplus ?? "");
}

function runAfter(before: Run | undefined, event: RunEvent, edit: EditMap): Run | null {
  if (event.type === "run-created") return begin(event);
  return before ? evolve(before, event, edit) : null;
}

function applyFileEvent(state: StoredState, cluster: string, event: InventoryEvent): void {
  const version = state.files.get(cluster)?.version ?? state.removed.get(cluster) ?? 0;
  learnFromEdit(state, cluster, event);
  if (event.type === "applied") {
    if (state.files.get(cluster)?.text !== event.text) noteChangedFile(state.approvals, cluster);
    state.files.set(cluster, { file: event.file, text: event.text, who: event.who, version: version + 1 });
    state.removed.delete(cluster);
    if (event.dropped) {
      const clusterRecord = state.clusterRecords.get(cluster) ?? EMPTY_CLUSTER_RECORD;
      state.clusterRecords.set(cluster, {
        ...clusterRecord,
        undeclared: [...(clusterRecord.undeclared ?? []), ...event.dropped],
      });
    }
    return;
  }
  state.files.delete(cluster);
  state.mutes.delete(cluster);
  state.removed.set(cluster, version);
  doubtCluster(state, cluster, event.atMs);
}

function applyFleetEvent(state: StoredState, event: FleetEvent): void {
  if (event.type !== "restored") return;
  state.restored = event;
  for (const cluster of state.files.keys()) doubtCluster(state, cluster, event.atMs);
  // Only the restore can have ended a run of the backup after the backup was taken.
  for (const [cluster, number] of state.newest) {
    const run = state.ended.get(`${cluster}.${number}`);
    if (
      run?.status.is === "ended" &&
      run.status.how === "aborted" &&
      run.status.atMs >= Math.min(event.takenMs, event.atMs)
    )
      state.ended.set(run.id, { ...run, isCutOff: true });
  }
}

function applyToBoots({ desiredStates, clusterRecords, newest }: StoredState, cluster: string, event: BootEvent): void {
  const newestRun = newest.get(cluster) ?? 0;
  applyBootEvent(desiredStates, cluster, event, newestRun);
  const known = clusterRecords.get(cluster) ?? EMPTY_CLUSTER_RECORD;
  const learnt = learnFromBoots(known, event, newestRun);
  if (learnt !== known) clusterRecords.set(cluster, learnt);
}

/**
 * Stops trusting what is recorded of a cluster, because the journal misses a part of its history: its leaders may have changed, its nodes
 * been stopped, and its approvals answered.
 */
function doubtCluster({ clusterRecords, approvals, desiredStates }: StoredState, cluster: string, atMs: number): void {
  forgetRunning(desiredStates, cluster);
  const known = clusterRecords.get(cluster);
  if (known) clusterRecords.set(cluster, updateRanWithout(known, [], known.ranWithout));
  for (const { binding, node } of Object.values(clusterRecords.get(cluster)?.bindings ?? {}))
    clusterRecords.set(
      cluster,
      evolveClusterRecord(clusterRecords.get(cluster) ?? EMPTY_CLUSTER_RECORD, {
        type: "fact-doubted",
        atMs,
        binding,
        node,
      }),
    );
  for (const { id, wants, untilMs } of approvals.values())
    if (wants.clusters.includes(cluster))
      endApproval(approvals, id, atMs < untilMs ? { is: "outdated", atMs } : { is: "expired", atMs: untilMs });
}
