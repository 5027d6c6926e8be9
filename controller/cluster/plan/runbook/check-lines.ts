/** How a person checks a condition on a node: what to type and what must appear. Pure. */
import type { Cluster, ClusterNode } from "../../../../shared/cluster/cluster.ts";
import { evaluate } from "../../../../shared/definition/conditions/expression.ts";
import { variableOf } from "../../../../shared/definition/conditions/probe-variable.ts";
import type { ConditionDefinition, RuleDefinition } from "../../../../shared/definition/schema.ts";
import { withOptions } from "../../../../shared/definition/with-options.ts";
import { inOneUnit } from "../../../../shared/duration-text.ts";
import { nodeScope } from "../../observations/node-evaluation.ts";
import { listReadableProbes, probesReadBy } from "../required-probes.ts";
import { askProbe, checkNeeds } from "./probe-lines.ts";
import {
  type Check,
  grouped,
  type HandLine,
  type HandWork,
  merged,
  type RunbookInput,
  say,
  see,
} from "./runbook-steps.ts";
import { filled, readOwnOptions } from "./typed-command.ts";

/** The lines that check a gate's condition on a node, including how often to check and what may block it. */
export function checkLines(input: RunbookInput, node: ClusterNode, name: string): HandLine[] {
  const condition = input.definition.conditions[name];
  if (!condition) return [];
  const lines = toLines(listConditionChecks(input, node, name));
  if (lines.length === 0) return [say("Only Muster can check this.")];
  return [...lines, ...again(condition), ...blockedLines(input, node, condition)];
}

export function listConditionChecks(input: RunbookInput, node: ClusterNode, name: string): Check[] {
  const condition = input.definition.conditions[name];
  if (!condition) return [];
  const { all, byHand, says } = condition;
  const sources = clausesOn(input, node, condition);
  return listExpectedChecks(input, node, { sources, everywhere: all.map(({ that }) => that), byHand, otherwise: says });
}

interface Expectation {
  /** The expressions that Muster would evaluate on this node. */
  readonly sources: readonly string[];
  /** The expressions of all nodes, including `sources`. A probe that only the other nodes' expressions read is not asked here. */
  readonly everywhere?: readonly string[];
  readonly byHand: RuleDefinition["byHand"];
  readonly otherwise: string;
}

export function listExpectedChecks(input: RunbookInput, node: ClusterNode, expectation: Expectation): Check[] {
  const { definition } = input;
  const { sources, everywhere = sources, byHand, otherwise } = expectation;
  const asked = probesReadBy(definition, node, sources);
  if (typeof byHand === "object") {
    const ofAnyNode = probesReadBy(definition, { roles: Object.keys(definition.roles) }, everywhere);
    const unread = listReadableProbes(definition, node).filter((probe) => !ofAnyNode.includes(probe));
    const written = Object.entries(byHand).flatMap(([key, text]): Check[] => {
      const [probe = "", ...statement] = key.split(".");
      if (![...asked, ...unread].includes(probe)) return [];
      return [{ ask: askProbe(input, node, probe, statement), expect: [see(filled(input, node, text))] }];
    });
    if (written.length > 0 || "notCovered" in byHand) return mergeChecks(written);
  }
  const ask: HandLine[] = [];
  const ofNeeds: Check[] = [];
  for (const name of asked) {
    const probe = definition.probes[name];
    if (probe && "needs" in probe && !probe.byHand) ofNeeds.push(...checkNeeds(input, node, probe));
    else ask.push(...askProbe(input, node, name, statementsRead(name, sources)));
  }
  const expected = typeof byHand === "string" ? filled(input, node, byHand) : otherwise;
  return mergeChecks([...ofNeeds, { ask, expect: [see(expected)] }]);
}

export const toLines = (checks: readonly Check[]): HandLine[] =>
  checks.flatMap(({ ask, expect }) => [...ask, ...expect]);

/** Merges checks, so that each command appears once, with all that it must show. */
function mergeChecks(checks: readonly Check[]): Check[] {
  const typable = checks.filter(({ ask }) => ask.length > 0);
  return [...Map.groupBy(typable, ({ ask }) => JSON.stringify(ask)).values()].map((same) => ({
    ask: same[0]?.ask ?? [],
    expect: [...new Map(same.flatMap(({ expect }) => expect).map((line) => [line.text, line])).values()],
  }));
}

/**
 * Arranges checks that may be made in any order. Each appears once, on the host that answers it, and hosts with the same checks share one
 * entry. `lead` comes before the first check.
 */
export function gatherChecks(
  cluster: Cluster,
  entries: readonly { readonly node: string; readonly checks: readonly Check[] }[],
  lead: readonly HandLine[],
): HandWork[] {
  const placed = entries.flatMap(({ node, checks }) =>
    checks.map(({ ask, expect }) => {
      const [on = node, ...others] = new Set(ask.filter(({ kind }) => kind === "run").map((line) => line.on ?? node));
      if (on === node || others.length > 0) return { node, ask, expect };
      const about = expect.map((line) => ({ ...line, text: `for ${node}, ${line.text}` }));
      return { node: on, ask: ask.map(({ on: _, ...line }) => line), expect: about };
    }),
  );
  const onNodes = [...Map.groupBy(placed, ({ node }) => node)].flatMap(([node, checks]) =>
    mergeChecks(checks).map((check) => ({ node, lines: toLines([check]) })),
  );
  const [first, ...others] = merged(grouped(cluster, "each", onNodes));
  return first ? [{ ...first, lines: [...lead, ...first.lines] }, ...others] : [];
}

/** What somebody must do elsewhere before the condition can hold. */
function blockedLines({ snapshot }: RunbookInput, node: ClusterNode, { blocked }: ConditionDefinition): HandLine[] {
  const options = readOwnOptions(snapshot, node);
  return blocked
    .filter(({ on, byHand }) => byHand !== false && (!on || on.some((role) => node.roles.includes(role))))
    .flatMap(({ says, passesWhen }) => {
      const why = evaluate(says, { option: options });
      if (!why.known) return [];
      return [
        say(
          `Only if this check fails, a possible cause: ${why.value}. It continues when ${withOptions(passesWhen, options)}.`,
        ),
      ];
    });
}

/** Lists the statements of an SQL probe that the expressions read: `cluster.leaves` reads the statement `leaves` of the probe `cluster`. */
function statementsRead(probe: string, sources: readonly string[]): string[] {
  const reads = new RegExp(`\\b${variableOf(probe)}\\.([A-Za-z_]\\w*)`, "g");
  return [...new Set(sources.flatMap((source) => [...source.matchAll(reads)].map(([, statement]) => statement ?? "")))];
}

/** Lists the condition's clauses that must be checked on the node, without those that its declaration already makes true. */
function clausesOn({ snapshot }: RunbookInput, node: ClusterNode, condition: ConditionDefinition): string[] {
  const declared = nodeScope({ ...snapshot, node, baseline: {} }, [], false);
  return condition.all
    .filter(({ on }) => !on || on.some((role) => node.roles.includes(role)))
    .map(({ that }) => that)
    .filter((that) => {
      const result = evaluate(that, declared);
      return !result.known || result.value !== true;
    });
}

/** Time between two checks by hand: long enough to see a change. */
const AGAIN = "10 s";

function again({ steady }: ConditionDefinition): HandLine[] {
  // With `forSeconds`, the duration is part of what must be seen, so no line is added.
  if (steady.forSeconds !== undefined) return [];
  if (steady.for > 0)
    return [say(`Check again after ${inOneUnit(steady.for, Math.ceil)}: the result must be the same.`)];
  return steady.looks > 1 ? [say(`Check again after ${AGAIN}: the result must be the same.`)] : [];
}
