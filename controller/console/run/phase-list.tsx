/** The phases of a run with their counts. Of each only the nodes that need attention are listed: 1,000 nodes are a few rows. */

import { spelled, took } from "../../../shared/duration-text.ts";
import { hasReachedGoal } from "../../../shared/wire/step-states.ts";
import { to } from "../app/router.ts";
import type { Gate, Run, RunPhase, RunStep } from "../messages.ts";
import { Evidence } from "../parts/evidence.tsx";
import { Age } from "../parts/page-parts.tsx";
import { fullStop } from "../parts/sentence.ts";
import { State, signOf, toneOf } from "../parts/state.tsx";
import { groupParts } from "./group-parts.ts";
import { countSteps, findPhaseState, findStepState } from "./step-state.ts";

export function PhaseList({ run }: { readonly run: Run }) {
  // The grid has the other phases of turns.
  const phases = run.phases.filter(
    (phase) => !phase.turn || !["done", "ahead"].includes(findPhaseState(phase, run.state)),
  );
  const parts = groupParts(phases);
  return (
    <section aria-label="Phases">
      <h2>Phases</h2>
      {parts.map((part) => (
        <div key={part.title}>
          {parts.length > 1 && (
            <h3>
              <span class="verb">{part.title}</span>
            </h3>
          )}
          <ol class="phases">
            {part.phases.map((phase) => (
              <PhaseRow key={phase.index} phase={phase} run={run} />
            ))}
          </ol>
        </div>
      ))}
    </section>
  );
}

function PhaseRow({ phase, run }: { readonly phase: RunPhase; readonly run: Run }) {
  const { index, name, state, elapsedMs, usualMs, steps } = phase;
  const all = countSteps(phase, () => true);
  const verified = countSteps(phase, hasReachedGoal);
  const shown = findPhaseState(phase, run.state);
  const time = state === "ahead" ? (usualMs >= 0 ? `usually ${took(usualMs)}` : "") : took(elapsedMs);
  const open = state === "begun" && run.endedMs === 0;
  return (
    <li class={`phase ${state} ${toneOf(shown)}`}>
      <a data-row class="phase-line" href={to("runs", run.id, index)}>
        <span class="sign" aria-hidden="true">
          {shown === "skipped" ? "!" : signOf(shown)}
        </span>
        <span class="phase-name">{name}</span>
        <span class="count">
          {verified} of {all}
        </span>
        <span class="time">{time}</span>
      </a>
      {open && all > 1 && <progress max={all} value={verified} aria-label={`${verified} of ${all} nodes`} />}
      {state !== "ahead" && steps.length > 0 && (
        <ul class="steps">
          {steps.map((step) => (
            <StepRow key={step.node} step={step} runState={run.state} href={to("runs", run.id, index, step.node)} />
          ))}
        </ul>
      )}
      {open && <GateLine gate={phase.gate} within={phase.within} />}
    </li>
  );
}

function StepRow({
  step,
  runState,
  href,
}: {
  readonly step: RunStep;
  readonly runState: string;
  readonly href: string;
}) {
  return (
    <li class="step">
      <a data-row href={href}>
        {step.node}
      </a>
      <State is={findStepState(step, runState)} />
      <div class="says">
        <StepEvidence step={step} />
        {step.lookAgeMs >= 0 && (
          <span class="dim">
            checked <Age ms={step.lookAgeMs} /> ago
          </span>
        )}
      </div>
    </li>
  );
}

export function StepEvidence({ step: { error, outcome, progress, says } }: { readonly step: RunStep }) {
  return (
    <div>
      {error && <p class="step-error">{error}</p>}
      <p>{[outcome, says.startsWith(progress) ? "" : progress].filter(Boolean).join(" · ")}</p>
      <Evidence text={says} />
    </div>
  );
}

/** What must be seen before the next phase, why, and when a person is asked. */
export function GateLine({ gate, within }: { readonly gate: Gate | null; readonly within: string }) {
  if (!gate?.condition) return null;
  return (
    <p class="gate">
      Done when: {fullStop(gate.condition)} {gate.why !== "" && <span class="dim">Why: {fullStop(gate.why)}</span>}{" "}
      {within !== "" && <span class="dim">The run pauses if this takes over {spelled(within)}.</span>}
    </p>
  );
}
