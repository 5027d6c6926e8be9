/** Shortens a refused plan: an agent or server that does not answer is reported once, however many checks it prevents. Pure. */

import { describeNoNewResult, describeNoResult, describeSilence } from "../../observations/observation-reader.ts";
import type { Plan, PlannedNode, Refusal } from "../plan-types.ts";

const isOfSilence = ({ rule }: Refusal): boolean => rule === "agent-silent";

/**
 * Drops the messages that only repeat that a node did not answer. `describeCall` returns the address of a host's agent, and how the last
 * call to it ended.
 */
export function foldUnknowns(plan: Plan, describeCall: (host: string) => string): Plan {
  // An agent that falls silent during the plan may have shown its node's state before.
  const isQuoted = (text: string, { node, host, isNow, evidence }: PlannedNode): boolean =>
    (isNow === "unknown" && evidence !== "" && text.includes(evidence)) ||
    [describeNoResult(node), describeNoNewResult(node), describeSilence(host)].some((words) => text.includes(words));
  const unknown = plan.nodes.filter((node) => plan.refused.some(({ message }) => isQuoted(message, node)));
  if (unknown.length === 0) return plan;
  const findSilent = (refusal: Refusal): PlannedNode | undefined =>
    isOfSilence(refusal) ? unknown.find(({ node }) => refusal.message.startsWith(`${node}: `)) : undefined;
  const silent = plan.refused.flatMap((refusal) => findSilent(refusal) ?? []);
  const refused = plan.refused.flatMap((refusal) => {
    const own = findSilent(refusal);
    if (own) {
      const message = refusal.message.replace(`; ${describeNoNewResult(own.node)}`, "");
      return { ...refusal, message: `${message}. ${describeCall(own.host)}` };
    }
    return !isOfSilence(refusal) && silent.some((node) => isQuoted(refusal.message, node)) ? [] : refusal;
  });
  const isNews = (text: string): boolean => !unknown.some((node) => isQuoted(text, node));
  return { ...plan, refused, warnings: plan.warnings.filter(isNews), notes: plan.notes.filter(isNews) };
}
