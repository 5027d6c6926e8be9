/** What the processes of a node are doing, for a wait that makes no progress. Pure. */

import { inOneUnit } from "../duration-text.ts";
import type { nodeActivity } from "../results/kind-results.ts";
import type { Result } from "../results/result.ts";

export type ProcessActivity = NodeActivity["processes"][number];

export type NodeActivity = Result<typeof nodeActivity>;

/** An agent samples processes once the node's last command is this old. Most commands have reached their goal by then. */
export const SAMPLED_AFTER_MS = 10_000;
/** More would not fit into a sentence. */
const MAX_NAMED = 6;

export function describeActivity({ processes, count }: NodeActivity): string {
  const named = processes.slice(0, MAX_NAMED).map((one) => {
    const title = one.titles.length > 0 ? ` (${one.titles.join(", ")})` : "";
    const isHelper = processes.some(({ pid, name }) => pid === one.parent && name !== one.name);
    const origin = isHelper
      ? `, started by pid ${one.parent} ${inOneUnit(one.ageSeconds * 1000, Math.floor)} ago,`
      : "";
    return `pid ${one.pid} ${one.name}${title}${origin} ${describeState(one)}`;
  });
  return [...named, ...(count > named.length ? [`and ${count - named.length} more`] : [])].join("; ");
}

function describeState({ state, cpuPercent }: ProcessActivity): string {
  if (state === "stopped") return "is suspended by a signal or a debugger";
  if (state === "io") return "is in an uninterruptible wait, usually for a disk or a network mount";
  if (state === "sleeping") return "sleeps";
  return cpuPercent > 0 ? `uses ${cpuPercent}% of a CPU` : "waits for a CPU";
}
