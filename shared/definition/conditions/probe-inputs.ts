/** The other probes that an agent runs to evaluate a probe's `askIf`, `rests` or `given`. Pure. */
import { freeNames } from "./expression.ts";
import { variableOf } from "./probe-variable.ts";

/** `named` first, then the others of `probes` that the expression reads. */
export function listInputs(probes: readonly string[], named: string, source: string): string[] {
  const names = freeNames(source);
  return [named, ...probes.filter((probe) => probe !== named && names.has(variableOf(probe)))];
}
