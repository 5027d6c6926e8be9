/** What `--parallel` would save. Pure. */

import { formatRounded } from "../../../shared/estimate-text.ts";

/** `rounds`: the hosts or nodes that would go together. `usualMs`: what one takes, if that is known. */
export function describeSaving(work: string, rounds: readonly (readonly string[])[], usualMs: number | null): string[] {
  const count = rounds.flat().length;
  if (rounds.length === count) return [];
  const widest = Math.max(...rounds.map(({ length }) => length));
  const times = rounds.length === 1 ? "once" : `${rounds.length} times`;
  const savedMs = (count - rounds.length) * (usualMs ?? 0);
  const saved = savedMs >= 1_000 ? `, and be about ${formatRounded(savedMs, Math.floor)} shorter` : "";
  return [
    `With --parallel ${widest} the outage would wait for the ${work} ${times} instead of ${count} times${saved}.`,
  ];
}
