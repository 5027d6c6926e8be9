/**
 * The interlock: whether a node may start or stop now, given the present state of all members of its cluster. Pure.
 *
 * A node moves only after every member of an earlier tier has made the same move. There are three exceptions:
 * - A node may join a cluster that runs.
 * - A node may stop once it was released, as by a detach or a hand-over.
 * - A node that needs no release may leave a cluster that runs on without it, if the product has a roll.
 *
 * A member that is proven to have left has no data at stake. A node founds the cluster only while no other member is up.
 */

import { type ClusterOrder, findRelease, hasRoll, listJoiners, type Member, type Move, type Tier } from "./order.ts";
import { describeSecondCluster, listRisksOfOvertaking, type Risk } from "./risks.ts";

/** A member is `up` or `down` if it has passed the gate of its start or stop, and `running` if it is seen to be neither. */
export type MemberState = "up" | "running" | "down" | "unknown";

/** What is known of the members. Only those that matter for a move are asked about. */
export interface MemberStates {
  readonly readState: (name: string) => MemberState;
  /** Whether there is proof that the cluster no longer counts on this member. */
  readonly hasLeft: (name: string) => boolean;
  /** Whether this action has reached its goal on the node. */
  readonly hasHad: (name: string, action: string) => boolean;
}

/** One reason against a move. `is` is `unknown` if the member in the way was not seen, so that the reason may or may not apply. */
export interface Verdict {
  readonly is: "blocked" | "unknown";
  readonly node: string;
  readonly move: Move;
  /** The member that is in the way. */
  readonly by: string;
  readonly risk: Risk;
}

/** Returns the reasons why this node must not start or stop now. The list is empty if the move is allowed. */
export function evaluateMove(order: ClusterOrder, states: MemberStates, name: string, move: Move): Verdict[] {
  const node = order.byName.get(name);
  if (!node) return [];
  const check = (member: Member, risks: readonly Risk[]): Verdict[] => {
    const is = states.readState(member.name) === "unknown" ? "unknown" : "blocked";
    return risks.map((risk) => ({ is, node: name, move, by: member.name, risk }));
  };
  const unmoved = listAwaitedTiers(order, states, name, move).flatMap((tier) => listUnmoved(tier, states, move));
  const rivals = move === "start" ? listJoiners(order, name).filter((one) => states.readState(one.name) === "up") : [];
  return [
    ...unmoved.flatMap((member) => {
      const risks = listRisksOfOvertaking(order, member, node, move);
      return check(member, move === "stop" ? risks : risks.filter((risk) => appliesAtStart(risk, states, member.name)));
    }),
    ...rivals.flatMap((member) => check(member, [describeSecondCluster(member, node)])),
  ];
}

/**
 * Whether a risk applies to a start ahead of this member. A member that is still starting has begun in order, so only a risk to the data
 * needs it to be ready.
 */
const appliesAtStart = ({ losesData }: Risk, states: MemberStates, name: string): boolean =>
  losesData ? !states.hasLeft(name) : states.readState(name) !== "running";

/** The tiers that must have moved before this node. Empty if an exception applies. */
export function listAwaitedTiers(order: ClusterOrder, states: MemberStates, name: string, move: Move): Tier[] {
  const node = order.byName.get(name);
  const earlier = order.tiers[move].slice(0, order.places[move].get(name) ?? 0);
  if (!node || earlier.length === 0) return [];
  const isExempt = move === "start" ? runsWithout(order, states, name) : mayLeave(order, states, node);
  return isExempt ? [] : earlier;
}

/** Whether each role that the cluster must have is seen running on another member than this one. */
export function runsWithout(order: ClusterOrder, states: Pick<MemberStates, "readState">, name: string): boolean {
  const others = order.requiredRoles.length > 0 ? order.requiredRoles : [order.members];
  return others.every((members) => members.some((one) => one.name !== name && isRunning(states.readState(one.name))));
}

export const isRunning = (state: MemberState): boolean => state === "up" || state === "running";

function mayLeave(order: ClusterOrder, states: MemberStates, node: Member): boolean {
  const release = findRelease(order, node);
  if (release !== null) return states.hasHad(node.name, release);
  return hasRoll(order.definition) && runsWithout(order, states, node.name);
}

function listUnmoved({ members, needsOnlySome }: Tier, states: MemberStates, move: Move): Member[] {
  if (move === "stop") return members.filter(({ name }) => states.readState(name) !== "down");
  const unmoved = members.filter(({ name }) => states.readState(name) !== "up");
  if (!needsOnlySome) return unmoved;
  // The tier's own requirements check how many members are up. The order only needs one running member of each role.
  const running = new Set(members.flatMap(({ name, roles }) => (isRunning(states.readState(name)) ? roles : [])));
  return unmoved.filter(({ roles }) => !roles.some((role) => running.has(role)));
}
