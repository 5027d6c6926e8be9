/** What plans and runs record about canaries, soaks and trials. */

/**
 * Identifies one start of a node's server: the PID of the main process by unit probe, and the value of the definition's `instance`. Has
 * only the entries that are known and running.
 */
export type Instance = Readonly<Record<string, string>>;

export interface PlannedRollout {
  readonly soakMs: number;
  readonly checks: readonly string[];
  /** If set, each turn is a trial whose failure outlives the run. Otherwise a failure blocks nothing. */
  readonly isTrial?: true;
  /** In a restart, the node that goes first. */
  readonly canary?: string;
  /** For a patch or a job with tasks, the release that each node ran before. */
  readonly releases?: Readonly<Record<string, Release>>;
}

/** What one run of a job passes on to its next run of the same cluster. */
export interface RolloutMemory {
  readonly soaked: readonly string[];
  /** The server instances of the nodes that have had their turn. */
  readonly instances: Readonly<Record<string, Instance>>;
  readonly releases: Readonly<Record<string, Release>>;
  /** The release series that a node has come back with, and with which the job went on. */
  readonly acceptedSeries: readonly string[];
}

export interface Release {
  readonly version: string;
  /** The release series. A patch may change the version within it. */
  readonly series: string;
}

/** How a node has fared with a change. A node without a record is untried. */
export type Trial = {
  readonly run: string;
  /** A new trial of the node soaks as long, unless a flag says otherwise. */
  readonly soakMs: number;
} & (
  | { readonly is: "on-trial" }
  | { readonly is: "passed"; readonly wasSoaked: boolean }
  | { readonly is: "failed"; readonly reason: string }
  | { readonly is: "waived"; readonly who: string; readonly wasSoaked: boolean }
);

export type Trials = Readonly<Record<string, Trial>>;
