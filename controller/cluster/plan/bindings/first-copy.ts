/**
 * Checks whether a cluster may start from a node's copy, and what is lost if it does. The other nodes replace their data with that copy, so
 * an unread copy never passes while another one can be read. The check runs for the plan, and again right before the command. Pure.
 */
import {
  type Copies,
  type Copy,
  comparePositions,
  describeCopies,
  findDiverged,
  listExtra,
} from "../../observations/most-advanced.ts";
import type { Refusal } from "../plan-types.ts";
import { findRollback } from "./recorded-copies.ts";

export interface CopyEvidence {
  /** The binding's name. */
  readonly name: string;
  readonly copies: Copies;
  /** The copies as the last stop, or the plan, read them. */
  readonly recorded: readonly Copy[];
  /** The identity of the cluster's database, or null if it is unknown. */
  readonly identity: string | null;
  /** Copies can normally be read at this site, even if none is recorded. */
  readonly wasReadable?: boolean;
}

interface Defect {
  readonly kind: "unread" | "foreign" | "outdated";
  /** The words that follow "the copy of NODE" in a message. */
  readonly says: string;
}

function findDefect({ copies, recorded, identity }: CopyEvidence, node: string): Defect | null {
  const before = recorded.find((one) => one.node === node);
  const outdated: Defect = { kind: "outdated", says: `is older than it was when last read (${before?.says})` };
  const copy = [...copies.read, ...(copies.spared ?? [])].find((one) => one.node === node);
  if (!copy) {
    const is = copies.unread.find((one) => one.node === node)?.is;
    if (is === "outdated") return outdated;
    return {
      kind: "unread",
      says: is === "empty" ? "is empty" : is === "left-out" || is === "needed" ? "is left out" : "cannot be read",
    };
  }
  if (identity !== null && copy.of !== null && copy.of !== identity)
    return { kind: "foreign", says: `belongs to another cluster (${copy.of}, not ${identity})` };
  return findRollback(copy, recorded) ? outdated : null;
}

/** The newest copy of the cluster's data that can be read. Null if there is none, or if it is unknown which data are the cluster's. */
export function findSurvivor({ copies, identity }: CopyEvidence): Copy | null {
  const own = copies.read.filter(({ of }) => identity === null || of === null || of === identity);
  if (findDiverged({ ...copies, read: own })) return null;
  return own.every(({ of }) => of === own[0]?.of) ? (own[0] ?? null) : null;
}

/**
 * Refuses a start from this node if its copy is unread, foreign or outdated, or else returns null. `how` is the text that the advice puts
 * before the flags for starting from another node.
 */
export function refuseDefect(evidence: CopyEvidence, node: string, how = "use"): Refusal | null {
  const { name, copies } = evidence;
  const defect = findDefect(evidence, node);
  if (!defect || isTolerated(evidence, node, defect)) return null;
  const others = [...copies.read, ...copies.unread].flatMap((one) => (one.node === node ? [] : [one.node]));
  const replaced = `may lose every row${others.length > 0 ? `: the data on ${others.join(", ")} may be replaced with those of ${node}` : ""}`;
  // A node with another cluster's data either cannot join, or loses them when it does.
  const steps = defect.kind === "foreign" ? `move the data folder of ${node} aside, then ${how}` : how;
  return {
    rule: `${name}-${defect.kind}`,
    message: `${node} must not start first: its copy ${defect.says}. ${listCopies(copies)}`,
    passesWhen: `${describeRepair(node)}${describeFallback(evidence, node, steps)}`,
    override: `${name}-${defect.kind}:${node}`,
    risk: defect.kind === "outdated" ? `loses every write that is newer than the copy of ${node}` : replaced,
  };
}

/** Refuses a start that leaves out a node whose copy is not shown to be dispensable, as it was expected to be. */
export const refuseNeeded = ({ name, copies }: CopyEvidence, node: string): Refusal => ({
  rule: `${name}-left-out`,
  message: `${node} is left out, and is not seen stopped with a copy that the others can do without. ${listCopies(copies)}`,
  passesWhen: `that is seen, or a new start includes ${node}`,
  override: `${name}-left-out:${node}`,
  risk: `loses any writes that only ${node} has`,
});

/**
 * Whether a defect causes only a warning, because there is no better copy to protect. Some sites let Muster read no copy at all, and a
 * cluster may be rebuilt on purpose.
 */
function isTolerated(
  { copies, recorded, identity, wasReadable }: CopyEvidence,
  node: string,
  { kind }: Defect,
): boolean {
  if (kind === "outdated") return false;
  if (kind === "foreign") return copies.unread.length === 0 && copies.read.every(({ of }) => of !== identity);
  if (copies.unread.some(({ is }) => is === "needed")) return false;
  if (copies.read.length > 0 || recorded.some((one) => one.node === node)) return false;
  if (wasReadable && copies.unread.some((one) => one.node === node && one.is === "unread")) return false;
  const empty = copies.unread.filter(({ is }) => is === "empty");
  return empty.length === copies.unread.length || !empty.some((one) => one.node === node);
}

const describeRepair = (node: string): string =>
  `the latest data of ${node} can be read again: check that the right volume is mounted, and start no node by hand`;

function describeFallback(evidence: CopyEvidence, node: string, how: string): string {
  const survivor = findSurvivor(evidence);
  if (!survivor) return ". If they are lost for good, compare the copies and your backups yourself";
  if (survivor.node === node) return ". If they are lost for good, no other copy that can be read is newer";
  const ofRollback =
    findDefect(evidence, survivor.node)?.kind === "outdated"
      ? `. That copy is also older than it was, so this needs --override ${evidence.name}-outdated:${survivor.node} too`
      : "";
  const lost = new Set([node, ...evidence.copies.unread.map((one) => one.node)]);
  return `. If they are lost for good, ${how} --leader ${survivor.node}, the newest copy that is left; writes that only ${[...lost].join(" or ")} had are then lost${ofRollback}`;
}

/** Whether the cluster has run on with this node's copy since the record, so that the record is obsolete. */
export function hasPassedRecord({ copies, recorded }: CopyEvidence, node: string): boolean {
  const copy = copies.read.find((one) => one.node === node);
  if (!copy || recorded.length === 0) return false;
  const hasPassed = (before: Copy) =>
    copy.set === undefined || before.set === undefined
      ? comparePositions(copy.by, before.by) > 0
      : copy.set !== before.set && listExtra(before, copy) === "";
  return recorded.every((before) => before.of === copy.of && hasPassed(before));
}

/** Returns warnings about what a start from this node may lose. `last` is the node that is known to have stopped last, or null. */
export function warnOfLoss(evidence: CopyEvidence, node: string, last: string | null): string[] {
  const { copies } = evidence;
  const lost = last === null || last === node ? null : findDefect(evidence, last);
  const lastWrites =
    lost && !hasPassedRecord(evidence, node)
      ? [`The last writes are lost: ${last} took writes after ${node} had stopped, and its copy ${lost.says}.`]
      : [];
  if (copies.read.length === 0)
    return [
      ...lastWrites,
      `No copy could be read, so it is unknown whether ${node} has the newest data, or any. ${listCopies(copies)}.`,
    ];
  const own = findDefect(evidence, node);
  if (own?.kind === "foreign") return [`The copy of ${node} ${own.says}.`];
  if (lastWrites.length > 0 || last === node) return lastWrites;
  return copies.unread
    .filter((one) => one.node !== node)
    .map((one) => `Writes that only ${one.node} has are lost: its copy ${findDefect(evidence, one.node)?.says}.`);
}

export const listCopies = (copies: Copies): string =>
  `Copies: ${Object.entries(describeCopies(copies))
    .map(([node, says]) => `${node} ${says}`)
    .join("; ")}`;
