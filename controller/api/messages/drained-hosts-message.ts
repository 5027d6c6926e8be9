/** A drained host, for the status and the list of hosts. */
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import type { DrainedHostInput } from "../../../shared/wire/generated/muster/controller/v1/DrainedHost.ts";
import { returnCommand } from "../../plan/drain/drained-nodes.ts";
import type { DrainedHost } from "../../plan/plan-types.ts";

/** Longer than patching and rebooting take. A host that is drained for longer may have been forgotten. */
const EXPECTED_FOR_MS = 4 * 3_600_000;

/** While this holds, nobody is told that the host is silent or that its nodes are down. */
export const isExpectedDown = ({ state, atMs }: DrainedHost, wallMs: number): boolean =>
  state !== "incomplete" && wallMs - atMs < EXPECTED_FOR_MS;

export function drainedHostView(drain: DrainedHost): DrainedHostInput {
  const { host, state, who, reason, job, atMs, by, clusters } = drain;
  return {
    ...{ host, state, who, job, reason: sanitize(reason), sinceMs: atMs, order: by },
    clusters: Object.keys(clusters),
    command: returnCommand(drain),
  };
}
