/** Applies events to a run's canary and soaks, and answers questions about them. Pure. */

import type { Verb } from "../../../../shared/verbs.ts";
import { readStepOrigin } from "../../plan/origin.ts";
import type { RolloutMemory } from "../../plan/rollout/rollout-types.ts";
import { describePause } from "./pause-reasons.ts";
import { currentPhase, type Run, type RunPhase } from "./run.ts";
import type { RunEvent } from "./run-events.ts";
import { withPhase } from "./update-run.ts";

/** The first two of these names are values of `resume --override`, and the other two are rules of pauses. */
export const CANARY = "canary";
export const SOAK = "soak";
export const SOAK_FAILED = "soak-failed";
export const CRASHED = "crashed";

export const hasTrials = ({ plan: { rollout } }: Run): boolean =>
  Boolean(rollout?.isTrial || rollout?.soakMs || rollout?.canary);

export const isInCanary = (run: Run): boolean => currentPhase(run)?.phase.plan.isCanary === true;

/** Returns the verb whose rules and checks apply now: `roll` during a canary, and otherwise the verb of the plan. */
export const findRulingVerb = (run: Run): Verb => (isInCanary(run) ? "roll" : run.plan.verb);

export function findSoak(run: Run): { phase: RunPhase; index: number } | null {
  const current = currentPhase(run);
  return current?.phase.plan.kind === "soak" ? current : null;
}

/**
 * Forgets what a canary has achieved once it has ended. The restart that follows relies on none of that, and repeats all checks before its
 * first stop.
 */
export function leaveCanary(before: Run, after: Run): Run {
  if (!before.plan.rollout?.canary || !isInCanary(before) || isInCanary(after)) return after;
  const waited = { issuedAtMs: null, beforeMs: 0, asked: false };
  return { ...after, waited, achieved: new Map(), issued: new Map(), marks: new Map() };
}

export function noteSoak(
  run: Run,
  { phase, healthyMs, setback, instances, token }: Extract<RunEvent, { type: "soak-noted" }>,
): Run {
  const phases = withPhase(run, phase, (own) => ({
    ...own,
    soak: { ...own.soak, healthyMs, setbacks: (own.soak?.setbacks ?? 0) + (setback ? 1 : 0) },
  }));
  return { ...run, phases, watermark: token, instances: { ...run.instances, ...instances } };
}

/**
 * Applies a resume to the current soak. After a repair, the soak begins again with whichever server runs then, unless the person cuts it
 * short. Other nodes stay watched.
 */
export function resumeRollout(run: Run, who: string, accept: readonly string[]): Run {
  const { phase, index = 0 } = findSoak(run) ?? {};
  const isRepair = run.status.is === "paused" && describePause(run.status.rule).resets === "soak";
  const soak = accept.includes(SOAK) ? { healthyMs: 0, setbacks: 0, cutBy: who } : undefined;
  if (!phase || !(isRepair || soak)) return run;
  const repaired = Object.fromEntries(isRepair ? phase.plan.nodes.map((node) => [node, {}]) : []);
  return {
    ...run,
    instances: { ...run.instances, ...repaired },
    phases: withPhase(run, index, (own) => ({ ...own, soak })),
  };
}

export const listSoaked = ({ trials, options }: Run): string[] => [
  ...(readStepOrigin(options)?.earlierTurns?.soaked ?? []),
  ...Object.entries(trials).flatMap(([node, trial]) => ("wasSoaked" in trial && trial.wasSoaked ? node : [])),
];

export function rememberRollout(run: Run): RolloutMemory {
  const { plan, options, instances = {}, newSeries = [] } = run;
  return {
    soaked: listSoaked(run),
    instances,
    releases:
      plan.verb === "return" && run.status.is === "ended" && run.status.how === "done"
        ? {}
        : (plan.rollout?.releases ?? {}),
    acceptedSeries: [...new Set([...(readStepOrigin(options)?.earlierTurns?.acceptedSeries ?? []), ...newSeries])],
  };
}
