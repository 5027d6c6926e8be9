/** What differs between the kinds of steps: their names, when they are overdue, and what is known of a host's power. Pure. */

import { inTwoUnits } from "../../../shared/duration-text.ts";
import { memoizeLast } from "../../../shared/memoize-last.ts";
import { compareNewestFirst } from "../../cluster/run/earlier/summarize-run.ts";
import { describeLimits, type LimitsFinding } from "../../cluster/run/model/limits-report.ts";
import { mergeLosses, summarizeLosses } from "../../cluster/run/model/losses.ts";
import type { Ended } from "../../cluster/run/model/run-events.ts";
import { listed } from "../../cluster/run/model/truncate-evidence.ts";
import type { HostCommand, Job, JobStep, KnownPower, PowerStep, StepState } from "./job.ts";
import { findCommand, isPower, isRun, listRuns, pickSteps } from "./job.ts";
import type { JobEventBody, JobPauseRule, Power } from "./job-events.ts";
import { nameStep } from "./job-events.ts";
import type { JobEnd } from "./results.ts";

/** Why a step cannot continue without a person. */
export interface Blocker {
  readonly rule: JobPauseRule;
  readonly why: string;
}

/** Returns the cluster or host that a person names to skip the step. */
export const nameSubject = (step: JobStep): string => (step.kind === "run" ? step.cluster : step.host);

/** Returns the id of the step's run, or else says what the step does. */
export const nameWork = (step: JobStep): string => (step.kind === "run" && step.work ? step.work.id : nameStep(step));

export const listInState = ({ steps }: Job, state: StepState): JobStep[] =>
  steps.filter((step) => step.state === state);

/** Whether later steps need not wait for this step. */
export const isResolved = ({ state }: JobStep): boolean => state !== "ahead" && state !== "open" && state !== "broken";

/**
 * Lists the steps that may begin now. A step of a batch counts as passed only once all steps before it are, so a skipped host or a repeated
 * drain lets nothing overtake.
 */
export function listDue({ steps }: Job): JobStep[] {
  const passed = new Set<number>();
  return steps.filter((step) => {
    const isFree = step.after.every((i) => passed.has(i) || (step.kind === "run" && steps[i]?.isOvertaken));
    // What must not follow a step that was given up was given up with it.
    if (isResolved(step) && (isFree || !step.batch || step.state === "given-up")) passed.add(step.index);
    return step.state === "ahead" && isFree;
  });
}

/** Says what a step waits for, without a full stop: "wh-prod waits for bi-prod.31". */
export function describeWait(job: Job, step: JobStep): string {
  if (step.waiting) return step.waiting.reason;
  const before = pickSteps(job, step.after);
  if (step.batch) return `Waiting for ${listed(listAwaited(job, step, before).map(nameAwaited)) || "its turn"}`;
  const first = before
    .filter((one) => !isResolved(one))
    .map((one) => (one.kind === "run" && one.state === "ahead" ? `the ${one.verb} of ${one.cluster}` : nameWork(one)));
  return `${nameSubject(step)} waits for ${listed(first) || "its turn"}`;
}

/** Lists the steps to name as awaited. A step that has not begun is not named while an earlier one of its batch runs, or has failed. */
function listAwaited(job: Job, { batch }: JobStep, before: readonly JobStep[]): readonly JobStep[] {
  const unfinished = before.filter(({ state }) => state !== "done");
  const isFurtherAhead = unfinished.length > 0 && unfinished.every(({ state }) => state === "ahead");
  return (isFurtherAhead && groupBegunSteps(job).get(batch)) || unfinished;
}

const groupBegunSteps = memoizeLast(({ steps }: Job) =>
  Map.groupBy(
    steps.filter(({ state }) => state === "open" || state === "broken"),
    ({ batch }) => batch,
  ),
);

const nameAwaited = (step: JobStep): string =>
  `${nameStep(step)}${step.state === "broken" ? ", which has failed" : ""}`;

/** Wall time at which the command is overdue. */
export const findTimeLimit = ({ resumedAtMs }: Job, { startedAtMs, withinMs }: HostCommand): number =>
  Math.max(startedAtMs, resumedAtMs) + withinMs;

/**
 * Whether to go on waiting for a host to boot, by how long it has been watched. Clocks are often set just after a power cut, and that must
 * not end the wait.
 */
export const mayStillBoot = ({ action, withinMs }: HostCommand, watchedMs: number): boolean =>
  (action === "power-on" || action === "await-agent") && watchedMs < withinMs;

export function explainOverdue({ action, withinMs, note }: HostCommand): Blocker {
  const within = `within ${inTwoUnits(withinMs)}`;
  switch (action) {
    case "power-off":
    case "hard-off":
      return { rule: "still-on", why: `it has not powered off ${within}` };
    case "power-on":
    case "await-agent":
      return {
        rule: "host-down",
        why: `its agent has not answered ${within}${note ? `; ${note}` : ""}. Check its power device and its console, then resume`,
      };
    case "reboot":
      return {
        rule: "host-down",
        why: `its agent has not answered with a new boot id ${within}. If the host never went down, reboot it yourself, then resume`,
      };
    default:
      return {
        rule: "command-overdue",
        why: `no result ${within}; the command may still be running. If you see on the host that it is not, reboot it yourself, then resume`,
      };
  }
}

export const endPowerCommand = (
  { step, id }: HostCommand,
  ended: Ended,
  how: "done" | "failed",
  power: Power,
  verdict: string,
) => ({ type: "host-command-ended", step, id, ended, tail: [], how, power, verdict }) as const;

/** Returns the event that ends a command which waited for the end of its job, and so was never sent. */
export const withdrawCommand = (command: HostCommand): JobEventBody =>
  endPowerCommand(command, { outcome: "void" }, "failed", "on", "not sent: its checks are too old");

/** Returns the event that ends a job. The verdict is followed by what is known of the hosts' power: ". Hosts off: a, b; on: c". */
export function endJob(job: Job, how: "done" | "failed" | "aborted", verdict: string): JobEnd {
  const byPower = Map.groupBy(job.steps.filter(isPower), ({ known }) => known?.power ?? "untouched");
  const parts = [...byPower].map(([power, some]) => `${power}: ${listed(some.map(({ host }) => host))}`);
  const hosts = parts.length > 0 ? `. Hosts ${parts.sort().join("; ")}` : "";
  const account = { reached: listReached(job), hostsOff: byPower.get("off")?.map(({ host }) => host) ?? [] };
  const losses = mergeLosses(...listRuns(job).map(({ status }) => ("losses" in status ? status.losses : [])));
  const sentences = [
    verdict + hosts,
    ...summarizeLosses(losses),
    ...collectTasks(job),
    ...describeLimits(collectLimits(job)),
  ];
  return { type: "order-ended", how, verdict: sentences.join(". "), ...(job.deadline && { account }) };
}

/** Collects the sentences about tasks from each cluster's newest run, which also knows the tasks of the earlier runs. */
function collectTasks(job: Job): string[] {
  const runs = listRuns(job)
    .filter(({ tasks }) => tasks)
    .sort(compareNewestFirst);
  return [...Map.groupBy(runs, ({ cluster }) => cluster)].flatMap(
    ([cluster, [newest]]) => newest?.tasks?.map((text) => `${text} (${cluster})`) ?? [],
  );
}

/** Collects what the job's runs have reported of resource limits. Nodes are named with their cluster, because names may repeat. */
const collectLimits = ({ steps }: Job): LimitsFinding[] =>
  steps.filter(isRun).flatMap(({ work, cluster }) => {
    const findings = work?.status.is === "ended" ? (work.status.limits ?? []) : [];
    return findings.map((finding) => ({ ...finding, nodes: finding.nodes.map((node) => `${node} of ${cluster}`) }));
  });

/** The clusters whose run is done on every node. */
export const listReached = ({ steps }: Job): string[] =>
  steps
    .filter(isRun)
    .flatMap(({ cluster, state, work }) => (state === "done" && !work?.stop?.unverified.length ? cluster : []));

/** Lists what is known of each host's power. An untouched host is unconfirmed, because its power may have failed since the plan. */
export const listHostPower = ({ steps }: Job): (KnownPower & { readonly host: string })[] =>
  steps.filter(isPower).map(({ host, boot, known }) => ({
    host,
    power: "unconfirmed",
    stopped: false,
    detail: `not touched; its agent ${boot ? "answered" : "was silent"} when this was planned`,
    ...known,
  }));

/**
 * Whether a person may cut a host's power. The host must have a power device and have been told to shut down, with its nodes seen stopped,
 * and the job must have paused.
 */
export function mayCutPower({ status, steps }: Job, step: PowerStep): boolean {
  const command = findCommand(step);
  if (!command?.hasDevice || command.last || step.state === "skipped" || !step.known?.stopped) return false;
  const isStuck = command.status.is === "running" || (command.action === "hard-off" && command.status.how === "failed");
  // The first such request resumes the job, and must not shut out one for the next host.
  return isStuck && (status.is === "paused" || steps.some((one) => "hardOffAtMs" in one));
}
