/**
 * Confirms that a node is blocked before the run pauses for it. The probes of a condition answer at different moments, so while a node
 * stops or starts, their results can contradict each other once: the unit is down already, and its process is still listed. Pure.
 */

import type { Context } from "../../base/step-context.ts";
import { allRepeated } from "../../base/timers.ts";
import type { NodeEvaluation } from "../../nodes/evaluate-node.ts";

/** After this time a block counts even if some probe has not answered again. */
const CONFIRM_WITHIN_MS = 10_000;

/** Records when the node was first seen blocked, or forgets that if it is blocked no longer. */
export function trackBlock(context: Context, { verdict, readingIds }: NodeEvaluation): Context {
  const { view, node } = context;
  const isBlocked = verdict.holds === "hopeless" && verdict.passesWhen !== undefined;
  if (isBlocked === view.timers.blocks.has(node)) return context;
  const blocks = new Map(view.timers.blocks);
  if (isBlocked) blocks.set(node, { readingIds, sinceMs: view.now });
  else blocks.delete(node);
  return { ...context, view: { ...view, timers: { ...view.timers, blocks } } };
}

/** Whether every probe has run again since the block was first seen. */
export function isBlockConfirmed({ view, node }: Context, { readingIds }: NodeEvaluation): boolean {
  const first = view.timers.blocks.get(node);
  if (!first) return false;
  return allRepeated(first.readingIds, readingIds) || view.now - first.sinceMs >= CONFIRM_WITHIN_MS;
}
