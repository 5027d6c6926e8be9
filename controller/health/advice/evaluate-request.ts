/** Evaluates a request by the planner's rules, on the observations at hand. What only a new probe could show causes no refusal. Pure. */

import { isLarge, nodeNamed } from "../../../shared/cluster/cluster.ts";
import type { Verb } from "../../../shared/verbs.ts";
import { copiesOf } from "../../cluster/observations/most-advanced.ts";
import type { ObservationReader } from "../../cluster/observations/observation-reader.ts";
import { applyOverrides } from "../../cluster/plan/checks/overrides.ts";
import { plan } from "../../cluster/plan/create-plan.ts";
import { evaluateState, goalOf, isSeenFalse } from "../../cluster/plan/node-states.ts";
import { isHurried } from "../../cluster/plan/origin.ts";
import { issuesCommands } from "../../cluster/plan/phase-kinds.ts";
import type { Plan, PlanOptions, Refusal } from "../../cluster/plan/plan-types.ts";
import { resolvePlanOptions, withRunOptions } from "../../cluster/plan/run-options.ts";
import { refuseCanary } from "../../cluster/plan/tasks/add-tasks.ts";
import { narrowToUndo } from "../../cluster/plan/tasks/requested-tasks.ts";
import {
  dependentsOf,
  listRecordedMembers,
  needsOf,
  needsRefusals,
  relateCluster,
} from "../../cluster/related/needs.ts";
import { applyWindowRule, WINDOW_RULE } from "../../cluster/windows/window-rule.ts";
import { findCommand, isPower, type Job, type RunStep } from "../../store/jobs/job.ts";
import { addTaskJob } from "../../store/jobs/job-tasks.ts";
import { findKind, getKind, omitPower, resolveScope } from "../../store/jobs/scope.ts";
import { type ClusterNow, type FleetState, findRootJobId, readState } from "./fleet-state.ts";
import { isRunningOn, listAiling, listSilent } from "./leave-out.ts";
import { type EvaluatedRequest, ONLY_WAITS, type RequestCheck } from "./next-step.ts";

/** Returns the refusals that the request would meet now. Throws MusterError if the request does not fit the fleet. */
export function evaluateRequest(
  fleet: FleetState,
  request: EvaluatedRequest,
  wallMs: number,
): ReturnType<RequestCheck> {
  const kind = findKind(fleet.kinds, request);
  const scope = kind?.resolveScope ? resolveScope(fleet.kinds, request, fleet.clusters) : request;
  const resumed = scope.options.inWindow
    ? fleet.jobs.find((one) => findRootJobId(one) === scope.options.resumes)
    : undefined;
  const unfit = resumed?.verb === scope.verb && fleet.refuseUnfitWindows?.(resumed);
  if (unfit) return [unfit];
  return scope.clusters.flatMap((name) => {
    const now = fleet.readCluster(name);
    if (!now) return [];
    // While the cluster's hosts are off, a start is planned only once they answer.
    if (scope.options.powerOn && mayHaveHostsOff(now))
      return request.isAdvice
        ? [...refuseFailedPowerOn(fleet, now, scope.options), ...refuseFallenHosts(fleet, now, scope.options)]
        : [];
    const preview = kind?.previewRun?.(fleet, now, scope) ?? { verb: scope.verb, options: omitPower(scope.options) };
    const { verb, options, handled = scope.clusters, refusedFirst = [], refusedLater = [] } = preview;
    const ofNeeds = applyOverrides(evaluateNeeds(fleet, name, { verb, options }, handled), options.overrides);
    const ofRun = evaluateRun(now, verb, options, wallMs, request.isAdvice);
    return [...refusedFirst, ...ofRun, ...refusedLater, ...ofNeeds.refused].map((one) => ({ ...one, cluster: name }));
  });
}

const mayHaveHostsOff = ({ hostsOff, nodes, isHeard }: ClusterNow): boolean =>
  hostsOff.length > 0 || nodes.some(({ isNow, host }) => isNow === "unknown" && !isHeard(host));

/** Refuses a power-on if the cluster's last job has waited in vain for the boot of a host, because it would only pause there again. */
function refuseFailedPowerOn(fleet: FleetState, now: ClusterNow, { without }: PlanOptions): ReturnType<RequestCheck> {
  const { name } = now.cluster;
  const last = fleet.jobs.find(({ clusters }) => clusters.includes(name));
  if (last?.status.is !== "ended") return [];
  const { atMs } = last.status;
  const silent = listSilent(now).flatMap(({ node, host }) => (without.includes(node) ? [] : host));
  return last.steps.filter(isPower).flatMap((step) => {
    const command = step.verb === "power-on" && silent.includes(step.host) ? findCommand(step) : null;
    if (command?.status.is !== "running" || atMs < command.startedAtMs + command.withinMs) return [];
    const message = `the agent on ${step.host} has not answered since ${last.id} tried to power it on`;
    return { rule: "agent-silent", message, passesWhen: "its agent answers", override: null, cluster: name };
  });
}

/** Refuses a power-on if a host that Muster last saw on has fallen silent while others answer. That host has a fault of its own. */
function refuseFallenHosts({ jobs }: FleetState, now: ClusterNow, { without }: PlanOptions): ReturnType<RequestCheck> {
  if (!now.nodes.some(({ host }) => now.isHeard(host))) return [];
  const silent = new Set(listSilent(now).flatMap(({ node, host }) => (without.includes(node) ? [] : host)));
  // Only the newest step that has reached a host counts.
  const latest = jobs
    .flatMap(({ steps }) => steps.filter(isPower))
    .filter(({ host, known }) => known && silent.delete(host));
  return latest.flatMap(({ verb, host, known }) => {
    if (verb !== "power-on" || known?.power !== "on") return [];
    const message = `the agent on ${host} has fallen silent, and Muster has not powered that host off`;
    return {
      rule: "agent-silent",
      message,
      passesWhen: "its agent answers",
      override: null,
      cluster: now.cluster.name,
    };
  });
}

/** Returns the refusals that the next run of a paused job would meet. Windows are left out, because the job itself deals with them. */
export function evaluateStep(fleet: FleetState, job: Job, step: RunStep, wallMs: number): Refusal[] {
  const now = fleet.readCluster(step.cluster);
  if (!now || isLarge(now.cluster)) return [];
  const own = addTaskJob(
    getKind(fleet.kinds, job).selectRunOptions(job, now.cluster, step.nodes),
    job,
    step,
    now.cluster,
  );
  const options = { ...own, overrides: [...own.overrides, ...(step.overrides ?? [])] };
  const ofNeeds = applyOverrides(
    evaluateNeeds(fleet, step.cluster, { verb: step.verb, options }, []),
    options.overrides,
  );
  return [...evaluateRun(now, step.verb, options, wallMs), ...ofNeeds.refused].filter(
    ({ rule }) => rule !== WINDOW_RULE,
  );
}

function evaluateRun(
  now: ClusterNow,
  verb: Verb,
  typed: PlanOptions,
  wallMs: number,
  isAdvice = false,
): readonly Refusal[] {
  const { definition, clusterRecord } = now;
  const cluster = withRunOptions(now.cluster, definition, typed.set);
  const request = { cluster, definition, verb, clusterRecord, options: resolvePlanOptions(cluster, definition, typed) };
  const options = narrowToUndo(request);
  const readObservation = forgetOldResults(now);
  const made = plan({ ...request, options, readObservation, probing: "capture", wallMs });
  const undecided = listRulesOfUnaskedCopies({ ...now, readObservation }, options.without);
  const { refused } = applyWindowRule(made, cluster, options, null, wallMs);
  const ofTool = options.byTask && made.rollout?.canary ? [refuseCanary(`task ${options.byTask}`)] : [];
  const ofWait = isAdvice && verb === "start" ? refuseWaitingStart(now, made) : [];
  const isDecided = (refusal: Refusal): boolean =>
    !undecided.includes(refusal.rule) && !lacksOnlyProbes({ ...now, readObservation }, made, refusal);
  return [...ofTool, ...refused.filter(isDecided), ...ofWait];
}

/** Whether the plan is refused as `unseen` only because a goal of that node reads a slow probe, which a real plan would run. */
function lacksOnlyProbes(now: ClusterNow, { phases }: Plan, { rule, override }: Refusal): boolean {
  const node = rule === "unseen" ? now.cluster.nodes.find(({ name }) => override === `unseen:${name}`) : undefined;
  if (!node) return false;
  const causes = new Set<string>();
  const readObservation: ObservationReader = (name, probe) => {
    const reading = now.readObservation(name, probe);
    if (!reading.seen) causes.add(now.definition.probes[probe]?.beats === false ? reading.why : "usual-probe");
    return reading;
  };
  const snapshot = { ...now, readObservation, baseline: now.clusterRecord.baseline };
  const phase = phases.find(
    ({ nodes, until }) =>
      until !== null && nodes.includes(node.name) && evaluateState(snapshot, node, until).verdict.holds === "unknown",
  );
  return phase !== undefined && causes.size === 1 && causes.has("not-looked");
}

/**
 * Refuses a start that would only wait for a node that runs but is not up. A start does nothing for such a node, unless it has a command
 * for a part of that node, or for a node that it needs. In a cluster that is coming up, such a node may only be slow.
 */
function refuseWaitingStart(now: ClusterNow, { phases, without }: Plan): Refusal[] {
  const first = phases.findIndex((phase) => issuesCommands(phase) && phase.nodes.length > 0);
  const { baseline } = now.clusterRecord;
  const up = goalOf(now.definition, "start");
  const gates = phases.filter((phase, index) => index < first || (phase.kind === "action" && phase.until === up));
  const isAwaited = (name: string): boolean =>
    gates.some(
      ({ nodes, until }) =>
        nodes.includes(name) && isSeenFalse(evaluateState({ ...now, baseline }, nodeNamed(now.cluster, name), until)),
    );
  const needsStopped = now.nodes.some(({ node, isNow }) => isNow === "stopped" && !without.includes(node));
  const isAhead = (name: string): boolean =>
    phases.findIndex(({ kind, nodes }) => kind !== "roll-call" && nodes.includes(name)) <= first;
  const delaysCommands = (name: string): boolean => isAwaited(name) && (!needsStopped || isAhead(name));
  return listAiling(now)
    .filter(({ node }) => !without.includes(node))
    .filter(({ node }) => first < 0 || (isRunningOn(now) && delaysCommands(node)))
    .map(({ node, evidence }) => ({
      rule: ONLY_WAITS,
      message: `it would only wait for ${node}, which runs but is not up (${evidence})`,
      passesWhen: `${node} is repaired`,
      override: null,
    }));
}

/**
 * Lists the rules about copies that cannot be evaluated yet. Only a plan asks a stopped node for its copy of the data, and until then it is
 * unknown whether the copy can be read. A start without the last leader stays refused meanwhile, because its copy is probably the newest.
 */
function listRulesOfUnaskedCopies(now: ClusterNow, without: readonly string[]): string[] {
  return Object.keys(now.definition.bindings).flatMap((name) => {
    const unasked = new Set<string>();
    const noteUnasked: ObservationReader = (node, probe) => {
      const reading = now.readObservation(node, probe);
      if (!reading.seen && reading.why === "not-looked") unasked.add(node);
      return reading;
    };
    copiesOf(now.cluster, now.definition, name, noteUnasked, []);
    const isOpen = [...unasked].some((node) => readState(now, node) === "stopped");
    if (!isOpen) return [];
    const lacksLeader = without.includes(now.clusterRecord.bindings[name]?.node ?? "");
    return lacksLeader ? [`${name}-unread`] : [`${name}-unread`, `${name}-unconfirmed`];
  });
}

/**
 * Returns a reader that treats an old result as never probed, because heartbeats renew only some probes. On a node whose state is unknown,
 * that holds only for the slow probes, and only while its agent answers.
 */
function forgetOldResults({ definition, readObservation, nodes, isHeard }: ClusterNow): ObservationReader {
  const hostOfUnknown = new Map(nodes.flatMap(({ node, host, isNow }) => (isNow === "unknown" ? [[node, host]] : [])));
  return (node, probe) => {
    const reading = readObservation(node, probe);
    if (reading.seen || (reading.why !== "stale" && reading.why !== "not-looked")) return reading;
    const host = hostOfUnknown.get(node);
    const isUnasked = host === undefined || (isHeard(host) && definition.probes[probe]?.beats === false);
    return { ...reading, why: isUnasked ? "not-looked" : "stale" };
  };
}

function evaluateNeeds(
  fleet: FleetState,
  name: string,
  { verb, options }: { readonly verb: Verb; readonly options: PlanOptions },
  handled: readonly string[],
): Refusal[] {
  const needs = needsOf(fleet.clusters.map(({ cluster }) => cluster));
  const relate = (names: readonly string[]) =>
    names
      .flatMap((other) => (handled.includes(other) ? [] : (fleet.readCluster(other) ?? [])))
      .map((now) => relateCluster(now, now.nodes, now.runs.find(({ status }) => status.is !== "ended")?.id ?? null));
  return needsRefusals(verb, name, {
    dependents: relate(dependentsOf(needs, name)),
    needs: relate(needs.get(name) ?? []),
    undeclared: (isHurried(options) ? [] : dependentsOf(needs, name))
      .flatMap((reader) => fleet.readCluster(reader) ?? [])
      .flatMap((now) => listRecordedMembers(now, now.readObservation)),
  });
}
