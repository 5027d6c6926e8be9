/** Shows a refused plan in place of the run that it would have started. */
import type { RunInput as RunMessage } from "../../../shared/wire/generated/muster/controller/v1/Run.ts";
import { typedFlags } from "../../plan/typed-flags.ts";
import type { RefusedPlan } from "../context.ts";
import { NO_AGE } from "./age.ts";
import { refusalView } from "./plan-message.ts";

/** `last`: the last run of the cluster, empty if there was none. */
export function refusedView({ plan, options, title, atMs }: RefusedPlan, last: string): RunMessage {
  const { cluster, product, verb } = plan;
  const before = last === "" ? "" : ` The last run is ${last}: muster explain ${last}`;
  const sentence = `The last plan was refused, and nothing has run since.${before}`;
  return {
    id: "",
    cluster,
    product,
    title,
    verb,
    state: "refused",
    startedMs: atMs,
    sentence,
    refused: plan.refused.map(refusalView),
    leftMs: NO_AGE,
    planAgain: ["muster plan", verb, cluster, typedFlags(options)].join(" ").trim(),
  };
}
