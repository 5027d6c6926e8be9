/** One state of a run, or of a job of several clusters, and all that `muster` prints about it. */
import type { ManualCommand } from "../../../../shared/wire/generated/muster/controller/v1/ManualCommand.ts";
import type { TextStyle } from "../text/style.ts";
import type { TreeFrame } from "./run-tree.ts";

export interface RunOrJob {
  /** `CLUSTER.42` or `order.7`. */
  readonly id: string;
  readonly state: string;
  /** If a job has no pause of its own: the first of its runs that is paused. */
  readonly pausedRun?: string | undefined;
  /** If a run has no choices of its own: the paused job that has its cluster. */
  readonly pausedJob?: string | undefined;
  /** What a stepwise or manual run asks of the person who watches it. */
  readonly question?: Question | undefined;
  readonly commands?: readonly ManualCommand[];
  /** For `-o json`: id, state and verdict first, then everything else. */
  readonly document: object;
  /** Redrawn while it is watched. */
  live(frame: LiveFrame, style: TextStyle): string;
  /** For logs and pipes: the latest event of each of its parts. */
  events(): readonly ProgressEvent[];
  /** For logs and pipes, when nothing has happened for long: what it waits for. */
  waits(wallMs: number): readonly string[];
  /** Printed when watching ends, at its end or at a pause. Null if the live text that is still shown says it all. */
  outcome(liveIsShown: boolean, wallMs: number, style: TextStyle): string | null;
  /** The result of an operator request. */
  answer(wallMs: number, style: TextStyle): string;
  explain(wallMs: number, style: TextStyle): string;
}

export interface Question {
  /** Differs for each question of a run. */
  readonly key: string;
  readonly text: string;
  /** A yes resumes the run with these words. */
  readonly accept?: readonly string[];
  /** What a yes does instead. */
  readonly onYes?: () => void;
}

interface LiveFrame extends TreeFrame {
  /** Now. */
  readonly wallMs: number;
}

export interface ProgressEvent {
  /** The part that it is about, such as a phase. */
  readonly subject: string;
  /** Changes only when something happened to that part, not with ages: the line is then printed. */
  readonly key: string;
  /** Not printed for somebody who begins to watch now. */
  readonly isPast: boolean;
  render(wallMs: number): string;
}
