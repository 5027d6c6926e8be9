/** One state of a run, or of an order of several clusters, and all that `muster` prints about it. */
import type { TextStyle } from "../text/style.ts";
import type { TreeMoment } from "./run-tree.ts";

export interface RunOrOrder {
  /** `CLUSTER.42` or `order.7`. */
  readonly id: string;
  readonly state: string;
  /** For `-o json`: id, state and verdict first, then everything else. */
  readonly document: object;
  /** Redrawn while it is watched. */
  live(moment: LiveMoment, style: TextStyle): string;
  /** For logs and pipes. */
  lines(wallMs: number): readonly ProgressLine[];
  /** Printed when watching ends, at its end or at a pause. Null if the live text that is still shown says it all. */
  outcome(liveIsShown: boolean, wallMs: number, style: TextStyle): string | null;
  /** The result of an operator request. */
  answer(wallMs: number, style: TextStyle): string;
  explain(wallMs: number, style: TextStyle): string;
}

interface LiveMoment extends TreeMoment {
  /** Now. */
  readonly wallMs: number;
}

interface ProgressLine {
  /** Changes only when something happened, not with ages: the line is then printed again. */
  readonly key: string;
  readonly text: string;
}
