/** Writes the note in a plan that says how much time `--parallel` would save. Pure. */

import { formatRounded } from "../../../shared/estimate-text.ts";

/**
 * Returns the note, or nothing if no work could overlap. Each of `rounds` lists the hosts or nodes that would be worked on together.
 * `usualMs` is how long one of them takes, or null if that is unknown.
 */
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
