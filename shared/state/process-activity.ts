/** What the processes of a node are doing, for a wait that makes no progress. Pure. */
import { inOneUnit } from "../duration-text.ts";

/** It holds nothing of the command line but the definition's own words. */
export interface ProcessActivity {
  readonly pid: number;
  readonly parent: number;
  /** The kernel's name for it. */
  readonly name: string;
  /** Its systemd service or scope, or "". */
  readonly unit: string;
  /** Those of the definition's `titles` that its title has. */
  readonly titles: readonly string[];
  /** `io`: one of its threads was in an uninterruptible wait at both ends of the sample. */
  readonly state: "stopped" | "io" | "running" | "sleeping";
  /** Of one core. */
  readonly cpuPercent: number;
  readonly ageSeconds: number;
}

export interface NodeActivity {
  /** The most telling ones first. */
  readonly processes: readonly ProcessActivity[];
  /** With those that are not listed. */
  readonly count: number;
}

/** An agent samples processes once the node's last command is this old. Most commands have reached their goal by then. */
export const SAMPLED_AFTER_MS = 10_000;
/** More would not fit into a sentence. */
const MOST_NAMED = 6;

export function describeActivity({ processes, count }: NodeActivity): string {
  const named = processes.slice(0, MOST_NAMED).map((one) => {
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
