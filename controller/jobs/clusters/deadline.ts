/**
 * The policy of a job with a deadline: it takes shortcuts, gives up what is stuck and accounts for it. It never pauses by itself, and kills
 * nothing. Pure.
 */

import { inTwoUnits } from "../../../shared/duration-text.ts";
import { shortenText } from "../../../shared/shorten-text.ts";
import { capitalize } from "../../../shared/text.ts";
import { isUnattendedRequest, readStepOrigin } from "../../cluster/plan/origin.ts";
import type { PlanOptions } from "../../cluster/plan/plan-types.ts";
import type { RunSummary, StopSummary } from "../../cluster/run/earlier/summarize-run.ts";
import { WINDOW_RULE } from "../../cluster/windows/window-rule.ts";
import { isPower, isRun, type Job, type JobStep, pickSteps, type RunStep } from "../../store/jobs/job.ts";
import {
  type ClusterTiming,
  type Deadline,
  type JobEventBody,
  nameStep,
  type Shortcut,
} from "../../store/jobs/job-events.ts";
import { endJob, isResolved, listInState, listReached } from "../../store/jobs/steps.ts";
import { append, type JobEffect, type Policy, type Situation } from "../engine/policy.ts";
import { listOverriddenRules, mergeFlags, needsShortcuts } from "./estimate-stop.ts";
import { cutWaitsShort, makeWay } from "./make-way.ts";

/** However late it is, a step may be stuck for this long, so that elections can end and agents can reconnect. */
const PATIENCE_MS = 30_000;
/** A stop that was never measured is not taken for stuck before this. */
const UNMEASURED_STOP_MS = 120_000;

/** The limit of a reason's length in the verdict. The job's steps and its log have the whole reason. */
const REASON_CHARACTERS = 300;

export const DEADLINE_POLICY: Partial<Policy> = {
  decisions: [cutWaitsShort, makeWay, decideDeadline],
  persists: true,
  block: (_, step, { why }) => giveUp(step, why),
  // A late start is still wanted.
  answerGap: (job, reason) =>
    job.verb === "stop" ? [endJob(job, "failed", `Given up, because ${reason}. ${writeAccount(job)[1]}`)] : [],
  describeAbort: (job) => `. ${writeAccount(job)[1]}`,
  conclude: writeAccount,
};

/**
 * Adds the cluster's shortcuts to the options of a run. Their flags are set only if time is short (`isShort`); their overrides always
 * apply.
 */
export function applyShortcuts(
  { withinMs: _, ...options }: PlanOptions,
  timing: ClusterTiming | undefined,
  isShort: boolean,
  isUnattended: boolean,
): PlanOptions {
  const shortcuts = timing?.shortcuts ?? [];
  const { is: _is, outage: _outage, ...ofStep } = readStepOrigin(options) ?? {};
  // The job's own sequence still puts dependents first, and the power goes whatever they do.
  const implied = isUnattended && timing ? [WINDOW_RULE, "needed-by"] : [];
  return {
    ...options,
    origin: { is: "deadline-step", ...ofStep },
    overrides: [...new Set([...options.overrides, ...implied, ...shortcuts.flatMap(({ overrides }) => overrides)])],
    set: { ...(isShort && mergeFlags(shortcuts)), ...options.set },
  };
}

/** Whether time is short for a run that begins now. */
export function isTimeShort({ options }: Job, { atMs, clusters }: Deadline, step: RunStep, wallMs: number): boolean {
  const timing = clusters[step.cluster];
  const neededMs = (timing?.fullMs ?? 0) + (timing?.afterMs ?? 0);
  return needsShortcuts(timing, options.withinMs ?? 0) || neededMs > atMs - wallMs || step.runs.length > 0;
}

/**
 * Gives up or overtakes a step that is stuck or late. It handles one step at a time, because giving one up may give up those that follow.
 */
export function decideDeadline(job: Job, situation: Situation): JobEffect[] {
  const { deadline, status, steps } = job;
  if (!deadline || status.is !== "running") return [];
  for (const step of steps) {
    const event = evaluateStep(job, deadline, step, situation);
    if (event) return [append(event), { do: "decide-again" }];
  }
  return [];
}

function evaluateStep(job: Job, deadline: Deadline, step: JobStep, situation: Situation): JobEventBody | null {
  const { state, work } = step;
  const { wallMs } = situation;
  if (state === "broken" && work?.status.is === "ended") return giveUp(step, work.status.verdict);
  // A power-off checks its own nodes, and a start its own hosts.
  if (step.kind !== "run" || isResolved(step)) return null;
  const lost = pickSteps(job, step.after)
    .filter(isRun)
    .find((one) => one.state === "given-up" && !mayOvertake(job, one));
  if (state === "ahead" && lost) return giveUp(step, `${lost.cluster} is not ${nameGoal(job)}`);
  const stuck = findStuck(step, wallMs);
  if (stuck && wallMs >= deadline.atMs && !awaitsOtherRun(step, situation)) return giveUp(step, stuck);
  const reason = stuck ?? findOverrun(step.work, deadline.clusters[step.cluster], wallMs);
  return reason && mustOvertake(job, deadline, step, wallMs)
    ? { type: "order-overtook", step: step.index, reason }
    : null;
}

const giveUp = ({ index }: JobStep, reason: string): JobEventBody => ({
  type: "order-gave-up",
  step: index,
  reason,
});
const nameGoal = ({ verb }: Job): string => (verb === "stop" ? "stopped" : "up");

/**
 * Whether the runs that follow must stop waiting for this step now: at the last moment at which the rest still fits, or at half-time if
 * that moment is unknown.
 */
function mustOvertake(job: Job, { clusters, atMs }: Deadline, step: RunStep, wallMs: number): boolean {
  const afterMs = clusters[step.cluster]?.afterMs ?? null;
  const neededMs = afterMs === null ? (job.options.withinMs ?? 0) / 2 : afterMs + PATIENCE_MS;
  const isAwaited = !step.isOvertaken && job.steps.some((one) => isRun(one) && one.after.includes(step.index));
  return isAwaited && mayOvertake(job, step) && wallMs >= atMs - neededMs;
}

/** Whether the clusters that this one needs may stop before it has stopped, rather than lose their power while they run. */
const mayOvertake = ({ options }: Job, { verb, cluster }: RunStep): boolean =>
  verb === "stop" &&
  (isUnattendedRequest(options) ||
    options.overrides.includes("needed-by") ||
    options.overrides.includes(`needed-by:${cluster}`));

function findStuck({ waiting, work }: RunStep, wallMs: number): string | null {
  const isLong = (sinceMs: number) => Math.abs(wallMs - sinceMs) >= PATIENCE_MS;
  if (!work) return waiting && isLong(waiting.sinceMs) ? waiting.reason : null;
  const { id, status, pauses } = work;
  if (status.is === "paused" && (pauses > 1 || isLong(status.atMs))) return `${id} is paused: ${status.reason}`;
  return status.is === "aborting" && isLong(status.atMs)
    ? `${id} was aborted by ${status.who}, and a command still runs`
    : null;
}

/**
 * Whether the step waits for another run in its cluster. A run that makes progress is not given up, whether it is the step's own or one
 * that the step waits for.
 */
function awaitsOtherRun({ verb, cluster, work }: RunStep, { findLastRun, wallMs }: Situation): boolean {
  const run = verb === "stop" && !work ? findLastRun(cluster) : null;
  if (!run) return false;
  // The step needs a moment to abort any run but a running stop, and to plan its own.
  return run.status.is === "running" || run.status.is === "paused" || Math.abs(wallMs - run.status.atMs) < PATIENCE_MS;
}

function findOverrun(run: RunSummary | null, timing: ClusterTiming | undefined, wallMs: number): string | null {
  const usualMs = timing?.fullMs ?? timing?.shortestMs ?? null;
  const limitMs = usualMs === null ? UNMEASURED_STOP_MS : 1.5 * usualMs + PATIENCE_MS;
  if (!run || wallMs - run.startedAtMs < limitMs) return null;
  return `${run.id} has not ended after ${inTwoUnits(wallMs - run.startedAtMs)}`;
}

/** Writes the job's result and verdict: what reached its goal, what did not and why, and at what cost. */
function writeAccount(job: Job): ReturnType<Policy["conclude"]> {
  const { deadline, verb, options, steps } = job;
  const goal = nameGoal(job);
  const missed = deadline?.unread.map((name) => `${name} (its file or definition cannot be read)`) ?? [];
  const partly: string[] = [];
  const shortcuts: string[] = [];
  const undone = steps.filter(isPower).flatMap((step) => (step.state === "done" || step.leftOn ? [] : nameStep(step)));
  for (const step of steps.filter(isRun)) {
    const { cluster, state, work } = step;
    if (state === "done") {
      const unverified = work?.stop?.unverified ?? [];
      if (unverified.length > 0) partly.push(`${cluster} (${unverified.join(", ")})`);
      const taken = deadline?.clusters[cluster]?.shortcuts.filter((shortcut) => wasTaken(shortcut, work?.stop)) ?? [];
      shortcuts.push(...taken.map(({ name, cost }) => `${cluster} ${name} (${cost})`));
    } else missed.push(`${cluster} (${shorten(explainMiss(step))})`);
  }
  const isComplete = missed.length + partly.length + undone.length === 0;
  const ends = listInState(job, "done").map(({ work }) => (work?.status.is === "ended" ? work.status.atMs : 0));
  const spareMs = (deadline?.atMs ?? 0) - Math.max(job.startedAtMs, ...ends);
  const margin = `${inTwoUnits(Math.abs(spareMs))} ${spareMs < 0 ? "AFTER" : "before"} the deadline of ${inTwoUnits(options.withinMs ?? 0)}`;
  const list = (title: string, items: readonly string[]) => (items.length > 0 ? [`${title}: ${items.join(", ")}`] : []);
  const parts = [
    ...list(capitalize(goal), listReached(job)),
    ...list("Left out", verb === "start" ? options.without : []),
    ...list("Stopped except for nodes that are NOT VERIFIED", partly),
    ...list(`NOT ${goal.toUpperCase()}`, missed),
    ...list("NOT DONE", undone),
    ...list("Shortcuts taken", shortcuts),
    ...(verb === "stop" && (isComplete || spareMs < 0) ? [`Ended ${margin}`] : []),
  ];
  return [isComplete ? "done" : "failed", parts.join(". ")];
}

function wasTaken(shortcut: Shortcut, stop: StopSummary | undefined): boolean {
  const rules = listOverriddenRules(shortcut);
  if (rules.length > 0) return rules.some((rule) => stop?.overridden.includes(rule));
  return Object.entries(shortcut.set).every(([flag, value]) => stop?.flags[flag] === value);
}

function explainMiss({ state, skipped, givenUp = "", work }: RunStep): string {
  if (state === "given-up") return givenUp;
  if (state === "skipped") return `skipped: ${skipped}`;
  if (!work) return "its step has not begun";
  return work.status.is === "ended" ? work.status.verdict : `${work.id} is still ${work.status.is}`;
}

const shorten = (text: string): string => shortenText(text, REASON_CHARACTERS);
