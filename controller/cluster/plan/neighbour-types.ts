/** The other clusters that a job may hurt: those on its hosts, and those that need one of them. Stored in journals. */

/** As it was before the job took anything down. */
export interface NeighbourBaseline {
  readonly cluster: string;
  /** With those that the job itself has taken down, and will bring back. */
  readonly up: readonly { readonly node: string; readonly host: string }[];
  readonly serves: boolean;
  /** When it was recorded: the wall time, and a token, which orders it among runs whatever the clock does. */
  readonly atMs: number;
  readonly token: number;
}

/** What a neighbour has lost since its baseline, although no job has asked for that. */
export interface Loss {
  readonly cluster: string;
  /** Both are null if the cluster has stopped serving. */
  readonly node: string | null;
  readonly host: string | null;
  readonly is: "stopped" | "not-up" | "unknown" | "not-serving";
  /** What was seen, for display. */
  readonly evidence: string;
}
