/**
 * Types for a job's neighbours: the other clusters that it may hurt, because they are on its hosts or need a cluster that is. Stored in
 * journals.
 */

/** A neighbour's state before the job took anything down. */
export interface NeighbourBaseline {
  readonly cluster: string;
  /** The nodes that were up, including those that the job itself has taken down and will bring back. */
  readonly up: readonly { readonly node: string; readonly host: string }[];
  readonly serves: boolean;
  /** When the baseline was recorded: the wall time, and a token, which orders it among runs whatever the clock does. */
  readonly atMs: number;
  readonly token: number;
}

/** What a neighbour has lost since its baseline, although no job has asked for that. */
export interface Loss {
  readonly cluster: string;
  /** `node` and `host` are null if the whole cluster has stopped serving. */
  readonly node: string | null;
  readonly host: string | null;
  readonly is: "stopped" | "not-up" | "unknown" | "not-serving";
  /** What was seen, for display. */
  readonly evidence: string;
}
