/**
 * Chooses the next step to suggest to a person, for a paused run, a paused job or the status; nothing else makes that choice. Each caller
 * offers candidates, the smallest step first, and one fixed suggestion for the case that none passes. Pure.
 */

export interface Candidate<Suggestion> {
  readonly suggestion: Suggestion;
  /**
   * Says why the suggestion would not work now, or would do harm. Undefined if it passes. Called only if no earlier candidate has passed.
   */
  readonly findBlocker: () => string | undefined;
}

/** Returns the first suggestion without a blocker. If there is none, calls `offerFallback` with the blocker of the first candidate. */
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
 * Lists the chosen suggestion first, and then the other choices in their own sequence. Only the chosen one can be recommended, and only if
 * `isAssured` says that it is expected to work and adds no risk.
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
