/** How long the hold on a node's unit lasts. Pure. */

import { isBootHold } from "../../../shared/boot-holds.ts";
import { type Cluster, findNode } from "../../../shared/cluster/cluster.ts";
import { readNodeCommand } from "../../../shared/node-command.ts";
import type { ObservationStore } from "../../observations/observation-store.ts";
import type { Facts } from "../plan-types.ts";
import { isUnresolved, listAttempts } from "./changes.ts";

/**
 * A hold through a boot outlasts its run or order, because the host may still be booting and the other nodes still be down. Muster's start of
 * the node ends it. It is needed no longer if the node runs without that, or has left the cluster file, and no job is at work.
 */
export const isBootHoldNeeded = (
  { openJobs = [] }: Facts,
  node: "running" | "stopped" | "unknown" | "removed",
): boolean => node === "stopped" || node === "unknown" || openJobs.some(({ isIdle }) => !isIdle);

/** The holds of tasks for nodes that no cluster file has on that host. */
export function listStrayHolds(
  { agents }: Pick<ObservationStore, "agents">,
  fleet: ReadonlyMap<string, { readonly cluster: Cluster }>,
): { readonly id: string; readonly host: string }[] {
  return [...agents].flatMap(([host, { heartbeat }]) =>
    heartbeat.holds.flatMap((id) => {
      const { cluster, node } = readNodeCommand(id);
      const known = fleet.get(cluster);
      return isBootHold(id) || (known && findNode(known.cluster, node)?.host === host) ? [] : { id, host };
    }),
  );
}

/**
 * The hold of a task lasts while its run or order is open, while a task is unfinished on its node or for its whole cluster, and while
 * its node has not passed the checks after it.
 */
export function isHoldNeeded({ openJobs = [], changes, changedNodes }: Facts, command: string): boolean {
  const { run, node } = readNodeCommand(command);
  const isOpen = (job: string): boolean => openJobs.some(({ id }) => id === job);
  return (
    isOpen(run) ||
    changedNodes?.[node]?.finding !== undefined ||
    listAttempts(changes).some(({ change, node: name, attempt }) => {
      const isOfAll = change.scope === "cluster" && attempt.wasDown;
      const isOwn = isOfAll ? readNodeCommand(attempt.command).run === run : attempt.command === command;
      return (
        (name === node || isOfAll) && ((attempt.wasDown && isUnresolved(attempt)) || (isOwn && isOpen(change.job)))
      );
    })
  );
}
