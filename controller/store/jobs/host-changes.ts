/** The part of the record of changes that belongs to hosts: their patches, and the commands that may still run on them. Pure. */

import { nodeNamed } from "../../../shared/cluster/cluster.ts";
import { isPreparation } from "../../../shared/config/patching.ts";
import { parseTaskAction } from "../../../shared/tasks.ts";
import { isStanding } from "../../cluster/approvals/approval.ts";
import { halfOf } from "../../cluster/plan/drain/roll-halves.ts";
import type { ClusterRecord } from "../../cluster/plan/plan-types.ts";
import { listTaskNodes } from "../../cluster/plan/tasks/requested-tasks.ts";
import { listPhaseNodes } from "../../cluster/plan/tasks/task-phases.ts";
import type { PatchChange, RunningCommand, TaskChanges } from "../../cluster/plan/unfinished/changes.ts";
import { type ChangeEnding, dropPending, mapAttempts } from "../../cluster/plan/unfinished/update-changes.ts";
import { type ClusterRecordEvent, updateChanges } from "../../cluster/run/model/cluster-record.ts";
import { evaluateEnding, nameRootJob } from "../../cluster/run/model/evolve-changes.ts";
import { getActingNode, type Run, type RunStatus } from "../../cluster/run/model/run.ts";
import type { RunEvent } from "../../cluster/run/model/run-events.ts";
import { isRun, type Job, listRuns, pickSteps } from "./job.ts";
import type { IssuedCommand, JobEvent } from "./job-events.ts";

export interface HostChanges {
  /** The unfinished patches, by host. */
  readonly patches: Map<string, PatchChange>;
  /** The commands that may still run, by id. */
  readonly commands: Map<string, RunningCommand>;
}

type Records = HostChanges & { readonly clusterRecords: Map<string, ClusterRecord> };

/** Updates the patches, commands and tasks for an event of a job. `job` is the job after the event. */
export function learnChangesFromJob(records: Records, job: Job, event: JobEvent): void {
  if (event.type === "host-command-issued") beginCommand(records, job, event);
  else if (event.type === "host-command-ended") endCommand(records, event.id, evaluateEnding(event.ended));
  else if (event.type === "order-skipped") {
    for (const step of pickSteps(job, [event.step, ...(event.also ?? [])]))
      if (step.verb === "patch" && step.work?.status.is === "ended") records.patches.delete(step.host);
  } else if (event.type === "order-ended" && event.how === "done")
    updateTasks(records, job, (changes) => finishJob(changes, job));
}

/**
 * Drops the nodes that a person has skipped from a finished job's pending tasks. A task for the whole cluster stays pending, and so do
 * nodes that the cluster file lacked at the plan.
 */
function finishJob(changes: TaskChanges, job: Job): TaskChanges {
  const jobId = nameRootJob({ ...job, parentJob: null });
  return dropPending(changes, (change, node) => {
    if (change.job !== jobId || change.scope !== "node") return false;
    const run = listRuns(job).find(({ id }) => id === change.run);
    if (!run) return true;
    const tasks = job.steps.filter(isRun).flatMap((step) => (step.cluster === run.cluster && step.tasks) || []);
    return tasks.some((task) => listTaskNodes(task).includes(node));
  });
}

function beginCommand(records: Records, job: Job, issued: IssuedCommand): void {
  const { commands, patches } = records;
  const { id, host, action, boot, argv } = issued;
  if (isPreparation(action)) return;
  for (const earlier of commands.values()) if (earlier.host === host && !earlier.target) commands.delete(earlier.id);
  const jobId = job.id;
  if (action === "reboot" || action === "power-off") commands.set(id, { id, job: jobId, host, action, boot });
  if (action !== "patch") return;
  commands.set(id, { id, job: jobId, host, action });
  const previous = patches.get(host);
  const versionsBefore = previous?.versionsBefore ?? listVersions(job, issued);
  patches.set(host, {
    job: jobId,
    host,
    command: id,
    argv,
    atMs: job.lastAtMs,
    result: "open",
    versionsBefore,
    ...(previous && { previous }),
  });
  const ownJob = nameRootJob({ ...job, parentJob: null });
  updateTasks(records, job, (changes) =>
    mapAttempts(changes, ({ change, attempt }) => {
      const isCovered = change.job !== ownJob && (attempt.host === host || change.scope === "cluster");
      return isCovered ? { ...attempt, patchedBy: jobId } : attempt;
    }),
  );
}

/** Lists the versions of the host's nodes by CLUSTER/NODE, as found by the runs that took those nodes down. */
function listVersions({ steps }: Job, { step: index }: IssuedCommand): Record<string, string> {
  const runs = steps.filter(isRun).filter(({ batch }) => batch === steps[index]?.batch);
  const versions = runs.flatMap(({ cluster, nodes, work }) =>
    Object.entries(work?.rollout?.releases ?? {})
      .filter(([node]) => nodes?.includes(node) ?? true)
      .map(([node, { version }]) => [`${cluster}/${node}`, version]),
  );
  return Object.fromEntries(versions);
}

function updateTasks(
  { clusterRecords }: Records,
  { clusters }: Job,
  update: (changes: TaskChanges) => TaskChanges,
): void {
  for (const cluster of clusters) {
    const known = clusterRecords.get(cluster);
    if (known?.changes) clusterRecords.set(cluster, updateChanges(known, update));
  }
}

function endCommand({ commands, patches }: HostChanges, id: string, result: ChangeEnding): void {
  commands.delete(id);
  const found = patches.values().find(({ command }) => command === id);
  if (!found) return;
  const { previous, ...patch } = found;
  if (result === "failed" || result === "unknown") patches.set(patch.host, { ...patch, result });
  else if (result === "never-began" && previous) patches.set(patch.host, previous);
  else patches.delete(patch.host);
}

export function learnChangesFromRecord(records: HostChanges, event: ClusterRecordEvent): void {
  if (event.type === "command-settled") endCommand(records, event.id, evaluateEnding(event.ended));
  if (event.type !== "change-accepted") return;
  for (const host of event.hosts) records.patches.delete(host);
}

/** Updates the patches and commands for an event of a run. `run` is the run after the event, and `status` its status before. */
export function learnChangesFromRun(
  { commands, patches }: HostChanges,
  run: Run,
  event: RunEvent,
  status: RunStatus | undefined,
): void {
  const { id: jobId, cluster } = run;
  if (event.type === "run-created" && patches.size > 0 && !isStanding(run.approval))
    for (const node of listBroughtBack(run)) patches.delete(nodeNamed(cluster, node).host);
  if (event.type !== "run-ended") return;
  const leavesCommands = status?.is === "aborting" && status.leavesCommands;
  for (const { id, action } of [...run.open.values(), ...(event.lostCommands ?? [])]) {
    const { host, name: node } = nodeNamed(cluster, getActingNode(id));
    if (leavesCommands || parseTaskAction(action))
      commands.set(id, { id, job: jobId, host, action, target: { cluster: cluster.name, node } });
  }
}

/** Lists the nodes that a run brings back. The person who asked for it has been told of their hosts' unfinished patches. */
function listBroughtBack(run: Run): Iterable<string> {
  const { verb, phases, nodes } = run.plan;
  if (halfOf(run) === "return") return run.options?.nodes ?? [];
  if (verb === "restart" || verb === "roll") return listPhaseNodes(phases);
  // A start that finds a node up does nothing to it.
  const included = verb === "start" ? listPhaseNodes(phases) : new Set();
  return nodes.flatMap(({ node, isNow }) => (isNow !== "up" && included.has(node) ? node : []));
}
