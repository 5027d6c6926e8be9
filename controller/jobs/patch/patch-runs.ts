/** What a patch checks when one of its runs begins. */
import type { Refusal } from "../../cluster/plan/plan-types.ts";
import type { Job, RunStep } from "../../store/jobs/job.ts";
import type { Attempt } from "../engine/begin-step.ts";
import type { JobContext } from "../engine/kind.ts";
import { selectStepOptions } from "../engine/run-step.ts";
import { inspectHost, refuseDrainedHost } from "./inspect-host.ts";
import { repeatStops } from "./policy.ts";
import { ACTIONS_FOR } from "./sequence-patch.ts";

/** Checks a batch before its first run, so that nothing is stopped for a host that could not be patched, or only partly drained. */
export async function checkPatchBatch(context: JobContext, job: Job, first: RunStep): Promise<Refusal[]> {
  const { agents, planner, jobRegistry } = context;

  const steps = job.steps.filter(
    ({ batch, state }) => batch === first.batch && state !== "skipped" && state !== "unneeded",
  );
  const checks = steps.map(async (step) => {
    if (step.verb === "patch") {
      const { refused } = await inspectHost(agents, step.host, ACTIONS_FOR[job.options.reboot ?? "if-needed"]);
      return [...refused, ...refuseDrainedHost(context, job, step.host)];
    }
    if (step.verb !== "drain" || step === first) return [];
    // The host that an earlier job has left drained returns before the next one goes down.
    if (job.options.resumes && step.host !== first.host) return [];
    const { cluster, verb } = step;
    jobRegistry.mustBeFree(cluster, { job: job.id });
    const options = selectStepOptions(context, job, step);
    // The job checks windows itself, and not for a drain that is repeated.
    return (await planner.plan(cluster, verb, { ...options, inWindow: true }, new Set(job.clusters))).refused;
  });
  return (await Promise.all(checks)).flat();
}

/** Handles a run's refusals. If a package or a boot has started a node during an outage, the stop is repeated, or its refusal explained. */
export function reviewPatchRefusals(job: Job, step: RunStep, refused: readonly Refusal[]): Attempt {
  const [first] = refused;
  if (first && step.verb === "stop" && job.steps.some(({ batch, repeats }) => batch === step.batch && repeats > 0)) {
    const message = `a node has started by itself (muster status ${step.cluster}), and the stop is refused: ${first.message}`;
    return { refused: [{ ...first, message, passesWhen: "that node was stopped by hand" }] };
  }
  const early = step.verb === "start" && refused.find(({ rule }) => rule === "out-of-order");
  const event = early && repeatStops(job, step, [step.cluster], early.message);
  return event ? { refused: [], event } : { refused };
}
