/**
 * Collects what the probes of a shut gate print. A gate is a condition that a run waits for; when a person overrules one, that is
 * journalled with this evidence.
 */
import { LIMITS } from "../../../shared/limits.ts";
import { findShutGate, isOverruling } from "../../cluster/run/attended/person-word.ts";
import type { DecisionInput } from "../../cluster/run/base/decision.ts";
import { freshTimers } from "../../cluster/run/base/timers.ts";
import { aboutNode, readMarks } from "../../cluster/run/nodes/evaluate-node.ts";
import type { OperatorRequest } from "../../cluster/run/operator-request.ts";
import type { Planner } from "../planning/planner.ts";
import type { RunRecord } from "../run-requests.ts";

/**
 * Turns a resume that overrules a gate into an `overrule` request with the evidence. Any other request is returned as it is. Throws
 * wrong-run-state.
 */
export async function prepareOverruling(
  { run, definition, speed = 1 }: RunRecord,
  request: OperatorRequest,
  sight: Pick<DecisionInput, "observations" | "now">,
  planner: Pick<Planner, "captureProbes">,
): Promise<OperatorRequest> {
  if (request.do !== "resume" || !request.accept.some(isOverruling)) return request;
  const input = { ...sight, definition, speed, timers: freshTimers };
  const { probes, word: _word, standing: _standing, ...gate } = findShutGate(run, input, request.accept);
  const answers = (await planner.captureProbes(run.cluster, definition, probes)).map(({ node, probes: captured }) => {
    const outputs = captured.flatMap(({ probe, output }) =>
      "missing" in output || output.stdout.length + output.stderr.length > LIMITS.bodyBytes ? [] : [[probe, output]],
    );
    return [node, Object.fromEntries(outputs)];
  });
  const recorded = {
    baseline: run.plan.baseline[gate.node] ?? {},
    marks: readMarks(run, gate.node),
    about: aboutNode(run, gate.node),
  };
  return { do: "overrule", who: request.who, ...gate, recorded, answers: Object.fromEntries(answers) };
}
