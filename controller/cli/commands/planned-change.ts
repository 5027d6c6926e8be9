/** What a change would do now: to one cluster as a run, or to several as a job. */

import type { Approval } from "../../../shared/wire/generated/muster/controller/v1/Approval.ts";
import type { RunOrJob } from "../output/run/run-or-job.ts";
import type { TextStyle } from "../output/text/style.ts";
import type { ChangeFlags } from "./change-flags.ts";

export interface PlannedChange {
  readonly kind: "run" | "order";
  readonly id: string;
  /** For `-o json`. */
  readonly document: object;
  /** Says what is refused. Null if it may start. */
  readonly refusal: string | null;
  /** With `--if-needed`: no node needs it, so nothing is started. */
  readonly isNeedless?: boolean;
  /** What the operator types to confirm it. */
  readonly confirmation: string;
  /** Said above a plan that replaces the one shown before. */
  readonly changed: string;
  /** How the plan with this id is called. */
  called(id: string): string;
  /** `ending`: said after its id. */
  render(ending: string, style: TextStyle): string;
  /** Shown above the question if the plan has scrolled away. */
  summary(style: TextStyle): readonly string[];
  /** For an approver: who has asked for what. Always shown right above the question. */
  request?(style: TextStyle): readonly string[];
  /** Starts exactly this plan: the controller refuses to run any other. Throws MusterError `plan-changed`. */
  start(asked: Asked): Promise<Started>;
}

/** Who asked for it, and how. */
export interface Asked extends Pick<ChangeFlags, "reason" | "ticket" | "onPause"> {
  readonly who: string;
  /** Root may start it without the second person that it needs. */
  readonly withoutApproval: boolean;
}

export type Started =
  | { readonly is: "started"; readonly state: RunOrJob }
  | { readonly is: "refused"; readonly plan: PlannedChange }
  /** For a second person. */
  | { readonly is: "waits"; readonly approval: Approval };
