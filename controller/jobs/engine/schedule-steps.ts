/**
 * Computes when each step of a job would begin, given the steps' durations, what each waits for, and how many batches may be under way at
 * once. Pure.
 */

import type { Job, JobStep } from "../../store/jobs/job.ts";
import type { JobKind } from "./kind.ts";

interface Schedule {
  readonly beginsMs: readonly number[];
  readonly totalMs: number;
}

export function scheduleSteps(
  kind: Pick<JobKind, "countBatchesAtOnce">,
  job: Pick<Job, "options" | "steps">,
  durations: readonly number[],
): Schedule {
  const { steps } = job;
  const awaited = steps.map(({ after }) => after.length);
  const followers = steps.map((): JobStep[] => []);
  for (const step of steps) for (const index of step.after) followers[index]?.push(step);
  const batches = trackBatches(kind, job);
  const beginsMs = steps.map(() => 0);
  const findEnd = ({ index }: JobStep): number => (beginsMs[index] ?? 0) + (durations[index] ?? 0);
  const running: JobStep[] = [];
  /** For each batch, the time at which its last staggered reboot began. */
  const staggeredMs = new Map<JobStep["batch"], number>();
  let due = steps.filter(({ after }) => after.length === 0);
  let nowMs = 0;
  for (;;) {
    const { begun = [], held = [] } = Object.groupBy(due, (step) => (batches.admit(step) ? "begun" : "held"));
    for (const step of begun) {
      const { index, batch } = step;
      const staggerMs = step.kind === "command" && step.state === "ahead" ? step.staggerMs : 0;
      const beginMs = staggerMs ? Math.max(nowMs, (staggeredMs.get(batch) ?? -staggerMs) + staggerMs) : nowMs;
      beginsMs[index] = beginMs;
      if (staggerMs) staggeredMs.set(batch, beginMs);
    }
    running.push(...begun);
    const ended = running.sort((a, b) => findEnd(b) - findEnd(a)).pop();
    if (!ended) return { beginsMs, totalMs: nowMs };
    nowMs = findEnd(ended);
    batches.finish(ended);
    const freed = (followers[ended.index] ?? []).filter(({ index }) => {
      awaited[index] = (awaited[index] ?? 0) - 1;
      return awaited[index] === 0;
    });
    due = [...held, ...freed].sort((a, b) => a.index - b.index);
  }
}

function trackBatches(
  { countBatchesAtOnce }: Pick<JobKind, "countBatchesAtOnce">,
  { options, steps }: Pick<Job, "options" | "steps">,
): {
  readonly admit: (step: JobStep) => boolean;
  readonly finish: (step: JobStep) => void;
} {
  const left = new Map([...Map.groupBy(steps, ({ batch }) => batch)].map(([batch, own]) => [batch, own.length]));
  const solitary = new Set(steps.flatMap(({ alone, batch }) => (alone ? [batch] : [])));
  const active = new Set<JobStep["batch"]>();
  return {
    admit: ({ batch }) => {
      if (!countBatchesAtOnce || active.has(batch)) return true;
      const hasSolitary = [batch, ...active].some((one) => solitary.has(one));
      if (active.size >= countBatchesAtOnce(options, hasSolitary)) return false;
      active.add(batch);
      return true;
    },
    finish: ({ batch }) => {
      left.set(batch, (left.get(batch) ?? 0) - 1);
      if (left.get(batch) === 0) active.delete(batch);
    },
  };
}
