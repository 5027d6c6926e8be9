/**
 * Decides what a run does next, from its state, the observations and the monotonic time. Each decision has a sentence
 * for people. Pure: no clock, randomness or I/O. Recovery after a crash is folding the log and calling this; there is
 * no other recovery code.
 * It must never take "unknown" for stopped or for up.
 */

import { nameCommandPlace } from "../../../../shared/text.ts";
import { scaledDeadline } from "../base/deadlines.ts";
import type { Decision, DecisionInput } from "../base/decision.ts";
import { abortInstead, pause } from "../base/pause-run.ts";
import { adviseOnSilentHost, listSilentBlockers } from "../base/silent-commands.ts";
import { watching } from "../base/timers.ts";
import { isCausedBy } from "../model/pause-reasons.ts";
import { currentPhase, getActingNode, type Run } from "../model/run.ts";
import { shortList } from "../model/truncate-evidence.ts";
import { evaluateNode } from "../nodes/evaluate-node.ts";
import { endRun, finishRun } from "./end-run.ts";
import { BEFORE_END, BEFORE_PHASE, INTERRUPTIONS, type Intervention, WRAPPERS } from "./features.ts";
import { addFirstStartProbes } from "./phase/early-probes.ts";
import { advancePhase } from "./phase/phase-progress.ts";
import { startPhase } from "./phase/phase-start.ts";
import { pauseIfRebooted } from "./phase/rebooted-hosts.ts";
import { findLostDebt } from "./step/issue-command.ts";

/**
 * How long a run waits to learn the result of a command. An agent that restarts is back well within this time. After it, a person should
 * check the host.
 */
const RESOLVE_WITHIN_MS = 60_000;
/** How long an abort waits for the probes of a node before it assumes that something must be restored there. */
const DEBT_PROBE_MS = 5_000;

export function decide(run: Run, input: DecisionInput): Decision {
  const wrappers = WRAPPERS.filter(({ appliesTo }) => appliesTo(run));
  return wrappers.reduce((decision, { wrap }) => wrap(run, input, decision), decideNext(run, input));
}

function decideNext(run: Run, input: DecisionInput): Decision {
  if (run.status.is === "ended") return rest(input, run.status.verdict);
  // With `--on-pause abort`, a run can still be paused by a takeover, or by a controller that died before it wrote the abort.
  if (run.status.is === "paused" && run.onPause === "abort" && !isCausedBy(run.status, "person"))
    return abortInstead(run.status.reason, { sentence: "", timers: input.timers, effects: [] });
  const awaited = run.status.is === "aborting" && run.status.leavesCommands ? [] : [...run.open.values()];
  const unsettled = awaited.filter((command) => command.unsettled);
  if (unsettled.length > 0) {
    const ids = unsettled.map((command) => command.id);
    const sentence = `Asking for the result of ${shortList(ids)} before anything else.${adviseOnAbort(run, input)}`;
    const timers = watching(input.timers, `settle/${run.watermark}/${ids.join(",")}`, input.now);
    if (run.status.is === "running" && input.now - timers.sinceMs > scaledDeadline(RESOLVE_WITHIN_MS, input.speed)) {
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
  if (run.status.is === "paused")
    return rest(input, `Paused: ${run.status.reason}. Nothing new is started.${stillRunning(run)}`);
  if (run.status.is === "aborting") {
    if (awaited.length > 0)
      return rest(input, `Aborting: waiting for running commands.${stillRunning(run)}${adviseOnAbort(run, input)}`);
    return recordLostDebt(run, input) ?? endRun(run, input, "aborted");
  }
  const interruption = askInOrder(INTERRUPTIONS, run, input);
  if (interruption) return interruption;
  const current = currentPhase(run);
  if (!current) return askInOrder(BEFORE_END, run, input) ?? finishRun(run, input);
  return current.phase.state === "ahead"
    ? (askInOrder(BEFORE_PHASE, run, input) ??
        addFirstStartProbes(run, input, current.phase, startPhase(run, input, current.index)))
    : pauseIfRebooted(run, input, current.phase, advancePhase(run, input, current.index));
}

/** Records a debt that the journal may lack. If that rests on an unknown state of the node, the node is probed first. */
function recordLostDebt(run: Run, input: DecisionInput): Decision | null {
  const event = findLostDebt(run, input);
  if (event?.type !== "debt-owed") return null;
  const plan = currentPhase(run)?.phase.plan;
  const isCurrent = plan !== undefined && plan.action === event.unconfirmed && plan.nodes.includes(event.node);
  const goal = isCurrent ? evaluateNode(run, input, event.node, plan.until, 0) : undefined;
  const timers = watching(input.timers, `lost-debt/${event.node}`, input.now);
  if (goal?.verdict.holds === "unknown" && input.now - timers.sinceMs < scaledDeadline(DEBT_PROBE_MS, input.speed))
    return { sentence: `Aborting: checking the state of ${event.node}.`, timers, effects: [goal.probeRequest] };
  return { sentence: "Aborting: recording what must be restored.", timers, effects: [{ do: "append", event }] };
}

function askInOrder(interventions: readonly Intervention[], run: Run, input: DecisionInput): Decision | null {
  for (const intervene of interventions) {
    const decision = intervene(run, input);
    if (decision) return decision;
  }
  return null;
}

const rest = (input: DecisionInput, sentence: string): Decision => ({ sentence, timers: input.timers, effects: [] });

function adviseOnAbort(run: Run, { observations, now }: DecisionInput): string {
  const [host] = listSilentBlockers(run, observations, now);
  return host ? ` ${adviseOnSilentHost(host)}.` : "";
}

function stillRunning(run: Run): string {
  const names = [...run.open.values()].map(
    ({ action, node, id }) => `${action} on ${nameCommandPlace({ node, command: id })}`,
  );
  return names.length > 0 ? ` Still running: ${shortList(names)}.` : "";
}
