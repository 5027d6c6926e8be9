/** What the events of runs, jobs and the UPS change in the record of what should run. Pure. */

import { findNode, nodeNamed } from "../../../shared/cluster/cluster.ts";
import { bringsBack, isVerbAmong, leavesUp, type Verb } from "../../../shared/verbs.ts";
import { isStanding } from "../../cluster/approvals/approval.ts";
import { halfOf } from "../../cluster/plan/drain/roll-halves.ts";
import { isUnattendedRequest } from "../../cluster/plan/origin.ts";
import { issuesCommands } from "../../cluster/plan/phase-kinds.ts";
import { LEADERLESS } from "../../cluster/plan/run-options.ts";
import { AUTOSTART_ACTOR, type Run, type RunStatus } from "../../cluster/run/model/run.ts";
import type { IssuedCommand, RunEvent } from "../../cluster/run/model/run-events.ts";
import { findTurn, listRunTurns } from "../../cluster/run/model/run-turns.ts";
import type { Job } from "../jobs/job.ts";
import type { JobEvent } from "../jobs/job-events.ts";
import { UPS_ACTOR, type UpsEvent, type UpsState } from "../ups-state.ts";
import { countStarts } from "./boot-record.ts";
import {
  changeNodes,
  type DesiredState,
  type DesiredStates,
  findStoppingWork,
  forgetRunning,
  isWatched,
  listStoppedBy,
  NO_DESIRED_STATE,
  type NodeIntent,
  oweStart,
  readIntent,
  releaseNode,
  START_OWED,
} from "./desired-state.ts";

export interface RunChange {
  /** The run after the event. */
  readonly run: Run;
  readonly event: RunEvent;
  /** The run's status before the event. */
  readonly status: RunStatus | undefined;
  /** The verb of the run's job, if it has one. */
  readonly jobVerb: Verb | undefined;
}

export function learnDesiredStateFromRun(records: DesiredStates, change: RunChange): void {
  const { run, event } = change;
  const { name } = run.cluster;
  const record = records.get(name) ?? NO_DESIRED_STATE;
  // A person who aborts a start, or a run that Muster began by itself, takes the cluster over.
  if (event.type === "abort-asked" && !isMuster(event.who) && (run.plan.verb === "start" || isStanding(run.approval)))
    forgetRunning(records, name);
  else if (event.type === "skipped") records.set(name, leaveOut(record, event));
  else
    records.set(
      name,
      isStanding(run.approval) ? followUnattendedRun(record, change) : followPersonsRun(record, change),
    );
}

const isMuster = (who: string): boolean => who === AUTOSTART_ACTOR || who === UPS_ACTOR;
const listNodes = ({ cluster }: Run): string[] => cluster.nodes.map(({ name }) => name);
const forgetBoot = ({ ranIn: _, ...intent }: NodeIntent): NodeIntent => intent;

function leaveOut(record: DesiredState, { node, who, atMs }: Extract<RunEvent, { type: "skipped" }>): DesiredState {
  const { [node]: _, ...boots } = record.tried?.boots ?? {};
  const tried = record.tried && { ...record.tried, boots };
  const skipped: NodeIntent = { desired: "unknown", who, sinceMs: atMs };
  return changeNodes({ ...record, tried }, [node], (intent) => (intent.desired === "down" ? intent : skipped));
}

function followUnattendedRun(record: DesiredState, { run, event }: RunChange): DesiredState {
  const isStop = run.plan.verb === "stop";
  if (event.type === "run-created" && !isStop)
    return changeNodes(record, listStoppedBy(record, UPS_ACTOR), releaseNode);
  // The nodes that an aborted patch has left down get the desired state up again once the UPS has started them, even if nobody sees them up
  // afterwards.
  if (event.type === "run-ended" && event.how === "done" && !isStop) {
    const started = [...run.issued.keys()].filter((node) => readIntent(record, node).desired === "down");
    return changeNodes(record, started, () => ({ desired: "up", who: run.who, sinceMs: run.lastAtMs }));
  }
  if (run.approval?.is === "autostart") {
    if (event.type !== "command-issued" || !isStop) return countStarts(record, event);
    return changeNodes(record, [event.node], (intent) =>
      intent.ranIn && !intent.stoppedBy ? oweStart(intent, intent.ranIn.host) : intent,
    );
  }
  if (event.type !== "run-created") return record;
  return changeNodes({ ...record, tried: null }, listNodes(run), (intent) => {
    if (findStoppingWork(intent)) return intent;
    return {
      ...intent,
      stoppedBy: UPS_ACTOR,
      ...(intent.ranIn && { ranIn: { host: intent.ranIn.host, boot: START_OWED } }),
    };
  });
}

function followPersonsRun(record: DesiredState, change: RunChange): DesiredState {
  const { run, event } = change;
  switch (event.type) {
    case "run-created":
      return beginRun(record, change);
    case "command-issued":
      return noteCommand(record, run, event);
    case "command-shown":
      return noteCommand(record, run, event.command);
    case "phase-ended":
      return endPhase(record, change, event.phase);
    case "run-ended":
      return event.how === "done"
        ? finishRun(record, change)
        : abandonRun(record, change, event.keepsDesiredState === true);
    default:
      return record;
  }
}

/**
 * Returns the id of the run or job to record in `stoppedBy`. A node counts as stopped by a job from the step that takes it down to the step
 * that brings it back.
 */
function nameStoppingWork({ run, jobVerb }: RunChange): string {
  const spansRuns = halfOf(run) !== null || (jobVerb !== undefined && bringsBack(jobVerb) && run.plan.verb !== "roll");
  return spansRuns ? (run.parentJob?.id ?? run.id) : run.id;
}

function beginRun(record: DesiredState, change: RunChange): DesiredState {
  const { run } = change;
  const { plan, who, startedAtMs: sinceMs, options } = run;
  const stoppedBy = nameStoppingWork(change);
  if (plan.verb === "stop" && stoppedBy === run.id) {
    const stopped: NodeIntent = { desired: "down", who, sinceMs };
    return changeNodes({ ...record, tried: null }, listNodes(run), () => stopped);
  }
  if (halfOf(run) === "drain") return changeNodes(record, options?.nodes ?? [], (intent) => ({ ...intent, stoppedBy }));
  // A node that is not up loses its `ranIn`: the run knows of a reboot before the plan, and deals with it.
  const notUp = new Set(plan.nodes.flatMap(({ node, isNow }) => (isNow === "up" ? [] : node)));
  const want = ({ ranIn }: NodeIntent, node: string): NodeIntent => ({
    desired: "up",
    who,
    sinceMs,
    stoppedBy,
    ...(ranIn && !notUp.has(node) && { ranIn }),
  });
  const inTurns = listRunTurns(run).flatMap(({ nodes }) => nodes);
  if (halfOf(run)) return changeNodes(record, inTurns, want);
  if (plan.verb === "roll")
    return changeNodes(
      record,
      inTurns.filter((node) => notUp.has(node)),
      want,
    );
  if (!isVerbAmong(plan.verb, ["stop", "start", "restart"])) return record;
  const leftOut = new Set(plan.without);
  return changeNodes({ ...record, tried: null }, listNodes(run), (intent, node) => {
    if (!leftOut.has(node)) return want(intent, node);
    return intent.desired === "down" ? intent : { desired: "unknown", who, sinceMs };
  });
}

function noteCommand(record: DesiredState, run: Run, { node, remedy, boot }: IssuedCommand): DesiredState {
  const { id, who, plan, lastAtMs: sinceMs } = run;
  // A remedy runs on another node, which stays up.
  if (remedy || halfOf(run) || isVerbAmong(plan.verb, ["stop", "start", "restart"])) return record;
  // Nobody knows what any other procedure, such as a quiesce, leaves running.
  if (plan.verb !== "roll") return changeNodes(record, [node], () => ({ desired: "unknown", who, sinceMs }));
  if (readIntent(record, node).stoppedBy === id && boot === undefined) return record;
  return changeNodes(record, [node], (intent) => {
    const stoppedByWork: NodeIntent = {
      ...intent,
      ...(intent.desired !== "up" && { desired: "up", who, sinceMs }),
      stoppedBy: id,
    };
    // The run expects the reboot that it has asked for.
    return boot === undefined ? stoppedByWork : forgetBoot(stoppedByWork);
  });
}

/** Records in `ranIn` the boot in which the run last saw the node. The node's host may have rebooted since. */
function noteBoot({ cluster, boots }: Run, intent: NodeIntent, node: string): NodeIntent {
  const [host, boot] = [findNode(cluster, node)?.host, boots?.get(node)];
  return cluster.autostart && intent.desired === "up" && host && boot ? { ...intent, ranIn: { host, boot } } : intent;
}

function endPhase(record: DesiredState, change: RunChange, index: number): DesiredState {
  const { run } = change;
  const phase = run.phases[index];
  if (!phase) return record;
  const isStoppedByWork = (node: string): boolean => readIntent(record, node).stoppedBy === nameStoppingWork(change);
  const turn =
    run.plan.verb === "roll" && phase.plan.turn !== run.phases[index + 1]?.plan.turn ? findTurn(run, phase) : undefined;
  if (turn?.isFinished)
    return changeNodes(record, turn.nodes.filter(isStoppedByWork), (intent, node) =>
      noteBoot(run, releaseNode(intent), node),
    );
  const hasObserved = !issuesCommands(phase.plan) || phase.plan.until !== null;
  const observed = run.cluster.autostart && hasObserved ? [...phase.steps.keys()] : [];
  const unnoted = observed.filter((node) => isStoppedByWork(node) && !readIntent(record, node).ranIn);
  return changeNodes(record, unnoted, (intent, node) => noteBoot(run, intent, node));
}

function finishRun(record: DesiredState, change: RunChange): DesiredState {
  const { run } = change;
  if (run.plan.verb === "stop" || halfOf(run) === "drain") return record;
  const stoppedByWork = listStoppedBy(record, nameStoppingWork(change)).filter(
    (node) => !halfOf(run) || run.options?.nodes?.includes(node),
  );
  return changeNodes(record, stoppedByWork, (intent, node) => noteBoot(run, releaseNode(intent), node));
}

/**
 * Updates the record for a run that has failed or was aborted. Without `keepsDesiredState`, as after a restore or in events of older
 * versions, every node that the run has touched is given up: its desired state becomes unknown, unless it is down.
 */
function abandonRun(record: DesiredState, change: RunChange, keepsDesiredState: boolean): DesiredState {
  const { run, status } = change;
  const stoppedByWork = listStoppedBy(record, nameStoppingWork(change));
  const unresolved = run.phases.flatMap(({ steps }) =>
    [...steps].flatMap(([node, step]) => (step.is === "ended" && step.ended.outcome === "unknown" ? node : [])),
  );
  const isKept = keepsDesiredState && !run.options?.manual;
  const givenUp = isKept ? unresolved : [...stoppedByWork, ...run.issued.keys()];
  const givenUpIntent: NodeIntent = { desired: "unknown", who: run.who, sinceMs: run.lastAtMs };
  // After a person's abort, a node that is stopped stays so, unless its host has rebooted since it ran.
  const isOwed = status?.is === "aborting" && isMuster(status.who) && isWatched(record);
  const rest = changeNodes(record, givenUp, (intent, node) => {
    if (intent.desired === "down") return intent;
    // A command with an unknown result may run on, but not beyond the boot in which it was sent.
    const afterBoot = noteBoot(run, forgetBoot(intent), node);
    return isKept && isOwed && afterBoot.ranIn && intent.stoppedBy === run.id ? releaseNode(afterBoot) : givenUpIntent;
  });
  const isLeftToAutostart =
    status?.is === "aborting" && status.who === AUTOSTART_ACTOR && nameStoppingWork(change) === run.id;
  const noted = isLeftToAutostart ? { ...rest, interrupted: run.id } : rest;
  return changeNodes(noted, listStoppedBy(rest, run.id), (intent, node) =>
    isOwed && intent.desired === "up" ? oweStart(intent, nodeNamed(run.cluster, node).host) : releaseNode(intent),
  );
}

/** Applies an event of a job to the desired states of its clusters. `job` is the job after the event. */
export function learnDesiredStateFromJob(
  records: DesiredStates,
  job: Job,
  event: JobEvent,
  { outage }: UpsState,
): void {
  const { id, verb, options, clusters, who } = job;
  const isReboot = event.type === "host-command-issued" && event.action === "reboot";
  if (!isReboot && event.type !== "order-ended") return;
  for (const cluster of clusters) {
    const record = records.get(cluster) ?? NO_DESIRED_STATE;
    // The job expects the reboot that it has asked for. Nodes that still count as stopped by the job at its end are meant to stay down.
    const change = (intent: NodeIntent): NodeIntent => {
      if (!isReboot) return { desired: "down", who, sinceMs: event.atMs };
      return intent.ranIn?.host === event.host ? forgetBoot(intent) : intent;
    };
    records.set(cluster, changeNodes(record, listStoppedBy(record, id), change));
  }
  // A person who aborts an unattended start, or the stop before it, takes over its clusters. The UPS aborts one only for a stop.
  const isUnattendedStart = isUnattendedRequest(options) && (leavesUp(verb) || options.set?.[LEADERLESS]);
  if (event.type === "order-ended" && event.how === "aborted" && isUnattendedStart && outage?.phase !== "stopping")
    for (const cluster of clusters) forgetRunning(records, cluster);
}

/** Applies an event of the UPS: clusters that the UPS would not start stay down. `before` is the UPS state before the event. */
export function learnDesiredStateFromUps(records: DesiredStates, event: UpsEvent, before: UpsState): void {
  if (event.type === "ups-disarmed")
    for (const { cluster } of before.outage?.clusters ?? []) forgetRunning(records, cluster);
  if (event.type !== "ups-stop-decided") return;
  for (const { cluster, was } of event.clusters) if (was === "stopping") forgetRunning(records, cluster);
}
