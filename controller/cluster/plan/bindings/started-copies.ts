/**
 * Chooses the first node to start where a copy can be read only after its server has started (`furthest.afterStart`). The plan names a
 * provisional node, and the run compares the copies. No copy counts as older unless it was read or a person gives it up by name. Pure.
 */
import { candidates, type ObservedBinding } from "../../observations/bindings.ts";
import { copiesOf, describeCopies, furthest } from "../../observations/most-advanced.ts";
import type { Part, PlannedBinding, PlanRequest, Refusal } from "../plan-types.ts";
import { type Outcome, unseen } from "./binding-outcome.ts";
import { behind, refuseDiverged } from "./binding-refusals.ts";
import { type CopyEvidence, listCopies } from "./first-copy.ts";
import { findRollback } from "./recorded-copies.ts";

export function isChosenInRun(
  { definition, probing }: PlanRequest,
  name: string,
  [first]: readonly Part[],
  seen: ObservedBinding,
): boolean {
  // Without probes, the order of a stop is unknown, because the bound node may well be running.
  const applies = first === "start" || (first === "stop" && probing !== "none");
  return applies && seen.is === "unknown" && definition.bindings[name]?.furthest?.afterStart === true;
}

/** Refuses a restart that leaves a copy out. It is refused when planned, and not later when everything is down. */
export function refuseRestart(
  { cluster, definition, options }: PlanRequest,
  name: string,
  parts: readonly Part[],
): Refusal[] {
  const binding = definition.bindings[name];
  if (!binding?.furthest?.afterStart || parts.indexOf("start") <= 0) return [];
  const able = candidates(cluster, binding).map((node) => node.name);
  return refuseLeftOut(
    name,
    able.filter((node) => options.without.includes(node)),
  );
}

/** Chooses the bound node for a stop or a start while no listing names one. `able` lists the binding's candidates. */
export function planStartedCopies(
  { cluster, definition, clusterRecord, options, readObservation }: PlanRequest,
  name: string,
  parts: readonly Part[],
  able: readonly string[],
): Outcome {
  const recordedBinding = clusterRecord.bindings[name];
  const present = able.filter((node) => !options.without.includes(node));
  const absent = able.filter((node) => !present.includes(node));
  const node = options.leader ?? present.find((one) => one === recordedBinding?.node) ?? present[0] ?? able[0] ?? "";
  const [identity, recorded] = [recordedBinding?.identity ?? null, recordedBinding?.copies ?? []];
  const isGiven = options.leader !== null;
  const standing = isGiven ? "given" : "provisional";
  const bound: PlannedBinding = { ...unseen, node, identity, copies: recorded, standing };
  const copies = copiesOf(cluster, definition, name, readObservation, options.without);
  if (parts[0] !== "start" || !copies || copies.unread.some(({ is }) => is === "unread"))
    return { bound, refused: parts[0] === "start" ? refuseLeftOut(name, absent) : [], notes: [] };
  const { first, refused } = chooseFirst({ name, copies, recorded, identity }, node, isGiven);
  const rows = describeCopies(copies);
  const isNewest = !isGiven && refused.length === 0;
  return {
    bound: { ...bound, node: first, rows, detail: rows[first] ?? "", standing: isNewest ? "furthest" : standing },
    refused,
    notes: [],
  };
}

const refuseLeftOut = (name: string, nodes: readonly string[]): Refusal[] =>
  nodes.map((node) => ({
    rule: `${name}-uncompared`,
    message: `${node} is left out, so its copy is not compared: it may be the newest, and it may still take writes`,
    passesWhen: `${node} is not left out`,
    override: `${name}-uncompared:${node}`,
    risk: `loses the writes that only ${node} has. It must be off, and must get a new copy before it joins again`,
  }));

/**
 * Chooses the node that starts first, which may start once every refusal is overridden. That node is `preferred` if its copy is as new as
 * any, or if a person named it (`isGiven`).
 */
export function chooseFirst(
  evidence: CopyEvidence,
  preferred: string,
  isGiven: boolean,
): { readonly first: string; readonly refused: readonly Refusal[] } {
  const { name, copies } = evidence;
  const far = furthest({ ...copies, unread: [] });
  const newest = far.is === "decided" ? far.nodes : [];
  const first = isGiven || newest.includes(preferred) ? preferred : (newest[0] ?? preferred);
  const unread = copies.unread.flatMap(({ node, is, reason }) =>
    is === "unread"
      ? {
          rule: `${name}-unread`,
          message: `the copy of ${node} cannot be read, and may be the newest: ${reason}`,
          passesWhen: `it can be read. If it is lost for good, plan a new start with --without ${node}`,
          override: null,
        }
      : [],
  );
  const isBest = newest.includes(first) || copies.read.length === 0;
  return { first, refused: [...unread, ...(isBest ? [] : [refuseChoice(evidence, first)]), ...refuseLosses(evidence)] };
}

/** Refuses a first node that is not known to have the newest copy. There is no override: a node whose writes are given up must stay out. */
function refuseChoice({ name, copies }: CopyEvidence, node: string): Refusal {
  const diverged = refuseDiverged(name, copies);
  if (diverged) return diverged;
  const [found] = behind(name, node, copies);
  return {
    rule: found?.rule ?? `${name}-behind`,
    message: found?.message ?? `${node} is not known to have the newest copy. ${listCopies(copies)}`,
    passesWhen: found?.passesWhen ?? "the start is planned without --leader, and every copy tells its exact position",
    override: null,
  };
}

/** Returns a refusal for each copy that may have had the newest writes and no longer shows them. */
function refuseLosses({ name, copies, recorded, identity }: CopyEvidence): Refusal[] {
  const refuseLoss = (kind: string, node: string, says: string): Refusal => ({
    rule: `${name}-${kind}`,
    message: `the copy of ${node} ${says}. ${listCopies(copies)}`,
    passesWhen: `${node} runs on its latest data: check that the right volume is mounted`,
    override: `${name}-${kind}:${node}`,
    risk: `starts from the newest copy that is left, and loses the writes that only ${node} had. Its old data must not join again`,
  });
  const listUnread = (kind: string) => copies.unread.filter(({ is }) => is === kind).map(({ node }) => node);
  // Nothing is lost if another copy has what the node had.
  const outdated = copies.read
    .map(({ node }) => node)
    .filter((node) => copies.read.every((copy) => findRollback({ ...copy, node }, recorded)));
  const foreign = copies.read.filter(({ of }) => identity !== null && of !== null && of !== identity);
  return [
    ...refuseLeftOut(name, listUnread("left-out")),
    ...listUnread("empty").map((node) => refuseLoss("empty", node, "is empty")),
    ...[...outdated, ...listUnread("outdated")].map((node) =>
      refuseLoss("outdated", node, "is older than it was at the last stop"),
    ),
    ...foreign.map(({ node, of }) => refuseLoss("foreign", node, `belongs to ${of}, not to ${identity}`)),
  ];
}
