/** What to do next, as the controller has chosen it. */

import type { NextStep, Run } from "../messages.ts";
import { linkPlan } from "../plan/plan-options.ts";
import { Command } from "./page-parts.tsx";

/** The next steps of a job that has ended change with its clusters, so its page reads them again this often. */
export const NEXT_STEPS_AGAIN_MS = 5_000;

export const mayHaveNextSteps = ({ state, next }: Pick<Run, "state" | "next">): boolean =>
  state !== "done" || next.length > 0;

export function NextSteps({ steps }: { readonly steps: readonly NextStep[] }) {
  if (steps.length === 0) return null;
  return (
    <ul class="attention" aria-label="Next steps">
      {steps.map((step) => {
        const [label, href] = linkNextStep(step) ?? [];
        return (
          <li key={step.command}>
            <NextStepText step={step} />
            {href && (
              <a class={`button ${step === steps[0] ? "main" : ""}`} href={href}>
                {label}
              </a>
            )}
            <Command text={step.command} />
          </li>
        );
      })}
    </ul>
  );
}

export const NextStepText = ({ step: { says, risk } }: { readonly step: NextStep }) => (
  <p>
    {says}.{risk !== "" && <b class="risk"> {risk}.</b>}
  </p>
);

/** Null if it plans nothing, or has an option of the product: an address contains none, and a graceful stop must not continue by force. */
export function linkNextStep({ verb, clusters, options }: NextStep): [label: string, href: string] | null {
  if (verb === "" || !options || options.setJson !== "") return null;
  const what = options.undo ? "undo" : options.resumes ? "remaining steps" : verb;
  return [`Plan the ${what}`, linkPlan(verb, clusters, options)];
}
