/** One node's step in a phase, for display: its state, and what is observed now or why nothing is. */

import type { Definition } from "../../../shared/definition/schema.ts";
import { memoizeLast } from "../../../shared/memoize-last.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import type { RunInput as RunMessage } from "../../../shared/wire/generated/muster/controller/v1/Run.ts";
import type { RunPhaseInput } from "../../../shared/wire/generated/muster/controller/v1/RunPhase.ts";
import type { RunStepInput } from "../../../shared/wire/generated/muster/controller/v1/RunStep.ts";
import { type ObservationStore, observationKey } from "../../cluster/observations/observation-store.ts";
import { spokenState } from "../../cluster/plan/node-states.ts";
import { countActive, issuesCommands } from "../../cluster/plan/phase-kinds.ts";
import { type BoundNodes, select } from "../../cluster/plan/phases/select.ts";
import { freshTimers } from "../../cluster/run/base/timers.ts";
import { phaseQuorum } from "../../cluster/run/decide/phase/phase-quorum.ts";
import { decideOnBlockingWork } from "../../cluster/run/decide/step/blocking-work.ts";
import { listShown } from "../../cluster/run/model/evolve-manual.ts";
import { findPrintedError } from "../../cluster/run/model/quoted-error.ts";
import { isOver, type Run, type RunPhase, type Step } from "../../cluster/run/model/run.ts";
import type { Ended } from "../../cluster/run/model/run-events.ts";
import { evaluateNode, type NodeEvaluation } from "../../cluster/run/nodes/evaluate-node.ts";
import { NO_AGE, wireAge } from "./age.ts";

export interface StepViewInput {
  readonly run: Run;
  readonly definition: Definition;
  readonly observations: ObservationStore;
  /** Monotonic milliseconds of the fleet's clock. */
  readonly now: number;
}

export type RunStepState = Exclude<Step["is"], "open"> | "looking" | "commanded" | "without" | "shown";

export function stepViews(context: StepViewInput, phase: RunPhase, index: number): RunStepInput[] {
  const { run } = context;
  const own = phase.state === "ahead" ? stepsAhead(context, phase) : stepsBegun(context, phase, index);
  const skipped = [...(phase.skips ?? [])]
    .filter(([node]) => !phase.steps.has(node))
    .map(([node, { who, reason }]) => step(node, "skipped", `by ${who}: ${reason}`));
  const taken = [...own, ...skipped];
  const named = new Set(taken.map((step) => step.node));
  const boundNodes: BoundNodes = Object.fromEntries(
    Object.entries(run.bound).map(([name, bound]) => [name, bound.node]),
  );
  const left = select(run.cluster, phase.plan.on, boundNodes)
    .filter((node) => run.plan.without.includes(node.name) && !named.has(node.name))
    .map((node) => step(node.name, "without", "left out: nothing is done or checked there"));
  return [...taken, ...left];
}

/** Whether the step is in progress. In a serial phase that is only the first unfinished one. */
export const isActive = (phase: RunPhase, node: string): boolean => activeIn(phase).has(node);

const activeIn = memoizeLast(({ state, steps, plan }: RunPhase): ReadonlySet<string> => {
  if (state !== "begun") return new Set();
  const unfinished = [...steps].flatMap(([name, one]) => (isOver(one) ? [] : [name]));
  return new Set(unfinished.slice(0, countActive(plan)));
});

const formatExit = (code: number): string => `exited ${code}`;

function outcomeOf(ended: Ended): string {
  switch (ended.outcome) {
    case "exited":
      return formatExit(ended.code);
    case "signalled":
      return `signalled ${ended.signal}`;
    case "refused":
    case "interrupted":
    case "unknown":
      return `${ended.outcome}: ${sanitize(ended.reason)}`;
    case "void":
      return "void";
  }
}

const describeFailure = memoizeLast((step: Step & { is: "ended" }): Pick<RunStepInput, "failure" | "error"> => {
  const { ended } = step;
  if (ended.outcome === "void" || (ended.outcome === "exited" && ended.code === 0)) return {};
  return ended.outcome === "unknown" ? { failure: "unknown" } : { failure: "failed", error: findPrintedError(step) };
});

function stepsAhead({ run, definition }: StepViewInput, phase: RunPhase): RunStepInput[] {
  const already = new Set(phase.plan.already);
  const names = new Set([...phase.plan.nodes, ...already]);
  return run.cluster.nodes
    .filter((node) => names.has(node.name))
    .map(({ name }) => {
      const { what, state } = spokenState(definition, name, phase.plan.until);
      const there = what === name ? `was ${state}` : `${what} was ${state}`;
      return step(name, "ahead", already.has(name) ? `${there} already when planned` : "");
    });
}

function stepsBegun(context: StepViewInput, phase: RunPhase, index: number): RunStepInput[] {
  return [...phase.steps].map(([node, now]) => begun(context, phase, index, node, now));
}

function begun(context: StepViewInput, phase: RunPhase, index: number, node: string, now: Step): RunStepInput {
  switch (now.is) {
    case "ahead": {
      if (phase.state === "done" && phase.plan.held)
        return step(node, "ahead", "not verified: a person chose to continue");
      if (!isActive(phase, node)) return step(node, "ahead", "");
      if (listShown(context.run).some(({ command }) => command.node === node))
        return { ...step(node, "shown", ""), ...seen(context, phase, node) };
      return {
        ...step(node, context.run.status.is === "running" ? "looking" : "ahead", ""),
        ...(describeAwaited(context, phase, index) ?? seen(context, phase, node, issuesCommands(phase.plan))),
      };
    }
    case "open":
      return { ...step(node, "commanded", ""), ...seen(context, phase, node), command: now.command };
    case "overruled":
      return step(node, "overruled", `by ${now.who}; Muster read: ${now.evidence}`);
    case "ended":
      // Muster does not know whether, or how, a person's command has ended.
      if (context.run.options?.manual)
        return { ...step(node, "looking", ""), ...withBlockingWork(context, phase, index, node) };
      return {
        ...step(node, "ended", ""),
        ...withBlockingWork(context, phase, index, node),
        command: now.command,
        outcome: outcomeOf(now.ended),
        reached:
          context.run.status.is !== "ended" &&
          phase.plan.mode !== "serial" &&
          phase.plan.until !== null &&
          evaluateGoal(context, phase, node)?.verdict.holds === "yes",
        ...describeFailure(now),
      };
    case "already":
      return { ...step(node, "already", now.evidence), ...still(context, phase, index, node, now.evidence) };
    case "seen": {
      const stillTrue = still(context, phase, index, node, now.evidence);
      return { ...step(node, "seen", now.evidence), ...stillTrue, command: now.command ?? "" };
    }
    case "skipped":
      return step(node, "skipped", `by ${now.who}: ${now.reason}`);
  }
}

type StepEvidence = Pick<RunStepInput, "says" | "lookAgeMs"> & { readonly progress?: string };

/**
 * Uses any live observation, for display only. The run itself counts only observations made since its last command.
 * `blocksCommand`: no command is given while the goal is unknown, so a person must see since when it is.
 */
function seen(context: StepViewInput, phase: RunPhase, node: string, blocksCommand = false): StepEvidence {
  if (phase.plan.until === null) return { says: "", lookAgeMs: NO_AGE };
  const evaluation = evaluateGoal(context, phase, node);
  if (!evaluation) return { says: `the definition has no condition ${phase.plan.until} any more`, lookAgeMs: NO_AGE };
  if (evaluation.verdict.holds === "unknown" && evaluation.movement.untold !== null)
    return unanswered(context, node, evaluation);
  const progress = evaluation.verdict.holds === "no" ? (evaluation.movement.progress ?? "") : "";
  const seconds =
    blocksCommand && evaluation.verdict.holds === "unknown" ? unknownFor(context, node, evaluation) : null;
  const parts = [progress, evaluation.verdict.evidence.join(", ")].filter((part) => part !== "");
  const evidence = sanitize(parts.join("; "));
  const says = evaluation.verdict.holds === "yes" ? `reached: ${evidence || phase.plan.gate.condition}` : evidence;
  return {
    says,
    lookAgeMs: wireAge(evaluation.ageMs, context.observations.speed),
    progress: seconds === null ? sanitize(progress) : `unknown:${seconds}s`,
  };
}

/** What all nodes of a check wait for if it has only requirements. Null for any other phase. */
const describeAwaited = memoizeLast((context: StepViewInput, phase: RunPhase, index: number): StepEvidence | null => {
  const { definition, observations, now } = context;
  const { until, enough = [], gate } = phase.plan;
  if (issuesCommands(phase.plan) || until !== null || !enough.every((name) => definition.requirements[name]))
    return null;
  const input = { definition, observations, now, speed: observations.speed, timers: freshTimers };
  const quorum = phaseQuorum({ ...context.run, watermark: 0 }, input, phase, index);
  if (!quorum) return null;
  return {
    says: sanitize(quorum.ends ? `checking once more: ${gate.condition}` : `waits for ${quorum.missing}`),
    lookAgeMs: NO_AGE,
  };
});

/** Seconds since a probe of the condition has had no result. Null if all have one, or none was asked yet. */
function unknownFor(
  { run, observations, now }: StepViewInput,
  node: string,
  { probeRequest }: NodeEvaluation,
): number | null {
  const since = (probeRequest.do === "probe" ? probeRequest.probes : []).flatMap((probe) => {
    return observations.observations.get(observationKey(run.cluster.name, node, probe))?.unknownSince ?? [];
  });
  return since.length === 0 ? null : Math.round((now - Math.min(...since)) / observations.speed / 1000);
}

/** Nothing is known, and since when. */
function unanswered(context: StepViewInput, node: string, evaluation: NodeEvaluation): StepEvidence {
  const { movement, ageMs } = evaluation;
  const seconds = unknownFor(context, node, evaluation);
  const lasts = seconds === null ? "" : ` (unknown for ${seconds} s)`;
  const progress = seconds === null ? "unknown" : `unknown:${seconds}s`;
  return {
    says: sanitize(`${movement.untold}${lasts}`),
    lookAgeMs: wireAge(ageMs, context.observations.speed),
    progress,
  };
}

/** Adds what blocks a waiting step, as far as live observations show it. */
function withBlockingWork(context: StepViewInput, phase: RunPhase, index: number, node: string): StepEvidence {
  const observed = seen(context, phase, node);
  const { definition, observations, now } = context;
  const input = { definition, observations, now, speed: observations.speed, timers: freshTimers };
  const blocking = decideOnBlockingWork({ ...context.run, watermark: 0 }, input, phase, index, node);
  if (blocking.is === "nothing" || !blocking.isHeld) return observed;
  return { ...observed, says: [observed.says, blocking.says].filter((part) => part !== "").join("; ") };
}

/** A goal is watched while the run is open. If it no longer holds, that is shown next to the evidence from then. */
function still(
  { run, ...rest }: StepViewInput,
  phase: RunPhase,
  index: number,
  node: string,
  then: string,
): StepEvidence {
  const says = sanitize(then);
  const evaluation =
    run.status.is !== "ended" && run.achieved.get(node)?.phase === index
      ? evaluateGoal({ run, ...rest }, phase, node)
      : null;
  if (!evaluation || evaluation.verdict.holds === "unknown") return { says, lookAgeMs: NO_AGE };
  const lookAgeMs = wireAge(evaluation.ageMs, rest.observations.speed);
  if (evaluation.verdict.holds === "yes") return { says, lookAgeMs };
  return { says: `${says}; now: ${sanitize(evaluation.verdict.evidence.join(", "))}`, lookAgeMs };
}

function evaluateGoal({ run, definition, observations, now }: StepViewInput, phase: RunPhase, node: string) {
  const { until } = phase.plan;
  if (phase.plan.kind === "task" || (until !== null && !definition.conditions[until])) return null;
  return evaluateNode(
    run,
    { definition, observations, now, speed: observations.speed, timers: freshTimers },
    node,
    until,
    0,
  );
}

const step = (node: string, state: RunStepState, says: string): RunStepInput => ({
  node,
  state,
  says: sanitize(says),
  lookAgeMs: NO_AGE,
  command: "",
  outcome: "",
  progress: "",
});

/** As many as somebody looks through. */
const MAX_STEPS = 20;
/** There is nothing to look at in these. */
const PLAIN: ReadonlySet<string> = new Set(["ahead", "already", "seen"]);

/** A run without its plain steps: a run of a thousand nodes has only as much to say as there is to look at. */
export const onlyExceptions = (run: RunMessage): RunMessage => ({
  ...run,
  phases: (run.phases ?? []).map(exceptional),
});

function exceptional(phase: RunPhaseInput): RunPhaseInput {
  const steps = phase.steps ?? [];
  const states = Map.groupBy(steps, ({ state = "", reached }) => (reached ? "reached" : state));
  return {
    ...phase,
    counts: Object.fromEntries([...states].map(([state, { length }]) => [state, length])),
    steps: steps
      .filter(({ state = "" }) => !PLAIN.has(state))
      .toSorted((a, b) => concern(a) - concern(b))
      .slice(0, MAX_STEPS),
  };
}

/** Lower: more likely what somebody looks for. */
function concern({ state, outcome, reached }: RunStepInput): number {
  if (reached) return 4;
  if (state === "ended") return outcome === formatExit(0) ? 1 : 0;
  return state === "skipped" || state === "without" ? 3 : 2;
}
