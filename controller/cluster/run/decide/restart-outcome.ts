/** What a run has achieved, for its summary: the versions that changed or differ, and what still needs a restart. Pure. */

import { findProbedNode } from "../../../../shared/definition/coordinator.ts";
import { hasEnded } from "../../observations/observation-reader.ts";
import {
  describeNeed,
  findPendingRestart,
  listRunningProbes,
  type PendingRestart,
} from "../../plan/pending-restart.ts";
import { probesReadBy } from "../../plan/required-probes.ts";
import { listLimitProbes } from "../../plan/server-limits.ts";
import { currentObservations } from "../base/current-observations.ts";
import { scaledDeadline } from "../base/deadlines.ts";
import type { Decision, DecisionInput, Effect } from "../base/decision.ts";
import { watching } from "../base/timers.ts";
import { describeGroups } from "../model/describe-groups.ts";
import { listReturnedNodes } from "../model/returned-nodes.ts";
import type { Run } from "../model/run.ts";
import { isStopped } from "../nodes/evaluate-node.ts";
import { checkAfterTool } from "../preconditions/checks-precondition.ts";
import { evaluateTool, findToolNode, readServers } from "../tasks/follow-tool.ts";

/** How long the run waits for its last probes. The work is done, so a host that does not answer is only reported as unknown. */
const OUTCOME_WITHIN_MS = 15_000;

/**
 * Returns the sentences for the summary, or a decision to wait for observations made after the last phase. These include the ones that
 * `compareLimits` reads.
 */
export function readOutcome(run: Run, input: DecisionInput): string[] | Decision {
  const { cluster, plan } = run;
  const { definition } = input;
  const { versions, limits } = plan;
  const isByTask = findToolNode(run) !== undefined;
  // A product that is upgraded between a stop and a start may have been left half upgraded.
  const checksStart = plan.verb === "start" && definition.running?.upgradedBy !== undefined;
  if (!versions && !limits && !isByTask && !checksStart) return [];
  const readObservation = currentObservations(run, input);
  const snapshot = { cluster, definition, readObservation, baseline: plan.baseline };
  const nodes = listReturnedNodes(run);
  const effects = nodes.flatMap((node): Effect[] => {
    const ofLimits = limits?.[node.name] ? listLimitProbes(definition, node) : [];
    const ofVersion = checksStart ? probesReadBy(definition, node, [definition.running?.version ?? '""']) : [];
    const probes = [...new Set([...(versions ? listRunningProbes(definition, node) : ofVersion), ...ofLimits])];
    const isRead = probes.every((probe) =>
      hasEnded(readObservation(findProbedNode(snapshot, node.name, probe), probe)),
    );
    return isRead ? [] : [{ do: "probe", node: node.name, probes, watermark: run.watermark }];
  });
  if (isByTask) effects.push(...readServers(run, input).awaited);
  const timers = watching(input.timers, `outcome/${run.watermark}`, input.now);
  const ofServers = limits ? "Checking the resource limits of the servers." : "Checking the versions of the servers.";
  const sentence = versions ? "Checking what still needs a restart." : ofServers;
  if (effects.length > 0 && input.now - timers.sinceMs < scaledDeadline(OUTCOME_WITHIN_MS, input.speed))
    return { sentence, timers, effects };
  const found = nodes.map((node) => ({
    name: node.name,
    ...findPendingRestart(snapshot, node, isStopped(run, input, node.name) ? "stopped" : "up"),
  }));
  const ofTool = evaluateTool(run, input, versions ? found : []);
  if (!Array.isArray(ofTool)) return ofTool;
  const names = nodes.map(({ name }) => name);
  const unfit = isByTask ? checkAfterTool(run, { ...input, timers }, names) : null;
  if (unfit) return unfit;
  const mixed = versions || checksStart ? describeMixedVersions(found) : [];
  if (!versions) return [...mixed, ...ofTool];
  const changes = found.flatMap(({ name, version }) =>
    version && versions[name] && version !== versions[name] ? [[name, `${versions[name]} to ${version}`] as const] : [],
  );
  const listNeeds = (needed: PendingRestart["needed"]) =>
    found.filter((one) => one.needed === needed).map((one) => [one.name, describeNeed(one)] as const);
  const pending = [
    ...describeGroups("STILL NEEDS A RESTART", listNeeds("yes")),
    ...describeGroups("Unknown whether a restart is pending", listNeeds("unknown")),
  ];
  // Only a definition that checks the settings can promise that no restart is pending.
  const ofSettings = definition.running?.settings === undefined ? [] : ["No restart is pending"];
  return [
    ...describeGroups("Version changed", changes),
    ...mixed,
    ...ofTool,
    ...(pending.length > 0 ? pending : ofSettings),
  ];
}

function describeMixedVersions(nodes: readonly { readonly name: string; readonly version: string }[]): string[] {
  const known = nodes.flatMap(({ name, version }) => (version ? [[name, version] as const] : []));
  return new Set(known.map(([, version]) => version)).size > 1 ? describeGroups("MIXED VERSIONS", known) : [];
}
