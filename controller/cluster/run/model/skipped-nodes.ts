/** Lists the nodes that a person skipped during the run. They are neither probed nor waited for. */
import { memoizeLast } from "../../../../shared/memoize-last.ts";
import type { Run } from "./run.ts";

export const skippedIn = ({ phases }: Pick<Run, "phases">): readonly string[] => skippedOf(phases);

/** Memoized because every evaluation needs it. A run's phases are replaced when one of them changes. */
const skippedOf = memoizeLast((phases: Run["phases"]) => [
  ...new Set(phases.flatMap(({ skips }) => (skips ? [...skips.keys()] : []))),
]);
