/** The plan of a run, or of an order with its steps: the same for whoever starts it and whoever approves it. */
import type { ComponentChildren } from "preact";
import type { OrderPlan, Plan } from "../messages.ts";
import { nameStep } from "../parts/sentence.ts";
import { PlanSummary } from "./plan-summary.tsx";
import { PlanTable } from "./plan-table.tsx";

export const listPlans = (made: Plan | OrderPlan): readonly Plan[] => ("plans" in made ? made.plans : [made]);

export const isRefused = (made: Plan | OrderPlan): boolean => listPlans(made).some(({ refused }) => refused.length > 0);

/** A longer list begins folded. */
const MOST_STEPS = 40;

const FORECAST_TONES: Readonly<Record<string, string>> = { fits: "good", "does-not-fit": "bad" };

interface PlanViewProps {
  readonly made: Plan | OrderPlan;
  readonly refusals: (plan: Plan) => ComponentChildren;
}

export function PlanView({ made, refusals }: PlanViewProps) {
  if (!("plans" in made))
    return (
      <>
        <PlanSummary plan={made} />
        {isRefused(made) && refusals(made)}
        <PlanTable plan={made} />
      </>
    );
  return (
    <>
      {made.warnings.map((text) => (
        <p
          key={text}
          class={`note ${(text === made.deadline?.sentence && FORECAST_TONES[made.deadline.verdict]) || "warn"}`}
        >
          {text}
        </p>
      ))}
      {made.plans.map((plan) => (
        <section key={plan.cluster} aria-label={`Plan of ${plan.cluster}`}>
          <h2>{plan.cluster}</h2>
          <PlanSummary plan={plan} />
          {isRefused(plan) && refusals(plan)}
          <details class="options">
            <summary>Commands and checks in {plan.cluster}</summary>
            <PlanTable plan={plan} />
          </details>
        </section>
      ))}
      <details class="options" open={made.steps.length <= MOST_STEPS}>
        <summary>Steps ({made.steps.length})</summary>
        <ol class="plan brief">
          {[...made.steps.entries()].map(([index, step]) => (
            <li key={index}>
              <span class="phase-name">{nameStep(step)}</span> <code>{step.argv.join(" ")}</code>{" "}
              {step.verb === "power-off" && step.argv.length === 0 && "(left as it is) "}
              <span class="dim">{step.after.length > 0 && `after ${step.after.map((one) => one + 1).join(", ")}`}</span>
            </li>
          ))}
        </ol>
      </details>
    </>
  );
}
