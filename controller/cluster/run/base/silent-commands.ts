/** Finds the commands that keep an aborted run open although their results may never come. Only a person can close them. Pure. */

import { formatSteering } from "../../../../shared/advice/format-request.ts";
import { findNode } from "../../../../shared/cluster/cluster.ts";
import { agentPresence } from "../../observations/agent-presence.ts";
import type { ObservationStore } from "../../observations/observation-store.ts";
import { getActingNode, type Run } from "../model/run.ts";

/** The hosts of the commands that the run awaits before its abort ends it. */
export function listHostsBlockingAbort({ status, open, cluster }: Run): string[] {
  if (status.is !== "aborting" || status.leavesCommands) return [];
  return [...new Set([...open.values()].flatMap(({ id }) => findNode(cluster, getActingNode(id))?.host ?? []))];
}

/** The hosts that block an abort and do not report. They are those of the run's own cluster file, which may have been edited since. */
export const listSilentBlockers = (run: Run, observations: ObservationStore, now: number): string[] =>
  listHostsBlockingAbort(run).filter((host) =>
    ["silent", "never-seen"].includes(agentPresence(observations, host, now).is),
  );

export const adviseOnSilentHost = (host: string): string =>
  `If ${host} is off, so that nothing can still run there: ${formatSteering({ do: "host-dead", host })}`;
