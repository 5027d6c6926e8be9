/** Whether an agent and a controller are of versions that work together: up to one minor version apart. Pure. */
import { listNames } from "../../../shared/document/nearest.ts";
import { isOutdated } from "../../../shared/version.ts";
import type { ObservationStore } from "./observation-store.ts";

const MINOR = /^(\d+)\.(\d+)\./;

export function workTogether(one: string, other: string): boolean {
  if (one === other) return true;
  const [a, b] = [MINOR.exec(one), MINOR.exec(other)];
  // A test or a build may have no version, and is assumed to be compatible.
  if (!a || !b) return true;
  return a[1] === b[1] && Math.abs(Number(a[2]) - Number(b[2])) <= 1;
}

/** One sentence for each version of agents that is too old or too new for this controller. */
export function versionGaps({ agents }: ObservationStore, hosts: Iterable<string>, own: string): string[] {
  const byVersion = Map.groupBy(new Set(hosts), (host) => agents.get(host)?.heartbeat.version ?? "");
  return [...byVersion].flatMap(([version, names]) => {
    const subject = names.length === 1 ? `the agent on ${names[0]} is` : `the agents on ${listNames(names)} are`;
    if (isOutdated(version))
      return `${subject} Muster ${version}, which this controller no longer supports: upgrade Muster's packages there, one minor version at a time (muster docs install)`;
    if (workTogether(version, own)) return [];
    return `${subject} Muster ${version} and this controller ${own}: only versions next to each other are known to work together`;
  });
}
