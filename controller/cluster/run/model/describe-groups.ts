/** Builds a sentence of a verdict that names nodes, and groups the nodes that have the same text. Pure. */
import { groupNodes } from "../../plan/pending-restart.ts";
import { shortList } from "./truncate-evidence.ts";

/** A summary names at most this many different reasons or changes. */
const MAX_GROUPS = 4;

export function describeGroups(title: string, entries: Parameters<typeof groupNodes>[0]): string[] {
  const groups = groupNodes(entries);
  const named = groups.slice(0, MAX_GROUPS).map(([names, text]) => `${shortList(names)} (${text})`);
  const others = groups.slice(MAX_GROUPS).flatMap(([names]) => names);
  return groups.length === 0
    ? []
    : [`${title}: ${[...named, ...(others.length > 0 ? [shortList(others)] : [])].join(", ")}`];
}
