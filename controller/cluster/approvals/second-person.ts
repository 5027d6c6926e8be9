/** When a change needs a second person, and who that may be. Pure. */

import type { Cluster } from "../../../shared/cluster/cluster.ts";
import { PROCEDURES, type Procedure } from "../../../shared/definition/procedures.ts";
import { MusterError } from "../../../shared/errors.ts";
import type { Verb } from "../../../shared/verbs.ts";
import { type Approval, type GivenApproval, isStanding, readStatusNow } from "./approval.ts";

const INCLUDES = new Map<string, readonly Procedure[]>([
  ["restart", ["stop", "start"]],
  ["drain", ["roll", "stop", "quiesce"]],
  ["return", ["start"]],
  ["patch", PROCEDURES],
]);

/**
 * Whether this verb needs a second person's approval on the cluster. A verb that includes others needs it if any of them does: otherwise
 * `restart` followed by `abort` would be a way to stop the cluster without approval.
 */
export function needsApproval({ approval = [] }: Pick<Cluster, "approval">, verb: Verb, hasTasks = false): boolean {
  // A start with tasks resumes a change, which may have had any verb.
  if (verb === "start" && hasTasks) return approval.length > 0;
  return approval.some((named) => named === verb || INCLUDES.get(verb)?.includes(named));
}

/** A change that is about to start, and the approval that its caller says it has. */
export interface Starting {
  readonly verb: Verb;
  /** The clusters that need a second person. */
  readonly needing: readonly string[];
  /** The id of the only plan that may start. */
  readonly pin: string;
  readonly claimed: GivenApproval | null;
}

/**
 * Checks that a change may start, and returns the approval to record with its start, or null if it needs none. Throws approval-needed,
 * own-approval, approval-over.
 */
export function mustBeApproved(
  { verb, needing, pin, claimed }: Starting,
  approvals: ReadonlyMap<string, Approval>,
  wallMs: number,
): GivenApproval | null {
  if (claimed?.is === "given") {
    const approval = claimed.id === pin ? approvals.get(pin) : undefined;
    if (!approval) throw new MusterError("approval-needed", `nobody has asked for an approval of plan ${pin}`);
    mayApprove(approval, claimed.who, wallMs);
    return claimed;
  }
  if (needing.length === 0 && !isStanding(claimed)) return null;
  if (claimed) return claimed;
  throw approvalNeeded(verb, needing);
}

export const approvalNeeded = (verb: Verb, clusters: readonly string[]): MusterError =>
  new MusterError("approval-needed", `a second person must approve: ${verb} ${clusters.join(", ")}`);

/** Checks that the request still waits, and that `who` is not its requester. Throws own-approval, approval-over. */
export function mayApprove(approval: Approval, who: string, wallMs: number): void {
  mustWait(approval, wallMs);
  if (!isSamePerson(approval.wants.who, who)) return;
  throw new MusterError("own-approval", `${who} has asked for it, so somebody else must approve it`);
}

/** Checks that the request still waits. Throws approval-over, which says how the request ended. */
export function mustWait(approval: Approval, wallMs: number): void {
  const status = readStatusNow(approval, wallMs);
  if (status.is !== "waiting")
    throw new MusterError("approval-over", `${approval.id}: ${howItEnded(approval, wallMs)}`);
}

/** Says how a request has ended. Returns an empty string while it waits. */
export function howItEnded(approval: Approval, wallMs: number): string {
  const status = readStatusNow(approval, wallMs);
  switch (status.is) {
    case "waiting":
      return "";
    case "approved":
      return `${status.who} has approved it: ${status.run}`;
    case "declined":
      return `${status.who} has declined it${status.reason === "" ? "" : `: "${status.reason}"`}`;
    case "outdated":
      return "the plan has changed since, so it must be asked for again";
    case "replaced":
      return `${approval.wants.who} has asked for another plan since`;
    case "expired":
      return "nobody approved it in time, so it must be asked for again";
  }
}

/**
 * Whether two names may belong to one person. If in doubt, they do. In a fleet a name is authenticated, except for what root says about
 * itself, as in `root for ann@db-admin`. In a rehearsal all names have the form `ann@db-admin`.
 */
export const isSamePerson = (one: string, other: string): boolean => personIn(one) === personIn(other);

const personIn = (who: string) =>
  who
    .replace(/^root for /, "")
    .replace(/@.*$/s, "")
    .toLowerCase();
