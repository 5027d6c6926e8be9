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

/** A restart stops and starts, so it needs one where either does: else `restart` and `abort` would be a way to stop alone. */
export function needsApproval({ approval = [] }: Pick<Cluster, "approval">, verb: Verb, hasTasks = false): boolean {
  // Such a start resumes a change, which may have had any verb.
  if (verb === "start" && hasTasks) return approval.length > 0;
  return approval.some((named) => named === verb || INCLUDES.get(verb)?.includes(named));
}

/** A change that is about to start, and the approval that its caller says it has. */
export interface Starting {
  readonly verb: Verb;
  /** The clusters that need a second person. */
  readonly needing: readonly string[];
  /** Id of the plan that alone may start. */
  readonly pin: string;
  readonly claimed: GivenApproval | null;
}

/** What the journal records with the start; null if nothing needs a second person. Throws approval-needed, own-approval, approval-over. */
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

/** Throws own-approval, approval-over. */
export function mayApprove(approval: Approval, who: string, wallMs: number): void {
  mustWait(approval, wallMs);
  if (!isSamePerson(approval.wants.who, who)) return;
  throw new MusterError("own-approval", `${who} has asked for it, so somebody else must approve it`);
}

/** Throws approval-over, which says how it ended. */
export function mustWait(approval: Approval, wallMs: number): void {
  const status = readStatusNow(approval, wallMs);
  if (status.is !== "waiting")
    throw new MusterError("approval-over", `${approval.id}: ${howItEnded(approval, wallMs)}`);
}

/** Empty while it waits. */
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
 * In a fleet a name is proven, except what root says about itself: `root for ann@db-admin`. In a rehearsal all names are `ann@db-admin`.
 * If in doubt it is the same person.
 */
export const isSamePerson = (one: string, other: string): boolean => personIn(one) === personIn(other);

const personIn = (who: string) => who.replace(/^root for /, "").replace(/@.*$/s, "");
