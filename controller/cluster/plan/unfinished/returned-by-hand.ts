/**
 * Checks whether a node that a task or patch has changed, and that runs although Muster did not start it, is still the same server. The
 * cluster record may then stop listing it as changed. Pure.
 */

import type { RuleDefinition } from "../../../../shared/definition/schema.ts";
import { ruleNodes } from "../checks/evaluate-rule.ts";
import { listRecordChecks } from "../checks/identity.ts";
import { evaluateCheck, toRule } from "../checks/stop-checks.ts";
import type { ClusterSnapshot } from "../node-states.ts";
import type { ClusterRecord } from "../plan-types.ts";
import type { ChangedNode } from "./changes.ts";

/** Whether the server shows its recorded identity, and passes the check that it failed before. An unknown result does not pass. */
export function isBackAsItself(
  seen: ClusterSnapshot,
  clusterRecord: ClusterRecord,
  node: string,
  { identity, finding, isAccepted }: ChangedNode,
): boolean {
  if (isAccepted && !finding) return true;
  const { cluster, definition, readObservation } = seen;
  const snapshot = { ...seen, baseline: { ...seen.baseline, [node]: { ...seen.baseline[node], identity } } };
  const options = { overrides: [], without: [], leader: null };
  const request = {
    cluster,
    definition,
    readObservation,
    clusterRecord,
    verb: "start",
    options,
    probing: "live",
  } as const;
  const input = { request, snapshot, acted: new Set([node]), boundNodes: {} };
  const listBroken = (name: string, rule: RuleDefinition) =>
    evaluateCheck(input, { name, rule: { ...rule, about: "acted", unknown: "refuse" } });
  const recorded = Object.fromEntries(
    Object.entries(definition.identity ?? {}).filter(([part]) => Object.hasOwn(identity, part)),
  );
  const listOfIdentity = (side: "is" | "next") => listRecordChecks({ ...definition, identity: recorded }, side);
  if (listOfIdentity("is").some(([name, check]) => listBroken(name, toRule(check)).length > 0)) return false;
  if (!finding) return true;
  const findCheck = (side: "is" | "next") => listOfIdentity(side).findLast(([name]) => name === finding.rule)?.[1];
  const check = findCheck("next") ?? findCheck("is") ?? definition.checks?.[finding.rule];
  const rule = check ? toRule(check) : definition.rules[finding.rule];
  // A rule about a bound node, such as the leader, cannot be evaluated here.
  const applies = rule !== undefined && ruleNodes(input, { ...rule, about: "acted" }).length > 0;
  return applies && listBroken(finding.rule, rule).length === 0;
}
