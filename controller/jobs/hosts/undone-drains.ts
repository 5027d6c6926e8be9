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
    const last = findLastRun(cluster);
    const other = last && last.parentJob?.id !== job.id ? last : null;
    const isProofOld = other !== null || !beganAfterResume(work, job);
    const unexpectedlyUp = nodes.filter((node) => {
      const seen = observeNode(cluster, node);
      return (other || !work.unverified?.includes(node)) && (isProofOld ? seen !== "stopped" : seen === "running");
    });
    if (unexpectedlyUp.length === 0) return [];
    const reason = other
      ? `${other.id} may have started ${listed(unexpectedlyUp)} since the drain`
      : `no longer seen stopped since the drain: ${listed(unexpectedlyUp)}`;
    if (repeats < MAX_REPEATS) return { type: "order-repeated", step: index, anew: [work.id], reason };
    const why = `${reason}, although the drain was repeated. Make sure that nothing else starts nodes there, then resume`;
    return pauseAt(job, step, { rule: "cluster-changed", why });
  });
  const pause = events.find(({ type }) => type !== "order-repeated");
  return (pause ? [pause] : events).map(append);
}
