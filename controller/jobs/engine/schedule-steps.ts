/** When each step of an order would begin, if each took a given time: by what it waits for, and by how many hosts may go at once. Pure. */

import type { Order, OrderStep } from "../../store/jobs/order.ts";
import type { JobKind } from "./kind.ts";

interface Schedule {
  readonly beginsMs: readonly number[];
  readonly totalMs: number;
}

export function scheduleSteps(
  kind: Pick<JobKind, "countUnitsAtOnce">,
  order: Pick<Order, "options" | "steps">,
  durations: readonly number[],
): Schedule {
  const { steps } = order;
  const awaited = steps.map(({ after }) => after.length);
  const followers = steps.map((): OrderStep[] => []);
  for (const step of steps) for (const index of step.after) followers[index]?.push(step);
  const units = trackUnits(kind, order);
  const beginsMs = steps.map(() => 0);
  const findEnd = ({ index }: OrderStep): number => (beginsMs[index] ?? 0) + (durations[index] ?? 0);
  const running: OrderStep[] = [];
  /** By unit: when its last staggered reboot began. */
  const staggeredMs = new Map<OrderStep["unit"], number>();
  let due = steps.filter(({ after }) => after.length === 0);
  let nowMs = 0;
  for (;;) {
    const { begun = [], held = [] } = Object.groupBy(due, (step) => (units.admit(step) ? "begun" : "held"));
    for (const step of begun) {
      const { index, unit } = step;
      const staggerMs = step.kind === "command" && step.state === "ahead" ? step.staggerMs : 0;
      const beginMs = staggerMs ? Math.max(nowMs, (staggeredMs.get(unit) ?? -staggerMs) + staggerMs) : nowMs;
      beginsMs[index] = beginMs;
      if (staggerMs) staggeredMs.set(unit, beginMs);
    }
    running.push(...begun);
    const ended = running.sort((a, b) => findEnd(b) - findEnd(a)).pop();
    if (!ended) return { beginsMs, totalMs: nowMs };
    nowMs = findEnd(ended);
    units.finish(ended);
    const freed = (followers[ended.index] ?? []).filter(({ index }) => {
      awaited[index] = (awaited[index] ?? 0) - 1;
      return awaited[index] === 0;
    });
    due = [...held, ...freed].sort((a, b) => a.index - b.index);
  }
}

function trackUnits(
  { countUnitsAtOnce }: Pick<JobKind, "countUnitsAtOnce">,
  { options, steps }: Pick<Order, "options" | "steps">,
): {
  readonly admit: (step: OrderStep) => boolean;
  readonly finish: (step: OrderStep) => void;
} {
  const left = new Map([...Map.groupBy(steps, ({ unit }) => unit)].map(([unit, own]) => [unit, own.length]));
  const solitary = new Set(steps.flatMap(({ alone, unit }) => (alone ? [unit] : [])));
  const active = new Set<OrderStep["unit"]>();
  return {
    admit: ({ unit }) => {
      if (!countUnitsAtOnce || active.has(unit)) return true;
      const hasSolitary = [unit, ...active].some((one) => solitary.has(one));
      if (active.size >= countUnitsAtOnce(options, hasSolitary)) return false;
      active.add(unit);
      return true;
    },
    finish: ({ unit }) => {
      left.set(unit, (left.get(unit) ?? 0) - 1);
      if (left.get(unit) === 0) active.delete(unit);
    },
  };
}
