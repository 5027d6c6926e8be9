/**
 * Decides for one cluster what is recorded about its nodes, and whether those whose hosts have rebooted are started now. The rules of a
 * start are left to the plan. Pure.
 */
import { formatPreview, formatVerb } from "../../../../shared/advice/format-request.ts";
import type { Definition } from "../../../../shared/definition/schema.ts";
import { isVerbAmong } from "../../../../shared/verbs.ts";
import { isRollHalf } from "../../../cluster/plan/drain/roll-halves.ts";
import type { Plan } from "../../../cluster/plan/plan-types.ts";
import { describeUnfinished } from "../../../cluster/plan/unfinished/describe-unfinished.ts";
import type { RunSummary } from "../../../cluster/run/earlier/summarize-run.ts";
import { isCausedBy } from "../../../cluster/run/model/pause-reasons.ts";
import { listed } from "../../../cluster/run/model/truncate-evidence.ts";
import type { AutostartStatus } from "../../../health/autostart-status.ts";
import { countTry, readRunNumber } from "../../../store/desired-state/boot-record.ts";
import {
  type BootEventBody,
  type DesiredNode,
  findStoppingWork,
  readIntent,
  START_OWED,
} from "../../../store/desired-state/desired-state.ts";
import { OWN_START_MS } from "../../hosts/boot-order.ts";
import type { AutostartView, NodeView } from "./autostart-view.ts";
import { decideInterruption, type Interruption } from "./interrupt-work.ts";

/** A shutdown may stop a node before the agent. A node counts as stopped on purpose once its agent has outlived it by this time. */
export const STOPPED_FOR_MS = 5_000;

/** Hosts boot at different speeds, and probes fail right after a boot: no person is asked before this. */
const PATIENCE_MS = 30_000;
/** The limits on the starts of a node within one boot, and on the boots in a row after which it is started. */
const MAX_STARTS = 3;
const MAX_BOOTS = 5;
/** The limit on tries in one boot, including those that ended before the node's turn. Each writes to the journal, and delays the alarm. */
const MAX_TRIES = 10;
/** A node that has been up for so long is not on a host that keeps rebooting. */
const STABLE_AFTER_MS = 600_000;
/** The wait between tries. It is multiplied by the number of failed starts. */
const BETWEEN_TRIES_MS = 30_000;

export interface StartRequest {
  readonly due: readonly string[];
  readonly without: readonly string[];
  readonly reason: string;
}

export interface AutostartDecision extends AutostartStatus {
  /** The start to plan. A job is created for it if the plan passes. */
  readonly start: StartRequest | null;
  /** What must happen to a person's run or job first. */
  readonly interruption?: Interruption;
}

/** Whether the desired state records each node that the run may take down. */
export const recordsItsNodes = ({ verb, parentJob }: RunSummary): boolean =>
  isVerbAmong(verb, ["start", "restart", "roll"]) || (parentJob !== null && isRollHalf(verb));

/** Returns the event that updates the record of which nodes run, or null if that record is up to date. */
export function decideRecord(view: AutostartView): BootEventBody | null {
  const { record, nodes, run } = view;
  if (view.lostRun !== null) return { type: "nodes-forgotten", lostRun: view.lostRun };
  const isRunOpen = run !== null && run.status.is !== "ended";
  // A run whose nodes are not on record may be about to stop one that is still up.
  const mayStop = view.isPowerFailing || (isRunOpen && !recordsItsNodes(run));
  const stable = nodes.flatMap(({ node, isNow, sinceMs }) =>
    record.nodes[node]?.tries && isNow === "up" && sinceMs >= STABLE_AFTER_MS ? node : [],
  );
  const up = nodes.flatMap(({ node, host, boot, isNow, isDrained }) => {
    const isKnown = record.nodes[node]?.boot === boot && record.nodes[node]?.host === host && !stable.includes(node);
    const isStoppedByWork = isDrained || findStoppingWork(readIntent(view.intents, node)) !== undefined;
    const isNewlyUp = isNow === "up" && boot !== null && !isKnown;
    return isNewlyUp && !isStoppedByWork && !mayStop ? [[node, { host, boot }] as const] : [];
  });
  const byName = new Map(nodes.map((one) => [one.node, one]));
  const down = Object.entries(record.nodes).flatMap(([name, { host, boot }]) => {
    const node = byName.get(name);
    const isStopped = node?.boot === boot && node.isNow === "stopped" && node.seenForMs >= STOPPED_FOR_MS;
    return node?.host !== host || isStopped ? name : [];
  });
  down.push(...listUnrecordedAbsences(view));
  if (up.length + down.length === 0) return null;
  // A node that the cluster file drops or moves was not seen to stop, and the next file may bring it back.
  const isUnseen = Object.entries(record.nodes).some(([name, { host }]) => byName.get(name)?.host !== host);
  const isUnsettled = down.length > 0 && (isUnseen || lacksRunningRole(nodes));
  return {
    type: "nodes-seen",
    up: Object.fromEntries(up),
    down,
    ...(isUnsettled && { isUnsettled }),
    stable,
    afterRun: readRunNumber(run),
  };
}

/**
 * Lists the stopped nodes that nobody means to start, and that the cluster now runs without. A start after the next reboot needs that on
 * record.
 */
function listUnrecordedAbsences({ nodes, intents, ranWithout, run }: AutostartView): string[] {
  const steady = nodes.filter(({ seenForMs }) => seenForMs >= STOPPED_FOR_MS);
  if ((run !== null && run.status.is !== "ended") || lacksRunningRole(nodes, steady)) return [];
  return steady.flatMap(({ node, isNow }) =>
    isNow === "stopped" && readIntent(intents, node).desired !== "up" && !ranWithout.includes(node) ? node : [],
  );
}

function lacksRunningRole(nodes: readonly NodeView[], counted = nodes): boolean {
  const running = new Set(
    counted.flatMap(({ isNow, roles }) => (isNow === "stopped" || isNow === "unknown" ? [] : roles)),
  );
  return nodes.some(({ roles }) => roles.some((role) => !running.has(role)));
}

/**
 * Lists the hosts to probe now, for one of two reasons. A node has stopped there without a reboot, and only a later observation shows that
 * the host is not shutting down. Or a run has just brought a node up, which would not be started after a reboot until the next heartbeat
 * shows it up.
 */
export function listDoubtedHosts({ record, nodes, run, wallMs }: AutostartView): string[] {
  const hasEnded = run?.status.is === "ended" && Math.abs(wallMs - run.status.atMs) < STOPPED_FOR_MS;
  return nodes.flatMap(({ node, host, boot, isNow, sinceMs, isDrained }) => {
    const known = record.nodes[node];
    const mayHaveComeUp = hasEnded && run.verb !== "stop";
    if (!known) return mayHaveComeUp && boot !== null && !isDrained ? host : [];
    return known.boot === boot && isNow === "stopped" && sinceMs >= STOPPED_FOR_MS ? host : [];
  });
}

/** A node that should be running. */
type DesiredUpNode = NodeView & { readonly known: DesiredNode };

/** A decision without its default fields. `waitsFor` is short for the state `waiting` and a sentence that names what is awaited. */
type Finding = Partial<AutostartDecision> &
  ({ readonly waitsFor: string } | Pick<AutostartDecision, "state" | "sentence">);

export function decideAutostart(view: AutostartView): AutostartDecision {
  const { cluster, record, nodes } = view;
  const desiredUp = nodes.flatMap((one): DesiredUpNode[] => {
    const known = record.nodes[one.node];
    return known?.host === one.host && !one.isDrained && view.lostRun === null ? [{ ...one, known }] : [];
  });
  const due = desiredUp.filter(({ boot, known, isNow }) => boot !== null && boot !== known.boot && isNow !== "up");
  const names = nameNodes(due) || cluster;
  const found =
    findOtherWork(view, desiredUp, due, names) ??
    findWait(view, desiredUp, due, names) ??
    chooseNodes(view, desiredUp, due, names);
  const defaults = {
    due: due.map(({ node }) => node),
    watched: desiredUp.length,
    command: "",
    isStuck: false,
    start: null,
  };
  if (!("waitsFor" in found)) return { ...defaults, ...found };
  const { waitsFor, ...rest } = found;
  return { ...defaults, state: "waiting", sentence: `Muster will start ${names}, and waits for ${waitsFor}`, ...rest };
}

/** Returns a finding if nothing is to be started, or the cluster is not free for a start. Otherwise returns null. */
function findOtherWork(
  view: AutostartView,
  desiredUp: readonly DesiredUpNode[],
  due: readonly DesiredUpNode[],
  names: string,
): Finding | null {
  const { run, job, record } = view;
  const open = run?.status.is === "ended" ? null : run;
  // A paused run that an unattended job has left behind. The next job aborts it.
  const isLeftOver = open?.isUnattended && open.status.is === "paused" && !isCausedBy(open.status, "person");
  if (job?.isOwn && open?.verb === "stop" && open.status.is === "running")
    return {
      state: "starting",
      sentence: `Muster stops the nodes that run without a leader, and then starts ${view.cluster} in order: ${open.id}`,
    };
  const isStarting = open?.isUnattended && open.verb === "start" && open.status.is === "running";
  const isAboutToStart = job?.isOwn && (!open || isLeftOver);
  if (isStarting || isAboutToStart)
    return { state: "starting", sentence: `Muster is starting ${names}: ${open?.id ?? job?.id}` };
  // The nodes of that run may have come up after all. One more start then finishes the phases that are left.
  const mustFinish = isLeftOver && record.tried?.due.length && desiredUp.every(({ isNow }) => isNow === "up");
  const mustRestore = (isInterrupted(view) || isProxyRetryDue(view)) && view.nodes.every(({ isNow }) => isNow === "up");
  const interruption = decideInterruption(
    view,
    due.filter((one) => explainLimit(one, view.wallMs) === null),
  );
  if (interruption)
    return { state: "starting", sentence: `Muster interrupts ${interruption.id} to start ${names}`, interruption };
  if (due.length === 0 && !mustFinish && !mustRestore)
    return { state: "ready", sentence: describeReady(view, desiredUp) };
  const busy = job ?? (isLeftOver ? null : open);
  if (view.power !== null) return { waitsFor: view.power };
  const isPersonsWork = !job?.isOwn && !open?.isUnattended;
  return busy && { waitsFor: `the end of ${busy.id}`, ...(isPersonsWork && { waitsForPerson: true }) };
}

/** Whether autostart has aborted the last run with work left. Its nodes may come up all the same, but only a start does the rest. */
function isInterrupted({ run, hasDebts, intents, record }: AutostartView): boolean {
  if (hasDebts && run?.id === intents.interrupted) return true;
  const isUnattendedStart = run?.verb === "start" && run.isUnattended;
  // A person's abort clears the try.
  const isOwnStart = isUnattendedStart && !run.byUps && record.tried?.due.length;
  return Boolean(isOwnStart) && run?.status.is === "ended" && run.status.how === "aborted";
}

/**
 * Whether to start again, only to put servers back into a proxy. A start waits for no proxy, and after a blackout the proxy's host may be
 * the last to boot.
 */
function isProxyRetryDue({ owesProxy, run, wallMs, nodes, personsJob }: AutostartView): boolean {
  if (!owesProxy || run?.status.is !== "ended" || !isVerbAmong(run.verb, ["start", "restart", "return"])) return false;
  const wasRestricted = run.isManual || run.unverified;
  const isLeftToPerson = wasRestricted || personsJob || nodes.some(({ isDrained }) => isDrained);
  if (isLeftToPerson && !run.isUnattended) return false;
  return run.status.how === "done" && Math.abs(wallMs - run.status.atMs) >= BETWEEN_TRIES_MS;
}

function findWait(
  view: AutostartView,
  desiredUp: readonly DesiredUpNode[],
  due: readonly DesiredUpNode[],
  names: string,
): Finding | null {
  const { cluster, run, awaited, wallMs } = view;
  const spent = due.find((one) => explainLimit(one, wallMs) !== null);
  // The first start of a cluster includes a node that keeps failing, so each further try would start that one again.
  const max = spent && !isServing(view, desiredUp) ? MAX_STARTS : MAX_TRIES;
  const left = due.filter((one) => explainLimit(one, wallMs, max) === null);
  if (spent && left.length === 0) {
    const start = formatVerb("start", cluster);
    const next = run?.status.is === "paused" ? `continue ${run.id}` : `run ${start}`;
    const sentence = `Muster no longer tries to start ${names}: ${explainLimit(spent, wallMs)}. Fix the cause, then ${next}`;
    const hasSucceeded = run?.status.is === "ended" && run.status.how === "done";
    return { state: "blocked", sentence, command: hasSucceeded ? start : `muster why ${run?.id ?? cluster}` };
  }
  if (awaited.length > 0) return { waitsFor: `${listed(awaited)}, which ${cluster} needs` };
  const silent = desiredUp.filter(({ boot, isSpared }) => boot === null && !isSpared);
  if (silent.length > 0 && !isServing(view, desiredUp)) {
    const waitsFor = `${nameHosts(silent)}: a silent host may have the newest data`;
    if (view.stuckForMs < PATIENCE_MS) return { waitsFor, isStuck: true };
    const plan = formatPlanCommand(
      cluster,
      silent.map(({ node }) => node),
    );
    return {
      state: "blocked",
      sentence: `Muster cannot start ${names} without ${waitsFor}. Bring the host back, and the start follows. If it is lost for good, see ${plan}`,
      command: "muster hosts",
      isStuck: true,
    };
  }
  if (left.length === 0) return null;
  if (left.every(({ isNow, sinceMs }) => isNow !== "stopped" && sinceMs < OWN_START_MS))
    return { state: "waiting", sentence: `Muster waits to see whether the boot itself brings ${names} up` };
  // The first start of a cluster includes the node that keeps failing, so the others wait as long as it does.
  const failing = isServing(view, desiredUp) ? [] : left.filter(({ known }) => (known.tries?.starts ?? 0) > 1);
  const mustRest = failing.some((one) => isResting(one, wallMs)) || left.every((one) => isResting(one, wallMs));
  return mustRest ? { waitsFor: "the time of its next try" } : null;
}

function chooseNodes(
  view: AutostartView,
  desiredUp: readonly DesiredUpNode[],
  due: readonly DesiredUpNode[],
  names: string,
): Finding {
  const { cluster, nodes, refused, wallMs } = view;
  // A node that keeps failing must not block one that can join. The first start of a cluster compares all copies.
  const started = isServing(view, desiredUp) ? due.filter((one) => explainLimit(one, wallMs) === null) : due;
  const running = desiredUp.filter(({ boot, known, isNow }) => boot === known.boot && isNow !== "stopped");
  const included = new Set([...started, ...running].map(({ node }) => node));
  const isKept = ({ node, isNow }: NodeView): boolean => isNow === "up" || included.has(node);
  const start: StartRequest = {
    due: started.map(({ node }) => node),
    without: nodes.flatMap((one) => (isKept(one) ? [] : one.node)),
    reason: explainStart(started),
  };
  const kept = new Set(nodes.filter(isKept).flatMap(({ roles }) => roles));
  const lacking = nodes.filter(({ roles }) => roles.some((role) => !kept.has(role)));
  const state = view.stuckForMs < PATIENCE_MS || view.isStopAhead ? "waiting" : "blocked";
  if (lacking.length > 0) {
    const role = lacking.flatMap(({ roles }) => roles).find((one) => !kept.has(one));
    const sentence = `Muster cannot start ${names} without a node of the role ${role}. It cannot count on ${nameNodes(lacking)}: the host is not back, or the node is meant to stay down`;
    return { state, sentence, isStuck: true };
  }
  if (refused.length === 0) return { state: "starting", sentence: `Muster is planning the start of ${names}`, start };
  const reasons = refused.map(
    ({ rule, message, passesWhen }) => `Refused by ${rule}: ${message}. Passes when ${passesWhen}`,
  );
  const unrecorded = nodes.filter((one) => !isKept(one) && !one.isDrained && !view.record.nodes[one.node]);
  if (unrecorded.length > 0)
    reasons.push(
      `Muster has no record that ${nameNodes(unrecorded)} should run. To include every node, see ${formatPlanCommand(cluster, [])}`,
    );
  return {
    state,
    sentence: `Muster cannot start ${names} yet, and keeps checking. ${reasons.join(". ")}`,
    start,
    isStuck: true,
    refusedWithout: start.without,
    ...(refused.every(({ rule }) => rule === "agent-silent") && { waitsForAgents: true }),
  };
}

/** Lists the requirements that a start overrides for nodes that are meant to stay down. The definition limits how many may be missing. */
export function listAllowances(
  { record, nodes }: AutostartView,
  { requirements }: Definition,
  { without, refused }: Plan,
): string[] {
  const isExpected = ({ node, isDrained, isSpared }: NodeView): boolean =>
    Object.hasOwn(record.nodes, node) && !isDrained && !isSpared;
  if (nodes.some((one) => without.includes(one.node) && isExpected(one))) return [];
  return refused.flatMap(({ rule, override }) => (override === rule && requirements[rule]?.allBut ? rule : []));
}

function explainStart(started: readonly DesiredUpNode[]): string {
  if (started.length === 0) return "every node is up, and the last run has left work unfinished";
  const rebooted = started.filter(({ known }) => known.boot !== START_OWED);
  return rebooted.length > 0
    ? `${nameHosts(rebooted)} rebooted`
    : "Muster has stopped these nodes by itself, and they are still down";
}

/** Whether a node is up, or has run all along: the others join it, so this is not the first start of the cluster. */
const isServing = ({ nodes }: AutostartView, desiredUp: readonly DesiredUpNode[]): boolean =>
  nodes.some(({ isNow }) => isNow === "up") ||
  desiredUp.some(({ isNow, boot, known }) => isNow === "partial" && boot === known.boot);

/** Says why autostart no longer tries to start the node, or returns null if it may try once more. */
function explainLimit({ node, host, boot, known }: DesiredUpNode, wallMs: number, maxTries = MAX_TRIES): string | null {
  const { count, starts, boots } = countTry(known.tries, boot ?? "", wallMs);
  if (starts === 0 && boots >= MAX_BOOTS)
    return `${host} keeps rebooting, and it was started after ${MAX_BOOTS} boots in a row`;
  if (starts >= MAX_STARTS) return `${starts} starts of ${node} have failed`;
  return count > maxTries ? `${count - 1 - starts} tries ended before ${node} got a command` : null;
}

const isResting = ({ boot, known: { tries } }: DesiredUpNode, wallMs: number): boolean =>
  tries?.boot === boot && Math.abs(wallMs - tries.atMs) < BETWEEN_TRIES_MS * Math.max(1, tries.starts);

const formatPlanCommand = (cluster: string, without: readonly string[]): string =>
  formatPreview({ verb: "start", clusters: [cluster], options: { without } });

const nameHosts = (nodes: readonly NodeView[]): string => listed([...new Set(nodes.map(({ host }) => host))]);

function describeReady({ nodes, intents, run }: AutostartView, desiredUp: readonly NodeView[]): string {
  const isInRun = ({ node }: NodeView): boolean =>
    run !== null && !run.isManual && readIntent(intents, node).stoppedBy === run.id;
  const blocked = nodes.filter(({ hold }) => hold);
  if (blocked[0]?.hold)
    return `Muster does not start ${nameNodes(blocked)}, because ${describeUnfinished(blocked[0].hold)}`;
  const names = new Set([...desiredUp, ...nodes.filter(isInRun)].map(({ node }) => node));
  if (names.size === 0) return "Muster starts no node after a reboot until it has seen it up";
  const others = nodes.filter(({ node }) => !names.has(node));
  return `After a reboot Muster starts every node${others.length > 0 ? ` except ${nameNodes(others)}` : ""}`;
}

const nameNodes = (nodes: readonly NodeView[]): string => listed(nodes.map(({ node }) => node));
