/** Repeats a drain whose nodes run again, because another run or a boot has started them. Pure. */
import { listed } from "../../cluster/run/model/truncate-evidence.ts";
import { beganAfterResume, isRun, type Job, type RunStep } from "../../store/jobs/job.ts";
import type { JobEventBody } from "../../store/jobs/job-events.ts";
import { append, type JobEffect, pauseAt, type Situation } from "../engine/policy.ts";

/** How often a stop or drain is repeated for one step. If something starts a node more often than this, a person is needed. */
export const MAX_REPEATS = 2;

/** Repeats each finished drain whose nodes may run again, or pauses after `MAX_REPEATS`. `isGuarded` selects the drains to check. */
export function repeatUndoneDrains(
  job: Job,
  { findLastRun, observeNode }: Situation,
  isGuarded: (step: RunStep) => boolean = () => true,
): JobEffect[] {
  const drains = job.status.is === "running" ? job.steps.filter(isRun).filter((step) => step.verb === "drain") : [];
  const events = drains.flatMap((step): JobEventBody | JobEventBody[] => {
    const { state, cluster, nodes = [], work, index, repeats } = step;
    if (state !== "done" || !work || !isGuarded(step)) return [];
    const lastRun = findLastRun(cluster);
    const foreignRun = lastRun && lastRun.parentJob?.id !== job.id ? lastRun : null;
    // After a run from outside this job, or after a resume, the drain's result is not trusted: each node must be seen stopped again.
    const mustSeeStopped = foreignRun !== null || !beganAfterResume(work, job);
    const unexpectedlyUp = nodes.filter((node) => {
      const observed = observeNode(cluster, node);
      // A node that the drain itself never saw stopped counts only if a run from outside this job has acted since.
      if (!foreignRun && work.unverified?.includes(node)) return false;
      return mustSeeStopped ? observed !== "stopped" : observed === "running";
    });
    if (unexpectedlyUp.length === 0) return [];
    const reason = foreignRun
      ? `${foreignRun.id} may have started ${listed(unexpectedlyUp)} since the drain`
      : `no longer seen stopped since the drain: ${listed(unexpectedlyUp)}`;
    if (repeats < MAX_REPEATS) return { type: "order-repeated", step: index, anew: [work.id], reason };
    const why = `${reason}, although the drain was repeated. Make sure that nothing else starts nodes there, then resume`;
    return pauseAt(job, step, { rule: "cluster-changed", why });
  });
  // If any drain calls for a pause, none is repeated.
  const pause = events.find(({ type }) => type !== "order-repeated");
  return (pause ? [pause] : events).map(append);
}
