/**
 * The one place that chooses a person's next step: for a paused run, for a paused order and for the status. Pure.
 * Each of them offers candidates, the smallest first, and one fixed way on for the case that none passes.
 */

export interface Candidate<Way> {
  readonly way: Way;
  /** Why it would not work now, or would do harm. Undefined if it passes. Called only if no earlier candidate has passed. */
  readonly findObstacle: () => string | undefined;
}

/** `offerWayOut` gets the obstacle of the first candidate. */
export function chooseWay<Way>(candidates: Iterable<Candidate<Way>>, offerWayOut: (obstacle: string) => Way): Way {
  let first: string | undefined;
  for (const { way, findObstacle } of candidates) {
    const obstacle = findObstacle();
    if (obstacle === undefined) return way;
    first ??= obstacle;
  }
  return offerWayOut(first ?? "");
}

/**
 * The chosen one first, and then the other choices in their own sequence. Only the chosen one can be recommended. `isAssured`: whether it is
 * expected to work, and adds no risk.
 */
export function rankChoices<Choice extends { readonly command?: string; readonly recommended?: boolean }>(
  choices: readonly Choice[],
  candidates: Iterable<Candidate<Choice>>,
  offerWayOut: (obstacle: string) => Choice,
  isAssured: (chosen: Choice) => boolean,
): Choice[] {
  const chosen = chooseWay(candidates, offerWayOut);
  const first = isAssured(chosen) ? { ...chosen, recommended: true } : chosen;
  return [first, ...choices.filter(({ command }) => command !== chosen.command)];
}
