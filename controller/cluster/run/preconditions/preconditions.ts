/**
 * Lists and checks everything that must be true right before a command. The list is checked in every decision until the command is issued.
 * Pure.
 */

import type { Definition } from "../../../../shared/definition/schema.ts";
import { findHookPoint } from "../../plan/tasks/task-phases.ts";
import type { Decision, DecisionInput, Effect } from "../base/decision.ts";
import type { PreconditionName, Timers } from "../base/timers.ts";
import { endWait } from "../base/waits.ts";
import type { Run, RunPhase } from "../model/run.ts";
import { checkTrials } from "../rollout/done-nodes.ts";
import { beginsTurn, checkSite } from "../rollout/site-checks.ts";
import { checkTurn, precedesChange, precedesStopInRoll } from "../turns/check-turn.ts";
import { recheckAchieved } from "./achieved-precondition.ts";
import { checkChangedNodes, startsChangedNodes } from "./change-precondition.ts";
import { checkBeforeStop } from "./checks-precondition.ts";
import { checkClusterRuns, rejoinsCluster } from "./cluster-runs-precondition.ts";
import { checkCopiesBeforeCommand, findFirstBinding } from "./copies-recheck.ts";
import { checkLayout, comparesLayout } from "./layout-precondition.ts";
import { checkNeighbours, takesMoreDown } from "./neighbours-precondition.ts";
import { checkOrder } from "./order-precondition.ts";
import { checkRequirements } from "./requirements-precondition.ts";
import { checkRivals, mayStartNodes } from "./rivals-precondition.ts";
import { checkRoles, renewListings, stopsByRole } from "./roles-precondition.ts";
import { checkRules } from "./rules-precondition.ts";
import { checkSpared, startsBesideSpared } from "./spared-precondition.ts";
import { awaitOwnStart } from "./starting-precondition.ts";
import { awaitOtherStops, stopsBesideMoving } from "./stopping-precondition.ts";

export interface Precondition {
  readonly name: PreconditionName;
  readonly appliesTo: (run: Run, definition: Definition, phase: RunPhase) => boolean;
  /**
   * Checks the precondition for `nodes`, whose command is next. A decision with effects waits, pauses or plans again. Null passes, and so
   * does a decision without effects and without a sentence, whose timers are kept.
   */
  readonly check: (run: Run, input: DecisionInput, phase: RunPhase, nodes: readonly string[]) => Decision | null;
  /** The precondition decides whether the step is still the right one, so it is also checked before the step pauses or is found done. */
  readonly precedesStep?: true;
  /** The precondition's probes are requested together with the step's own, and kept fresh while a manual run shows the command. */
  readonly isProbedEarly?: true;
}

const always = (): boolean => true;

const PRECONDITIONS: readonly Precondition[] = [
  { name: "turn", appliesTo: precedesStopInRoll, check: checkTurn, precedesStep: true, isProbedEarly: true },
  { name: "rivals", appliesTo: mayStartNodes, check: checkRivals },
  { name: "trials", appliesTo: precedesChange, check: checkTrials },
  {
    name: "starting",
    appliesTo: (run, ...rest) => !run.options?.manual && precedesStopInRoll(run, ...rest),
    check: awaitOwnStart,
  },
  { name: "stopping", appliesTo: stopsBesideMoving, check: awaitOtherStops },
  { name: "site", appliesTo: beginsTurn, check: checkSite },
  { name: "neighbours", appliesTo: takesMoreDown, check: checkNeighbours },
  { name: "checks", appliesTo: (_run, _definition, { plan }) => plan.part !== "start", check: checkBeforeStop },
  { name: "change", appliesTo: startsChangedNodes, check: checkChangedNodes, isProbedEarly: true },
  { name: "layout", appliesTo: comparesLayout, check: checkLayout, isProbedEarly: true },
  { name: "roles", appliesTo: stopsByRole, check: checkRoles, isProbedEarly: true },
  { name: "rules", appliesTo: always, check: checkRules, isProbedEarly: true },
  { name: "requirements", appliesTo: always, check: checkRequirements, isProbedEarly: true },
  { name: "cluster-runs", appliesTo: rejoinsCluster, check: checkClusterRuns, isProbedEarly: true },
  { name: "achieved", appliesTo: always, check: recheckAchieved },
  { name: "order", appliesTo: (_run, _definition, { plan }) => plan.kind === "action", check: checkOrder },
  { name: "spared", appliesTo: startsBesideSpared, check: checkSpared, isProbedEarly: true },
  {
    name: "copies",
    appliesTo: (_run, _definition, phase) => findFirstBinding(phase) !== null,
    check: checkCopiesBeforeCommand,
  },
  {
    name: "leader",
    appliesTo: (...command) => stopsByRole(...command) || precedesStopInRoll(...command),
    check: renewListings,
  },
];

export function listPreconditions(run: Run, definition: Definition, phase: RunPhase): Precondition[] {
  const hookPoint = phase.plan.kind === "task" ? findHookPoint(phase.plan.task) : null;
  // Such a task stops and starts nothing, and the rules of a stop cannot be read on stopped nodes.
  if (hookPoint === "whileDown" || hookPoint === "after")
    return PRECONDITIONS.filter(({ name }) => name === "achieved");
  return PRECONDITIONS.filter(({ appliesTo }) => appliesTo(run, definition, phase));
}

interface Checked {
  /** The decision of the first precondition that has not passed. Null if the command may run. */
  readonly held: Decision | null;
  readonly timers: Timers;
}

export function checkPreconditions(
  preconditions: readonly Precondition[],
  run: Run,
  input: DecisionInput,
  phase: RunPhase,
  nodes: readonly string[],
): Checked {
  let { timers } = input;
  for (const { name, check } of preconditions) {
    const decision = check(run, { ...input, timers }, phase, nodes);
    if (decision && !hasPassed(decision)) return { held: decision, timers: decision.timers };
    timers = decision?.timers ?? timers;
    if (!timers.waits?.waitedMs[name]?.size) continue;
    // A precondition that passes only because its time is up keeps its timer. Otherwise it would begin to wait again.
    const released = endWait({ ...input, timers }, name);
    if (hasPassed(check(run, { ...input, timers: released }, phase, nodes))) timers = released;
  }
  return { held: null, timers };
}

const hasPassed = (decision: Decision | null): boolean =>
  !decision || (decision.effects.length === 0 && decision.sentence === "");

/** What the preconditions with `isProbedEarly` would request now. */
export const listPreconditionRequests = (
  run: Run,
  input: DecisionInput,
  phase: RunPhase,
  nodes: readonly string[],
): Effect[] =>
  listPreconditions(run, input.definition, phase)
    .filter(({ isProbedEarly }) => isProbedEarly)
    .flatMap(({ check }) => check(run, input, phase, nodes)?.effects ?? []);
