/** Decides what follows from the state of the power: one event or job at a time, so that a new leader can continue anywhere. Pure. */

import { listNames } from "../../../../shared/document/nearest.ts";
import { isVerbAmong, type Verb } from "../../../../shared/verbs.ts";
import { clusterState } from "../../../cluster/plan/node-states.ts";
import { describeUnfinished } from "../../../cluster/plan/unfinished/describe-unfinished.ts";
import type { RunSummary } from "../../../cluster/run/earlier/summarize-run.ts";
import { isCausedBy } from "../../../cluster/run/model/pause-reasons.ts";
import { numberOf } from "../../../journal/chain.ts";
import { isRun, type Job, listOpenCommands } from "../../../store/jobs/job.ts";
import { isByUps, listOpenUpsJobs } from "../../../store/jobs/occupancy.ts";
import { isArmed, isPowerCut, type Outage, type StoppedCluster, type UpsEventBody } from "../../../store/ups-state.ts";
import { FIRST_HEARTBEAT_MS } from "../unattended.ts";
import { type Battery, findRuntimeLeft, findStartBlocker, findStopReason, isMainsBack } from "./evaluate-battery.ts";
import type { ClusterView, Site } from "./ups-site.ts";

/** How many stop jobs may reach their deadline. A second takes what the first did not reach, as a battery often outlasts its estimate. */
const MAX_DEADLINES = 2;
/** The limit on all stop jobs, including those that ended early, as at a takeover by a controller whose clock is behind. */
const MAX_STOP_ORDERS = 5;
/** The deadline of a stop if neither the battery's runtime nor the stop's duration is known. */
export const BLIND_STOP_MS = 600_000;
/** The shortest deadline of a stop. Even with an empty battery, trying is better than giving up. */
const SHORTEST_STOP_MS = 30_000;
/** How long a start waits for hosts, agents and needed clusters. */
const START_WITHIN_MS = 3_600_000;
/** How long hosts that may have booted during a brief return of mains power get to report. */
const BOOT_REPORT_MS = 30_000;

type OwedCluster = ClusterView & Pick<StoppedCluster, "without" | "draining">;

export type UpsAction =
  | { readonly do: "append"; readonly event: UpsEventBody }
  | { readonly do: "abort"; readonly job: string; readonly reason: string }
  | {
      readonly do: "stop" | "start";
      readonly clusters: readonly string[];
      readonly without: readonly string[];
      readonly overrides: readonly string[];
      readonly withinMs: number;
      /** The cluster's last leader. Set only for a stop that clears the way for the start, and powers off no host. */
      readonly lastLeader?: string;
      readonly reason: string;
    };

/** Returns the next action, or null if nothing is to be done now. */
export function decideUps(site: Site): UpsAction | null {
  const { state, power, clusters } = site;
  const { outage } = state;
  if (power.isCurrent && power.reading && power.reading.source !== (state.power?.source ?? "mains")) {
    const { source, runtimeMs } = power.reading;
    return append({ type: "ups-power-changed", ignorable: true, source, runtimeMs });
  }
  const reason = findStopReason(site);
  if (!isArmed(state)) {
    if (outage) return abandonOutage(site);
    if (reason === null || !state.power || state.power.isReported) return null;
    const verdict = `Not armed. Muster would have stopped ${joinNames(clusters.filter(needsStop))}: ${reason}`;
    return append({ type: "ups-would-stop", ignorable: true, verdict });
  }
  if (reason !== null && !isStopCurrent(site)) return recordStop(site, reason);
  if (!outage) return null;
  if (outage.phase === "stopping") return continueStop(site, outage);
  if (outage.phase === "starting") return continueStart(site, outage);
  if (findStartBlocker(site) !== null) return null;
  return append({ type: "ups-start-decided", afterJob: readNumber(site.jobs[0]) });
}

function isStopCurrent({ state: { outage }, clusters }: Site): boolean {
  if (!outage || outage.isOutdated || outage.phase === "starting") return false;
  return (
    outage.phase === "stopping" || clusters.filter(isActive).every(({ name }) => outage.stop?.running.includes(name))
  );
}

const recordStop = (site: Site, reason: string): UpsAction =>
  append({ type: "ups-stop-decided", reason, clusters: listUnrecorded(site), afterJob: readNumber(site.jobs[0]) });

/** Lists the clusters that the outage must still record. An earlier record stays: by now the UPS may have stopped some of the nodes. */
function listUnrecorded({ state, clusters }: Site): StoppedCluster[] {
  return clusters.filter(needsStop).flatMap((view) => {
    const known = state.outage?.clusters.find(({ cluster }) => cluster === view.name);
    if (known && !isTakenOver(view, known)) return [];
    const isServing =
      !["stop", "start", "restart"].includes(view.intent ?? "") && view.nodes.some(({ isNow }) => isNow === "up");
    const down = view.nodes.filter(({ isNow, isDrained, isDownForWork }) =>
      isNow === "stopped" ? isDrained || (isServing && !isDownForWork) : isDrained && isNow === "unknown",
    );
    return {
      cluster: view.name,
      afterRun: readNumber(view.runs[0]),
      without: down.map(({ node }) => node),
      draining: view.nodes.flatMap((one) => (one.isDrained && !down.includes(one) ? one.node : [])),
      was: view.intent === "stop" || hasOnlyUnexpectedNodes(view) ? "stopping" : isActive(view) ? "running" : "unknown",
    };
  });
}

/** Whether a person has stopped the cluster, and only some nodes have started since, as at a boot, none of which serves. */
function hasOnlyUnexpectedNodes({ nodes, runs, intent }: ClusterView): boolean {
  const last = runs.find((run) => isWhole(run) && !(run.byUps && run.verb === "stop"));
  const states = nodes.map(({ isNow }) => isNow);
  const wasStopped =
    intent === null && isDone(last, "stop") && !last?.isUnattended && !nodes.some((one) => one.isDownForWork);
  return wasStopped && states.includes("stopped") && !states.includes("up");
}

function continueStop(site: Site, outage: Outage): UpsAction | null {
  const { clusters, power } = site;
  const open = listOpenUpsJobs(site.jobs);
  if (isMainsBack(site) && open[0])
    // A host that is shutting down still answers, and would not be powered on.
    return listOpenCommands(open[0]).length > 0 ? null : abort(open[0], "mains power is back");
  const earlier = open.find((one) => one.verb !== "stop" || (one.status.is === "paused" && !isOfPhase(one, outage)));
  if (earlier) return abort(earlier, outage.reason);
  if (open.length > 0) return null;
  const made = site.jobs.filter((one) => isOfPhase(one, outage));
  // A stop that has failed is planned again only in a forced shutdown, not each time the power comes and goes.
  const isLastChance = made.length === 0 && power.reading?.source === "forced";
  const isStuck = ({ runs: [last] }: ClusterView) =>
    last?.byUps &&
    last.verb === "stop" &&
    last.startedAtMs >= outage.sinceMs &&
    // If hosts have been powered on since, the cause of the stop's failure may be gone.
    !site.jobs.some((one) => isByUps(one) && one.verb === "start" && readNumber(one) > readNumber(last.parentJob)) &&
    last.status.is !== "running" &&
    !(last.status.is === "paused" && isCausedBy(last.status, "controller")) &&
    !hasEnded(last, "done");
  const left = clusters
    .filter(made.length === 0 ? needsStop : isActive)
    .filter((view) => view.nodes.length > 0 && (isLastChance || !isStuck(view)));
  const overdue = made.filter(({ lastAtMs, deadline }) => lastAtMs >= (deadline?.atMs ?? 0));
  const mayStartJob =
    overdue.length < MAX_DEADLINES && made.length < MAX_STOP_ORDERS && !made.some((one) => hasEnded(one, "aborted"));
  if (left.length > 0 && mayStartJob && isPowerCut(power.reading?.source)) {
    if (listUnrecorded(site).length > 0) return recordStop(site, outage.reason);
    const names = left.map(({ name }) => name);
    return {
      do: "stop",
      clusters: names,
      without: [],
      overrides: [],
      withinMs: chooseDeadline(site),
      reason: outage.reason,
    };
  }
  // A run whose hosts have lost their power cannot end before the start has powered them on.
  const isCutOff = ({ nodes }: ClusterView) => isMainsBack(site) && nodes.some(({ isNow }) => isNow === "unknown");
  if (clusters.some((view) => isStopping(view) && !isCutOff(view))) return null;
  const mayHaveBooted = outage.mayHaveBooted || clusters.some(({ nodes }) => nodes.some((one) => one.isBooting));
  const awaitsReports = mayHaveBooted && isPowerCut(power.reading?.source) && site.unchangedMs < BOOT_REPORT_MS;
  if (awaitsReports && clusters.some((view) => !isSeenStopped(view, outage))) return null;
  return append(accountForStop(clusters, outage));
}

function accountForStop(clusters: readonly ClusterView[], outage: Outage): UpsEventBody {
  const groups = Object.groupBy(clusters, (view) => {
    if (isActive(view)) return "running";
    if (!isSeenStopped(view, outage)) return "unknown";
    // Nodes that have lost their power look stopped after the boot.
    const known = outage.clusters.find(({ cluster }) => cluster === view.name);
    const last = view.runs.find(isWhole);
    const isFinished = isDone(last, "stop") && last?.stop?.unverified.every((node) => known?.without.includes(node));
    return known?.was === "running" && !(isFinished && readNumber(last) > known.afterRun) ? "fallen" : "stopped";
  });
  const { running = [], unknown = [], fallen: unexpectedlyDown = [], stopped = [] } = groups;
  const exceptions = [
    listUnder("not stopped", running),
    listUnder("not seen stopped on every node", unknown),
    listUnder("down without a finished stop", unexpectedlyDown),
  ];
  return {
    type: "ups-stop-ended",
    verdict: `Stopped: ${joinNames(stopped)}${exceptions.join("")}`,
    stopped: stopped.map(({ name }) => name),
    running: running.map(({ name }) => name),
    unknown: [...unknown, ...unexpectedlyDown].map(({ name }) => name),
  };
}

/** Returns the time that a stop gets. In a forced shutdown it is shorter than the HOSTSYNC setting of NUT that `muster doctor` asks for. */
function chooseDeadline({ config, power, stopMs }: Battery): number {
  const leftMs = findRuntimeLeft(power);
  const blindMs = power.reading?.source === "forced" ? BLIND_STOP_MS : (leftMs ?? BLIND_STOP_MS);
  const neededMs = stopMs === null ? blindMs : stopMs + config.reserve;
  return Math.round(Math.max(SHORTEST_STOP_MS, Math.min(leftMs ?? neededMs, neededMs)));
}

function continueStart(site: Site, outage: Outage): UpsAction | null {
  // Requested starts are counted by run steps, because a job also lists clusters that only share a host which it powers on.
  const { start: made = [], stop: stops = [] } = Object.groupBy(
    site.jobs.filter((one) => isOfPhase(one, outage)),
    ({ verb }) => verb,
  );
  if (listOpenUpsJobs(stops).length > 0) return null;
  const aborted = new Set([...made, ...stops].flatMap((one) => (hasEnded(one, "aborted") ? one.clusters : [])));
  // A start that could not begin before a stop of leaderless nodes is requested again, unless a person has aborted either job.
  const lastStop = readNumber(stops.find((one) => hasEnded(one, "done")));
  const starts = made.flatMap((one) =>
    one.steps
      .filter(isRun)
      .filter(({ cluster, runs }) => runs.length > 0 || aborted.has(cluster) || readNumber(one) > lastStop),
  );
  const requested = new Set(starts.map(({ cluster }) => cluster));
  const owed = listOwed(site);
  const left = owed.filter((view) => view.nodes.length > 0 && !requested.has(view.name) && !findLackingNode(view));
  if (left.length > 0) {
    if (findStartBlocker(site) !== null) return null;
    const next = chooseNextStart(left);
    const about = { clusters: next.map(({ name }) => name), without: next[0]?.without ?? [] };
    const overrides = next.flatMap(({ draining, without, allowances = [] }) => [
      ...draining.map((node) => `host-drained:${node}`),
      ...(without.length > 0 ? allowances : []),
    ]);
    return { do: "start", ...about, overrides, withinMs: START_WITHIN_MS, reason: "mains power is back" };
  }
  if (listOpenUpsJobs(site.jobs).length > 0 || owed.some(({ runs }) => runs[0]?.status.is === "running")) return null;
  const [stop] = owed
    .filter(({ name }) => requested.has(name) && !aborted.has(name))
    .flatMap((view) => stopSurvivors(view, stops) ?? []);
  if (stop) return stop;
  return owed.some(awaitsHeartbeat) ? null : append(accountForStart(site, outage));
}

/**
 * Chooses the clusters of the next start job. `without` can name nodes of only one cluster, so such a cluster gets its own job, before the
 * clusters that need it.
 */
function chooseNextStart(left: readonly OwedCluster[]): OwedCluster[] {
  const partial = left.filter(({ without }) => without.length > 0);
  const ready = left.filter(({ needs = [] }) => !partial.some(({ name }) => needs.includes(name)));
  const whole = ready.filter((view) => !partial.includes(view));
  return whole.length > 0 ? whole : [...ready, ...partial].slice(0, 1);
}

function accountForStart(site: Site, outage: Outage): UpsEventBody {
  const owed = listOwed(site);
  const groups = Object.groupBy(owed, ({ runs, nodes, without }) => {
    const last = runs.find(isWhole);
    if (!isDone(last, "start") || readNumber(last?.parentJob) <= outage.afterJob) return "failed";
    // The cluster may have lost its power again while other clusters were waited for.
    const missing = nodes.filter(({ node, isNow }) => isNow !== "up" && !without.includes(node));
    if (missing.length === 0) return "started";
    return missing.every(({ isNow }) => isNow === "unknown") ? "unknown" : "failed";
  });
  const { started = [], failed = [], unknown = [] } = groups;
  const others = site.clusters.filter((view) => !owed.some(({ name }) => name === view.name));
  const causes = owed.flatMap((view) => {
    const blocked = view.nodes.filter(({ startBlocker, isNow }) => startBlocker && isNow !== "up");
    if (blocked[0]?.startBlocker)
      return `. Blocked in ${view.name}: ${listNames(blocked.map(({ node }) => node))}, because ${describeUnfinished(blocked[0].startBlocker)}`;
    const node = findLackingNode(view);
    return node && failed.includes(view)
      ? `. ${view.name} cannot start without ${node}, which was drained or stopped before the power cut`
      : [];
  });
  const exceptions = [
    listUnder("not started", failed),
    listUnder("started, but no longer seen on every node", unknown),
    listUnder("left alone", others),
  ];
  return {
    type: "ups-outage-ended",
    verdict: `${outage.stop?.verdict}. Power is back. Started: ${joinNames(started)}${exceptions.join("")}${causes.join("")}`,
    started: started.map(({ name }) => name),
    failed: [...failed, ...unknown, ...listUnstarted(site).filter((view) => others.includes(view))].map(
      ({ name }) => name,
    ),
  };
}

/** Whether to wait for the first heartbeats after a start that has just seen every node up. Otherwise a node would be called unseen. */
function awaitsHeartbeat({ runs, sinceRunMs, nodes, without }: OwedCluster): boolean {
  if (!isDone(runs[0], "start") || sinceRunMs >= FIRST_HEARTBEAT_MS) return false;
  return nodes.some(({ node, isNow }) => isNow === "unknown" && !without.includes(node));
}

/**
 * Stops the nodes that the outage's stop could not reach, and that now block the start. This is tried once. The definition refuses this
 * stop while any node takes writes.
 */
function stopSurvivors(
  { name, nodes, runs, lastLeader, without }: OwedCluster,
  stops: readonly Job[],
): UpsAction | null {
  const last = runs.find(isWhole);
  const hasSurvivors = last?.verb === "stop" && last.unverified?.some((one) => !without.includes(one));
  if (!lastLeader || !hasSurvivors || stops.some(({ clusters }) => clusters.includes(name))) return null;
  const states = nodes.flatMap(({ node, isNow }) => (without.includes(node) ? [] : isNow));
  if (states.includes("unknown") || states.every((state) => state === "stopped")) return null;
  const reason = "mains power is back, and nodes that the stop did not reach must stop before the start";
  return { do: "stop", clusters: [name], without, overrides: [], withinMs: BLIND_STOP_MS, lastLeader, reason };
}

/** Finds a node that stays down, and without which a start would fail over, have nothing to do, or only wait for its deadline. */
function findLackingNode({ nodes, without }: OwedCluster): string | undefined {
  const down = nodes.filter(({ node, isNow }) => isNow !== "up" && without.includes(node));
  const areAllBlocked = nodes.every(({ startBlocker }) => startBlocker);
  return down.find(({ isNeeded }) => isNeeded || areAllBlocked)?.node;
}

function abandonOutage(site: Site): UpsAction | null {
  const [open] = listOpenUpsJobs(site.jobs);
  if (open) return abort(open, "it was disarmed");
  if (site.clusters.some(isStopping)) return null;
  const left = listOwed(site).filter(({ nodes }) => clusterState(nodes) !== "up");
  const verdict = `Disarmed during an outage${listUnder("left for a person to start", left)}`;
  const failed = new Set([...left, ...listUnstarted(site)].map(({ name }) => name));
  return append({ type: "ups-outage-ended", verdict, started: [], failed: [...failed] });
}

/** Lists the clusters to start when power is back, including those that the battery did not last long enough to stop. */
export function listOwed({ state, clusters }: Site): OwedCluster[] {
  return clusters.flatMap((view) => {
    const known = state.outage?.clusters.find(({ cluster }) => cluster === view.name);
    if (!known || known.was === "stopping" || isTakenOver(view, known)) return [];
    const since = view.runs.filter((run) => readNumber(run) > known.afterRun);
    if (known.was === "unknown" && !since.some(({ verb, foundStopped }) => verb === "stop" && !foundStopped)) return [];
    const wanted = view.nodes.filter(({ node }) => !known.without.includes(node));
    if (since.length === 0 && clusterState(wanted) === "up") return [];
    return {
      ...view,
      draining: known.draining,
      without: view.nodes.flatMap(({ node, startBlocker, isNow }) =>
        known.without.includes(node) || (startBlocker && isNow !== "up") ? node : [],
      ),
    };
  });
}

/** The clusters that the last outage has left down, and that nobody has dealt with since. */
export function listUnstarted({ state: { last }, clusters }: Site): ClusterView[] {
  if (last?.type !== "ups-outage-ended") return [];
  // Work on single nodes or hosts of a stopped cluster starts nothing, and does not say that it is to stay stopped.
  const isDecisive = ({ verb, startedAtMs, byUps }: RunSummary): boolean =>
    startedAtMs > last.atMs && !byUps && !isVerbAmong(verb, ["return", "drain", "quiesce"]);
  return clusters
    .filter(({ name, runs }) => last.failed.includes(name) && !runs.some(isDecisive))
    .filter(({ nodes }) => clusterState(nodes.filter(({ isDrained }) => !isDrained)) !== "up");
}

/** Whether a run that is not the UPS's has stopped, started or restarted the cluster since the outage recorded it. */
const isTakenOver = ({ runs }: ClusterView, { afterRun }: StoppedCluster): boolean =>
  runs.some((run) => readNumber(run) > afterRun && !run.byUps && isWhole(run));

/** Whether some node of the cluster runs, or is about to. */
const isActive = ({ nodes, runs: [last], intent }: ClusterView): boolean =>
  nodes.some(({ isNow }) => isNow !== "stopped" && isNow !== "unknown") ||
  intent === "start" ||
  intent === "restart" ||
  (last?.status.is === "running" && last.verb !== "stop" && last.verb !== "drain");

/** Whether the cluster may still run. Silent hosts do not count after a finished stop, because they may be off. */
const needsStop = (view: ClusterView): boolean =>
  isActive(view) || (clusterState(view.nodes) !== "stopped" && !isDone(view.runs.find(isWhole), "stop"));

function isSeenStopped({ nodes, runs }: ClusterView, { mayHaveBooted, afterJob }: Outage): boolean {
  const last = runs.find(isWhole);
  // A host that has booted since an earlier stop may have started its nodes.
  const isCurrent = !mayHaveBooted || readNumber(last?.parentJob) > afterJob;
  const wasSeen = (node: string) => isCurrent && isDone(last, "stop") && !last?.stop?.unverified.includes(node);
  return (
    nodes.length > 0 &&
    nodes.every(({ node, isNow, isBooting }) => !isBooting && (isNow === "stopped" || wasSeen(node)))
  );
}

const isStopping = ({ runs: [last] }: ClusterView): boolean => last?.verb === "stop" && last.status.is === "running";
const isWhole = ({ verb }: RunSummary): boolean => isVerbAmong(verb, ["stop", "start", "restart"]);
const isDone = (run: RunSummary | undefined, verb: Verb): boolean => run?.verb === verb && hasEnded(run, "done");
const hasEnded = ({ status }: Job | RunSummary, how: string): boolean => status.is === "ended" && status.how === how;
const isOfPhase = (job: Job, { afterJob }: Outage): boolean => isByUps(job) && readNumber(job) > afterJob;
const readNumber = (one?: { readonly id: string } | null): number => (one ? (numberOf(one.id).number ?? 0) : 0);
const append = (event: UpsEventBody): UpsAction => ({ do: "append", event });
const abort = ({ id }: Job, reason: string): UpsAction => ({ do: "abort", job: id, reason });
const joinNames = (views: readonly ClusterView[]): string => views.map(({ name }) => name).join(", ") || "nothing";
const listUnder = (label: string, views: readonly ClusterView[]): string =>
  views.length > 0 ? `; ${label}: ${joinNames(views)}` : "";
