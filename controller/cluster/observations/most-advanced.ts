/**
 * Finds the node with the most recent copy of the data, from what each node reports about its own disk. Used to choose
 * the bound node if there is none. Pure. Data on disk beats what is remembered, and nothing is guessed.
 */
import type { Cluster, ClusterNode } from "../../../shared/cluster/cluster.ts";
import { type Evaluated, evaluate, freeNames } from "../../../shared/definition/conditions/expression.ts";
import { variableOf } from "../../../shared/definition/conditions/probe-variable.ts";
import {
  countSet,
  formatSet,
  parseRangeSet,
  type RangeSet,
  subtractSet,
} from "../../../shared/definition/conditions/range-set.ts";
import type { Definition, MostAdvancedDefinition } from "../../../shared/definition/schema.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import { candidates } from "./bindings.ts";
import { nodeScope } from "./node-evaluation.ts";
import { hasEnded, type ObservationReader, type Reading } from "./observation-reader.ts";

export interface Copy {
  readonly node: string;
  /** The identity of the database that this is a copy of. Null if the definition does not say. */
  readonly of: string | null;
  /** The copy's position, with the most significant number first. Empty if the copy has a `set` instead. */
  readonly by: readonly number[];
  /** The transactions that the copy contains, for products whose copies are only partly ordered. */
  readonly set?: string;
  /** The copy may be more recent than the last value of `by` says. */
  readonly atLeast: boolean;
  /**
   * Set if the copy contains its writer's shutdown record. The last value of `by` cannot exceed this in any copy, unless writing went on.
   */
  readonly endsAt?: number;
  /** A description of the copy, for display. */
  readonly says: string;
}

export interface Copies {
  /** The copies that were read, most recent first as far as they can be compared. */
  readonly read: readonly Copy[];
  readonly unread: readonly UnreadCopy[];
  /** The copies of stopped nodes that are left out of the plan, and contain nothing that the most recent of `read` lacks. */
  readonly spared?: readonly Copy[];
}

/** A copy that cannot be compared with the others. */
interface UnreadCopy {
  readonly node: string;
  /** `needed` means that the node is left out, and that its copy was read and may contain data that the others lack. */
  readonly is: "unread" | "empty" | "left-out" | "needed" | "outdated";
  readonly reason: string;
  /** Whether a probe lacks an observation that is fresh enough, so that probing again may help. */
  readonly look: boolean;
}

/** Returns a description of each node's copy, for display. */
export function describeCopies({ read, unread, spared = [] }: Copies): Record<string, string> {
  return Object.fromEntries([
    ...read.map(({ node, says }) => [node, says]),
    ...spared.map(({ node, says }) => [node, `${says}, left out`]),
    ...unread.map(({ node, is, reason }) => [
      node,
      `${is === "empty" || is === "outdated" ? is : is === "needed" ? "left out" : "not read"}: ${reason}`,
    ]),
  ]);
}

/**
 * Reads the copies of a binding's candidates. Returns null if the definition compares no copies. Nodes in `without` count as unread,
 * because they may have the most recent copy. If they are also in `stopped` they are read, to see whether the cluster can do without them.
 */
export function copiesOf(
  cluster: Cluster,
  definition: Definition,
  name: string,
  readObservation: ObservationReader,
  without: readonly string[],
  stopped: readonly string[] = [],
): Copies | null {
  const binding = definition.bindings[name];
  if (!binding?.furthest) return null;
  const read: Copy[] = [];
  const unread: UnreadCopy[] = [];
  for (const node of candidates(cluster, binding)) {
    const copy =
      without.includes(node.name) && !stopped.includes(node.name)
        ? { is: "left-out" as const, reason: "it is left out", look: false }
        : readCopy(cluster, definition, binding.furthest, node, readObservation);
    if ("reason" in copy) unread.push({ node: node.name, ...copy });
    else read.push(copy);
  }
  const rank = (a: Copy, b: Copy) => comparePositions(b.by, a.by) || Number(countSet(setOf(b)) - countSet(setOf(a)));
  const all = { read: read.toSorted(rank), unread };
  return stopped.length > 0 ? setAside(all, stopped) : all;
}

/** Takes these nodes out of the choice. Each counts as `spared` if a copy that remains is known to have all of its data. */
function setAside(all: Copies, nodes: readonly string[]): Copies {
  const { read = [], aside = [] } = Object.groupBy(all.read, ({ node }) => (nodes.includes(node) ? "aside" : "read"));
  const far = furthest(all);
  const keepsNewest = far.is === "decided" && far.nodes.some((node) => !nodes.includes(node));
  const spared = aside.filter(
    (copy) => keepsNewest || read.some((one) => one.of === copy.of && lacks(one, copy) === "no"),
  );
  const needed = aside
    .filter((copy) => !spared.includes(copy))
    .map(({ node, says }): UnreadCopy => ({ node, is: "needed", reason: says, look: false }));
  return { read, unread: [...needed, ...all.unread], spared };
}

const setOf = ({ set = "" }: Copy): RangeSet => parseRangeSet(set) ?? new Map();

/** The transactions of `mine` that `theirs` lacks. Empty if there are none, and for copies without a set. */
export const listExtra = (mine: Copy, theirs: Copy): string => formatSet(subtractSet(setOf(mine), setOf(theirs)));

/** The largest copy, and one with transactions that it lacks. Null if one copy contains all others. */
export function findDiverged({ read }: Copies): readonly [Copy, Copy] | null {
  const [top] = read;
  const other = top && read.find((copy) => copy.of === top.of && listExtra(copy, top) !== "");
  return top && other ? [top, other] : null;
}

/** The probes that show how recent a copy is. */
export function probesOfCopies(
  { probes }: Definition,
  { of, by, set, atLeast, endsAt, says, empty }: MostAdvancedDefinition,
): string[] {
  const names = new Set(
    [of, by, set, atLeast, endsAt, says, empty].flatMap((source) => (source ? [...freeNames(source)] : [])),
  );
  return Object.keys(probes).filter((probe) => names.has(variableOf(probe)));
}

export type MostAdvanced =
  /** `decided` lists the nodes whose copies lack no data that another copy has. */
  { readonly is: "decided"; readonly nodes: readonly string[] } | { readonly is: "undecided"; readonly reason: string };

export function furthest({ read, unread }: Copies): MostAdvanced {
  const [missing] = unread;
  if (missing?.is === "needed")
    return undecided(`${missing.node} is left out, and its copy may be the newest: ${missing.reason}`);
  if (missing)
    return undecided(
      `the copy of ${missing.node} ${missing.is === "outdated" ? "was rolled back" : "cannot be read"}: ${missing.reason}`,
    );
  const [first] = read;
  const other = read.find(({ of }) => of !== first?.of);
  if (first && other) return undecided(`${first.node} and ${other.node} do not have copies of the same database`);
  const ahead = read.filter((copy) => read.every((one) => one === copy || lacks(copy, one) === "no"));
  const nodes = ahead.length > 0 ? ahead : listComplete(read);
  if (nodes.length > 0) return { is: "decided", nodes: nodes.map(({ node }) => node) };
  const diverged = findDiverged({ read, unread });
  if (diverged) return undecided(`${diverged[0].node} and ${diverged[1].node} have diverged`);
  const open = read.filter(({ atLeast }) => atLeast).map(({ node }) => node);
  return undecided(`${open.join(" and ")} may be newer than the disk shows`);
}

/**
 * Returns the copies that contain the writer's last record, as after a leader has stepped down. `read` must be all copies of the cluster,
 * most recent first: had the writer gone on, its own copy would show that.
 */
function listComplete(read: readonly Copy[]): Copy[] {
  const top = read[0]?.by ?? [];
  const ended = read.filter(({ by, endsAt }) => endsAt !== undefined && comparePositions(by.slice(0, -1), top) === 0);
  // Copies with different values of `endsAt` may come from two writers.
  const isOneEnd = ended.every(({ endsAt = 0 }) => endsAt === ended[0]?.endsAt && endsAt >= (top.at(-1) ?? 0));
  return isOneEnd ? ended : [];
}

/** Returns a copy that belongs to another database than this node's copy, or null. */
export function differentCopy({ read }: Copies, node: string): Copy | null {
  const mine = read.find((copy) => copy.node === node);
  return (mine && read.find(({ of }) => of !== mine.of)) ?? null;
}

/** The copy to use instead of this node's, which is older or may be. Null if no other is known to be better. */
export function betterThan({ read }: Copies, node: string): Copy | null {
  const mine = read.find((copy) => copy.node === node);
  if (!mine) return null;
  const better = (one: Copy) =>
    one.of === mine.of &&
    listExtra(mine, one) === "" &&
    (lacks(mine, one) === "yes" || (lacks(mine, one) === "unknown" && lacks(one, mine) === "no"));
  return read.find(better) ?? null;
}

/** Whether one copy lacks data that the other has. */
function lacks(mine: Copy, theirs: Copy): "yes" | "no" | "unknown" {
  if (mine.set !== undefined) return listExtra(theirs, mine) === "" ? "no" : "yes";
  const last = Math.max(mine.by.length, theirs.by.length) - 1;
  const before = comparePositions(mine.by.slice(0, last), theirs.by.slice(0, last));
  if (before !== 0) return before > 0 ? "no" : "yes";
  const lead = (mine.by[last] ?? 0) - (theirs.by[last] ?? 0);
  if (lead >= 0) return theirs.atLeast ? "unknown" : "no";
  return mine.atLeast ? "unknown" : "yes";
}

export function comparePositions(a: readonly number[], b: readonly number[]): number {
  for (const [i, value] of a.entries()) {
    const other = b[i] ?? 0;
    if (value !== other) return value - other;
  }
  return 0;
}

function readCopy(
  cluster: Cluster,
  definition: Definition,
  declared: MostAdvancedDefinition,
  node: ClusterNode,
  readObservation: ObservationReader,
): Copy | Omit<UnreadCopy, "node"> {
  const { of, by, set, atLeast, endsAt, says, empty } = declared;
  const readings = probesOfCopies(definition, declared).map((probe) => ({
    probe,
    reading: readObservation(node.name, probe),
  }));
  const scope = nodeScope({ cluster, definition, node, readObservation, baseline: {} }, readings, false);
  const read = (source: string | undefined, otherwise: unknown) =>
    source === undefined ? { known: true as const, value: otherwise } : evaluate(source, scope);
  const isEmpty = read(empty, false);
  if (isEmpty.known && isEmpty.value === true)
    return { is: "empty", reason: "it has no data of any cluster", look: false };
  if (!isEmpty.known && readings.some(({ reading }) => !reading.seen && reading.why === "stale"))
    return why(readings, isEmpty);
  const values = [read(of, null), read(by ?? set, []), read(atLeast, false), read(says, "")];
  const failed = values.find((value) => !value.known);
  if (failed && !failed.known) return why(readings, failed);
  const [whose, far, open, said] = values.map((value) => (value.known ? value.value : null));
  const numbers = Array.isArray(far) ? far.map(Number) : [];
  const rangeSet = set !== undefined && typeof far === "string" ? parseRangeSet(far) : null;
  if (set !== undefined && !rangeSet)
    return { is: "unread", reason: "its transactions are not a set of the form SOURCE:1-5:8", look: false };
  if (!rangeSet && (numbers.length === 0 || numbers.some(Number.isNaN)))
    return { is: "unread", reason: "its position is not a list of numbers", look: false };
  const end = read(endsAt, undefined);
  const last = end.known && end.value !== null ? Number(end.value) : Number.NaN;
  return {
    node: node.name,
    of: whose === null ? null : String(whose),
    by: numbers,
    ...(rangeSet ? { set: formatSet(rangeSet) } : {}),
    atLeast: open === true,
    ...(last >= (numbers.at(-1) ?? Number.NaN) && { endsAt: last }),
    says: sanitize(String(said)),
  };
}

/**
 * Says why a copy could not be read. If an observation is missing, its reason is used, since it explains more than the evaluation error.
 */
function why(
  readings: readonly { readonly probe: string; readonly reading: Reading }[],
  { reason, absent }: Evaluated & { known: false },
): Omit<UnreadCopy, "node"> {
  const missing = readings.find(({ probe }) => variableOf(probe) === absent)?.reading;
  return {
    is: "unread",
    reason: missing && !missing.seen ? missing.reason : reason,
    look: readings.some(({ reading }) => !hasEnded(reading)),
  };
}

const undecided = (reason: string): MostAdvanced => ({ is: "undecided", reason });
