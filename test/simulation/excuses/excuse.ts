/** An excuse is a named reason why a judge lets something pass that would otherwise be a violation. */

interface Excuse {
  /** Why Muster cannot prevent it, or who chose it. */
  readonly reason: string;
  /** The share of one product's storms, above 0 and below 1, that may need it. */
  readonly ceiling: number;
}

export type Catalogue = Readonly<Record<string, Excuse>>;

/** What an excuse is granted for. */
export interface Grounds {
  /** The node; or the host, proxy or cluster, if the cause is not about one node. */
  readonly node: string;
  /** The run or order. Null if it happened outside of one. */
  readonly run: string | null;
  /** What the judge saw, for the trace. */
  readonly cause: string;
}
