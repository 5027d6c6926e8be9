/** Reports the phases with `firstWith` that a plan leaves out only because it is unknown whether any node needs them. Pure. */

import type { ClusterNode } from "../../../../shared/cluster/cluster.ts";
import { isEnabledHere } from "../../../../shared/definition/feature-flags.ts";
import { isCheckAction } from "../../../../shared/definition/procedures.ts";
import { hasEnded } from "../../observations/observation-reader.ts";
import { type ClusterSnapshot, evaluateState, nodeStateNow } from "../node-states.ts";
import { isHurried } from "../origin.ts";
import type { PlanRequest, Refusal } from "../plan-types.ts";
import { probesOn } from "../required-probes.ts";
import { partsOf } from "./phases.ts";
import { type BoundNodes, select } from "./select.ts";

interface Assessment {
  readonly warnings: string[];
  readonly refused: Refusal[];
}

/**
 * Warns of each such phase. A node that fails to answer must not prevent a stop, so that is only a warning. But if an answer has not
 * arrived yet, the next plan may well get it. The plan is then refused if the phase switches something off, unless the stop is in a hurry.
 */
export function evaluateUncheckedPhases(
  snapshot: ClusterSnapshot,
  request: PlanRequest,
  bound: BoundNodes,
): Assessment {
  const { definition, cluster } = snapshot;
  const { verb, options, probing } = request;
  const assessment: Assessment = { warnings: [], refused: [] };
  if (probing === "none") return assessment;
  const phases = partsOf(definition, verb).flatMap((part) => {
    const procedure = definition.procedures[part];
    return procedure && "phases" in procedure ? procedure.phases : [];
  });
  for (const { firstWith, ...phase } of phases) {
    if (firstWith === undefined || isCheckAction(phase.do)) continue;
    if (!isEnabledHere(definition, phase, cluster.options)) continue;
    const answers = select(cluster, phase.on, bound)
      .filter((node) => !options.without.includes(node.name))
      .filter((node) => nodeStateNow(snapshot, node).isNow !== "stopped")
      .map((node) => ({ node, ...evaluateState(snapshot, node, firstWith).verdict }));
    const [first] = answers;
    if (!first || answers.some(({ holds }) => holds !== "unknown")) continue;
    const question = `whether ${definition.conditions[firstWith]?.says}`;
    assessment.warnings.push(
      `The phase "${phase.phase}" is left out: it is unknown ${question}. ${first.node.name}: ${first.evidence.join(", ")}`,
    );
    const awaited = answers.find(({ node }) => isAwaited(snapshot, node, firstWith));
    if (awaited && probing === "live" && !isHurried(options) && definition.actions[phase.do]?.owes)
      assessment.refused.push({
        rule: "unseen",
        message: `unknown ${question}: ${awaited.evidence.join("; ")}`,
        passesWhen: "it can be checked",
        override: `unseen:${awaited.node.name}`,
        risk: `leaves out the phase "${phase.phase}"`,
      });
  }
  return assessment;
}

/** Whether the node is up, and one of the condition's probes has not ended yet. */
function isAwaited(snapshot: ClusterSnapshot, node: ClusterNode, name: string): boolean {
  const { definition, readObservation } = snapshot;
  const condition = definition.conditions[name];
  if (!condition || nodeStateNow(snapshot, node).isNow !== "up") return false;
  return probesOn(definition, node, condition).some((probe) => !hasEnded(readObservation(node.name, probe)));
}
