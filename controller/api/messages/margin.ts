/** The state of a cluster for the screen of a pause: how many nodes are up, and how many more it can lose. */
import { describeMargin, listDrainedNodes } from "../../health/quorums.ts";
import type { Job, JobPause } from "../../store/jobs/job.ts";
import type { OrchestratorApi } from "../orchestrator-api.ts";
import { currentCluster } from "./cluster-state.ts";

/** A pause describes at most this many clusters. `muster status` has the others. */
const MAX_CLUSTERS = 3;

/** `stopping`: nodes that count as down, whatever they show. Empty if the cluster was removed. */
export function describeClusterMargin(
  orchestrator: OrchestratorApi,
  name: string,
  stopping: readonly string[] = [],
): string {
  const known = orchestrator.clusters().find(({ cluster }) => cluster.name === name);
  if (!known) return "";
  const { snapshot, nodes } = currentCluster(orchestrator, known);
  const leaving = [...listDrainedNodes(snapshot, orchestrator.readClusterRecord(name)), ...stopping];
  return describeMargin(snapshot, leaving, nodes);
}

/** Describes the clusters in the batch of the step at which the job has paused. */
export function describeJobMargin(orchestrator: OrchestratorApi, { steps }: Job, pause: JobPause): string {
  const paused = steps[pause.step ?? -1];
  const batch = steps.filter((step) => step === paused || (paused?.batch !== undefined && step.batch === paused.batch));
  const names = [...new Set(batch.flatMap((step) => (step.kind === "run" ? step.cluster : [])))].slice(0, MAX_CLUSTERS);
  return names
    .flatMap((name) => {
      const margin = describeClusterMargin(orchestrator, name);
      return margin === "" ? [] : `${name}: ${margin}`;
    })
    .join(". ");
}
