/** Says what a node's processes are doing while its step makes no progress. It is for people: no decision depends on it. Pure. */
import { findNode } from "../../../../shared/cluster/cluster.ts";
import type { ErrorsValue } from "../../../../shared/parsers/error-lines.ts";
import { describeActivity, type NodeActivity, SAMPLED_AFTER_MS } from "../../../../shared/state/process-activity.ts";
import { goalOf } from "../../plan/node-states.ts";
import { listErrorProbes } from "../../plan/required-probes.ts";
import { currentObservations } from "../base/current-observations.ts";
import { scaledDeadline } from "../base/deadlines.ts";
import type { DecisionInput, Effect } from "../base/decision.ts";
import type { Context } from "../base/step-context.ts";
import { currentPhase, getActingNode, type Run } from "../model/run.ts";
import { readExpression } from "./evaluate-node.ts";
import { listSources, QUOTED_AFTER_MS, requestLogs } from "./logged-errors.ts";
import { waitedOf } from "./step-deadline.ts";

/** A start counts as stalled after this time without progress. A healthy start may have to stay up for a minute before it counts as up. */
const START_STALLED_AFTER_MS = 90_000;

interface StalledWait {
  /** A sentence about the node's processes, or "" if there is nothing to say. */
  readonly says: string;
  readonly probeRequests: readonly Effect[];
}

/** Returns what to say about a step that makes no progress, and the logs to request. Null while the wait is short or shows progress. */
export function examineStalledWait(context: Context): StalledWait | null {
  const { run, view: input, phase, node } = context;
  const isStart = phase.plan.until === goalOf(input.definition, "start");
  const stillMs = Math.min(waitedOf(context), input.now - (input.timers.movements.get(node)?.sinceMs ?? -Infinity));
  const isStalled = stillMs > scaledDeadline(isStart ? START_STALLED_AFTER_MS : SAMPLED_AFTER_MS, input.speed);
  // The step's timer starts again when its command ends, although the same processes may remain.
  const says = isStalled || !isStart ? describeProcesses(run, input, node) : "";
  const isQuoted = stillMs > scaledDeadline(QUOTED_AFTER_MS, input.speed) && !input.timers.steady.has(node);
  if (!isStalled && !isQuoted && says === "") return null;
  return { says, probeRequests: requestLogs(run, input, [node, ...(isQuoted ? listSources(run, input, node) : [])]) };
}

/** Describes the node's processes in a sentence. Returns "" if no process was seen. */
export function describeProcesses(run: Run, input: DecisionInput, node: string): string {
  const activity = readActivity(run, input, node);
  if (!activity) return "";
  const seconds = Math.round(activity.ageMs / input.speed / 1000);
  return `Processes of ${node}${seconds > 0 ? `, ${seconds} s ago` : ""}: ${describeActivity(activity)}.`;
}

/** Says what blocks the node's step, and how a person can end that. Empty if the node's processes show no such cause. */
export function describeDelay(run: Run, input: DecisionInput, node: string): string {
  const activity = readActivity(run, input, node);
  if (!activity) return "";
  const suspended = activity.processes.filter(({ state }) => state === "stopped").map(({ pid }) => pid);
  if (suspended.length > 0)
    return `A process of ${node} is suspended. If nobody is debugging it, continue it on that host: kill -CONT ${suspended.join(" ")}`;
  const { heldUp: blocked } = input.definition.conditions[currentPhase(run)?.phase.plan.until ?? ""] ?? {};
  const advice = blocked === undefined ? null : readExpression(run, input, node, blocked, 0);
  return advice?.known ? String(advice.value) : "";
}

/**
 * Says that a process of the node is stuck in I/O. A slow disk looks the same as a dead one, so the sentence only says where to look. Empty
 * if no process waits for I/O, or if any uses a CPU.
 */
export function describeBlockedIo(run: Run, input: DecisionInput, node: string): string {
  const { processes = [] } = readActivity(run, input, node) ?? {};
  if (!processes.some(({ state }) => state === "io") || processes.some(({ cpuPercent }) => cpuPercent > 0)) return "";
  return `A process of ${node} is in an uninterruptible wait. If it stays so, check that host's disks and network mounts with dmesg and findmnt.`;
}

function listProbes(run: Run, { definition }: DecisionInput, name: string): string[] {
  const node = findNode(run.cluster, name);
  return node ? listErrorProbes(definition, node) : [];
}

/** Returns a sample of the node's processes, or null. A sample counts only if it was taken after the step's own command had begun. */
function readActivity(run: Run, input: DecisionInput, node: string): (NodeActivity & { ageMs: number }) | null {
  const step = currentPhase(run)?.phase.steps.get(node);
  const own = step && "command" in step && step.command && getActingNode(step.command) === node ? step.command : null;
  for (const probe of listProbes(run, input, node)) {
    const reading = currentObservations(run, input, own === null ? run.watermark : 0)(node, probe);
    if (!reading.seen) continue;
    const { activity, command } = reading.value as ErrorsValue;
    if (activity && activity.count > 0 && (own === null || command === own))
      return { ...activity, ageMs: reading.ageMs ?? 0 };
  }
  return null;
}
