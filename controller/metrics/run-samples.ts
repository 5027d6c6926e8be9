/** Open runs, and what is remembered of those that have ended, as metrics. Pure. */

import { PROCEDURES } from "../../shared/definition/procedures.ts";
import type { OrchestratorApi } from "../orchestrator/orchestrator-api.ts";
import { canDrain } from "../plan/drain/roll-halves.ts";
import type { RunOutline } from "../run/earlier/run-outline.ts";
import type { KnownCluster } from "../store/cluster-registry.ts";
import type { RunResult } from "../store/run-results.ts";
import type { AllSamples, Sample } from "./exposition.ts";

type RunSamples = Pick<
  AllSamples,
  | "muster_run_active"
  | "muster_waiting_since_timestamp_seconds"
  | "muster_runs_total"
  | "muster_run_last_duration_seconds"
>;

const RESULTS: Readonly<Record<RunResult, true>> = { done: true, failed: true, aborted: true };

export function runSamples(orchestrator: OrchestratorApi): RunSamples {
  const clusters = orchestrator.clusters();
  const ended = Map.groupBy(orchestrator.runs(null), ({ cluster }) => cluster);
  return {
    muster_run_active: orchestrator.openRuns(null).map(({ run }) => ({
      labels: { cluster: run.cluster.name, verb: run.plan.verb, state: run.life.is },
      value: 1,
    })),
    muster_waiting_since_timestamp_seconds: clusters.flatMap((known) => waiting(orchestrator, known)),
    muster_runs_total: clusters.flatMap((known) => results(orchestrator, known)),
    muster_run_last_duration_seconds: clusters.flatMap(({ cluster: { name } }) => lastDurations(ended.get(name) ?? [])),
  };
}

function waiting(
  orchestrator: OrchestratorApi,
  { cluster: { name } }: KnownCluster,
): Sample<"muster_waiting_since_timestamp_seconds">[] {
  const lives = [orchestrator.openRuns(name)[0]?.run.life, orchestrator.orders.holding(name)?.order.life];
  const since = lives.flatMap((life) => (life?.is === "paused" ? [life.atMs] : []));
  return since.length === 0 ? [] : [{ labels: { cluster: name }, value: Math.min(...since) / 1000 }];
}

/** Begins at 0: Prometheus does not count the first run of a series that appears with it. */
function results(orchestrator: OrchestratorApi, { cluster: { name }, definition }: KnownCluster) {
  const counts = orchestrator.results(name);
  const verbs = PROCEDURES.filter((verb) => definition.procedures[verb] !== undefined || counts[verb] !== undefined);
  const halves = canDrain(definition) || counts.drain !== undefined ? ["drain", "return"] : [];
  return [...verbs, ...halves].flatMap((verb) =>
    (Object.keys(RESULTS) as RunResult[]).map(
      (result): Sample<"muster_runs_total"> => ({
        labels: { cluster: name, verb, result },
        value: counts[verb]?.[result] ?? 0,
      }),
    ),
  );
}

/** Of each procedure, the newest run that was done. `runs`: newest first. */
function lastDurations(runs: readonly RunOutline[]): Sample<"muster_run_last_duration_seconds">[] {
  const done = runs.filter(({ life }) => life.is === "ended" && life.how === "done");
  return [...Map.groupBy(done, ({ verb }) => verb)].flatMap(([verb, [newest]]) =>
    newest ? [{ labels: { cluster: newest.cluster, verb }, value: (newest.lastAtMs - newest.startedAtMs) / 1000 }] : [],
  );
}
