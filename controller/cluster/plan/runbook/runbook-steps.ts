/** Types of a runbook: how a phase is done without Muster. */

import { type Cluster, nodeNamed } from "../../../../shared/cluster/cluster.ts";
import type { Definition } from "../../../../shared/definition/schema.ts";
import { inOneUnit } from "../../../../shared/duration-text.ts";
import type { ClusterSnapshot } from "../node-states.ts";
import type { Plan, PlanRequest } from "../plan-types.ts";

export interface HandLine {
  /**
   * Shell commands: `do` changes something, `run` only shows. `see`: what must appear. `not`: what must not. `say`:
   * anything else.
   */
  readonly kind: "do" | "run" | "see" | "not" | "say";
  readonly text: string;
  /** The node on whose host the command is typed, if that is not the node that the line is about. */
  readonly on?: string;
  /** The placeholders whose values a person must find. */
  readonly lacks?: readonly string[];
}

/** What a person types, and what that must show. */
export interface Check {
  readonly ask: readonly HandLine[];
  readonly expect: readonly HandLine[];
}

/** The steps that a person takes on these nodes. */
export interface HandWork {
  /** On which nodes and how, for display. */
  readonly where: string;
  readonly nodes: readonly string[];
  readonly lines: readonly HandLine[];
}

export interface RunbookInput {
  readonly plan: Plan;
  /** The request that the plan was made from. */
  readonly request: PlanRequest;
  readonly definition: Definition;
  /** Observations, if there are any: known values are filled in. */
  readonly snapshot: ClusterSnapshot;
}

/** The bound node of each binding in the plan. */
export const boundNodesOf = ({ plan }: RunbookInput) =>
  Object.fromEntries(Object.entries(plan.bindings).map(([name, { node }]) => [name, node]));

export const run = (text: string): HandLine => ({ kind: "run", text });
export const see = (text: string): HandLine => ({ kind: "see", text });
export const say = (text: string): HandLine => ({ kind: "say", text });

export const isCommand = ({ kind }: HandLine): boolean => kind === "do" || kind === "run";

export const moveTo = (on: string, lines: readonly HandLine[]): HandLine[] =>
  lines.map((line) => (isCommand(line) ? { ...line, on } : line));

// Merges lines that are the same on several nodes. Pure.

export interface OnNode {
  readonly node: string;
  readonly lines: readonly HandLine[];
}

/**
 * How work is spread over its nodes. `in turn`: all lines on one node before the next. `each`: in any order. `apartMs`: on all nodes, with
 * this time in between.
 */
export type How = "in turn" | "each" | { readonly apartMs: number };

export function grouped(cluster: Cluster, how: How, work: readonly OnNode[]): HandWork[] {
  const groups: { nodes: string[]; lines: readonly HandLine[]; key: string }[] = [];
  for (const { node, lines } of work.filter((one) => one.lines.length > 0)) {
    // Work that changes hosts is written out for each node.
    const key = JSON.stringify([lines, lines.some(({ on }) => on !== undefined) && node]);
    // Work in turn keeps its order; otherwise the order does not matter.
    const same = how === "in turn" ? groups.at(-1) : groups.find((group) => group.key === key);
    if (same?.key === key) same.nodes.push(node);
    else groups.push({ nodes: [node], lines, key });
  }
  return groups.map(({ nodes, lines }) => ({ where: whereText(cluster, how, nodes), nodes, lines }));
}

function whereText(cluster: Cluster, how: How, nodes: readonly string[]): string {
  const named = nodes.map((node) => spoken(cluster, node));
  if (named.length === 1) return `On ${named[0]}`;
  if (how === "in turn") return `On ${named.join(", then on ")}: all of this on one before you begin the next`;
  const each = `On each of ${named.join(", ")}`;
  if (how === "each") return each;
  return how.apartMs > 0
    ? `${each}, ${inOneUnit(how.apartMs, Math.ceil)} apart, waiting for none of them`
    : `${each}, waiting for none of them`;
}

/** Merges work on the same nodes. */
export function merged(works: readonly HandWork[]): HandWork[] {
  const byWhere = new Map<string, HandWork>();
  for (const work of works) {
    const before = byWhere.get(work.where);
    byWhere.set(work.where, before ? { ...before, lines: [...before.lines, ...work.lines] } : work);
  }
  return [...byWhere.values()];
}

/** Names a node for people, with its host if the host's name differs. */
export function spoken(cluster: Cluster, name: string): string {
  const { host } = nodeNamed(cluster, name);
  return host === name ? name : `${name} (host ${host})`;
}
