/**
 * Decides when a person's roll, restart, start, drain or patch gives way to autostart, because hosts have rebooted during it. The job is
 * paused, the run is aborted, and autostart must start the nodes that they had stopped. A stop and a manual run never give way. Pure.
 */

import { isUnattendedRequest } from "../../../cluster/plan/origin.ts";
import type { DrainedHost } from "../../../cluster/plan/plan-types.ts";
import type { RunSummary } from "../../../cluster/run/earlier/summarize-run.ts";
import { isCausedBy } from "../../../cluster/run/model/pause-reasons.ts";
import { listed } from "../../../cluster/run/model/truncate-evidence.ts";
import { readIntent } from "../../../store/desired-state/desired-state.ts";
import { INTERRUPTED_RULE, isRun, type Job } from "../../../store/jobs/job.ts";
import { OWN_START_MS } from "../../hosts/boot-order.ts";
import type { AutostartView, NodeView } from "./autostart-view.ts";

const YIELDING_VERBS = ["start", "restart", "roll", "drain", "return", "patch"];

export type Interruption =
  | { readonly do: "pause-job" | "abort-run"; readonly id: string; readonly reason: string }
  | { readonly do: "release"; readonly id: string; readonly nodes: readonly NodeView[] };

export const mayYield = ({ verb, options }: Job): boolean =>
  YIELDING_VERBS.includes(verb) && !isUnattendedRequest(options);

/**
 * Whether the job could release a node on this host to autostart. It cannot while its reboot of the host is open or has failed, or after a
 * person's finished drain.
 */
export function mayRelease(job: Job, cluster: string, host: string, drain: DrainedHost | undefined): boolean {
  const isDrainedByOther = drain && drain.by !== job.id;
  if (isDrainedByOther) return false;
  const isFinishedDrain = job.verb === "drain" && drain?.clusters[cluster]?.down;
  if (isFinishedDrain) return false;
  return job.steps.every((step) => {
    if (step.verb !== "reboot" || step.host !== host || !step.work) return true;
    return step.work.status.is === "ended" && step.work.status.how === "done";
  });
}

/**
 * Returns the next step that frees the cluster for autostart, or null if it is free or the person's work goes on. `due` has the rebooted
 * nodes that no run or job has stopped.
 */
export function decideInterruption(view: AutostartView, due: readonly NodeView[]): Interruption | null {
  const { personsJob: job, intents, nodes } = view;
  const run = view.run?.status.is === "ended" ? null : view.run;
  const isOfJob = job !== null && run?.parentJob?.id === job.id;
  const isYielding = ({ isUnattended, isManual, verb }: RunSummary): boolean => {
    if (isUnattended || isManual) return false;
    return isOfJob || YIELDING_VERBS.includes(verb);
  };
  if (run ? !isYielding(run) : !job) return null;
  const isAnyUp = nodes.some(({ isNow }) => isNow === "up");
  const stoppedByWork = nodes.filter((one) => {
    const { node, isDrained, isReturning, isReleasable } = one;
    const { desired, stoppedBy } = readIntent(intents, node);
    if (desired !== "up") return false;
    const isNeeded = (): boolean => due.length > 0 && isLastOfRole(one, nodes);
    // A cluster that serves can do without a drained node, on whose host somebody may be working.
    if (isDrained && !isReleasable) return false;
    if (isDrained) return !isAnyUp || isReturning || isNeeded() || (hasRebooted(view, one) && view.hasLostService);
    if (stoppedBy === undefined) return false;
    return stoppedBy === run?.id || (stoppedBy === job?.id && isReleasable);
  });
  const cause = findCause(view, run, due.filter(isStayingDown), stoppedByWork);
  if (cause.length === 0 || view.power !== null) return null;
  const reason = `${listed([...new Set(cause.map(({ host }) => host))])} rebooted, and autostart starts ${view.cluster}`;
  if (job?.status.is === "running") return { do: "pause-job", id: job.id, reason: `${reason}; resume when it is up` };
  if (run) return run.status.is === "aborting" ? null : { do: "abort-run", id: run.id, reason };
  // A drained node that has come up since its release needs no start.
  const owed = stoppedByWork.filter(
    ({ node, isNow }) => isNow !== "up" || readIntent(intents, node).stoppedBy !== undefined,
  );
  return job && owed.length > 0 ? { do: "release", id: job.id, nodes: owed } : null;
}

/** Whether a node on a drained host runs in part, and has a role that no undrained node has, so that no start can do without it. */
const isLastOfRole = ({ isNow, roles }: NodeView, nodes: readonly NodeView[]): boolean =>
  isNow === "partial" && roles.some((role) => nodes.every((other) => other.isDrained || !other.roles.includes(role)));

const hasRebooted = ({ intents }: AutostartView, { node, boot }: NodeView): boolean =>
  boot !== null && boot !== (readIntent(intents, node).ranIn?.boot ?? boot);

const isStayingDown = ({ isNow, sinceMs }: NodeView): boolean =>
  isNow === "stopped" || (isNow !== "up" && sinceMs >= OWN_START_MS);

/** Returns the rebooted nodes that make the person's work give way. Empty if the work goes on. */
function findCause(
  view: AutostartView,
  run: RunSummary | null,
  due: readonly NodeView[],
  stoppedByWork: readonly NodeView[],
): readonly NodeView[] {
  const { personsJob: job, intents, nodes, wallMs } = view;
  const rebooted = [...due, ...stoppedByWork.filter((one) => hasRebooted(view, one) && isStayingDown(one))];
  const pause = [run?.status, job?.status].find((status) => status?.is === "paused");
  if (pause?.is === "paused" && (run?.status.is !== "running" || pause.rule === INTERRUPTED_RULE)) {
    // A person who has paused the work may be rebooting the hosts that it has taken down.
    const isAttended = isCausedBy(pause, "person", "step");
    const desiredUp = nodes.filter(({ node }) => readIntent(intents, node).desired === "up");
    return !isAttended || due.length > 0 || desiredUp.every((one) => hasRebooted(view, one)) ? rebooted : [];
  }
  // Work that is still running gives way only to the loss of the whole cluster, unless a person has begun or resumed it after that.
  const isDown = (one: NodeView): boolean => one.isNow !== "up" && (one.isNow !== "unknown" || hasRebooted(view, one));
  const workingMs = wallMs - (job ? Math.max(job.startedAtMs, job.resumedAtMs) : (run?.startedAtMs ?? 0));
  const isNews = due.some(({ host, sinceMs }) => (workingMs < 0 || sinceMs < workingMs) && !hasRebootedHost(job, host));
  const isLost = nodes.every(
    (one) => isDown(one) || (one.boot === null && !Object.hasOwn(view.record.nodes, one.node)),
  );
  if (!isNews || job?.verb === "start") return [];
  // A node that the job has returned may be up on its own, so between two runs the loss of the service counts too.
  return isLost || (run === null && drainsCluster(job, view.cluster) && view.hasLostService) ? rebooted : [];
}

/** Whether the job takes the cluster's nodes down in turns, so that the cluster is meant to keep serving. */
const drainsCluster = (job: Job | null, cluster: string): boolean =>
  job?.steps.filter(isRun).some((step) => step.verb === "drain" && step.cluster === cluster) === true;

/** Whether the job itself has rebooted the host since a person last resumed it. */
const hasRebootedHost = (job: Job | null, host: string): boolean =>
  job?.steps.some(
    (step) => step.verb === "reboot" && step.host === host && (step.work?.startedAtMs ?? -1) >= job.resumedAtMs,
  ) === true;
