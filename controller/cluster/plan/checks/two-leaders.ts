/** Finds nodes that take writes independently of each other, by what each says of itself. Plans, runs and the status all use this. Pure. */

import type { ClusterNode } from "../../../../shared/cluster/cluster.ts";
import type { Evaluated } from "../../../../shared/definition/conditions/expression.ts";
import { withOptions } from "../../../../shared/definition/with-options.ts";
import { listNames } from "../../../../shared/document/nearest.ts";
import { resolveBinding } from "../../observations/bindings.ts";
import { findNodeOptions } from "../../observations/node-evaluation.ts";
import type { ClusterSnapshot } from "../node-states.ts";
import { isDeadlineStep, isUnattendedRequest } from "../origin.ts";
import { readValue } from "../phases/given-values.ts";
import { select } from "../phases/select.ts";
import type { PlanOptions, PlanRequest, Refusal } from "../plan-types.ts";
import { probesReadBy } from "../required-probes.ts";

export const TWO_LEADERS = "two-leaders";

export interface Writer {
  readonly node: ClusterNode;
  readonly group: string;
  /** The probes that show that the node takes writes, and the age of their oldest result. */
  readonly probes: readonly string[];
  readonly ageMs: number;
}

/** Returns the nodes that take writes if they belong to more than one group. Otherwise the list is empty. */
export function listRivalWriters(snapshot: ClusterSnapshot): Writer[] {
  const { cluster, definition, readObservation } = snapshot;
  if (!definition.writers) return [];
  const { on, group: source, lists = "[]" } = definition.writers;
  const listers = select(cluster, on, {}).flatMap((node): Lister[] => {
    const group = readValue({ snapshot, scope: {} }, node, source);
    if (!group.known || group.value === "") return [];
    const listed = definition.writers?.lists === undefined ? NONE : readValue({ snapshot, scope: {} }, node, lists);
    if (!listed.known || !Array.isArray(listed.value)) return [];
    const probes = probesReadBy(definition, node, [source, lists]);
    const ages = probes.map((probe) => readObservation(node.name, probe)).map((one) => (one.seen && one.ageMs) || 0);
    const writer = { node, group: String(group.value), probes, ageMs: Math.max(0, ...ages) };
    return [{ writer, names: new Set([writer.group, ...listed.value.map(String)]) }];
  });
  const sides = divideIntoSides(listers);
  if (sides.length < 2) return [];
  return listers.map((lister) => {
    const [first = lister] = sides.find((side) => side.includes(lister)) ?? [];
    return { ...lister.writer, group: first.writer.group };
  });
}

/** A writer, and the groups that it counts as its own. */
interface Lister {
  readonly writer: Writer;
  readonly names: ReadonlySet<string>;
}

const NONE: Evaluated = { known: true, value: [] };

/**
 * Divides the writers into sides that belong together. No side contains two nodes whose lists lack each other, so an old list that names
 * both does not hide their split. The shortest lists are placed first, and a node prefers a side that lists it too.
 */
function divideIntoSides(listers: readonly Lister[]): Lister[][] {
  const sides: Lister[][] = [];
  for (const lister of listers.toSorted((a, b) => a.names.size - b.names.size)) {
    const isListedBy = ({ names }: Lister): boolean => names.has(lister.writer.group);
    const open = sides.filter((side) => side.every((one) => isListedBy(one) || lister.names.has(one.writer.group)));
    const side = open.find((members) => members.some(isListedBy)) ?? open[0];
    if (side) side.push(lister);
    else sides.push([lister]);
  }
  return sides;
}

/** Whether two groups took writes for longer than a hand-over may last. `forMs` is the time since they were first seen together. */
export function hasOutlastedHandOver(
  { definition }: ClusterSnapshot,
  writers: readonly Writer[],
  forMs: number,
): boolean {
  const lasting = writers.filter(({ ageMs }) => forMs - ageMs >= (definition.writers?.overlap ?? 0));
  return new Set(lasting.map(({ group }) => group)).size > 1;
}

/** Builds the refusal for rival writers, with advice on which to keep. `remembered` is the node that was last seen to lead. */
export function describeRivals(snapshot: ClusterSnapshot, writers: readonly Writer[], remembered?: string): Refusal {
  const groups = [...Map.groupBy(writers, ({ group }) => group).values()];
  const kept = chooseKeptGroup(snapshot, groups, remembered);
  const nameAll = (some: readonly Writer[]): string => listNames(some.map(({ node }) => node.name));
  const yielding = writers.filter((writer) => !kept?.includes(writer));
  const [{ node, probes }] = yielding as [Writer];
  const readings = probes.map((probe) => ({ probe, reading: snapshot.readObservation(node.name, probe) }));
  const remedy = withOptions(
    snapshot.definition.writers?.remedy ?? "",
    findNodeOptions({ ...snapshot, node }, readings),
  );
  const which = kept
    ? `Keep ${nameAll(kept)}. On ${nameAll(yielding)}`
    : "Muster cannot tell which has the writes that matter. Choose one to keep, and on each other";
  return {
    rule: TWO_LEADERS,
    message: `TWO LEADERS: ${groups.map(nameAll).join(" and ")} take writes apart from each other. ${which}: ${remedy}`,
    passesWhen: "only one of them takes writes",
    override: TWO_LEADERS,
    risk: "can discard the writes of one side",
  };
}

/** Chooses the group to keep: the largest, or else that of the leader on which the listings agree, or else that of the last leader. */
function chooseKeptGroup(
  { cluster, definition, readObservation }: ClusterSnapshot,
  groups: readonly Writer[][],
  remembered: string | undefined,
): Writer[] | undefined {
  const size = Math.max(...groups.map(({ length }) => length));
  const largest = groups.filter(({ length }) => length === size);
  if (largest.length === 1) return largest[0];
  const [binding] = Object.keys(definition.bindings);
  const listed = binding === undefined ? null : resolveBinding(cluster, definition, binding, readObservation);
  const leader = listed?.is === "seen" ? listed.node : remembered;
  return largest.find((group) => group.some(({ node }) => node.name === leader));
}

/**
 * Whether a request may go ahead despite two leaders. An unattended stop or one with a deadline must not wait, and ends the writes of both.
 */
export const mayIgnoreRivals = (verb: string, options: PlanOptions | null): boolean =>
  verb === "stop" && Boolean(isUnattendedRequest(options) || isDeadlineStep(options));

export function refuseTwoLeaders({ verb, options, clusterRecord }: PlanRequest, snapshot: ClusterSnapshot): Refusal[] {
  const writers = mayIgnoreRivals(verb, options) ? [] : listRivalWriters(snapshot);
  return writers.length > 0 ? [describeRivals(snapshot, writers, Object.values(clusterRecord.bindings)[0]?.node)] : [];
}
