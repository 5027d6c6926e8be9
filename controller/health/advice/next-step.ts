/** A piece of advice, and the offers from which it is chosen. */

import type { SteeringRequest } from "../../../shared/advice/format-request.ts";
import type { Refusal } from "../../cluster/plan/plan-types.ts";
import type { JobScope } from "../../store/jobs/scope.ts";

export interface Stage extends JobScope {
  /** What is still left after it, for display. Missing if it finishes the job. */
  readonly afterwards?: string;
  /** Nodes that the job had left out, and that this request includes. For display. */
  readonly includes?: readonly string[];
}

export interface NextStep {
  readonly command: string;
  /** What it does, or what stands in the way. */
  readonly says: string;
  /** `override`: a rule must be waived. `repair`: somebody must work by hand first. `wait`: other work has the cluster. */
  readonly needs: "" | "override" | "repair" | "wait";
  readonly risk?: string;
  /** The request that the command plans, if it plans one. */
  readonly request?: JobScope;
}

export interface EvaluatedRequest extends JobScope {
  /** It is to be advised, so it must also do something. */
  readonly isAdvice?: true;
}

/** Stands among the refusals of a start that the planner accepts, and that would wait for a node which no command of it helps. */
export const ONLY_WAITS = "only-waits";

/** The refusals that a request would meet now. `cluster`: the one whose plan has the refusal. */
export type RequestCheck = (request: EvaluatedRequest) => readonly (Refusal & { readonly cluster?: string })[];

export interface Offer {
  /** Best first. */
  readonly requests: readonly Stage[];
  readonly describe: (request: Stage) => string;
  /** Missing: the request is typed as it is. */
  readonly steering?: Extract<SteeringRequest, { do: "resume" | "undo" }>;
  readonly risk?: string;
}
