/** What an order with a deadline records of it, and the options that follow for its runs. Pure. */
import { MusterError } from "../../../shared/errors.ts";
import { LIMITS } from "../../../shared/limits.ts";
import type { PlanOptions } from "../../plan/plan-types.ts";
import { WINDOW_RULE } from "../../windows/window-rule.ts";
import { type ClusterTiming, mergeFlags } from "./estimate.ts";

export interface Deadline {
  /** Wall time. */
  readonly atMs: number;
  /** Of a stop, as planned: no run takes a shortcut that is not here. */
  readonly clusters: Readonly<Record<string, ClusterTiming>>;
  /** Clusters that were asked for and have no step, because their file or definition cannot be read. */
  readonly unread: readonly string[];
}

export const hasDeadline = ({ withinMs }: PlanOptions): boolean => withinMs !== undefined;

/** Throws bad-input. */
export function validateDeadline(verb: string, { withinMs, unattended, inWindow }: PlanOptions): void {
  if (withinMs === undefined || unattended) return;
  if (verb !== "stop") throw new MusterError("bad-input", `--within is for stop, not for ${verb}`);
  if (inWindow) throw new MusterError("bad-input", "--within acts now and --in-window waits; give one of them");
  if (withinMs > LIMITS.withinSeconds * 1000)
    throw new MusterError("bad-input", `--within is at most ${LIMITS.withinSeconds / 3600}h`);
}

/** `isShort`: whether time is short. Shortcuts that override a rule do not depend on that. */
export function applyShortcuts(
  { withinMs: _, unattended, ...options }: PlanOptions,
  timing: ClusterTiming | undefined,
  isShort: boolean,
): PlanOptions {
  const shortcuts = timing?.shortcuts ?? [];
  // The order's own sequence still puts dependents first, and the power goes whatever they do.
  const implied = unattended && timing ? [WINDOW_RULE, "needed-by"] : [];
  return {
    ...options,
    overrides: [...new Set([...options.overrides, ...implied, ...shortcuts.flatMap(({ overrides }) => overrides)])],
    set: { ...(isShort && mergeFlags(shortcuts)), ...options.set },
  };
}
