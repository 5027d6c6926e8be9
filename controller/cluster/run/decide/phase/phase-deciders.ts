/** How each kind of phase is decided. A new kind does not compile without its row. Pure. */

import type { PhaseKind, PlannedPhase } from "../../../plan/plan-types.ts";
import type { Decision, DecisionInput, StepDecision } from "../../base/decision.ts";
import type { Context } from "../../base/step-context.ts";
import type { Run, RunPhase } from "../../model/run.ts";
import { leaveStopped } from "../../preconditions/leave-stopped.ts";
import { decideSoak } from "../../rollout/decide-soak.ts";
import { listFirstAnswered } from "../../tasks/stop-again.ts";
import { decideTaskStep } from "../../tasks/task-step.ts";
import { decideCheckStep, decideCommandStep } from "../step/node-step.ts";

/** The functions that decide one kind of phase. Their `plan` is the planned phase, with the fields of its kind. */
interface PhaseDecider<Planned> {
  decideStep(context: Context, plan: Planned): StepDecision;
  /** Decides for all unfinished steps together, in place of `decideStep`. */
  decidePhase?(run: Run, input: DecisionInput, phase: RunPhase, index: number, plan: Planned): Decision;
  /** Lists the nodes whose steps must be decided before the decision `decided` may take effect. */
  listFirst?(run: Run, phase: RunPhase, decided: Decision, plan: Planned): readonly string[];
}

const CHECK: PhaseDecider<PlannedPhase> = { decideStep: decideCheckStep };
const ACTION: PhaseDecider<PlannedPhase> = { decideStep: (context) => decideCommandStep(context, leaveStopped) };

const DECIDERS: { readonly [Kind in PhaseKind]: PhaseDecider<PlannedPhase & { readonly kind: Kind }> } = {
  "roll-call": CHECK,
  check: CHECK,
  action: ACTION,
  hook: ACTION,
  "hook-check": CHECK,
  task: { decideStep: (context, { task }) => decideTaskStep(context, task), listFirst: listFirstAnswered },
  soak: { ...CHECK, decidePhase: decideSoak },
};

export const findDecider = ({ kind }: PlannedPhase): PhaseDecider<PlannedPhase> => DECIDERS[kind];
