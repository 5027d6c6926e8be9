/** Finds the commands that keep an aborted run open although their results may never come. Only a person can close them. Pure. */

import { formatSteering } from "../../../../shared/advice/format-request.ts";
import { findNode } from "../../../../shared/cluster/cluster.ts";
import { getActingNode, type Run } from "../model/run.ts";

/** The hosts of the commands that the run awaits before its abort ends it. */
export function listHostsBlockingAbort({ status, open, cluster }: Run): string[] {
  if (status.is !== "aborting" || status.leavesCommands) return [];
  return [...new Set([...open.values()].flatMap(({ id }) => findNode(cluster, getActingNode(id))?.host ?? []))];
}

export const adviseOnSilentHost = (host: string): string =>
  `If ${host} is off, so that nothing can still run there: ${formatSteering({ do: "host-dead", host })}`;
