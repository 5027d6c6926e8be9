/**
 * Makes of a definition the copy that its rehearsal runs by: same names, order, phases, requirements and bindings, but each condition reads
 * the simulator instead of the product, and each action calls it. So a definition can be rehearsed that nobody has written a simulator for.
 */

import { mkdir, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { listDeclaredUnits } from "../../../../shared/definition/boot-setup.ts";
import { freeNames } from "../../../../shared/definition/conditions/expression.ts";
import { variableOf } from "../../../../shared/definition/conditions/probe-variable.ts";
import { loadDefinition } from "../../../../shared/definition/load-definition.ts";
import type { HealthDefinition } from "../../../../shared/definition/schema/health-schema.ts";
import type { IdentityPartDefinition } from "../../../../shared/definition/schema/identity-schema.ts";
import type {
  ActionDefinition,
  BindingDefinition,
  ConditionDefinition,
  Definition,
  DefinitionFile,
  PhaseDefinition,
  RuleDefinition,
} from "../../../../shared/definition/schema.ts";
import { formatDuration } from "../../../../shared/duration-text.ts";

/** Where a simulated host has the program that stands for all of the product's. */
export const PROGRAM = "/muster/simulated";
/** Its arguments: the node, then an action, or this for a check. */
export const LOOK = "--look";

/** What is not copied reads values that only the real product has. */
export function rehearsedDefinition(definition: DefinitionFile): object {
  const { product, title, source, support, roles, options, standing, shortcuts, writers } = definition;
  return {
    ...{ product, title, source, support, roles, standing, shortcuts },
    options: {
      ...options,
      simulatedProgram: { type: "path", default: PROGRAM, decidedBy: "host", why: "stands for the product's programs" },
    },
    // Nothing is looked for on a simulated host. They keep the options that a node may have.
    servers: each(definition.servers ?? {}, (server) => ({ ...server, run: undefined })),
    discovery: { options: each(definition.discovery?.options ?? {}, () => "null") },
    actions: each(definition.actions, actionCopy),
    probes: { simulated: { run: ["{simulatedProgram}", "{node}", LOOK], format: "json", within: "5s" } },
    instance: "simulated.starts",
    boot: { ...definition.boot, units: listDeclaredUnits(definition) },
    conditions: each(definition.conditions, conditionCopy),
    bindings: each(definition.bindings, bindingCopy),
    identity: definition.identity && each(definition.identity, identityCopy),
    writers: writers && {
      ...writers,
      group: 'simulated.takesWrites ? node.name : ""',
      lists: undefined,
      overlap: time(writers.overlap),
    },
    health: definition.health && healthCopy(definition, definition.health),
    requirements: each(definition.requirements, (requirement) => ({ ...requirement, waits: time(requirement.waits) })),
    tolerances: each(definition.tolerances ?? {}, (one) => ({
      ...one,
      takesOver: "true",
      spare: 'unknown("a rehearsal does not simulate this")',
    })),
    rules: each(definition.rules, (rule) => (readsProduct(definition, rule) ? passing(rule) : rule)),
    procedures: each(definition.procedures, (procedure) =>
      "phases" in procedure
        ? {
            ...procedure,
            first: undefined,
            each: procedure.each && { ...procedure.each, groups: undefined },
            phases: procedure.phases.map(phaseCopy),
          }
        : procedure,
    ),
  };
}

/** The rules and checks that pass unchecked in a rehearsal. */
export const uncheckedRules = (definition: DefinitionFile): string[] => [
  ...Object.entries(definition.rules).flatMap(([name, rule]) => (readsProduct(definition, rule) ? [name] : [])),
  ...Object.keys(definition.checks ?? {}),
];

function actionCopy({ owes, ...action }: ActionDefinition, name: string): object {
  const { goal, underway, alone, optional, requires, when, expected, source } = action;
  return {
    ...{ goal, underway, alone, optional, requires, when, source },
    run: ["{simulatedProgram}", "{node}", name],
    expected: time(expected),
    owes: owes && { what: owes.what, paidBy: owes.paidBy },
  };
}

function conditionCopy({ says, state, of, steady }: ConditionDefinition, name: string): object {
  const shown = { that: `${JSON.stringify(name)} in simulated.shows`, says: "simulated.says", else: "simulated.says" };
  return { says, state, of, all: [shown], steady: { for: time(steady.for), looks: steady.looks } };
}

function bindingCopy({ title, among, others, disagreesFor, furthest }: BindingDefinition, name: string): object {
  return {
    ...{ title, among, others },
    disagreesFor: time(disagreesFor),
    probe: "simulated",
    rows: "simulated.listing",
    match: ["name"],
    is: `${JSON.stringify(name)} in row.holds`,
    furthest: furthest
      ? {
          set: "simulated.copy",
          says: "simulated.copy",
          afterStart: furthest.afterStart,
          whileRunning: furthest.whileRunning,
        }
      : undefined,
  };
}

/** A rehearsal has no checks, and cannot tell what is normal on a node. */
function healthCopy({ rules, requirements }: DefinitionFile, health: HealthDefinition): object {
  const keepCopied = (names: readonly string[]): string[] =>
    names.filter((name) => Object.hasOwn(rules, name) || Object.hasOwn(requirements, name));
  const problems = Object.entries(health.problems)
    .map(
      ([name, problem]) =>
        [name, { ...problem, from: keepCopied(problem.from), unless: undefined, subjects: undefined }] as const,
    )
    .filter(([, { from }]) => from.length > 0);
  return {
    serves: health.serves,
    leads: health.leads === "false" ? health.leads : undefined,
    costs: health.costs,
    problems: Object.fromEntries(problems),
    ignores: each(health.ignores, keepCopied),
  };
}

/** Only the name can change in a rehearsal. */
const identityCopy = (part: IdentityPartDefinition | undefined, name: string) =>
  part?.next ? { next: name === "name" ? "simulated.configuredAs" : '"unchanged"' } : undefined;

const phaseCopy = ({ withinSeconds: _, held: _held, within, ...phase }: PhaseDefinition) => ({
  ...phase,
  within: time(within),
});

const passing = ({ agree: _, falls: _falls, byHand: _byHand, ...rule }: RuleDefinition) => ({
  ...rule,
  passes: "true",
  recheck: false,
  says: '"is not checked in this rehearsal"',
});

/** What an expression may read besides the probes, and what the cluster file does not decide. */
const SEEN = ["row", "bearer", "baseline", "mark", "peers", "self"];

function readsProduct({ probes }: DefinitionFile, { passes, agree, says }: RuleDefinition): boolean {
  const real = [...Object.keys(probes).map(variableOf), ...SEEN];
  return [passes, agree, says].some(
    (source) => source !== undefined && real.some((name) => freeNames(source).has(name)),
  );
}

/** As a definition writes it. */
const time = <T extends number | string | undefined>(value: T) =>
  typeof value === "number" ? formatDuration(value) : value;

const each = <T>(named: Readonly<Record<string, T>>, copy: (one: T, name: string) => unknown) =>
  Object.fromEntries(Object.entries(named).map(([name, one]) => [name, copy(one, name)]));

// Puts the copy of a definition where the agents, the controller and the simulator of a rehearsal find it.

export const definitionFile = (products: string, product: string) => join(products, product, "product.yaml");

/** `products`: a folder as in `products:` of agent.yaml. */
export async function writeRehearsedDefinition({ product, file }: Definition, products: string): Promise<void> {
  const to = definitionFile(products, product);
  await mkdir(dirname(to), { recursive: true });
  // Read again: what is given may lack the parts that one cluster's options leave out. JSON is YAML.
  await writeFile(to, JSON.stringify(rehearsedDefinition(loadDefinition(file)), null, 2));
}
