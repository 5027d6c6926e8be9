/** Whether an agent and a controller are of versions that work together: up to one minor version apart. Pure. */
import { listNames } from "../../../shared/document/nearest.ts";
import type { ObservationStore } from "./observation-store.ts";

const MINOR = /^(\d+)\.(\d+)\./;

export function workTogether(one: string, other: string): boolean {
  if (one === other) return true;
  const [a, b] = [MINOR.exec(one), MINOR.exec(other)];
  // A test or a build without a version: nothing is known against it.
  if (!a || !b) return true;
  return a[1] === b[1] && Math.abs(Number(a[2]) - Number(b[2])) <= 1;
}

/** Whether an agent is more than one minor version older than the controller. It then lacks rules that plans rely on. */
export function isOutdated(agent: string, controller: string): boolean {
  return !workTogether(agent, controller) && agent.localeCompare(controller, "en", { numeric: true }) < 0;
}

/** One sentence for each version of agents that is too old or too new for this controller. */
export function versionGaps({ agents }: ObservationStore, hosts: Iterable<string>, own: string): string[] {
  const byVersion = Map.groupBy(new Set(hosts), (host) => agents.get(host)?.heartbeat.version ?? "");
  return [...byVersion].flatMap(([version, names]) => {
    if (workTogether(version, own)) return [];
    const subject = names.length === 1 ? `the agent on ${names[0]} is` : `the agents on ${listNames(names)} are`;
    return `${subject} Muster ${version} and this controller ${own}: only versions next to each other are known to work together`;
  });
}
