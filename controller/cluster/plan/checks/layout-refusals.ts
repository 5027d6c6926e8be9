/** What a difference between the cluster file and the product means for a plan. Pure. */

import { isVerbAmong } from "../../../../shared/verbs.ts";
import { resolveBinding } from "../../observations/bindings.ts";
import { compareLayout, listUndeclared } from "../../observations/layout/compare-layout.ts";
import { type Difference, describeUndeclared, formatDifference } from "../../observations/layout/differences.ts";
import type { ListedMember } from "../../observations/layout/read-layout.ts";
import type { ClusterSnapshot } from "../node-states.ts";
import { isDeadlineStep } from "../origin.ts";
import type { Part, PlannedNode, PlannedPhase, PlanRequest, Refusal } from "../plan-types.ts";

interface LayoutFindings {
  readonly refused: readonly Refusal[];
  readonly warnings: readonly string[];
  readonly unchecked: readonly string[];
  readonly undeclared: readonly ListedMember[];
}

export const refuseDifference = ({ rule, node, message, passesWhen }: Difference): Refusal => ({
  rule,
  message,
  passesWhen,
  override: node === null ? rule : `${rule}:${node}`,
});

export const refusesPart = ({ refuses }: Difference, part: Part): boolean =>
  refuses === "all" || (part !== "start" && (refuses === "stops" || part !== "stop"));

export function evaluateLayout(
  { verb, options, probing, clusterRecord }: PlanRequest,
  snapshot: ClusterSnapshot,
  nodes: readonly PlannedNode[],
  phases: readonly PlannedPhase[],
): LayoutFindings {
  const [first] = phases;
  if (probing === "none" || !first) return { refused: [], warnings: [], unchecked: [], undeclared: [] };
  const part = verb === "return" ? "start" : first.part;
  const mustGoAhead = part === "stop" && isDeadlineStep(options);
  const comparison = compareLayout(snapshot);
  const { refusing = [], others = [] } = Object.groupBy(comparison.differences, (difference) =>
    refusesPart(difference, part) && !mustGoAhead ? "refusing" : "others",
  );
  const undeclared = listUndeclared(snapshot, comparison, clusterRecord.undeclared);
  const isAmong = (differences: readonly Difference[], { name }: ListedMember): boolean =>
    differences.some(({ member }) => member?.name === name);
  const remembered = undeclared.filter((member) => !isAmong(comparison.differences, member));
  // A stopped cluster lists nothing, and a plan already names the probes that its capture lacks.
  const expectsAnswer = part !== "start" && probing === "live" && nodes.some(({ isNow }) => isNow !== "stopped");
  const comparesCopies = Object.values(snapshot.definition.bindings).some(({ furthest }) => furthest);
  const mayBeNewer = undeclared
    .filter(({ mayLead }) => mayLead && comparesCopies && isVerbAmong(verb, ["start", "restart"]))
    .filter((member) => remembered.includes(member) || (!isAmong(refusing, member) && choosesCopy(snapshot)));
  return {
    refused: [
      ...refusing.map(refuseDifference),
      ...mayBeNewer.map((member) => ({
        ...refuseDifference(describeUndeclared(snapshot, member)),
        message: `${member.name} was a member until the cluster went down, and is not a declared node, so its copy was not read`,
        risk: `loses the writes that only ${member.name} has`,
      })),
    ],
    warnings: [
      ...others.flatMap((one) =>
        one.refuses === "turns" ? [] : `Not covered by this plan: ${formatDifference(one)}.`,
      ),
      ...remembered.map(
        ({ name, isDropped }) =>
          `Not covered by this plan: ${name} was ${isDropped ? "in an earlier cluster file" : "last listed as a member"}, and is not a declared node.`,
      ),
    ],
    unchecked: expectsAnswer ? comparison.unchecked.map((text) => `Not checked: ${text}`) : [],
    undeclared,
  };
}

/** Whether a start would choose the copy that the others follow. */
const choosesCopy = ({ cluster, definition, readObservation }: ClusterSnapshot): boolean =>
  Object.entries(definition.bindings).some(
    ([name, { furthest }]) => furthest && resolveBinding(cluster, definition, name, readObservation).is !== "seen",
  );
