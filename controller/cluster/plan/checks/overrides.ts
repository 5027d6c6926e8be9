/**
 * Parses and applies overrides, by which a person waives a rule for every node or for one. Plans and journals contain overrides as text,
 * which is parsed only here.
 */
import type { Plan, Refusal } from "../plan-types.ts";

/** It is checked only when a change starts, because a plan has no ticket. */
export const TICKET_RULE = "ticket";

export interface Override {
  readonly rule: string;
  /** The node for which the rule is waived. Null means every node. */
  readonly node: string | null;
  /** False if a person gave the override although that rule had not refused the plan. */
  readonly wasNeeded: boolean;
}

export function applyOverrides(
  refusals: readonly Refusal[],
  overrides: readonly string[],
): { refused: Refusal[]; overridden: string[] } {
  const refused: Refusal[] = [];
  const overridden: string[] = [];
  for (const refusal of refusals) {
    const used =
      refusal.override === null
        ? undefined
        : overrides.find((o) => o === refusal.override || o === refusal.override?.split(":")[0]);
    if (used === undefined) refused.push(refusal);
    else overridden.push(`${used}: ${refusal.message}${refusal.risk ? `. This ${refusal.risk}` : ""}`);
  }
  return { refused, overridden };
}

/** Returns the overrides with which a plan was made. */
export const overridesOf = ({ overridden, overrides = [] }: Pick<Plan, "overridden" | "overrides">): Override[] => [
  // Each text has the form "RULE: MESSAGE" or "RULE:NODE: MESSAGE".
  ...overridden.map((text) => parseOverride(text.split(": ", 1)[0] ?? "", true)),
  ...overrides.map((text) => parseOverride(text, false)),
];

/** Warns of the overrides that no rule has asked for. A run keeps them, so a misspelt one would otherwise pass unnoticed. */
export function warnOfUnusedOverrides({
  overridden,
  overrides = [],
}: Pick<Plan, "overridden" | "overrides">): string[] {
  const used = new Set([TICKET_RULE, ...overridesOf({ overridden }).map(({ rule }) => rule)]);
  return overrides
    .filter((text) => !used.has(parseOverride(text, false).rule))
    .map((text) => `No rule asks for --override ${text} now. It applies if that rule would pause the run.`);
}

/** Parses an override of the form RULE or RULE:NODE. */
export function parseOverride(text: string, wasNeeded: boolean): Override {
  const colon = text.indexOf(":");
  return colon < 0
    ? { rule: text, node: null, wasNeeded }
    : { rule: text.slice(0, colon), node: text.slice(colon + 1), wasNeeded };
}
