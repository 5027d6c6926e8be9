/**
 * The one model of a cluster's health: whether it serves, how many more nodes it can lose, who leads, and what its problems are. The
 * status, doctor, metrics, notifications, the history and the console all show this result, and decide nothing themselves. Pure.
 */

import type { Definition } from "../../shared/definition/schema.ts";
import { listUnfinished } from "../cluster/plan/unfinished/unfinished.ts";
import { type AgentSituation, listAgentProblems } from "./agent-problems.ts";
import { countSpareNodes, evaluateServing, hasLeader, type Serving } from "./availability.ts";
import type { ClusterView, Shutdown } from "./cluster-view.ts";
import { findDebts, listJobProblems, type WaitingApproval } from "./job-problems.ts";
import { findMixedVersions, listNodeProblems, type UpsSituation } from "./node-problems.ts";
import type { Problem } from "./problem.ts";
import { PROBLEM_CODES } from "./problems.ts";
import { listRuleProblems } from "./rule-problems.ts";
import { findDrift, findRefusedLogin, listFailedProxies, listLayoutProblems, listUnchecked } from "./setup-problems.ts";
import { findClusterStop } from "./shutdowns.ts";
import { listLeaderProblems } from "./two-leaders-problem.ts";

export interface ClusterHealth {
  readonly serving: Serving["is"];
  /** How many more nodes the cluster can lose. Null if that is unknown, or if the cluster does not serve. */
  readonly spareNodes: number | null;
  readonly leader: string | null;
  /** The product has a leader, and none is seen. */
  readonly lacksLeader: boolean;
  readonly stopped: Shutdown | null;
  readonly hostsOff: ReadonlyMap<string, Shutdown>;
  /** The worst first. */
  readonly problems: readonly Problem[];
  /** What Muster cannot check here, with the remedy. */
  readonly unchecked: readonly string[];
}

/** What is the same for all clusters. */
export interface FleetSituation extends AgentSituation {
  readonly ups: UpsSituation;
  readonly findProduct: (product: string) => Definition | undefined;
}

/** What the controller's own records say about one cluster. */
export interface ClusterRecords {
  readonly approvals: readonly WaitingApproval[];
  /** Sentences that say why the cluster does not use the newest definition. */
  readonly outdatedDefinition: readonly string[];
  /** How the cluster's file in the controller's folder differs from the one in use. Empty if it does not. */
  readonly fileWarning: string;
}

/**
 * The part of the model that evaluates the definition's expressions. It is costly, so callers keep it while the observations are the same.
 */
export interface Assessment {
  readonly serving: Serving;
  readonly spareNodes: number | null;
  readonly problems: readonly Problem[];
  readonly unchecked: readonly string[];
}

/** Evaluates the costly part of a cluster's health. `forRules` is the view's snapshot, with the observations that health rules may use. */
export function assessCluster(view: ClusterView, forRules: ClusterView["snapshot"]): Assessment {
  const serving = evaluateServing(view);
  const up = new Set(view.nodes.flatMap(({ node, isNow }) => (isNow === "up" ? node : [])));
  // A job takes a cluster through states that these rules refuse, and checks them itself. A cluster that is down has a worse problem.
  const skipsRules = view.open !== null || isChanging(view) || serving.is === "no";
  return {
    serving,
    spareNodes: serving.is === "yes" ? countSpareNodes(view) : null,
    problems: [
      ...(skipsRules ? [] : listRuleProblems(forRules, view.clusterRecord, up)),
      ...findDrift(view),
      ...listLayoutProblems(view),
    ],
    unchecked: listUnchecked(view),
  };
}

export const isChanging = (view: ClusterView): boolean =>
  listUnfinished(view, { kind: "open-work" }).some(({ work }) => !work.isIdle);

export function evaluateHealth(
  view: ClusterView,
  assessment: Assessment,
  records: ClusterRecords,
  fleet: FleetSituation,
): ClusterHealth {
  const { autostart, definition, hostsOff, leader } = view;
  const { serving, spareNodes, unchecked } = assessment;
  const isComingBack = autostart !== null && autostart.state !== "ready" && !autostart.waitsForPerson;
  const stopped = view.open ? null : findClusterStop(view);
  const logins = findRefusedLogin(view);
  const problems: Problem[] = [
    ...listLeaderProblems(view),
    ...listJobProblems(view, records.approvals),
    ...listAgentProblems(view, serving, fleet, records.outdatedDefinition),
    ...(isComingBack ? [] : listNodeProblems(view, serving, fleet.ups)),
    ...(isComingBack || stopped || (hostsOff.size > 0 && serving.is === "no") ? [] : findDebts(view)),
    ...findMixedVersions(view),
    ...logins,
    ...listFailedProxies(view, fleet.findProduct),
    // A refused login is the cause of what cannot be checked.
    ...assessment.problems.filter(({ code }) => code !== "health-unknown" || logins.length === 0),
  ];
  if (records.fileWarning !== "")
    problems.push({ code: "file-differs", message: records.fileWarning, command: "muster clusters" });
  problems.sort((a, b) => PROBLEM_CODES.indexOf(a.code) - PROBLEM_CODES.indexOf(b.code));
  const lacksLeader = leader === null && hasLeader(definition);
  return { serving: serving.is, spareNodes, leader, lacksLeader, stopped, hostsOff, problems, unchecked };
}

/** Sorts the cluster in the worse state first. One that was stopped on purpose is not in a bad state. */
export const compareHealth = (a: ClusterHealth, b: ClusterHealth): number =>
  rankState(a) - rankState(b) || (a.spareNodes ?? 0) - (b.spareNodes ?? 0);

function rankState({ serving, lacksLeader, stopped }: ClusterHealth): number {
  if (stopped) return 4;
  if (serving === "yes") return lacksLeader ? 2 : 3;
  return serving === "no" ? 0 : 1;
}
