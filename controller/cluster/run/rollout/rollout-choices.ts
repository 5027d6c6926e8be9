/** What a person can do about a canary or a soak, and what the run then does. Pure. */

import { halfOf } from "../../plan/drain/roll-halves.ts";
import { findTask } from "../../plan/phase-kinds.ts";
import { TRIAL_FAILED } from "../../plan/rollout/trials.ts";
import { askFor, type Choice } from "../base/choice.ts";
import type { Decision, DecisionInput } from "../base/decision.ts";
import { CANARY, findSoak, isInCanary, SOAK } from "../model/evolve-rollout.ts";
import { mayRepeatTurn } from "../model/evolve-trials.ts";
import { isOverridden } from "../model/is-overridden.ts";
import type { Run } from "../model/run.ts";
import { hasUnansweredTask } from "../model/run-tasks.ts";
import { listPhasesAfterTurns, readNodeState } from "../turns/replan-turns.ts";

/** Offers to end the soak early, if the run is soaking. */
export function offerSoakEnd(run: Run): Choice[] {
  if (!findSoak(run)) return [];
  const follows = "a fault that shows only later can then reach every node; recorded with your name";
  return [
    {
      does: "end the soak now",
      ...askFor({ do: "resume", target: run.id, overrides: [SOAK] }),
      follows,
      risks: ["outage"],
    },
  ];
}

export function offerNewTrial(run: Run, { node }: { readonly node: string | null }, input: DecisionInput): Choice[] {
  if (node === null) return [];
  const repeat = mayRepeatTurn(run, node) ? [offerRepeatedTurn(run, node)] : [];
  const resume = askFor({ do: "resume", target: run.id });
  if (findSoak(run)?.phase.plan.nodes.includes(node)) {
    const isDown = readNodeState(run, input, node, 0) === "stopped";
    return isDown
      ? repeat
      : [...repeat, { ...resume, does: `soak ${node} again as it is`, follows: "it gets no command, and must be up" }];
  }
  const waiver = `${TRIAL_FAILED}:${node}`;
  return [
    ...repeat,
    {
      does: `waive the trial of ${node}, and continue`,
      ...askFor({ do: "resume", target: run.id, overrides: [waiver] }),
      follows: "if the change has caused this, it reaches the next node too; recorded with your name",
      risks: ["outage"],
    },
  ];
}

const offerRepeatedTurn = (run: Run, node: string): Choice => ({
  does: `once the cause is removed, ${halfOf(run) ? `start ${node} if it is down` : `restart ${node}`}, and ${run.plan.rollout?.soakMs ? "soak" : "check"} it again`,
  ...askFor({ do: "retry", target: run.id, node }),
  follows: `its turn is repeated under the same rules${run.plan.tasks ? ", without the tasks that it has had" : ""}; no other node is touched before it has passed`,
  risks: ["repeated"],
});

export function offerRestartOfAll(run: Run): Choice[] {
  if (!isInCanary(run) || hasUnansweredTask(run) || run.open.size > 0) return [];
  return [
    {
      does: "restart the whole cluster anyway; only for a change that needs all nodes at once",
      ...askFor({ do: "resume", target: run.id, overrides: [CANARY] }),
      follows: "every node is stopped. If the change is bad, none may come back; recorded with your name",
      risks: ["outage", "stays-down"],
    },
  ];
}

/** Plans the rest of a restart without its canary, once a person has given the canary up. Otherwise returns null. */
export function dropCanary(run: Run, { timers }: DecisionInput): Decision | null {
  if (!isInCanary(run) || hasUnansweredTask(run) || run.open.size > 0 || !isOverridden(run, CANARY, null)) return null;
  const reason = `the restart goes on although its canary ${run.plan.rollout?.canary} has not passed`;
  const pending = run.phases.filter(({ state, plan }) => state !== "done" && plan.isCanary && findTask(plan)?.isOnce);
  const once = pending.map(({ plan: { isCanary: _, ...plan } }) => ({ ...plan, part: "stop" as const }));
  const event = {
    type: "turns-replanned",
    reason,
    bound: null,
    phases: [...once, ...listPhasesAfterTurns(run)],
  } as const;
  return { sentence: `The plan changes: ${reason}.`, timers, effects: [{ do: "append", event }] };
}
