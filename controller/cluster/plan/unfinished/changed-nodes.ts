/** What a plan records and says about the nodes that it changes, or that an earlier job has changed. Pure. */

import type { RuleDefinition } from "../../../../shared/definition/schema.ts";
import { listNames } from "../../../../shared/document/nearest.ts";
import { hasTasks } from "../../../../shared/tasks.ts";
import { listUnshownParts, readIdentity } from "../checks/identity.ts";
import { PATCH_JOB } from "../drain/drained-nodes.ts";
import type { ClusterSnapshot } from "../node-states.ts";
import type { Plan, PlannedNode, PlanOptions, PlanRequest } from "../plan-types.ts";
import { findRequestedJob, isTaskNode, listRequestedTasks } from "../tasks/requested-tasks.ts";
import { hasHadTask } from "./changes.ts";

export const mayChangeNodes = (options: Partial<PlanOptions>): boolean =>
  hasTasks(options) || Boolean(options.undo) || options.job === PATCH_JOB;

export function recordChangedNodes(
  snapshot: ClusterSnapshot,
  { options, clusterRecord: { changedNodes = {} } }: PlanRequest,
): Pick<Plan, "identities" | "changedNodes"> {
  const earlier = Object.keys(changedNodes).length > 0 ? { changedNodes } : {};
  if (!mayChangeNodes(options)) return earlier;
  const identities = snapshot.cluster.nodes.map((node) => [node.name, readIdentity(snapshot, node)]);
  return { ...earlier, identities: Object.fromEntries(identities) };
}

export function describeChangeChecks({ definition, options }: PlanRequest): string[] {
  const unshown = listUnshownParts(definition);
  const precedesStart = options.before || options.whileDown || options.undo || options.job === PATCH_JOB;
  if (!precedesStart || unshown.length === 0) return [];
  return [
    `Not checked before a changed node starts, because ${definition.title} does not show it: its ${listNames(unshown)}.`,
  ];
}

/** Whether the rule applies to the start of a stopped node: after an outage if `isOutage`, otherwise for one node in its turn. */
export function isStartRule({ verbs, about }: RuleDefinition, isOutage: boolean): boolean {
  if (about === "left-out") return false;
  return isOutage
    ? verbs.includes("start")
    : verbs.includes("return") || (verbs.includes("start") && verbs.includes("roll"));
}

/**
 * Whether a broken rule is left to the run, because a task or an undo comes first and may repair the fault. A rule that also guards the
 * stop still refuses for a node that runs. `node` is null if the rule compares all nodes.
 */
export function isEvaluatedAfterTask(
  request: PlanRequest,
  rule: RuleDefinition,
  nodes: readonly PlannedNode[],
  node: string | null,
): boolean {
  const { verb, options } = request;
  if (!isStartRule(rule, verb !== "roll" && verb !== "drain")) return false;
  const mayRun = Boolean(options.undo) && (node === null || !rule.verbs.includes("stop"));
  return nodes.some(
    (one) =>
      (node ?? one.node) === one.node &&
      (mayRun || (one.isNow === "stopped" && Object.hasOwn(request.clusterRecord.changedNodes ?? {}, one.node))) &&
      getsTaskFirst(request, one.node),
  );
}

export function getsTaskFirst(request: PlanRequest, node: string): boolean {
  const { verb, options, clusterRecord } = request;
  if (verb === "return" || (verb === "start" && !options.resumes) || !isTaskNode(options, node)) return false;
  return listRequestedTasks(request).some(
    (task) =>
      (task.isUndo ? task.moment !== "byTask" : task.moment === "whileDown") &&
      !hasHadTask(clusterRecord.changes, findRequestedJob(options), task, node),
  );
}
