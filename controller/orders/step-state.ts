/** The state of one step of an order. */
import type { StopOutline } from "../run/earlier/run-outline.ts";
import type { Life } from "../run/model/run.ts";

/** The newest run of a step that still counts. */
export interface StepRun {
  readonly id: string;
  readonly life: Life;
  readonly stop?: StopOutline;
}

export type StepNow =
  | { readonly is: "ahead" }
  | { readonly is: "open"; readonly run: StepRun }
  | { readonly is: "done"; readonly run: StepRun }
  | { readonly is: "broken"; readonly run: StepRun; readonly how: "failed" | "aborted" }
  | { readonly is: "unneeded" }
  | { readonly is: "given-up"; readonly reason: string }
  | { readonly is: "skipped"; readonly reason: string };
