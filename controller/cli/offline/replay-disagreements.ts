/** Evaluates each gate that a person has overruled again, on the answers that were kept. Pure. */
import { type Cluster, findNode } from "../../../shared/cluster/cluster.ts";
import type { ConditionResult } from "../../../shared/definition/conditions/condition.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { evaluateOnNode } from "../../cluster/observations/node-evaluation.ts";
import type { Capture } from "../../cluster/plan/capture-file.ts";
import { captureReader } from "../../cluster/plan/capture-reader.ts";
import { spokenState } from "../../cluster/plan/node-states.ts";
import { probesOn } from "../../cluster/plan/required-probes.ts";

interface Replayed {
  readonly holds: ConditionResult["holds"];
  readonly sentence: string;
}

export const replayDisagreements = (capture: Capture, cluster: Cluster, definition: Definition): Replayed[] =>
  (capture.disagreements ?? []).map(({ node: name, condition: gate, recorded, answers }, at): Replayed => {
    const title = `Disagreement ${at + 1}`;
    const node = findNode(cluster, name);
    const condition = Object.hasOwn(definition.conditions, gate) ? definition.conditions[gate] : undefined;
    if (!node || !condition)
      return {
        holds: "unknown",
        sentence: `${title} is not checked: there is no ${node ? `condition ${gate}` : `node ${name}`}`,
      };
    const readObservation = captureReader({ ...capture, nodes: answers }, definition);
    const question = { cluster, definition, node, readObservation, ...recorded };
    const { holds, evidence } = evaluateOnNode(question, condition, probesOn(definition, node, condition)).verdict;
    const { what, state } = spokenState(definition, name, gate);
    const result = holds === "yes" ? "the gate opens" : `the gate stays shut: ${evidence}`;
    return {
      holds,
      sentence: `${title}: a person said that ${what} is ${state}. With the answers that were kept, ${result}`,
    };
  });
