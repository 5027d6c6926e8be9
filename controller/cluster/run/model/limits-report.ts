/** Words what the verdict of a run or a job says about the resource limits of the servers that came back. Pure. */
import { RESOURCES, type Resource } from "../../../../shared/state/process-limits.ts";
import type { LoweredLimit } from "../../plan/server-limits.ts";
import { describeGroups } from "./describe-groups.ts";

/** Nodes with the same result: the limits that fell, or why they were not compared. */
export type LimitsFinding = { readonly nodes: readonly string[] } & (
  | { readonly lowered: string; readonly resources: readonly Resource[] }
  | { readonly unknown: string }
);

/** At most this many changes are named for one node. A server with many programs usually has the same change in all of them. */
const MAX_CHANGES = 6;
const KIB = 1024;

/** Describes the lowered limits of a node, as in "max open files of server and its supervisor fell from 1024000 to 1024". */
export function describeLowered(lowered: readonly LoweredLimit[]): string {
  const groups = Map.groupBy(lowered, ({ resource, before, after }) => `${resource} ${before} ${after}`);
  const changes = [...groups.values()].flatMap((same) => {
    if (!same[0]) return [];
    const { resource, before, after } = same[0];
    const names = [...new Set(same.map(({ process }) => process))].sort().join(" and ");
    const change = `from ${formatLimit(resource, before)} to ${formatLimit(resource, after)}`;
    return [`max ${RESOURCES[resource].title} of ${names} fell ${change}`];
  });
  const more = changes.length > MAX_CHANGES ? [`and ${changes.length - MAX_CHANGES} more`] : [];
  return [...changes.slice(0, MAX_CHANGES), ...more].join("; ");
}

/** Formats the value of a limit. Sizes are in KiB, the unit of limits.conf and of `ulimit`. */
function formatLimit(resource: Resource, value: number): string {
  if (value === Infinity) return "unlimited";
  return RESOURCES[resource].isBytes ? `${Math.floor(value / KIB)} KiB` : String(value);
}

export function describeLimits(findings: readonly LimitsFinding[]): string[] {
  const lower = findings.filter((finding) => "lowered" in finding);
  const unknown = findings.filter((finding) => "unknown" in finding);
  const resources = [...new Set(lower.flatMap((finding) => finding.resources))];
  const settings = resources.map((resource) => `Limit${resource.toUpperCase()}=`);
  const remedy =
    `Unless that is intended, set ${settings.join(", ")} in the unit that Muster starts or, where it starts none, ` +
    `${resources.join(", ")} for the server's user in /etc/security/limits.conf. Then restart the server`;
  return [
    ...describeGroups(
      "LOWER LIMITS THAN BEFORE",
      lower.flatMap(({ nodes, lowered }) => nodes.map((node) => [node, lowered] as const)),
    ),
    ...(lower.length > 0 ? [remedy] : []),
    ...describeGroups(
      "Resource limits were not compared",
      unknown.flatMap((finding) => finding.nodes.map((node) => [node, finding.unknown] as const)),
    ),
  ];
}
