/**
 * Handles what blocks a node's step (such as running queries), as another node reports it: lists it before the
 * command, shows it during the wait, and ends one item after the other if a person chose so. Only items listed
 * before the command are ever touched. A check has no command: whatever is listed while it waits blocks it.
 */

import { findNode } from "../../../../../shared/cluster/cluster.ts";
import { sanitize } from "../../../../../shared/parsers/sanitize.ts";
import { issuesCommands } from "../../../plan/phase-kinds.ts";
import type { DecisionInput, Effect, UnstampedEvent } from "../../base/decision.ts";
import { commandId, isOver, type Remedy, type Run, type RunPhase } from "../../model/run.ts";
import type { BlockingWork } from "../../model/run-events.ts";
import { skippedIn } from "../../model/skipped-nodes.ts";
import { listed } from "../../model/truncate-evidence.ts";
import { type ExpressionReading, evaluateNode, readExpression } from "../../nodes/evaluate-node.ts";

export type ListedBlockingWork =
  | { readonly is: "known"; readonly by: string; readonly holders: readonly BlockingWork[] }
  | { readonly is: "waiting"; readonly probeRequests: readonly Effect[] }
  /** No node is left that could report the blocking work. */
  | { readonly is: "unknown"; readonly reason: string };

/** A sentence names this many items of blocking work. The run's log has all of them. */
const MAX_NAMED = 3;

const isCheck = ({ plan }: RunPhase): boolean => !issuesCommands(plan);

/** What currently runs and may block this node, from the first node that can report it. */
export function listBlockingWork(run: Run, input: DecisionInput, phase: RunPhase, node: string): ListedBlockingWork {
  const { held } = phase.plan;
  if (!held) return { is: "known", by: "", holders: [] };
  const self = findNode(run.cluster, node);
  const probeRequests: Effect[] = [];
  const reasons: string[] = [];
  const unasked = new Set([...run.plan.without, ...skippedIn(run), ...(isCheck(phase) ? [] : [node])]);
  for (const reporter of run.cluster.nodes) {
    if (unasked.has(reporter.name)) continue;
    if (!held.ask.some((role) => reporter.roles.includes(role))) continue;
    const busy = evaluateNode(run, input, reporter.name, held.unless);
    if (busy.verdict.holds === "yes") continue;
    if (busy.verdict.holds === "unknown") {
      probeRequests.push(busy.probeRequest);
      continue;
    }
    const about = {
      self: { name: node, host: self?.host ?? node, roles: self?.roles ?? [], member: self?.member ?? null },
    };
    const read = readExpression(run, input, reporter.name, held.by, run.watermark, about);
    if (read.known) return { is: "known", by: reporter.name, holders: readBlockingWork(read.value) };
    if (read.probeRequest) probeRequests.push(read.probeRequest);
    else reasons.push(`${reporter.name}: ${read.reason}`);
  }
  if (probeRequests.length > 0) return { is: "waiting", probeRequests };
  return { is: "unknown", reason: reasons.join("; ") || `no other ${listed(held.ask)} node can tell` };
}

export type BlockedDecision =
  | { readonly is: "nothing" }
  | {
      readonly is: "waiting";
      readonly isHeld: boolean;
      readonly says: string;
      readonly probeRequests: readonly Effect[];
    }
  | { readonly is: "acts"; readonly isHeld: true; readonly says: string; readonly event: UnstampedEvent };

/** Decides what to do about the work that blocks a waiting step. `says` is for display. */
export function decideOnBlockingWork(
  run: Run,
  input: DecisionInput,
  phase: RunPhase,
  index: number,
  node: string,
): BlockedDecision {
  const { held } = phase.plan;
  if (!held) return { is: "nothing" };
  const listed = listBlockingWork(run, input, phase, node);
  if (listed.is === "waiting")
    return { is: "waiting", isHeld: false, says: "checking what blocks it", probeRequests: listed.probeRequests };
  if (listed.is === "unknown")
    return { is: "waiting", isHeld: false, says: `what blocks it is unknown: ${listed.reason}`, probeRequests: [] };
  const before = phase.held.get(node) ?? [];
  const still = listed.holders.filter((work) => isCheck(phase) || before.some(({ id }) => id === work.id));
  const annotations = held.besides === undefined ? [] : textsOf(readExpression(run, input, listed.by, held.besides));
  const expressions = [held.by, ...(held.besides === undefined ? [] : [held.besides])];
  const probeRequests = expressions.flatMap((expression) => asking(run, input, expression, listed.by));
  const all = [...describeBlockingWork(run, phase, node, still), ...annotations];
  if (all.length === 0)
    return { is: "waiting", isHeld: false, says: "nothing that ran before is seen blocking it", probeRequests };
  const says = `${still.length > 0 ? "" : "possibly "}blocked by ${all.join("; ")} (seen on ${listed.by})`;
  const next = nextRemedy(run, phase, index, node, listed.by, still);
  return next === null
    ? { is: "waiting", isHeld: true, says, probeRequests }
    : { is: "acts", isHeld: true, says, event: next };
}

function describeBlockingWork(
  run: Run,
  phase: RunPhase,
  node: string,
  blockingWork: readonly BlockingWork[],
): string[] {
  const named = blockingWork.slice(0, MAX_NAMED).map(({ id, says }) => {
    const ended = listTried(phase, node, id).flatMap(({ action, ended }) => (ended ? [action] : []));
    return ended.length === 0 ? says : `${says}, still listed after ${listed(ended)}`;
  });
  const more = blockingWork.length - named.length;
  return more > 0 ? [...named, `${more} more, which muster log ${run.id} lists at a pause`] : named;
}

/** Lists the remedies that were tried against one item of blocking work. In a check phase, those of all nodes count. */
const listTried = (phase: RunPhase, node: string, id: string): Remedy[] =>
  phase.remedies.filter((remedy) => remedy.of === id && (isCheck(phase) || remedy.node === node));

function findUntried(phase: RunPhase, node: string, id: string, choice: string): string | undefined {
  const tried = listTried(phase, node, id);
  return tried.some(isUnknown) ? undefined : phase.plan.held?.remedies[choice]?.[tried.length];
}

/** The choices of `held.option` that would still send a command against listed blocking work. */
export function listRemediesLeft(phase: RunPhase): string[] {
  const waiting = [...phase.held].filter(([node]) => {
    const step = phase.steps.get(node);
    return step !== undefined && !isOver(step);
  });
  return Object.keys(phase.plan.held?.remedies ?? {}).filter((choice) =>
    waiting.some(([node, blockingWork]) =>
      blockingWork.some(({ id }) => findUntried(phase, node, id, choice) !== undefined),
    ),
  );
}

const textsOf = (read: ExpressionReading): string[] =>
  read.known && Array.isArray(read.value) ? read.value.map((text) => sanitize(String(text))) : [];

/** The next command for the first remaining item of blocking work with a remedy that was not tried yet. One at a time. */
function nextRemedy(
  run: Run,
  phase: RunPhase,
  index: number,
  node: string,
  reporter: string,
  still: readonly BlockingWork[],
): UnstampedEvent | null {
  const { held } = phase.plan;
  const choice = held ? String(run.cluster.options[held.option] ?? "") : "";
  if (!held || phase.remedies.some((remedy) => remedy.ended === null)) return null;
  for (const { id, says } of still) {
    const action = findUntried(phase, node, id, choice);
    if (action === undefined) continue;
    const attempt = phase.remedies.length + 1;
    return {
      type: "command-issued",
      id: commandId(run.id, index, reporter, action, attempt),
      phase: index,
      node: reporter,
      action,
      attempt,
      parameters: { [held.parameter]: id },
      remedy: { node, of: id, says },
    };
  }
  return null;
}

const isUnknown = (remedy: Remedy) => remedy.ended?.outcome === "unknown";

function asking(run: Run, input: DecisionInput, expression: string, reporter: string): Effect[] {
  // A watermark above every token: the probe must run again, however recent the last observation.
  const read = readExpression(run, input, reporter, expression, Number.MAX_SAFE_INTEGER);
  return !read.known && read.probeRequest?.do === "probe" ? [{ ...read.probeRequest, watermark: run.watermark }] : [];
}

function readBlockingWork(value: unknown): BlockingWork[] {
  if (!Array.isArray(value)) return [];
  return value.flatMap((one): BlockingWork[] => {
    const { id, says } = (one ?? {}) as { id?: unknown; says?: unknown };
    return typeof id === "string" ? [{ id, says: sanitize(typeof says === "string" ? says : id) }] : [];
  });
}
