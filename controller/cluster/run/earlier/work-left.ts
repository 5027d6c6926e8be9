/** What a run had not done when it ended. It contains no advice: that depends on the state of the cluster later. Pure. */

import { runsAction } from "../../plan/phase-kinds.ts";
import type { PlanOptions } from "../../plan/plan-types.ts";
import { isInCanary } from "../model/evolve-rollout.ts";
import { currentPhase, type Run, type RunPhase } from "../model/run.ts";
import { hasIssued, listRunTurns } from "../model/run-turns.ts";
import { findFirstBinding } from "../preconditions/copies-recheck.ts";

export interface WorkLeft {
  /** The run's options without its overrides, whose reason may be gone. */
  readonly options: PlanOptions;
  /** The nodes whose turn is unfinished. Empty unless the procedure goes node by node. */
  readonly turns: readonly string[];
  readonly hasFinishedTurn: boolean;
  /** For each node with an unfinished turn, how far that turn has come. A node without a verified command is omitted. */
  readonly progress: Readonly<Record<string, TurnProgress>>;
  /** Whether a restart has seen every node stopped. */
  readonly hasStopped: boolean;
  readonly hasPassedCanary: boolean;
  /** The tasks that run once for the cluster. */
  readonly onceTasks: readonly string[];
  /** The nodes that were left out while they ran. */
  readonly spared?: readonly string[];
  /** The nodes whose last command has ended, without its effect being seen. */
  readonly unconfirmed?: readonly string[];
}

interface TurnProgress {
  /** The procedure's own commands that were verified. */
  readonly done: readonly { readonly action: string; readonly until: string | null }[];
  /** Only tasks, checks or a soak are left. */
  readonly isBack: boolean;
}

export function describeWorkLeft(run: Run): WorkLeft {
  const { plan, phases } = run;
  const given = run.options ?? { overrides: [], without: plan.without, leader: null };
  // If a start paused because another copy leads or is ahead, that node is kept as the leader. A new plan would otherwise begin with the
  // recorded one again.
  const newLeader = currentPhase(run)?.phase.plan.part === "start" ? run.seenInstead?.node : undefined;
  const members = listRunTurns(run).flatMap(({ nodes, phases: own }) => nodes.map((node) => ({ node, own })));
  const unfinished = members.filter(({ node, own }) => !own.every((phase) => isDoneFor(phase, node)));
  const progress = unfinished.map(({ node, own }) => [node, measureTurn(own, node)] as const);
  const unconfirmed = [...(currentPhase(run)?.phase.steps ?? [])].flatMap(([node, { is }]) =>
    is === "ended" ? node : [],
  );
  return {
    options: { ...given, overrides: [], leader: newLeader ?? (isLeaderOutdated(run) ? null : given.leader) },
    turns: unfinished.map(({ node }) => node),
    hasFinishedTurn: unfinished.length < members.length,
    progress: Object.fromEntries(progress.filter(([, { done }]) => done.length > 0)),
    hasStopped: phases.every(
      (phase) => phase.plan.part !== "stop" || phase.plan.kind === "task" || phase.state === "done",
    ),
    hasPassedCanary: Boolean(plan.rollout?.canary) && !isInCanary(run) && unfinished.length === 0,
    onceTasks: plan.tasks?.flatMap(({ name, isOnce }) => (isOnce ? name : [])) ?? [],
    ...(plan.spared && { spared: plan.spared }),
    ...(unconfirmed.length > 0 && { unconfirmed }),
  };
}

/** Whether the leader that a person has named may be out of date: other nodes have joined it, and one of them may have taken over. */
function isLeaderOutdated(run: Run): boolean {
  const starts = run.phases.filter(({ plan }) => plan.part === "start");
  const own = starts.findIndex((phase) => findFirstBinding(phase) !== null);
  const isOfOthers = ({ plan }: RunPhase): boolean => plan.nodes.some((node) => node !== run.options?.leader);
  return (
    own >= 0 &&
    starts
      .slice(own + 1)
      .filter(isOfOthers)
      .some(hasIssued)
  );
}

const isDoneFor = ({ state, skips }: RunPhase, node: string): boolean => state === "done" && !skips?.has(node);

function measureTurn(phases: readonly RunPhase[], node: string): TurnProgress {
  const commands = phases.filter(({ plan }) => runsAction(plan));
  const done = commands.filter((phase) => isDoneFor(phase, node));
  return {
    done: done.map(({ plan: { action, until } }) => ({ action, until })),
    isBack: done.length === commands.length,
  };
}
