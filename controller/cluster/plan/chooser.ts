/**
 * The one place that chooses a person's next step: for a paused run, for a paused job and for the status. Pure.
 * Each of them offers candidates, the smallest first, and one fixed suggestion for the case that none passes.
 */

export interface Candidate<Suggestion> {
  readonly suggestion: Suggestion;
  /** Why it would not work now, or would do harm. Undefined if it passes. Called only if no earlier candidate has passed. */
  readonly findBlocker: () => string | undefined;
}

/** `offerFallback` gets the blocker of the first candidate. */
export function chooseSuggestion<Suggestion>(
  candidates: Iterable<Candidate<Suggestion>>,
  offerFallback: (blocker: string) => Suggestion,
): Suggestion {
  let first: string | undefined;
  for (const { suggestion, findBlocker } of candidates) {
    const blocker = findBlocker();
    if (blocker === undefined) return suggestion;
    first ??= blocker;
  }
  return offerFallback(first ?? "");
}

/**
 * The chosen one first, and then the other choices in their own sequence. Only the chosen one can be recommended. `isAssured`: whether it is
 * expected to work, and adds no risk.
 */
export function rankChoices<Choice extends { readonly command?: string; readonly recommended?: boolean }>(
  choices: readonly Choice[],
  candidates: Iterable<Candidate<Choice>>,
  offerFallback: (blocker: string) => Choice,
  isAssured: (chosen: Choice) => boolean,
): Choice[] {
  const chosen = chooseSuggestion(candidates, offerFallback);
  const first = isAssured(chosen) ? { ...chosen, recommended: true } : chosen;
  return [first, ...choices.filter(({ command }) => command !== chosen.command)];
}
