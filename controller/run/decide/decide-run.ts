/**
 * Decides what a run does next, from its state, the observations and the monotonic time. Each decision has a sentence
 * for people. Pure: no clock, randomness or I/O. Recovery after a crash is folding the log and calling this; there is
 * no other recovery code.
 * It must never take "unknown" for stopped or for up.
 */

import { nameCommandPlace } from "../../../shared/text.ts";
import { resolveBinding } from "../../observations/bindings.ts";
import { awaitGoAhead } from "../attended/await-go-ahead.ts";
import { decideManual } from "../attended/decide-manual.ts";
import { plannedOnDeadHost, saysDead } from "../model/evolve-host-dead.ts";
import { describeLimits } from "../model/limits-report.ts";
import { isCausedBy } from "../model/pause-reasons.ts";
import { currentPhase, getActingNode, type Run } from "../model/run.ts";
import { summaryOf } from "../model/run-summary.ts";
import { shortList } from "../model/truncate-evidence.ts";
import { joinRows, toRows } from "../model/verdict-rows.ts";
import { decideProxies } from "../proxies/decide-proxies.ts";
import { compareReleases, compareReleasesAfterTurn } from "../rollout/compare-releases.ts";
import { checkDoneNodesAtEnd } from "../rollout/done-nodes.ts";
import { dropCanary } from "../rollout/rollout-choices.ts";
import { replanStop } from "../tasks/stop-again.ts";
import { replanTurns } from "../turns/replan-turns.ts";
import { currentObservations } from "./current-observations.ts";
import { scaledDeadline } from "./deadlines.ts";
import type { Decision, DecisionInput } from "./decision.ts";
import { compareLimits } from "./limits-outcome.ts";
import { abortInstead, abortingAtPause, pause } from "./pause-run.ts";
import { addFirstStartProbes } from "./phase/early-probes.ts";
import { advancePhase } from "./phase/phase-progress.ts";
import { startPhase } from "./phase/phase-start.ts";
import { pauseIfRebooted } from "./phase/rebooted-hosts.ts";
import { readOutcome } from "./restart-outcome.ts";
import { reverify } from "./reverify.ts";
import { evaluateNode } from "./step/evaluate-node.ts";
import { findLostDebt } from "./step/issue-command.ts";
import { readSummaryNotes } from "./summary-notes.ts";
import { watching } from "./timers.ts";

/** An agent that restarts is back well within this time. After it, a person should check the host. */
const SETTLE_WITHIN_MS = 60_000;

export function decide(run: Run, input: DecisionInput): Decision {
  const own = decideNext(run, input);
  if (run.options?.manual) return decideManual(run, input, own);
  const decision = decideProxies(run, input, run.options?.step ? awaitGoAhead(run, input, own) : own);
  return run.onPause === "abort" ? abortingAtPause(decision) : decision;
}

function decideNext(run: Run, input: DecisionInput): Decision {
  if (run.life.is === "ended") return rest(input, run.life.verdict);
  // Paused by a controller that died right after, or by a takeover.
  if (run.life.is === "paused" && run.onPause === "abort" && !isCausedBy(run.life, "person"))
    return abortInstead(run.life.reason, { sentence: "", timers: input.timers, effects: [] });
  const awaited = run.life.is === "aborting" && run.life.leavesCommands ? [] : [...run.open.values()];
  const unsettled = awaited.filter((command) => command.unsettled);
  if (unsettled.length > 0) {
    const ids = unsettled.map((command) => command.id);
    const sentence = `Asking for the result of ${shortList(ids)} before anything else.`;
    const timers = watching(input.timers, `settle/${run.floor}/${ids.join(",")}`, input.now);
    if (run.life.is === "running" && input.now - timers.sinceMs > scaledDeadline(SETTLE_WITHIN_MS, input.speed)) {
      const [first] = unsettled;
      return pause(
        { ...input, timers },
        "unsettled",
        `${shortList(ids)} may still run: its agent cannot be asked`,
        first?.node ?? null,
      );
    }
    return { sentence, timers, effects: unsettled.map((c) => ({ do: "settle", node: getActingNode(c.id), id: c.id })) };
  }
  if (run.life.is === "paused")
    return rest(input, `Paused: ${run.life.reason}. Nothing new is started.${stillRunning(run)}`);
  if (run.life.is === "aborting") {
    if (awaited.length > 0) return rest(input, `Aborting: waiting for running commands.${stillRunning(run)}`);
    const event = findLostDebt(run, input);
    if (event)
      return { ...rest(input, "Aborting: recording what must be restored."), effects: [{ do: "append", event }] };
    return end(run, input, "aborted");
  }
  const dead = plannedOnDeadHost(run);
  if (dead) return pause(input, "host-dead", saysDead(run, dead.host), dead.node);
  const dropped = dropCanary(run, input);
  if (dropped) return dropped;
  if (run.reverify) return reverify(run, input);
  const { repeatedTurn: repeats } = run;
  if (repeats !== undefined) return replanTurns(run, input, { reason: `${repeats} takes its turn again`, repeats });
  if (run.toStopAgain) return replanStop(run, input, run.toStopAgain);
  const current = currentPhase(run);
  if (!current) return checkDoneNodesAtEnd(run, input) ?? finishRun(run, input);
  return current.phase.state === "ahead"
    ? (compareReleasesAfterTurn(run, input) ??
        addFirstStartProbes(run, input, current.phase, startPhase(run, input, current.index)))
    : pauseIfRebooted(run, input, current.phase, advancePhase(run, input, current.index));
}

/** An order judges its hosts itself, after its last step. */
const judgesPower = ({ phases, order }: Run): boolean => !order && phases.at(-1)?.plan.part === "stop";

function finishRun(run: Run, input: DecisionInput): Decision {
  if (judgesPower(run) && input.hostPower?.floor !== run.floor)
    return { ...rest(input, "Checking what else runs on its hosts."), effects: [{ do: "check-host-power" }] };
  const releases = compareReleases(run, input);
  if ("effects" in releases) return releases;
  const outcome = readOutcome(run, input);
  if (!Array.isArray(outcome)) return outcome;
  const notes = readSummaryNotes(run, input);
  return Array.isArray(notes)
    ? end(run, input, "done", [...releases.says, ...outcome, ...notes], releases.series)
    : notes;
}

function end(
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
  const powerObstacles = how === "done" && judgesPower(run) ? input.hostPower?.obstacles : undefined;
  const rows = [
    ...summaryOf(run, input.definition, how, shows, leaders, powerObstacles),
    ...toRows("Note", [...describeLimits(limits), ...outcome]),
  ];
  const verdict = joinRows(rows);
  const more = {
    ...(rows.length > 1 && { rows }),
    ...(powerObstacles?.length && { powerObstacles }),
    ...(series.length > 0 && { series }),
    ...(limits.length > 0 && { limits }),
    ...(how === "aborted" && { keepsWanted: true as const }),
  };
  return {
    sentence: verdict,
    timers: input.timers,
    effects: [{ do: "append", event: { type: "run-ended", how, verdict, ...more } }],
  };
}

/** Only if the newest listings agree. */
function describeLeaders(run: Run, input: DecisionInput): string[] {
  return Object.keys(run.bound).flatMap((binding) => {
    const seen = resolveBinding(run.cluster, input.definition, binding, currentObservations(run, input, 0));
    return seen.is === "seen" ? `${seen.node} is now the ${binding}` : [];
  });
}

const rest = (input: DecisionInput, sentence: string): Decision => ({ sentence, timers: input.timers, effects: [] });

function stillRunning(run: Run): string {
  const names = [...run.open.values()].map(
    ({ action, node, id }) => `${action} on ${nameCommandPlace({ node, command: id })}`,
  );
  return names.length > 0 ? ` Still running: ${shortList(names)}.` : "";
}
