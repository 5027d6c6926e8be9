/** Begins a step that is a run. Before the first step of a batch, the whole batch is checked. */

import { bringsBack, leavesDown, restartsClusters } from "../../../shared/verbs.ts";
import { extendStepOrigin } from "../../cluster/plan/origin.ts";
import type { PlanOptions, Refusal } from "../../cluster/plan/plan-types.ts";
import type { RolloutMemory } from "../../cluster/plan/rollout/rollout-types.ts";
import { compareNewestFirst } from "../../cluster/run/earlier/summarize-run.ts";
import type { RunStarter } from "../../runtime/execution/run-starter.ts";
import { isRun, type Job, listRuns, pickSteps, type RunStep } from "../../store/jobs/job.ts";
import { addTaskJob } from "../../store/jobs/job-tasks.ts";
import { hasBegun, waitsForWindows } from "../../store/jobs/occupancy.ts";
import { getKind } from "../../store/jobs/scope.ts";
import type { Attempt } from "./begin-step.ts";
import type { JobContext, StartStepRun } from "./kind.ts";
import { refusePartialChange, refusePartialStart } from "./removed-nodes.ts";
import { listNewlyRunning } from "./windows.ts";

/** Checks a step, and starts its run unless it is refused. Throws run-open, in-order, and planning errors. */
export async function attemptRun(
  context: JobContext,
  starter: Pick<RunStarter, "start">,
  job: Job,
  step: RunStep,
): Promise<Attempt> {
  const { checkBatch, start } = getKind(context.kinds, job).runSteps ?? {};
  const ofRemoved =
    step.verb === "start" ? refusePartialStart(context, job, step) : refusePartialChange(context, job, step);
  if (ofRemoved.length > 0) return { refused: ofRemoved };
  const afterWait = await recheckBatch(context, job, step);
  // A batch is not checked again in the middle of its outage: a repeated stop would find hosts that the batch itself has drained.
  const isMidway = job.steps.some(({ batch, state, asks }) => batch === step.batch && state === "done" && !asks);
  const opensBatch = afterWait.length === 0 && step.opens && !isMidway;
  const ofBatch = opensBatch && checkBatch ? await checkBatch(context, job, step) : afterWait;
  if (ofBatch.length > 0) return { refused: ofBatch };
  const { id, who, reason, ticket, onPause } = job;
  const { cluster, verb, index } = step;
  const options = chooseOptions(context, job, step);
  const request = { cluster, verb, options, who, reason, ticket, onPause, pin: "", parentJob: { id, step: index } };
  const startRun: StartStepRun = async (change = (same) => same) =>
    (await starter.start({ ...request, options: change(options) })).plan;
  return start ? await start(context, job, step, startRun) : { refused: (await startRun()).refused };
}

export function selectStepOptions({ kinds, clusters }: JobContext, job: Job, step: RunStep): PlanOptions {
  const { cluster } = clusters.get(step.cluster);
  return addTaskJob(getKind(kinds, job).selectRunOptions(job, cluster, step.nodes), job, step, cluster);
}

/**
 * Returns what the job's last run of this cluster recorded about its turns. The server instances are dropped if a run outside this job came
 * later, because it may have restarted them.
 */
function recallTurns({ runs }: JobContext, job: Job, cluster: string): RolloutMemory | undefined {
  const [last] = listRuns(job)
    .filter((run) => run.cluster === cluster && run.rollout)
    .sort(compareNewestFirst);
  if (!last?.rollout) return undefined;
  const [newest] = runs.all(cluster);
  return newest?.parentJob?.id === job.id ? last.rollout : { ...last.rollout, instances: {} };
}

function chooseOptions(context: JobContext, job: Job, step: RunStep): PlanOptions {
  const { kinds, clusters, jobRegistry } = context;
  const { cluster, overrides = [] } = step;
  let options = selectStepOptions(context, job, step);
  const earlierTurns = recallTurns(context, job, cluster);
  if (earlierTurns && !restartsClusters(job.verb)) options = extendStepOrigin(options, { earlierTurns });
  if (step.verb === "stop" && bringsBack(job.verb)) {
    // A stop that is repeated comes in the middle of the outage.
    const isRepeated = job.steps.some(({ batch, repeats }) => batch === step.batch && repeats > 0);
    options = extendStepOrigin(options, { outage: isRepeated ? "continues" : "begins" });
  }
  if (step.verb === "stop" && options.without.length > 0) {
    // A left-out node that runs again is stopped too, as nobody is asked in the middle of an outage. The start leaves it out again.
    const unexpectedlyUp = listNewlyRunning(job, [clusters.get(cluster).cluster], jobRegistry.readSituation());
    options = { ...options, without: options.without.filter((node) => !unexpectedlyUp.includes(node)) };
  }
  options = getKind(kinds, job).runSteps?.adaptOptions?.(context, job, step, options) ?? options;
  return { ...options, overrides: [...options.overrides, ...overrides] };
}

/** Plans a batch's runs again after a wait for a window, so that none of its clusters goes down if another would be refused. */
async function recheckBatch(context: JobContext, job: Job, { index }: RunStep): Promise<Refusal[]> {
  const batch = waitsForWindows(job) && job.batches.find(({ steps }) => steps.includes(index));
  if (!batch || batch.steps.length === 1 || hasBegun(job, batch)) return [];
  const plans = pickSteps(job, batch.steps)
    .filter(isRun)
    // The drains of a patch are checked with its host.
    .filter((step) => (step.verb === "stop" || leavesDown(job.verb)) && step.state !== "skipped")
    .map((step) => {
      const { cluster, verb } = step;
      const options = selectStepOptions(context, job, step);
      return context.planner.plan(
        cluster,
        restartsClusters(job.verb) ? job.verb : verb,
        options,
        new Set(batch.clusters),
      );
    });
  return (await Promise.all(plans)).flatMap(({ refused }) => refused);
}
