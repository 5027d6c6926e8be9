/** Which rules, requirements and checks of a definition are about health, and which probes they read. Pure. */

import { goalOf } from "../../shared/definition/goals.ts";
import type { ProblemDefinition } from "../../shared/definition/schema/health-schema.ts";
import type { Definition, PhaseDefinition } from "../../shared/definition/schema.ts";
import { memoizeLast } from "../../shared/memoize-last.ts";
import { isIntrusive } from "../../shared/state/intrusive-probe.ts";
import { listDefinedChecks } from "../cluster/plan/checks/identity.ts";
import { isReachedByRun } from "../cluster/plan/checks/requirement.ts";
import { probesOn, probesReadBy, probesReadOnOthers } from "../cluster/plan/required-probes.ts";

export interface HealthRule extends Omit<ProblemDefinition, "cost" | "remedy"> {
  readonly code: "unhealthy" | "would-not-start";
  readonly name: string;
  readonly cost: string;
  /** What a person does about the problem. Default: the `passesWhen` of the rule, requirement or check that fails. */
  readonly remedy?: string;
}

const BLOCKS_ROLL = "Muster refuses a roll, a drain and a patch while this lasts.";
const MAY_STAY_DOWN = "It still runs, but may stay down after a reboot or a power cut. Muster refuses to restart it.";

/**
 * Lists the definition's own problems, and then those requirements of its roll and checks for its next start that its `health` does not
 * mention.
 */
export const listHealthRules = memoizeLast((definition: Definition): readonly HealthRule[] => {
  const { problems = {}, ignores } = definition.health ?? {};
  const own = Object.entries(problems).map(([name, problem]): HealthRule => ({ code: "unhealthy", name, ...problem }));
  const listed = new Set([...own.flatMap(({ from }) => from), ...Object.values(ignores ?? {}).flat()]);
  const required = listRollPhases(definition).flatMap((phase) => listRequired(definition, phase));
  const requirements = [...new Set(required)].filter(
    (name) =>
      !listed.has(name) &&
      !isReachedByRun(definition, name) &&
      definition.requirements[name]?.show !== goalOf(definition, "start"),
  );
  const checks = Object.entries(listDefinedChecks(definition)).filter(
    ([name, { interrupts }]) => !interrupts && !listed.has(name),
  );
  return [
    ...own,
    ...requirements.map((name): HealthRule => ({ code: "unhealthy", name, from: [name], cost: BLOCKS_ROLL })),
    ...checks.map(([name]): HealthRule => ({ code: "would-not-start", name, from: [name], cost: MAY_STAY_DOWN })),
  ];
});

export function listRollPhases({ procedures: { roll } }: Definition): readonly PhaseDefinition[] {
  return roll && "phases" in roll ? roll.phases : [];
}

export const listRequired = ({ actions }: Definition, phase: PhaseDefinition): string[] => [
  ...phase.requires,
  ...(actions[phase.do]?.requires ?? []),
];

/** The probes that the health rules read, on whichever node. A probe that opens a node's data is never among them. */
export const listHealthProbes = memoizeLast((definition: Definition): ReadonlySet<string> => {
  const anyNode = { roles: Object.keys(definition.roles) };
  const rules = listHealthRules(definition);
  const names = rules.flatMap(({ from }) => from);
  const checks = listDefinedChecks(definition);
  const sources = [
    ...rules.flatMap(({ unless, subjects }) => [unless, subjects]),
    ...names.flatMap((name) => {
      const rule = definition.rules[name];
      return [rule?.passes, rule?.agree, rule?.says, checks[name]?.passes, checks[name]?.says];
    }),
  ].filter((source) => source !== undefined);
  const conditions = names.flatMap((name) => definition.conditions[definition.requirements[name]?.show ?? ""] ?? []);
  const probes = [
    ...probesReadBy(definition, anyNode, sources),
    ...probesReadOnOthers(definition, sources),
    ...conditions.flatMap((condition) => probesOn(definition, anyNode, condition)),
  ];
  return new Set(probes.filter((probe) => probe in definition.probes && !isIntrusive(definition.probes[probe])));
});
