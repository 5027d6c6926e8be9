/** Tells waiting for the database from Muster's own checks, which the times of events alone cannot. Pure. */
import { findNode } from "../../../../shared/cluster/cluster.ts";
import { agentPresence } from "../../observations/agent-presence.ts";
import { hasEnded } from "../../observations/observation-reader.ts";
import { currentObservations } from "../base/current-observations.ts";
import type { Decision, DecisionInput } from "../base/decision.ts";
import { currentPhase, type Run } from "../model/run.ts";
import { evaluateNode } from "../nodes/evaluate-node.ts";

/**
 * Whether the run is waiting for the database. That is so if every probe has answered, or its host is down, and the run still cannot
 * continue; and during a wait that the definition prescribes. Waiting for a first answer, and confirming a good one, is Muster's own time.
 */
export function waitsForDatabase(run: Run, input: DecisionInput, { effects, timers }: Decision): boolean {
  const plan = currentPhase(run)?.phase.plan;
  if (!plan || run.status.is !== "running") return false;
  const isPrescribed = [...timers.steps.keys()].some((node) => {
    const steady = timers.steady.get(node);
    if (!steady) return false;
    const { verdict } = evaluateNode(run, input, node, plan.until);
    return verdict.holds === "yes" && input.now - steady.firstMs < verdict.forMs;
  });
  if (isPrescribed) return true;
  if (effects.length === 0) return plan.staggerMs > 0;
  const read = currentObservations(run, input);
  const isSilent = (node: string) =>
    agentPresence(input.observations, findNode(run.cluster, node)?.host ?? "", input.now).is === "silent";
  const isAnswered = effects.every(
    (one) =>
      "proxy" in one ||
      (one.do === "probe" && (one.probes.every((probe) => hasEnded(read(one.node, probe))) || isSilent(one.node))),
  );
  if (!isAnswered || timers.steps.size === 0) return isAnswered;
  return [...timers.steps.keys()].some(
    (node) => !timers.steady.has(node) || evaluateNode(run, input, node, plan.until).verdict.holds !== "yes",
  );
}
