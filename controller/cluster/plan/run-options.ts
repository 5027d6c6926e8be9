/**
 * Applies options that a person sets for one run to the cluster file's. Validates them against the definition and
 * reports all errors at once. Pure.
 */

import { formatVerb } from "../../../shared/advice/format-request.ts";
import type { Cluster } from "../../../shared/cluster/cluster.ts";
import { resolveNodeName } from "../../../shared/cluster/names.ts";
import { readOptionValues, resolveOptions } from "../../../shared/definition/options.ts";
import type { Definition } from "../../../shared/definition/schema.ts";
import { shorten } from "../../../shared/document/nearest.ts";
import { InputError } from "../../../shared/errors.ts";
import { LIMITS } from "../../../shared/limits.ts";
import { warnOfIgnoredOptions } from "../../../shared/verbs.ts";
import { isHostStep, isRestartStep } from "./origin.ts";
import { partsOf } from "./phases/phases.ts";
import type { PlanOptions, PlanRequest } from "./plan-types.ts";

/** Returns the cluster with the options in `set` applied. Throws InputError if one does not exist, or cannot be set for one run. */
export function withRunOptions(
  cluster: Cluster,
  definition: Definition,
  set: Readonly<Record<string, unknown>> = {},
): Cluster {
  if (Object.keys(set).length === 0) return cluster;
  const perRun = Object.entries(definition.options).flatMap(([name, { perRun: may }]) => (may === true ? [name] : []));
  const fixed = Object.keys(set).filter((name) => !perRun.includes(name));
  const problem = (message: string, fix: string) => ({ file: "(command line)", line: 0, message, fix });
  const problems = fixed
    .slice(0, LIMITS.problems)
    .map((name) =>
      problem(
        `${definition.title} has nothing called "${shorten(name)}" that is set for one run`,
        name === "withReboot"
          ? `to reboot its hosts one by one: ${formatVerb("patch", cluster.name, { reboot: "always" })}`
          : perRun.length > 0
            ? `one of: ${perRun.join(", ")}`
            : "leave it out",
      ),
    );
  if (problems.length > 0) throw new InputError(problems);
  const resolved = resolveOptions(definition, { ...cluster.options, ...readOptionValues(definition, set) });
  if (!resolved.ok) throw new InputError(resolved.problems.map(({ message, fix }) => problem(message, fix)));
  return { ...cluster, options: resolved.values };
}

/**
 * Returns the options with nodes, rules and values spelled as the cluster and the definition spell them. A name that fits no node, or
 * several, is left for the plan to refuse.
 */
export function resolvePlanOptions(cluster: Cluster, definition: Definition, typed: PlanOptions): PlanOptions {
  const resolve = (name: string): string => resolveNodeName(cluster, name);
  const resolveEach = (names: readonly string[]): string[] => [...new Set([...new Set(names)].map(resolve))];
  const reported = new Map(Object.entries(definition.reportedAs ?? {}));
  const report = (rule: string): string => reported.get(rule) ?? rule;
  return {
    ...typed,
    overrides: typed.overrides.map((override) => override.replace(/(?<=:).+/, resolve).replace(/^[^:]+/, report)),
    without: resolveEach(typed.without),
    leader: typed.leader === null ? null : resolve(typed.leader),
    ...(typed.nodes && { nodes: resolveEach(typed.nodes) }),
    ...(typed.set && { set: readOptionValues(definition, typed.set) }),
  };
}

/**
 * Warns of options that change nothing. A job gives this warning once for all its steps. A flag of the definition is unused if only the
 * phases of other procedures depend on it.
 */
export function warnOfUnusedOptions({ definition, verb, options }: PlanRequest): string[] {
  const isLeaderless = options.leader !== null && Object.keys(definition.bindings).length === 0;
  const ofLeader = isLeaderless
    ? [`--leader changes nothing: no step of ${definition.title} depends on a leader.`]
    : [];
  if (isHostStep(options) || isRestartStep(options)) return ofLeader;
  const isReadBy = (name: string, part: unknown): boolean => new RegExp(`\\b${name}\\b`).test(JSON.stringify(part));
  const own = [verb, ...partsOf(definition, verb).filter((part) => part !== "roll")].map(
    (one) => definition.procedures[one],
  );
  const unused = Object.keys(options.set ?? {}).filter(
    (name) => isReadBy(name, definition.procedures) && !isReadBy(name, own),
  );
  return [
    ...ofLeader,
    ...warnOfIgnoredOptions(verb, options),
    ...unused.map((name) => `The option ${name} changes no phase of a ${verb}.`),
  ];
}

/**
 * The flag by which a definition allows a stop of nodes that run without a leader. A rule of the definition refuses that stop while any
 * node takes writes.
 */
export const LEADERLESS = "leaderless";
