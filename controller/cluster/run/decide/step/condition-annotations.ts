/**
 * Records values of a condition together with its evidence: remarks for the run's summary, such as what the host could
 * not be asked, and values to remember about the node. Unknown values are omitted.
 */

import { sanitize } from "../../../../../shared/parsers/sanitize.ts";
import type { DecisionInput } from "../../base/decision.ts";
import type { Run } from "../../model/run.ts";
import { type NodeEvaluation, readExpression } from "../../nodes/evaluate-node.ts";

export interface ConditionAnnotations {
  readonly remarks?: readonly string[];
  readonly keeps?: Readonly<Record<string, unknown>>;
}

export function conditionAnnotations(
  run: Run,
  input: DecisionInput,
  node: string,
  { condition, verdict }: Pick<NodeEvaluation, "condition" | "verdict">,
): ConditionAnnotations {
  const said = condition.remarks === undefined ? [] : texts(readExpression(run, input, node, condition.remarks));
  const remarks = [...said, ...(verdict.holds === "yes" ? verdict.unasked : [])];
  const keeps = Object.entries(condition.keeps ?? {}).flatMap(([name, expression]): [string, unknown][] => {
    const read = readExpression(run, input, node, expression);
    return read.known ? [[name, read.value]] : [];
  });
  return {
    ...(remarks.length > 0 ? { remarks } : {}),
    ...(keeps.length > 0 ? { keeps: Object.fromEntries(keeps) } : {}),
  };
}

const texts = (read: ReturnType<typeof readExpression>): string[] =>
  read.known && Array.isArray(read.value) ? read.value.map((text) => sanitize(String(text))) : [];
