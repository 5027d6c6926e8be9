/** How long a unit of an order usually takes, from units that were finished without a person. Pure. */
import type { RunOutline } from "../../run/earlier/run-outline.ts";
import { median, RUNS_COUNTED } from "../../run/earlier/typical-duration.ts";
import { stepNow } from "../decide-order.ts";
import type { Order } from "../order.ts";
import { listUnits, type Unit } from "./units.ts";

/** A longer time between two steps was a pause, not planning. */
const LONGEST_GAP_MS = 60_000;

export interface UnitSample {
  readonly order: string;
  readonly unit: Unit;
  readonly ms: number;
}

/** Newest first. */
export function measureUnits(order: Order, runOf: (step: number) => RunOutline | null): UnitSample[] {
  const samples = listUnits(order.steps).flatMap((unit) => {
    const needed = unit.steps.filter((i) => stepNow(order, runOf, i).is !== "unneeded");
    const spans = needed.flatMap((i) => {
      const work = order.commands?.get(i) ?? runOf(i);
      if (work?.life.is !== "ended" || work.life.how !== "done") return [];
      const [fromMs, toMs] = [work.startedAtMs, work.life.atMs];
      const hasPaused = "pauses" in work ? work.pauses > 0 : toMs - fromMs > work.withinMs;
      return hasPaused || toMs < fromMs ? [] : { fromMs, toMs };
    });
    if (spans.length < needed.length) return [];
    spans.sort((a, b) => a.fromMs - b.fromMs);
    let [ms, atMs] = [0, spans[0]?.fromMs ?? 0];
    for (const { fromMs, toMs } of spans) {
      ms += Math.max(0, toMs - Math.max(atMs, fromMs - LONGEST_GAP_MS));
      atMs = Math.max(atMs, toMs);
    }
    return { order: order.id, unit, ms };
  });
  return samples.reverse();
}

/**
 * The longer of the unit's own median and that of this order so far, whose patch may be larger than last month's.
 * `samples`: of units of the same clusters, newest first.
 */
export function estimateUnit({ name }: Unit, order: string, samples: readonly UnitSample[]): number | null {
  const usual = (matches: (sample: UnitSample) => boolean): number | null =>
    median(
      samples
        .filter(matches)
        .slice(0, RUNS_COUNTED)
        .map(({ ms }) => ms),
    );
  const earlier = usual(({ unit }) => unit.name === name) ?? usual(() => true);
  return earlier === null ? null : Math.max(earlier, usual((sample) => sample.order === order) ?? 0);
}
