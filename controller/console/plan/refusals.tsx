/** The rules that refuse a plan: what each saw, and when it passes. */

import type { OptionValues } from "../../../shared/plan-options.ts";
import { toSentence } from "../../../shared/text.ts";
import { mayActOn } from "../live/session.ts";
import type { Plan, Refusal } from "../messages.ts";
import { NextSteps } from "../parts/next-steps.tsx";
import type { PlanRequest } from "./plan-options.ts";

export function RefusalList({ refused }: { readonly refused: readonly Refusal[] }) {
  return (
    <ul class="refusals">
      {refused.map((refusal) => (
        <li key={`${refusal.rule} ${refusal.message}`}>
          <RefusalText refusal={refusal} />
        </li>
      ))}
    </ul>
  );
}

function RefusalText({ refusal: { message, passesWhen, risk } }: { readonly refusal: Refusal }) {
  return (
    <>
      <strong>{toSentence(message, [])}</strong> This check passes when {passesWhen}.
      {risk !== "" && <b class="risk"> Overriding it {risk}.</b>}
    </>
  );
}

interface RefusedPlanProps {
  readonly plan: Plan;
  readonly request: PlanRequest;
  readonly change: (next: OptionValues) => void;
  readonly planAgain: () => void;
}

/** Why the plan may not run. The safe suggestions come first; below them a person may override a rule, by name. */
export function RefusedPlan({
  plan: { refused, cluster, next },
  request: { verb, options },
  change,
  planAgain,
}: RefusedPlanProps) {
  return (
    <section class="refused" aria-label={`Refused for ${cluster}`}>
      <h2>Muster refuses this plan</h2>
      <NextSteps steps={next} />
      <ul class="refusals">
        {refused.map((refusal) => (
          <li key={`${refusal.rule} ${refusal.message}`}>
            <p>
              <RefusalText refusal={refusal} />
            </p>
            {refusal.rule === "window" && !options.inWindow && !options.at && verb !== "quiesce" && (
              <button type="button" class="main" onClick={() => change({ ...options, inWindow: true })}>
                Wait for the window
              </button>
            )}
            {refusal.rule !== "window" && refusal.accepts !== "" && (
              <button type="button" class={next.length === 0 ? "main" : ""} onClick={planAgain}>
                Check again
              </button>
            )}
            {refusal.accepts !== "" && mayActOn([cluster]) && (
              <button
                type="button"
                onClick={() => change({ ...options, overrides: [...options.overrides, refusal.accepts] })}
              >
                Override this rule
              </button>
            )}
            {refusal.rule === "cannot-roll" && verb === "patch" ? (
              <button type="button" onClick={() => change({ ...options, outage: [...options.outage, cluster] })}>
                Plan with an outage of {cluster}
              </button>
            ) : refusal.override === "" ? (
              <span class="dim">This rule cannot be overridden.</span>
            ) : (
              <span class="dim">
                <code>{refusal.override}</code>
                {refusal.accepts !== "" && " (the log records an override with your name)"}
              </span>
            )}
          </li>
        ))}
      </ul>
    </section>
  );
}
