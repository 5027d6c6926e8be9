/** A sentence of a verdict that names nodes, those with the same text together. Pure. */
import { groupNodes } from "../../plan/pending-restart.ts";
import { shortList } from "./truncate-evidence.ts";

/** Different reasons or changes that a summary names. */
const MAX_GROUPS = 4;

export function describeGroups(title: string, entries: Parameters<typeof groupNodes>[0]): string[] {
  const groups = groupNodes(entries);
  const named = groups.slice(0, MAX_GROUPS).map(([names, text]) => `${shortList(names)} (${text})`);
  const others = groups.slice(MAX_GROUPS).flatMap(([names]) => names);
  return groups.length === 0
    ? []
    : [`${title}: ${[...named, ...(others.length > 0 ? [shortList(others)] : [])].join(", ")}`];
}
