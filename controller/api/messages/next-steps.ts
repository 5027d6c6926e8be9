/** The next steps for a cluster, evaluated on the observations at hand. Starts no probe. */

import { isLarge, nodeNamed } from "../../../shared/cluster/cluster.ts";
import { MusterError } from "../../../shared/errors.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import type { NextStepInput } from "../../../shared/wire/generated/muster/controller/v1/NextStep.ts";
import { agentPresence } from "../../cluster/observations/agent-presence.ts";
import { latestObservations } from "../../cluster/observations/observation-store.ts";
import { nodeStateNow } from "../../cluster/plan/node-states.ts";
import type { PlannedNode, Refusal } from "../../cluster/plan/plan-types.ts";
import { listUnfinished } from "../../cluster/plan/unfinished/unfinished.ts";
import type { Choice } from "../../cluster/run/base/choice.ts";
import { isCausedBy } from "../../cluster/run/model/pause-reasons.ts";
import { evaluateWindow, WINDOW_RULE } from "../../cluster/windows/window-rule.ts";
import { listNextSteps, listOtherSuggestions } from "../../health/advice/choose-next.ts";
import { evaluateRequest, evaluateStep } from "../../health/advice/evaluate-request.ts";
import type { ClusterNow, FleetState } from "../../health/advice/fleet-state.ts";
import type { NextStep, RequestCheck } from "../../health/advice/next-step.ts";
import { rankJobChoices } from "../../health/advice/paused-job.ts";
import { isPower, type Job } from "../../store/jobs/job.ts";
import { hasDeadline, type JobScope } from "../../store/jobs/scope.ts";
import { getNodeTable } from "../nodes/node-table.ts";
import type { OrchestratorApi } from "../orchestrator-api.ts";
import { type CurrentCluster, currentCluster } from "./cluster-state.ts";
import { encodePlanOptions } from "./plan-options.ts";

/** While no node, record or window changes, a status repeats its advice for so long. Rules also read values, such as a lag. */
const KEPT_MS = 10_000;
const MISSED_WITHIN_MS = 120_000;
const MOVES_WITHIN_MS = 30_000;
/** A rehearsal shortens heartbeats more than the deadlines of probes. A result that is queued behind hanging probes can take this long. */
const REHEARSED_PROBES_MS = 15_000;

interface KeptAdvice {
  /** Every cluster that was read for it. */
  readonly sources: ReadonlySet<string>;
  readonly key: string;
  readonly atMs: number;
  readonly steps: readonly NextStepInput[];
}

/** By the known cluster, which a new file replaces. */
const kept = new WeakMap<object, KeptAdvice>();

/** `maxAgeMs`: results of this age still count, even if the status no longer shows them. */
export function readFleetState(
  orchestrator: OrchestratorApi,
  onRead?: (cluster: string) => void,
  maxAgeMs = 0,
): FleetState {
  const known = new Map(orchestrator.clusters().map((one) => [one.cluster.name, one]));
  const read = new Map<string, ClusterNow>();
  const { speed } = orchestrator.observations;
  const readCluster = (name: string): ClusterNow | undefined => {
    onRead?.(name);
    const one = known.get(name);
    if (!one || read.has(name)) return read.get(name);
    const { cluster, definition } = one;
    const now = {
      cluster,
      definition,
      clusterRecord: orchestrator.readClusterRecord(name),
      nodes: currentCluster(orchestrator, one).nodes,
      desiredState: orchestrator.readDesiredState(name),
      runs: orchestrator.runs(name),
      hostsOff: listHostsOff(orchestrator, name),
      isHeard: (host: string) => agentPresence(orchestrator.observations, host, orchestrator.now()).is === "present",
      readObservation: latestObservations(orchestrator.observations, name, orchestrator.now(), {
        digest: definition.digest,
        maxAgeMs: Math.max(maxAgeMs, speed > 1 ? REHEARSED_PROBES_MS * speed : 0),
      }),
    };
    read.set(name, now);
    return now;
  };
  const { kinds, jobs } = orchestrator;
  const refuseUnfitWindows = (job: Job): Refusal | undefined => jobs.refuseUnfitWindows?.(job);
  return { kinds, clusters: [...known.values()], readCluster, jobs: jobs.all(), refuseUnfitWindows };
}

function listHostsOff({ jobs, observations }: OrchestratorApi, cluster: string): string[] {
  const last = jobs.all().find(({ clusters }) => clusters.includes(cluster));
  return (last?.steps ?? []).filter(isPower).flatMap(({ verb, host, clusters, known, boot }) => {
    const isSameBoot = (observations.agents.get(host)?.heartbeat.boot ?? boot) === boot;
    return verb === "power-off" && known?.power === "off" && clusters.includes(cluster) && isSameBoot ? host : [];
  });
}

function createCheck(fleet: FleetState, wallMs: number): RequestCheck {
  const evaluated = new Map<string, ReturnType<RequestCheck>>();
  return (request) => {
    const key = JSON.stringify(request);
    const refused = evaluated.get(key) ?? evaluateSafely(() => evaluateRequest(fleet, request, wallMs));
    evaluated.set(key, refused);
    return refused;
  };
}

/** A cluster file may have changed since a job began, so that its options no longer fit. */
function evaluateSafely(check: () => ReturnType<RequestCheck>): ReturnType<RequestCheck> {
  try {
    return check();
  } catch (error) {
    if (!(error instanceof MusterError)) throw error;
    return [{ rule: error.code, message: error.message, passesWhen: "the request fits the cluster", override: null }];
  }
}

/** The step that continues the work comes first. The list is empty if there is nothing to do. */
export function adviseOn(
  orchestrator: OrchestratorApi,
  name: string,
  wallMs: number,
  maxAgeMs = 0,
): readonly NextStepInput[] {
  const known = orchestrator.clusters().find(({ cluster }) => cluster.name === name);
  if (!known) return [];
  const sources = new Set([name, ...(known.cluster.needs ?? [])]);
  const fleet = readFleetState(orchestrator, (source) => sources.add(source), maxAgeMs);
  const steps = chooseSteps(orchestrator, fleet, currentCluster(orchestrator, known), wallMs).map(nextStepView);
  kept.set(known, { sources, key: describeSituation(orchestrator, sources, wallMs), atMs: orchestrator.now(), steps });
  return steps;
}

/** For the screen of a run or a job that has ended unfinished. It also shows how to go on with that work, or to reverse it. */
export function adviseAfterWork(orchestrator: OrchestratorApi, name: string, wallMs: number): NextStepInput[] {
  const steps = adviseOn(orchestrator, name, wallMs);
  const fleet = readFleetState(orchestrator);
  const now = fleet.readCluster(name);
  if (!now || steps[0]?.needs === "wait") return [...steps];
  const others = listOtherSuggestions(fleet, now, isLarge(now.cluster) ? null : createCheck(fleet, wallMs)).map(
    nextStepView,
  );
  return [...steps, ...others.filter(({ command }) => steps.every((step) => step.command !== command))];
}

function chooseSteps(
  orchestrator: OrchestratorApi,
  fleet: FleetState,
  { known, autostart, open }: CurrentCluster,
  wallMs: number,
): NextStep[] {
  const { name } = known.cluster;
  const isComingBack = autostart?.state === "starting" || (autostart?.state === "waiting" && !autostart.waitsForPerson);
  const isPausedByPerson = open?.run.status.is === "paused" && isCausedBy(open.run.status, "person");
  if (isComingBack && !isPausedByPerson)
    return [{ command: `muster runs ${name}`, says: `Wait: ${autostart.sentence}`, needs: "wait" }];
  if (autostart?.waitsForAgents && !isPausedByPerson)
    return [
      { command: "muster doctor", says: "Checks the agents. Once they answer, autostart goes on", needs: "repair" },
    ];
  const now = fleet.readCluster(name);
  const rebooting = now && findFreshReboot(orchestrator, now, wallMs);
  if (rebooting)
    return [{ command: "muster hosts", says: `Wait: ${rebooting} was just told to go down`, needs: "wait" }];
  // One plan of such a cluster would block every other call.
  return now ? listNextSteps(fleet, now, isLarge(known.cluster) ? null : createCheck(fleet, wallMs)) : [];
}

/** An abort waits for commands, but not for their effect. The next step depends on where those nodes end up. */
function findMovingNode(
  orchestrator: OrchestratorApi,
  { known, nodes }: CurrentCluster,
  wallMs: number,
): string | undefined {
  const { cluster, definition } = known;
  const { status, left, watermark = 0 } = orchestrator.runs(cluster.name)[0] ?? {};
  const wasJustAborted =
    status?.is === "ended" && status.how === "aborted" && Math.abs(wallMs - status.atMs) < MOVES_WITHIN_MS;
  if (!wasJustAborted) return undefined;
  const readObservation = latestObservations(orchestrator.observations, cluster.name, orchestrator.now(), {
    watermark,
  });
  const sinceCommand = {
    cluster,
    definition,
    readObservation,
    baseline: orchestrator.readClusterRecord(cluster.name).baseline,
  };
  const isOutdated = ({ node, isNow }: PlannedNode): boolean =>
    isNow !== "unknown" &&
    Boolean(left?.unconfirmed?.includes(node)) &&
    nodeStateNow(sinceCommand, nodeNamed(cluster, node)).isNow === "unknown";
  return nodes.find((one) => one.isNow === "moving" || isOutdated(one))?.node;
}

/** A host that is going down looks as it did before, until its agent is missed. */
function findFreshReboot({ jobs }: OrchestratorApi, now: ClusterNow, wallMs: number): string | undefined {
  return listUnfinished(now, { kind: "command" }).find(({ command: { boot, job: jobId } }) => {
    const { status } = jobs.find(jobId) ?? {};
    return boot !== undefined && status?.is === "ended" && Math.abs(wallMs - status.atMs) < MISSED_WITHIN_MS;
  })?.command.host;
}

/** For an alarm. The status of a large fleet plans nothing, and points to the screen that does. */
export function findAdvice(
  orchestrator: OrchestratorApi,
  current: CurrentCluster,
  wallMs: number,
): readonly NextStepInput[] {
  const { name } = current.known.cluster;
  const moving = findMovingNode(orchestrator, current, wallMs);
  if (moving)
    return [
      { command: `muster nodes ${name}`, says: `Wait: ${moving} may still be starting or stopping`, needs: "wait" },
    ];
  const known = kept.get(current.known);
  const isValid = known && orchestrator.now() - known.atMs < KEPT_MS;
  if (isValid && known.key === describeSituation(orchestrator, known.sources, wallMs)) return known.steps;
  if (getNodeTable(orchestrator).isUpdatedInBackground) return [{ command: `muster why ${name}` }];
  return adviseOn(orchestrator, name, wallMs);
}

function describeSituation(orchestrator: OrchestratorApi, sources: ReadonlySet<string>, wallMs: number): string {
  const clusters = orchestrator.clusters().filter(({ cluster }) => sources.has(cluster.name));
  const states = clusters.map((known) => describeCluster(orchestrator, currentCluster(orchestrator, known)));
  const windows = clusters.map(({ cluster }) => cluster.windows && evaluateWindow([cluster], 0, wallMs).is);
  return [...states, ...windows].join();
}

function describeCluster(orchestrator: OrchestratorApi, { known, nodes, autostart, open }: CurrentCluster): string {
  const { cluster } = known;
  const unfinished = listUnfinished({ cluster, clusterRecord: orchestrator.readClusterRecord(cluster.name) });
  return JSON.stringify([
    nodes.map(({ isNow }) => isNow),
    unfinished.map((one) => [one.kind, one.job, one.nodes.length, one.kind === "open-work" && one.work.isIdle]),
    [autostart?.state, open?.run.status.is, orchestrator.results(cluster.name)],
  ]);
}

/** The choices of a paused job, the best first. */
export function adviseOnJob(orchestrator: OrchestratorApi, job: Job, choices: Choice[], wallMs: number): Choice[] {
  const fleet = readFleetState(orchestrator);
  return rankJobChoices(fleet, job, choices, {
    evaluateStep: (step) => evaluateSafely(() => evaluateStep(fleet, job, step, wallMs)),
    createCheck: (imagined) => createCheck(imagined, wallMs),
  });
}

/** What would refuse this request now. A job with a deadline waits for all but its window, and a large cluster is not planned. */
export function foreseeRefusal(orchestrator: OrchestratorApi, request: JobScope, wallMs: number): Refusal | undefined {
  const fleet = readFleetState(orchestrator);
  const isSmall = fleet.clusters.every(({ cluster }) => !request.clusters.includes(cluster.name) || !isLarge(cluster));
  if (!isSmall || request.options.inWindow || getNodeTable(orchestrator).isUpdatedInBackground) return undefined;
  const refused = createCheck(fleet, wallMs)(request);
  return hasDeadline(request.options) ? refused.find(({ rule }) => rule === WINDOW_RULE) : refused[0];
}

function nextStepView({ command, says, needs, risk = "", request }: NextStep): NextStepInput {
  const planned = request && {
    verb: request.verb,
    clusters: [...request.clusters],
    options: encodePlanOptions(request.options),
  };
  return { command, says: sanitize(says), needs, risk: sanitize(risk), ...planned };
}
