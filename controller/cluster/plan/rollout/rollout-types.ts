/** What plans and runs record about canaries, soaks and trials. */

/** By unit probe, the PID of its main process; and the value of the definition's `instance`. Only what is known and running. */
export type Instance = Readonly<Record<string, string>>;

export interface PlannedRollout {
  readonly soakMs: number;
  readonly checks: readonly string[];
  /** Each turn is a trial whose failure outlives the run. If it is missing, a failure blocks nothing. */
  readonly isTrial?: true;
  /** Of a restart: the node that goes first. */
  readonly canary?: string;
  /** Of a patch or of tasks, by node: what it ran before. */
  readonly releases?: Readonly<Record<string, Release>>;
}

/** What one run of a job passes on to its next run of the same cluster. */
export interface RolloutMemory {
  readonly soaked: readonly string[];
  /** Of the nodes that have had their turn. */
  readonly instances: Readonly<Record<string, Instance>>;
  readonly releases: Readonly<Record<string, Release>>;
  /** The series that a node has come back with, and with which the job went on. */
  readonly acceptedSeries: readonly string[];
}

export interface Release {
  readonly version: string;
  /** A patch may change the version within it. */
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
