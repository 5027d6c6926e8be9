/** A failed trial needs a person until its node passes a new one, or somebody waives it. */
import type { OrchestratorApi } from "../../orchestrator/orchestrator-api.ts";
import { describeTrial, formatNewTrial, listOpenTrials, TRIAL_FAILED } from "../../plan/rollout/trials.ts";
import type { CurrentCluster } from "./cluster-state.ts";

/** An open run reports it by its own pause. */
export function reportTrials(
  orchestrator: OrchestratorApi,
  { open, known: { cluster } }: CurrentCluster,
): { reason: typeof TRIAL_FAILED; message: string; command: string }[] {
  const options = { overrides: [], without: [], leader: null };
  const trials = listOpenTrials({ cluster, options, verb: "roll", facts: orchestrator.facts(cluster.name) });
  const command = formatNewTrial(cluster.name, Object.keys(trials));
  return Object.entries(trials)
    .filter(([node, { is }]) => is === "failed" && !open?.run.trials[node])
    .map(([node, trial]) => ({
      reason: TRIAL_FAILED,
      command,
      message: `${describeTrial(node, trial)}. No change reaches another node until it passes a new one`,
    }));
}
