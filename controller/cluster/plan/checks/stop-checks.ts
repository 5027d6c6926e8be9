/** The definition's checks before a stop: whether a node would start again, and what its stop would interrupt. Pure. */

import type { ClusterNode } from "../../../../shared/cluster/cluster.ts";
import { timeMs } from "../../../../shared/definition/duration.ts";
import { isEnabledHere } from "../../../../shared/definition/feature-flags.ts";
import { isStopAction } from "../../../../shared/definition/goals.ts";
import type { CheckDefinition, Definition, RuleDefinition } from "../../../../shared/definition/schema.ts";
import { formatDuration } from "../../../../shared/duration-text.ts";
import { sanitize } from "../../../../shared/parsers/sanitize.ts";
import { shortenText } from "../../../../shared/shorten-text.ts";
import { beginsOutage, skipsStartChecks } from "../origin.ts";
import { issuesCommands } from "../phase-kinds.ts";
import type { PlannedNode, PlannedPhase, PlanOptions, PlanRequest, Refusal } from "../plan-types.ts";
import { probesReadBy } from "../required-probes.ts";
import { type BrokenRule, evaluateRule, type RuleInput } from "./evaluate-rule.ts";
import { listDefinedChecks } from "./identity.ts";
import { applyOverrides } from "./overrides.ts";

const MESSAGE_CHARACTERS = 600;

export interface StopCheck {
  readonly name: string;
  readonly rule: RuleDefinition;
  readonly interrupts: boolean;
  /** What happens if the check fails. */
  readonly effect: "refuses" | "waits" | "warns";
  readonly waitsMs: number;
}

type Occasion = Pick<PlanRequest, "cluster" | "definition" | "verb"> & {
  readonly options?: Pick<PlanOptions, "origin" | "undo"> | null;
};

/** Returns the checks that apply to a plan or run. */
export function listChecks(
  { cluster, definition, verb, options }: Occasion,
  defined: Definition["checks"] = listDefinedChecks(definition),
): StopCheck[] {
  if (skipsStartChecks(options) || verb === "start" || verb === "return") return [];
  const evaluatedAs = beginsOutage(options) ? "restart" : verb;
  const applies = (check: CheckDefinition) =>
    check.verbs.some((one) => one === evaluatedAs || (one === "roll" && verb === "drain")) &&
    isEnabledHere(definition, check, cluster.options);
  return Object.entries(defined)
    .filter(([, check]) => applies(check))
    .map(([name, { interrupts, waits, ...check }]) => ({
      name,
      rule: toRule(check),
      interrupts,
      // An undo only warns, because it is meant to repair what these checks would find.
      effect:
        waits !== undefined ? "waits" : interrupts || evaluatedAs === "stop" || options?.undo ? "warns" : "refuses",
      waitsMs: timeMs(waits ?? 0, cluster.options),
    }));
}

export const toRule = (check: Omit<CheckDefinition, "interrupts">): RuleDefinition => ({
  ...check,
  about: check.about ?? "acted",
  unknown: "refuse",
  overridable: true,
  recheck: false,
});

export const listCheckProbes = (definition: Definition, node: ClusterNode, checks: readonly StopCheck[]): string[] =>
  probesReadBy(
    definition,
    node,
    checks.flatMap(({ rule }) => [rule.passes ?? "", rule.says]),
  );

/** Evaluates a check, and returns the nodes on which it fails or is unknown. Messages quote other programs, so each is cut to one line. */
export const evaluateCheck = (input: RuleInput, { name, rule }: Pick<StopCheck, "name" | "rule">): BrokenRule[] =>
  evaluateRule(input, name, rule).map(({ refusal, ...broken }) => {
    const message = shortenText(sanitize(refusal.message).replaceAll(/\s+/g, " "), MESSAGE_CHARACTERS);
    return { ...broken, refusal: { ...refusal, message } };
  });

/** Whether a phase's command takes a node down: a stop, or the restart of a roll that has no stop. */
export const takesDown = (
  definition: Definition,
  { kind, until, action }: Pick<PlannedPhase, "kind" | "until" | "action">,
): boolean => issuesCommands({ kind }) && isStopAction(definition, action, until);

/** Evaluates the checks for a plan. A node that is already stopped is checked only if the others go down too, and depend on its start. */
export function evaluateChecks(
  input: Omit<RuleInput, "acted">,
  nodes: readonly PlannedNode[],
  phases: readonly PlannedPhase[],
): { readonly refused: Refusal[]; readonly warnings: string[]; readonly unchecked: string[] } {
  const { request } = input;
  const named = new Set(phases.flatMap((phase) => (issuesCommands(phase) ? phase.nodes : [])));
  const going = nodes.filter(({ node, isNow }) => named.has(node) && isNow !== "stopped");
  const starting = going.length > 0 && phases[0]?.part === "stop" ? nodes : going;
  const refused: Refusal[] = [];
  const warnings: string[] = [];
  const unchecked: string[] = [];
  for (const check of listChecks(request)) {
    const acted = new Set((check.interrupts ? going : starting).map(({ node }) => node));
    if (acted.size === 0) continue;
    const results = evaluateCheck({ ...input, acted }, check);
    for (const { refusal } of results.filter(({ known }) => known)) {
      const isOverridden = applyOverrides([refusal], request.options.overrides).refused.length === 0;
      if (check.effect === "refuses" || (check.effect === "waits" && isOverridden)) refused.push(refusal);
      else if (check.effect === "warns") warnings.push(`${refusal.message}.`);
      else
        warnings.push(
          `${refusal.message}. The stop waits for that for up to ${formatDuration(check.waitsMs)}, unless you give --override ${refusal.override}.`,
        );
    }
    const unknown = results.filter(({ known }) => !known);
    for (const [why, same] of Map.groupBy(unknown, ({ why }) => why))
      unchecked.push(`Not checked: ${check.name} on ${same.map(({ node }) => node).join(", ")}: ${why}`);
  }
  return { refused, warnings, unchecked };
}
