/** The problems of the fleet as messages: the worst first, each with its next step, and with when it was first seen. */

import { formatPreview } from "../../../shared/advice/format-request.ts";
import { FLEET } from "../../../shared/config/notifications.ts";
import type { Attention, AttentionInput } from "../../../shared/wire/generated/muster/controller/v1/Attention.ts";
import type { HealthInput } from "../../../shared/wire/generated/muster/controller/v1/Health.ts";
import type { NextStepInput } from "../../../shared/wire/generated/muster/controller/v1/NextStep.ts";
import { type ClusterHealth, compareHealth } from "../../health/cluster-health.ts";
import { listExpiryProblems } from "../../health/expiry-problems.ts";
import { listFleetProblems } from "../../health/fleet-problems.ts";
import { type Problem, toAttention } from "../../health/problem.ts";
import type { ProblemCode } from "../../health/problems.ts";
import { findMute } from "../../store/mutes.ts";
import { findProblemStart } from "../events/attached-history.ts";
import type { CurrentCluster } from "../messages/cluster-state.ts";
import { findAdvice } from "../messages/next-steps.ts";
import type { OrchestratorApi } from "../orchestrator-api.ts";

/** These problems get a start if one passes, also where a job has a next step of its own. */
const MENDED_BY_START: readonly ProblemCode[] = ["not-serving", "node-differs", "debt"];

export type ProblemMessage = Omit<Attention, "next"> & Pick<AttentionInput, "next">;

export interface EvaluatedCluster {
  readonly current: CurrentCluster;
  readonly health: ClusterHealth;
}

/** The problems of Muster itself, of the UPS, and of clusters without a usable file. */
export function listOwnAttention(orchestrator: OrchestratorApi, wallMs: number): ProblemMessage[] {
  const problems = listFleetProblems({
    unusable: orchestrator.listUnusable(),
    missing: orchestrator.listMissingClusters(),
    holdFaults: orchestrator.listHoldFaults(),
  });
  const all = [
    ...(orchestrator.redundancy()?.alarms ?? []),
    ...orchestrator.ups.describe().alarms,
    ...problems.map((problem) => toAttention(problem, problem.cluster)),
    ...listExpiryProblems(orchestrator.listExpiring(), wallMs).map((problem) => toAttention(problem)),
  ];
  return addMutes(orchestrator, addFirstSeen(orchestrator, "", all, wallMs), wallMs);
}

/** The clusters in the worst state first. */
export function listClusterAttention(
  orchestrator: OrchestratorApi,
  clusters: readonly EvaluatedCluster[],
  wallMs: number,
): ProblemMessage[] {
  return clusters
    .toSorted((a, b) => compareHealth(a.health, b.health))
    .flatMap(({ current, health: { problems } }) => {
      const { name } = current.known.cluster;
      const steps = problems.some(({ command }) => !command) ? findAdvice(orchestrator, current, wallMs) : [];
      const attention = problems.map((problem) => addNextStep(problem, name, steps));
      return addMutes(orchestrator, addFirstSeen(orchestrator, name, attention, wallMs), wallMs);
    });
}

/** A problem without a command of its own gets the advice for its cluster. Its own remedy counts where Muster has nothing to offer. */
export function addNextStep(problem: Problem, cluster: string, steps: readonly NextStepInput[]): ProblemMessage {
  if (problem.command) return toAttention(problem, cluster);
  const start = steps.find(({ verb, options, needs }) => verb === "start" && !options?.resumes && !needs);
  const next = MENDED_BY_START.includes(problem.code) ? (start ?? steps[0]) : steps[0];
  if (!next || (problem.remedy && (!next.says || next.needs === "repair")))
    return toAttention({ ...problem, command: `muster doctor ${cluster}` }, cluster);
  const { refusedWithout: without } = problem;
  // Advice is checked on the observations at hand, so it may miss what the refused plan has probed.
  if (without && isPlainStart(next, without)) {
    const command = formatPreview({ verb: "start", clusters: [cluster], options: { without } });
    return toAttention({ ...problem, command }, cluster);
  }
  return { ...toAttention(problem, cluster), command: next.command ?? "", next: next.says ? next : null };
}

/** Whether the step starts all nodes but these, and adds nothing that could lift a refusal. */
function isPlainStart({ verb, options, needs }: NextStepInput, without: readonly string[]): boolean {
  if (verb !== "start" || needs || options?.overrides?.length || options?.leader || options?.powerOn) return false;
  return new Set(options?.without).symmetricDifference(new Set(without)).size === 0;
}

/** By cluster, and then by what identifies a problem: when it was first seen. */
const firstSeen = new WeakMap<OrchestratorApi, Map<string, ReadonlyMap<string, number>>>();

function addFirstSeen(
  orchestrator: OrchestratorApi,
  owner: string,
  problems: readonly ProblemMessage[],
  wallMs: number,
): ProblemMessage[] {
  const owners = firstSeen.get(orchestrator) ?? new Map<string, ReadonlyMap<string, number>>();
  firstSeen.set(orchestrator, owners);
  const before = owners.get(owner);
  const after = new Map<string, number>();
  const dated = problems.map((problem) => {
    const key = `${problem.cluster}/${problem.reason}/${problem.name}`;
    const starts = [before?.get(key), findProblemStart(orchestrator, problem), wallMs];
    const sinceMs = Math.round(Math.min(...starts.filter((start) => start !== undefined)));
    after.set(key, sinceMs);
    return { ...problem, sinceMs };
  });
  if (after.size > 0) owners.set(owner, after);
  else owners.delete(owner);
  return dated;
}

function addMutes(orchestrator: OrchestratorApi, problems: ProblemMessage[], wallMs: number): ProblemMessage[] {
  const all = orchestrator.mutes();
  if (all.size === 0) return problems;
  return problems.map((problem) => {
    const ofCluster = problems.filter(({ cluster }) => cluster === problem.cluster);
    const mute = findMute(all.get(problem.cluster || FLEET) ?? [], problem, ofCluster, wallMs);
    return mute
      ? { ...problem, mute: { who: mute.who, reason: mute.why, atMs: mute.atMs, untilMs: mute.untilMs } }
      : problem;
  });
}

/** Keeps the order within each severity. */
export const sortBySeverity = (problems: readonly ProblemMessage[]): ProblemMessage[] =>
  problems.toSorted((a, b) => Number(b.severity === "critical") - Number(a.severity === "critical"));

/** `severity`: of its worst problem that is not muted. */
export function toHealthMessage(health: ClusterHealth, severity: string): HealthInput {
  const { serving, spareNodes, leader, stopped, hostsOff, unchecked } = health;
  return {
    serving,
    spareNodes: spareNodes ?? -1,
    leader: leader ?? "",
    severity,
    stopped: stopped && { ...stopped, sinceMs: Math.round(stopped.sinceMs) },
    hostsOff: [...hostsOff].map(([host, off]) => ({ host, ...off, sinceMs: Math.round(off.sinceMs) })),
    unchecked: [...unchecked],
  };
}
