/** The problems of holds: a host has lost one, or it belongs to a node that no cluster file has. Pure. */

import { formatSteering } from "../../shared/advice/format-request.ts";
import { isBootHold } from "../../shared/boot-holds.ts";
import { readNodeCommand } from "../../shared/node-command.ts";
import { listSome } from "./cluster-view.ts";
import type { Problem } from "./problem.ts";

/** A hold that is still needed, and that differs from its host or from the cluster files. */
export interface HoldFault {
  readonly id: string;
  readonly cluster: string;
  readonly host: string;
  readonly node: string;
  /** Whether no cluster file has a node in the place of this hold. */
  readonly isStray: boolean;
  /** Whether the host's agent is present, but does not report the hold. */
  readonly isLost: boolean;
}

export function listHoldProblems(faults: readonly HoldFault[]): (Problem & { cluster: string })[] {
  const nameGroup = ({ id, cluster, isStray, isLost }: HoldFault): string =>
    isStray ? `${readNodeCommand(id).run} ${isLost}` : cluster;
  return [...Map.groupBy(faults, nameGroup).values()].flatMap((same) => {
    const [first] = same;
    if (!first) return [];
    const { cluster, isStray, isLost } = first;
    const { run } = readNodeCommand(first.id);
    const subjects = [...new Set(same.map(({ host }) => host))];
    const unit = `the unit of ${listSome([...new Set(same.map(({ node, host }) => `${node} on ${host}`))])}`;
    const lost = {
      code: "hold-missing",
      cluster,
      subjects,
      cost: "A boot may start that server out of order, or on half changed data.",
    } as const;
    if (!isStray) {
      const message = `${unit} has lost its hold, and Muster has not been able to put it back yet`;
      const remedy =
        "Do not reboot that host. Look for the reason with journalctl -u muster-agent there, and on the controller with journalctl -u muster-controller.";
      return { ...lost, message, remedy, command: `muster doctor ${cluster}` };
    }
    const check = same.every(({ id }) => isBootHold(id)) ? "" : " Its task may be half done, so check that first.";
    const choice = `${check} If it is still a member, add it again (muster apply -f ${cluster}.yaml). Otherwise disable its unit, because a boot may start it once the hold has ended`;
    const command = formatSteering({ do: "accept-change", target: cluster, job: run });
    const message = `${unit} ${isLost ? "has lost its hold of" : "is still held since"} ${run}, and no cluster file has that node.${choice}`;
    return { ...(isLost ? lost : ({ code: "unit-held", cluster, subjects } as const)), name: run, message, command };
  });
}
