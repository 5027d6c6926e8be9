/** What it costs if a node moves ahead of another member: the definition's `risks`, or else what follows from its order. Pure. */

import type { RiskDefinition } from "../../../shared/definition/schema.ts";
import { isSelected } from "../../../shared/definition/selectors.ts";
import { type ClusterOrder, findRelease, hasRoll, type Member, type Move } from "./order.ts";

const FAILOVER = "failover";
export const SECOND_CLUSTER = "second-cluster";
/** The name of the risk that is used where the definition states none for a move. */
export const AHEAD_OF_ORDER = "ahead-of-order";

export interface Risk {
  readonly name: string;
  readonly says: string;
  /** The codes of the consequences that `says` mentions. The first is `name`. */
  readonly codes: readonly string[];
  readonly losesData: boolean;
  /** Whether a person who skips the member must accept this risk by name, whatever state the member is seen in. */
  readonly needsConfirmation: boolean;
}

/** Returns the risks of moving `node` before `member`, which comes earlier in the order. The list is never empty. */
export function listRisksOfOvertaking(order: ClusterOrder, member: Member, node: Member, move: Move): Risk[] {
  const stated = listOneWayRisks(order, member, node, move);
  return stated.length > 0 ? stated : [deriveRisk(order, member, node, move)];
}

/** Returns the risks that the definition states for commands on `nodes` while `member` is skipped, whatever their order. */
export function listStatedRisks(
  { definition, boundNodes }: ClusterOrder,
  member: Member,
  nodes: readonly Member[],
  part: Move | "roll",
): Risk[] {
  const applies = ({ skipping, before, during }: RiskDefinition): boolean =>
    skipping !== undefined &&
    during.includes(part) &&
    isSelected(member, skipping, boundNodes) &&
    nodes.some((node) => isSelected(node, before, boundNodes));
  return Object.entries(definition.risks ?? {})
    .filter(([, risk]) => applies(risk))
    .map(([name, risk]) => ({
      name,
      says: risk.says.replaceAll("{node}", member.name),
      codes: [name, ...risk.codes],
      losesData: losesData(name, risk),
      needsConfirmation: risk.confirm,
    }));
}

export const losesData = (name: string, { codes, confirm }: RiskDefinition): boolean =>
  confirm || [name, ...codes].includes(FAILOVER);

/**
 * Returns the stated risks of moving `node` without `member`, except for risks that also apply the other way round. Such a risk is about an
 * unfinished move, and not about the order.
 */
export function listOneWayRisks(order: ClusterOrder, member: Member, node: Member, move: Move): Risk[] {
  const reverse = listStatedRisks(order, node, [member], move);
  return listStatedRisks(order, member, [node], move).filter(({ name }) => !reverse.some((one) => one.name === name));
}

export const describeSecondCluster = (member: Member, founder: Member): Risk => ({
  name: SECOND_CLUSTER,
  says: `${founder.name} founds a second cluster beside ${member.name}, and each takes writes that the other lacks`,
  codes: [SECOND_CLUSTER],
  losesData: true,
  needsConfirmation: false,
});

function deriveRisk(order: ClusterOrder, member: Member, node: Member, move: Move): Risk {
  if (move === "stop" && mayTakeOver(order, member, node)) {
    const says = `when ${node.name} stops, ${member.name} may take over and accept writes that no other node gets`;
    return { name: FAILOVER, says, codes: [FAILOVER], losesData: true, needsConfirmation: false };
  }
  const says = `${node.name} ${move}s before ${member.name}, against the order of ${order.definition.title}`;
  return { name: AHEAD_OF_ORDER, says, codes: [AHEAD_OF_ORDER], losesData: false, needsConfirmation: false };
}

/**
 * Whether `member` may take over the lead when `node` stops. If the roll stops a bound node without a hand-over, as where every node takes
 * writes, that node has no lead to lose.
 */
function mayTakeOver(order: ClusterOrder, member: Member, node: Member): boolean {
  const { definition, boundNodes } = order;
  if (hasRoll(definition) && findRelease(order, node) === null) return false;
  return Object.entries(definition.bindings).some(
    ([name, { among }]) => boundNodes[name] === node.name && among.some((role) => member.roles.includes(role)),
  );
}
