/** Ends a run with its verdict, once everything that the verdict reports has been read. Pure. */

import { resolveBinding } from "../../observations/bindings.ts";
import { currentObservations } from "../base/current-observations.ts";
import type { Decision, DecisionInput } from "../base/decision.ts";
import { describeLimits } from "../model/limits-report.ts";
import { summarizeLosses } from "../model/losses.ts";
import type { Run } from "../model/run.ts";
import { summaryOf } from "../model/run-summary.ts";
import { joinRows, toRows } from "../model/verdict-rows.ts";
import { evaluateNode } from "../nodes/evaluate-node.ts";
import { checkNeighboursAtEnd, listLosses } from "../preconditions/neighbours-precondition.ts";
import { compareReleases } from "../rollout/compare-releases.ts";
import { describeLostCommands, listLostCommands } from "../tasks/lost-commands.ts";
import { compareLimits } from "./limits-outcome.ts";
import { readOutcome } from "./restart-outcome.ts";
import { readSummaryNotes } from "./summary-notes.ts";

/** Whether the run checks at its end if its hosts may be powered off. A job does that itself, after its last step. */
const checksPower = ({ phases, parentJob }: Run): boolean => !parentJob && phases.at(-1)?.plan.part === "stop";

export function finishRun(run: Run, input: DecisionInput): Decision {
  const own = finishOwnCluster(run, input);
  const waiting = checkNeighboursAtEnd(run, input);
  if (!waiting) return own;
  const ends = own.effects.some((effect) => effect.do === "append" && effect.event.type === "run-ended");
  return ends ? waiting : { ...own, effects: [...own.effects, ...waiting.effects] };
}

function finishOwnCluster(run: Run, input: DecisionInput): Decision {
  if (checksPower(run) && input.hostPower?.watermark !== run.watermark)
    return {
      sentence: "Checking what else runs on its hosts.",
      timers: input.timers,
      effects: [{ do: "check-host-power" }],
    };
  const releases = compareReleases(run, input);
  if ("effects" in releases) return releases;
  const outcome = readOutcome(run, input);
  if (!Array.isArray(outcome)) return outcome;
  const notes = readSummaryNotes(run, input);
  return Array.isArray(notes)
    ? endRun(run, input, "done", [...releases.says, ...outcome, ...notes], releases.series)
    : notes;
}

export function endRun(
  run: Run,
  input: DecisionInput,
  how: "done" | "aborted",
  outcome: readonly string[] = [],
  series: readonly string[] = [],
): Decision {
  const limits = compareLimits(run, input, how);
  const shows = (node: string, condition: string): boolean | null => {
    const { holds } = evaluateNode(run, input, node, condition, 0).verdict;
    return holds === "unknown" ? null : holds === "yes";
  };
  const leaders = how === "done" && run.plan.verb === "roll" ? describeLeaders(run, input) : [];
  const powerObstacles = how === "done" && checksPower(run) ? input.hostPower?.blockers : undefined;
  const lostCommands = how === "aborted" ? listLostCommands(run, input) : [];
  const losses = listLosses(run, input, how);
  const rows = [
    ...summaryOf(run, input.definition, how, shows, leaders, powerObstacles),
    ...toRows("Note", [
      ...summarizeLosses(losses),
      ...describeLimits(limits),
      ...outcome,
      ...describeLostCommands(run, lostCommands),
    ]),
  ];
  const verdict = joinRows(rows);
  const more = {
    ...(rows.length > 1 && { rows }),
    ...(powerObstacles?.length && { powerObstacles }),
    ...(series.length > 0 && { series }),
    ...(limits.length > 0 && { limits }),
    ...(losses.length > 0 && { losses }),
    ...(lostCommands.length > 0 && { lostCommands }),
    ...(how === "aborted" && { keepsDesiredState: true as const }),
  };
  return {
    sentence: verdict,
    timers: input.timers,
    effects: [{ do: "append", event: { type: "run-ended", how, verdict, ...more } }],
  };
}

/** Says which node has each bound role now, such as the leader, but only if the newest listings agree. */
function describeLeaders(run: Run, input: DecisionInput): string[] {
  return Object.keys(run.bound).flatMap((binding) => {
    const seen = resolveBinding(run.cluster, input.definition, binding, currentObservations(run, input, 0));
    return seen.is === "seen" ? `${seen.node} is now the ${binding}` : [];
  });
}
