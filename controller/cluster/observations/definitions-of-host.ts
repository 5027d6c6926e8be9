/** Tells which definitions each host has, according to the last heartbeat of its agent. Pure. */
import { definitionName } from "../../../shared/products/available-definitions.ts";
import { isOutdated } from "../../../shared/version.ts";
import type { AgentBeat } from "../../../shared/wire/codecs.ts";
import type { ObservationStore } from "./observation-store.ts";

/**
 * Whether a heartbeat names this definition of the product. A false result does not tell whether the agent reports: see `agentPresence`.
 */
export function hasDefinition({ digests, earlier }: AgentBeat, product: string, digest: string): boolean {
  return digests[product] === digest || earlier.includes(definitionName(product, digest));
}

/**
 * Returns the hosts that certainly lack this definition. A host that was never heard may have it, which the roll call of a plan will show.
 * An outdated agent is not used, so it does not keep its cluster on an old definition.
 */
export function hostsWithout(
  { agents }: Pick<ObservationStore, "agents">,
  hosts: Iterable<string>,
  product: string,
  digest: string,
): string[] {
  return [...new Set(hosts)].filter((host) => {
    const heartbeat = agents.get(host)?.heartbeat;
    return heartbeat !== undefined && !isOutdated(heartbeat.version) && !hasDefinition(heartbeat, product, digest);
  });
}
