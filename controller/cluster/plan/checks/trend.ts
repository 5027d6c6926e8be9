/** Compares two measurements of a refused rule, to say whether waiting would help. Pure. */
import { inOneUnit } from "../../../../shared/duration-text.ts";
import type { Plan, Refusal } from "../plan-types.ts";

/** Adds to `later` how each measured value has changed since `earlier`. `apartMs`: the time between the two. */
export function withTrend(earlier: Plan, later: Plan, apartMs: number): Plan {
  return { ...later, refused: later.refused.map((refusal) => addTrend(refusal, earlier.refused, apartMs)) };
}

/** Whether a second measurement would help. */
export const measures = ({ refused }: Plan): boolean => refused.some(({ measured }) => measured !== undefined);

function addTrend(refusal: Refusal, before: readonly Refusal[], apartMs: number): Refusal {
  const { rule, override, measured } = refusal;
  const first = before.find((one) => one.rule === rule && one.override === override)?.measured;
  if (!measured || !first || apartMs <= 0) return refusal;
  return { ...refusal, passesWhen: `${refusal.passesWhen} (${movement(first.value, measured, apartMs)})` };
}

function movement(before: number, { value, limit }: NonNullable<Refusal["measured"]>, apartMs: number): string {
  if (value === before) return `unchanged over ${inOneUnit(apartMs, Math.ceil)}`;
  if (value > before) return "rising";
  return `falling, ~${inOneUnit(((value - limit) / (before - value)) * apartMs, Math.ceil)}`;
}
