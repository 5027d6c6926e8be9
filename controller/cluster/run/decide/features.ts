/** Lists the points at which features take part in the decision of a run. `decide` goes through each list from first to last. Pure. */

import { awaitGoAhead } from "../attended/await-go-ahead.ts";
import { decideManual } from "../attended/decide-manual.ts";
import type { Decision, DecisionInput } from "../base/decision.ts";
import { abortingAtPause, pause } from "../base/pause-run.ts";
import { plannedOnDeadHost, saysDead } from "../model/evolve-host-dead.ts";
import type { Run } from "../model/run.ts";
import { confirmIdentities } from "../preconditions/change-precondition.ts";
import { decideProxies } from "../proxies/decide-proxies.ts";
import { compareReleasesAfterTurn } from "../rollout/compare-releases.ts";
import { checkDoneNodesAtEnd } from "../rollout/done-nodes.ts";
import { dropCanary } from "../rollout/rollout-choices.ts";
import { replanStop } from "../tasks/stop-again.ts";
import { replanTurns } from "../turns/replan-turns.ts";
import { replanStart } from "../turns/start-again.ts";
import { guardWriters, isGuarded } from "./guard-writers.ts";
import { reverify } from "./reverify.ts";

/** A feature that may replace the ordinary decision with its own. It returns null to let the run go on. */
export type Intervention = (run: Run, input: DecisionInput) => Decision | null;

/** The interventions that are asked in every decision of a run that is neither paused nor ending. */
export const INTERRUPTIONS: readonly Intervention[] = [
  pauseForDeadHost,
  dropCanary,
  (run, input) => (run.reverify ? reverify(run, input) : null),
  repeatTurn,
  (run, input) => (run.toStopAgain ? replanStop(run, input, run.toStopAgain) : null),
  (run, input) => (run.toStartAgain ? replanStart(run, input, run.toStartAgain) : null),
];

export const BEFORE_PHASE: readonly Intervention[] = [confirmIdentities, compareReleasesAfterTurn];

export const BEFORE_END: readonly Intervention[] = [confirmIdentities, checkDoneNodesAtEnd];

interface Wrapper {
  readonly appliesTo: (run: Run) => boolean;
  /** A feature may delay or change what was decided so far. */
  readonly wrap: (run: Run, input: DecisionInput, decided: Decision) => Decision;
}

const isManual = (run: Run): boolean => Boolean(run.options?.manual);

/** The wrappers around the ordinary decision, the innermost first. */
export const WRAPPERS: readonly Wrapper[] = [
  { appliesTo: isGuarded, wrap: guardWriters },
  { appliesTo: isManual, wrap: decideManual },
  { appliesTo: (run) => !isManual(run) && Boolean(run.options?.step), wrap: awaitGoAhead },
  { appliesTo: (run) => !isManual(run), wrap: decideProxies },
  {
    appliesTo: (run) => !isManual(run) && run.onPause === "abort",
    wrap: (_run, _input, decided) => abortingAtPause(decided),
  },
];

function pauseForDeadHost(run: Run, input: DecisionInput): Decision | null {
  const dead = plannedOnDeadHost(run);
  return dead ? pause(input, "host-dead", saysDead(run, dead.host), dead.node) : null;
}

function repeatTurn(run: Run, input: DecisionInput): Decision | null {
  const { repeatedTurn: repeats } = run;
  return repeats === undefined ? null : replanTurns(run, input, { reason: `${repeats} takes its turn again`, repeats });
}
