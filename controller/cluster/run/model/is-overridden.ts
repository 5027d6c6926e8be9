/** Looks up the overrides of a run. Pure. */

import type { Run } from "./run.ts";

/** Whether a person has overridden the rule by name, in the plan or since, for every node or for this one. */
export function isOverridden(run: Run, rule: string, node: string | null): boolean {
  return run.overrides.some((one) => one.rule === rule && (one.node === null || one.node === node));
}
