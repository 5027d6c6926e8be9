/** Builds the refusals about bindings. Each first says what is safe, and which node the copies on disk suggest. */
import { inOneUnit } from "../../../../shared/duration-text.ts";
import type { ObservedBinding } from "../../observations/bindings.ts";
import {
  betterThan,
  type Copies,
  type Copy,
  comparePositions,
  describeCopies,
  differentCopy,
  findDiverged,
  furthest,
  listExtra,
} from "../../observations/most-advanced.ts";
import type { ObservationReader } from "../../observations/observation-reader.ts";
import type { RecordedBinding, Refusal } from "../plan-types.ts";
import { listCopies } from "./first-copy.ts";

/**
 * Refuses a plan because the listings do not establish the bound node. `given` is true if --leader names a node, and `advised` is the node
 * to suggest, if one is known.
 */
export function contradicted(
  name: string,
  seen: Exclude<ObservedBinding, { is: "seen" }>,
  given: boolean,
  advised: string | null = null,
): Refusal {
  const flag = `--leader ${advised ?? "NODE"}`;
  const named = `${flag} names it`;
  switch (seen.is) {
    case "unknown":
      return {
        rule: `${name}-unknown`,
        message: `the ${name} is unknown: ${seen.reason}`,
        passesWhen: `a node reports it, or ${named}`,
        override: flag,
      };
    case "absent":
      return {
        rule: `no-${name}`,
        message: seen.reason,
        passesWhen: "a node reports one",
        override: given ? `no-${name}` : `${flag} --override no-${name}`,
      };
    case "disagreed":
      return {
        rule: `${name}-disagreed`,
        message: seen.reason,
        passesWhen: "the nodes agree",
        override: given ? `${name}-disagreed` : `${flag} --override ${name}-disagreed`,
      };
    case "unmatched":
      return {
        rule: `${name}-unmatched`,
        message: seen.reason,
        passesWhen: "every listed member is a declared node",
        override: null,
      };
  }
}

/**
 * Refuses a plan because no finished stop has confirmed the recorded bound node. `copies` is null if none could be read. No node is then
 * suggested, because the lead may have moved since it was recorded. `silent` is the probe that should name the leader and did not answer.
 */
export function unconfirmed(
  name: string,
  recordedBinding: RecordedBinding,
  copies: Copies | null,
  wallMs?: number,
  silent: SilentProbe | null = null,
): Refusal {
  const recorded = `${recordedBinding.node} was ${name} when last recorded (${when(recordedBinding, wallMs)}), but no finished stop confirmed it`;
  const advised = copies && advisedOf(copies, recordedBinding);
  const unsettled = silent ? silent.says : "no node reports the position of its data";
  // Whoever starts a node by hand to make a probe answer may start an old copy.
  const answers = silent
    ? `${silent.probe} answers (start what it asks, if that runs beside the nodes; start no node by hand), or `
    : "";
  return {
    rule: `${name}-unconfirmed`,
    message: `${recorded}, and ${copies ? `the copies on disk do not settle it: ${undecidedBy(copies)}` : unsettled}`,
    passesWhen: copies
      ? namesLast(name, advised, copies)
      : `${answers}you have compared the nodes' own files and name the newest. A start from an older copy loses the newer writes`,
    override: `--leader ${advised ?? "NODE"}`,
  };
}

export interface SilentProbe {
  readonly probe: string;
  /** Where it did not answer, and why. */
  readonly says: string;
}

/** Describes on which nodes a probe failed, and why. Returns null if it answered everywhere, or was not asked. */
export function silentProbe(probe: string, nodes: readonly string[], read: ObservationReader): SilentProbe | null {
  const failed = nodes.flatMap((node) => {
    const reading = read(node, probe);
    return reading.seen || !["unknown", "cannot-ask"].includes(reading.why) ? [] : [{ node, reason: reading.reason }];
  });
  if (failed.length === 0) return null;
  const alike = [...Map.groupBy(failed, ({ reason }) => reason)];
  const where = alike.map(([reason, those]) => `on ${those.map(({ node }) => node).join(", ")}: ${reason}`);
  return { probe, says: `${probe} did not answer ${where.join("; ")}` };
}

/** Refuses a plan where the cluster record names no bound node, and the copies do not decide. */
export function unknownBinding(name: string, copies: Copies): Refusal {
  const advised = advisedOf(copies, undefined);
  return {
    rule: `${name}-unknown`,
    message: `the last ${name} is unknown, and the copies on disk do not settle it: ${undecidedBy(copies)}`,
    passesWhen: namesLast(name, advised, copies),
    override: `--leader ${advised ?? "NODE"}`,
  };
}

function namesLast(name: string, advised: string | null, { read, unread }: Copies): string {
  if (advised !== null && unread.length === 0)
    return `you name the last ${name}; of the copies that can be read, that of ${advised} is the newest`;
  if (findDiverged({ read, unread })) return `one copy contains all others, or you name the last ${name}`;
  const [top] = read;
  if (!top || read.some(({ of }) => of !== top.of))
    return `all have copies of one database, or you name the last ${name}`;
  const missing = unread.map(({ node }) => node).join(", ");
  const cure = unread.every(({ is }) => is === "needed") ? `the start includes ${missing}` : "every copy can be read";
  return `${cure}. If the data of ${missing} are lost for good, use --leader ${top.node}, the newest copy that is left; writes that only ${missing} had are then lost`;
}

/**
 * Refuses a start if the bound node already runs, perhaps started by hand, and its copy conflicts with that of a stopped node. Nodes that
 * join it give up whatever it lacks. Returns null if there is no conflict.
 */
export function refuseRunning(
  name: string,
  node: string,
  copies: Copies,
  isStopped: (node: string) => boolean,
): Refusal | null {
  const read = copies.read.filter((copy) => copy.node === node || isStopped(copy.node));
  const refusal = refuseDiverged(name, { ...copies, read }) ?? behind(name, node, { ...copies, read })[0];
  if (!refusal) return null;
  const passesWhen = `the cluster runs on the right copy. If that of ${node} is not, stop the cluster and plan the start again; if it is, leave the other node out or move its data aside`;
  return { ...refusal, message: `${node} runs, but ${refusal.message}`, passesWhen };
}

/** The most characters of a transaction set that a message shows. That is enough for a few sources. */
const SHOWN_SET_LENGTH = 200;

/**
 * Refuses a plan if each of two copies has transactions that the other lacks, or else returns null. The refusal recommends neither copy,
 * because the larger one need not be the right one.
 */
export function refuseDiverged(name: string, copies: Copies): Refusal | null {
  const [a, b] = findDiverged(copies) ?? [];
  if (!a || !b) return null;
  const describe = (mine: Copy, theirs: Copy) => {
    const extra = listExtra(mine, theirs);
    const shown = extra.length > SHOWN_SET_LENGTH ? `${extra.slice(0, SHOWN_SET_LENGTH)}...` : extra;
    return `${mine.node} has ${shown}, which ${theirs.node} lacks`;
  };
  return {
    rule: `${name}-diverged`,
    message: `the copies have diverged: ${describe(a, b)}; ${describe(b, a)}`,
    passesWhen:
      "one copy contains all others. Back up both, then apply the missing transactions to one of them, or plan a new start --without the nodes whose transactions you give up",
    override: null,
  };
}

/**
 * Returns a copy that is probably newer than this node's, if there is one. After a crash, a disk shows only a lower bound. The copy to
 * prefer then contains the writer's last record, or is the last leader's and is ahead.
 */
export function findLikelyNewer(
  copies: Copies,
  node: string,
  recordedBinding: RecordedBinding | undefined,
): Copy | undefined {
  const [mine, advised] = [node, advisedOf(copies, recordedBinding)].map((one) =>
    copies.read.find((copy) => copy.node === one),
  );
  if (!mine || !advised) return undefined;
  const far = furthest(copies);
  if (far.is === "decided") return far.nodes.includes(node) ? undefined : advised;
  return advised.node === recordedBinding?.node && comparePositions(advised.by, mine.by) > 0 ? advised : undefined;
}

/** Why this node must not be bound first, as far as the copies show. */
export function behind(name: string, node: string, copies: Copies, likelyNewer?: Copy): Refusal[] {
  const says = (which: string) => copies.read.find((copy) => copy.node === which)?.says ?? "not read";
  const proven = betterThan(copies, node);
  const better = proven ?? likelyNewer;
  if (better)
    return [
      {
        rule: `${name}-behind`,
        message: `${better.node} ${proven ? "is" : "may be"} ahead of ${node}: ${better.node} ${better.says}; ${node} ${says(node)}`,
        passesWhen: `the newest copy is named: --leader ${better.node}`,
        override: `${name}-behind:${better.node}`,
        risk: `may lose rows that only ${better.node} has`,
      },
    ];
  const mixed = refuseMixed(name, node, copies);
  return mixed ? [mixed] : [];
}

/** Refuses a plan if another node has a copy of a different database than this node. Otherwise returns null. */
export function refuseMixed(name: string, node: string, copies: Copies): Refusal | null {
  const other = differentCopy(copies, node);
  if (!other) return null;
  return {
    rule: `${name}-identity`,
    message: `${other.node} has a copy of another database (${other.of}) than ${node}. ${listCopies(copies)}`,
    passesWhen:
      "all have copies of one database: on the node that has the wrong one, mount the right volume, or move its data aside so that it gets a new copy",
    override: `${name}-identity:${other.node}`,
    risk: `may lose all that ${other.node} has: it may be replaced with the data of ${node}`,
  };
}

export const anotherDatabase = (name: string, node: string, identity: string, remembered: string): Refusal => ({
  rule: `${name}-identity`,
  message: `the copy of ${node} is of ${identity}; remembered is ${remembered}: this is another database`,
  passesWhen: `you know that it is the right one: --leader ${node}`,
  override: `--leader ${node}`,
});

/** Returns the node that the copies suggest, which never has an older copy. Returns null if an unread copy may be more recent. */
export function advisedOf(copies: Copies, recordedBinding: RecordedBinding | undefined): string | null {
  const far = furthest(copies);
  if (far.is === "decided") return far.nodes.find((node) => node === recordedBinding?.node) ?? far.nodes[0] ?? null;
  const [top] = copies.read;
  if (!top || findDiverged(copies) || copies.read.some(({ of }) => of !== top.of)) return null;
  if (copies.unread.some(({ is }) => is === "needed")) return null;
  return copies.unread.length === 0 || top.node === recordedBinding?.node ? top.node : null;
}

function undecidedBy(copies: Copies): string {
  const far = furthest(copies);
  return [
    far.is === "undecided" ? far.reason : "",
    ...Object.entries(describeCopies({ ...copies, unread: copies.unread.slice(1) })).map((row) => row.join(" ")),
  ]
    .filter((part) => part !== "")
    .join("; ");
}

export const when = ({ atMs }: RecordedBinding, wallMs: number | undefined) =>
  `${new Date(atMs).toISOString().slice(0, 19).replace("T", " ")}Z${ago(atMs, wallMs)}`;

/** Formats the age of a time as ", AGE ago". Returns an empty string if the age is unknown or the clock went backwards. */
function ago(atMs: number, wallMs: number | undefined): string {
  return wallMs === undefined || wallMs < atMs ? "" : `, ${inOneUnit(wallMs - atMs, Math.ceil)} ago`;
}

export const notACandidate = (name: string, given: string, able: readonly string[]): Refusal => ({
  rule: `${name}-unknown`,
  message: `${given} cannot be ${name}`,
  passesWhen: `--leader names one of ${able.join(", ")}`,
  override: null,
});

/** Refuses a start because the file lacks the last bound node. `survivor` is the declared node with the newest copy, if that is known. */
export const refuseUndeclared = (name: string, { node }: RecordedBinding, survivor = "NODE"): Refusal => ({
  rule: `${name}-left-out`,
  message: `${node} was ${name} and is not a declared node, so its copy was not read; one that may lack its last writes would take its place`,
  passesWhen: `the cluster file has ${node} under nodes again (muster apply -f FILE), or, if it is gone for good, --leader names another`,
  override: `--leader ${survivor}`,
  risk: `loses the last writes, which only ${node} has`,
});
