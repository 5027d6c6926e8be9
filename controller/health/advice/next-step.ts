/** A piece of advice, and the offers from which it is chosen. */

import type { SteeringRequest } from "../../../shared/advice/format-request.ts";
import type { Refusal } from "../../cluster/plan/plan-types.ts";
import type { JobScope } from "../../store/jobs/scope.ts";

/** A request that does all or part of what is left of a job. */
export interface Stage extends JobScope {
  /** What is still left after this request, for display. Missing if the request finishes the job. */
  readonly afterwards?: string;
  /** Nodes that the job had left out, and that this request includes. For display. */
  readonly includes?: readonly string[];
}

export interface NextStep {
  readonly command: string;
  /** What the command does, or what stands in the way. */
  readonly says: string;
  /** `override`: a rule must be waived. `repair`: somebody must work by hand first. `wait`: other work has the cluster. */
  readonly needs: "" | "override" | "repair" | "wait";
  readonly risk?: string;
  /** The request that the command plans, if it plans one. */
  readonly request?: JobScope;
}

export interface EvaluatedRequest extends JobScope {
  /** Set if the request is to be advised, in which case it must also have an effect. */
  readonly isAdvice?: true;
}

/**
 * The rule by which the advice refuses a start that the planner accepts, but that would wait for a node which none of its commands helps.
 */
export const ONLY_WAITS = "only-waits";

/** Returns the refusals that a request would meet now. `cluster` names the cluster whose plan has the refusal. */
export type RequestCheck = (request: EvaluatedRequest) => readonly (Refusal & { readonly cluster?: string })[];

/** One possible course of action, with the alternative requests that would carry it out. */
export interface Offer {
  /** Best first. */
  readonly requests: readonly Stage[];
  readonly describe: (request: Stage) => string;
  /** The resume or undo that a person types to make the request. If it is missing, the request is typed as it is. */
  readonly steering?: Extract<SteeringRequest, { do: "resume" | "undo" }>;
  readonly risk?: string;
}
