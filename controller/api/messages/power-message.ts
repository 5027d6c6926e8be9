/** What the verdict of an ended stop or drain is worth now. */
import { listNodesOn } from "../../../shared/cluster/cluster.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import { leavesDown, takesHosts } from "../../../shared/verbs.ts";
import type { RunInfoInput } from "../../../shared/wire/generated/muster/controller/v1/RunInfo.ts";
import { SAFE_TO_POWER_OFF } from "../../cluster/plan/hosts-down/host-power.ts";
import type { RunSummary } from "../../cluster/run/earlier/summarize-run.ts";
import { readRunNumber } from "../../store/desired-state/boot-record.ts";
import { readIntent } from "../../store/desired-state/desired-state.ts";
import { type Job, listRuns } from "../../store/jobs/job.ts";
import { evaluateJobResult, listJobHosts } from "../../store/jobs/results.ts";
import type { OrchestratorApi } from "../orchestrator-api.ts";

/** Replaces these fields of a message. */
type PowerFields = Pick<RunInfoInput, "safeToPowerOff" | "powerObstacles" | "undone" | "sentence"> & {
  verdict?: string;
};
type Ending = Extract<(Job | RunSummary)["status"], { is: "ended" }>;
type Stop = Pick<RunSummary, "id" | "cluster">;

export function describeRunPower(
  orchestrator: OrchestratorApi,
  run: Stop & Pick<RunSummary, "verb" | "status" | "parentJob">,
): PowerFields {
  const { status } = run;
  if (status.is !== "ended" || status.how !== "done" || run.verb !== "stop") return {};
  const fleet = orchestrator.clusters();
  const hosts = fleet.find(({ cluster }) => cluster.name === run.cluster)?.cluster.nodes.map(({ host }) => host) ?? [];
  const job = run.parentJob && orchestrator.jobs.find(run.parentJob.id);
  return {
    ...(job && { safeToPowerOff: evaluateJobResult(job, fleet).safeToPowerOff }),
    ...describeEnding(status, findLaterStart(orchestrator, hosts, status.atMs, [run])),
  };
}

export function describeJobPower(orchestrator: OrchestratorApi, job: Job): PowerFields {
  const { status } = job;
  if (status.is !== "ended" || !leavesDown(job.verb)) return {};
  if (status.how !== "done") return describeEnding(status, null);
  const hosts = listJobHosts(job, orchestrator.clusters());
  if (!takesHosts(job.verb))
    return describeEnding(status, findLaterStart(orchestrator, hosts, status.atMs, listRuns(job)));
  const drained = orchestrator.drainedHosts();
  const back = hosts.find((host) => drained.get(host)?.verb !== "drain");
  return describeEnding(status, back === undefined ? null : `${back} is no longer drained`);
}

function describeEnding({ verdict: then, powerObstacles = [] }: Ending, undone: string | null): PowerFields {
  if (undone === null) return { powerObstacles: [...powerObstacles] };
  // Nobody who skims the line, and no script that searches it, may find those words.
  const verdict = sanitize(`${then.replace(SAFE_TO_POWER_OFF, "Stopped")}. Since then: ${undone}`);
  return { powerObstacles: [...powerObstacles], safeToPowerOff: false, undone, verdict, sentence: verdict };
}

/** Of any cluster on these hosts. Runs of a stopped cluster are compared by number, because a clock that was without power may jump. */
function findLaterStart(
  orchestrator: OrchestratorApi,
  hosts: readonly string[],
  sinceMs: number,
  stops: readonly Stop[],
): string | null {
  for (const { cluster } of orchestrator.clusters()) {
    const nodes = hosts.flatMap((host) => listNodesOn(cluster, host));
    if (nodes.length === 0) continue;
    const stop = stops.findLast((one) => one.cluster === cluster.name);
    const [start] = orchestrator
      .runs(cluster.name)
      .filter((run) => !leavesDown(run.verb) && !(run.verb === "return" && run.foundStopped))
      .filter((run) => (stop ? readRunNumber(run) > readRunNumber(stop) : run.startedAtMs >= sinceMs))
      .sort((a, b) => readRunNumber(a) - readRunNumber(b));
    if (start) return stop ? `started again by ${start.id}` : `${start.id} has started nodes on its hosts`;
    const record = orchestrator.readDesiredState(cluster.name);
    const serving = nodes.find(({ name }) => {
      const intent = readIntent(record, name);
      return intent.desired === "up" && intent.sinceMs > sinceMs;
    });
    if (serving) return `${serving.name} of ${cluster.name} was seen running again`;
  }
  return null;
}
