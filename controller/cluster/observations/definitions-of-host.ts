/** Which definitions each host has, as its agent said last. Pure. */
import { definitionName } from "../../../shared/products/available-definitions.ts";
import { isOutdated } from "../../../shared/version.ts";
import type { AgentBeat } from "../../../shared/wire/codecs.ts";
import type { ObservationStore } from "./observation-store.ts";

/** False also if nothing is known of the host: `agentPresence` tells them apart. */
export function hasDefinition({ digests, earlier }: AgentBeat, product: string, digest: string): boolean {
  return digests[product] === digest || earlier.includes(definitionName(product, digest));
}

/**
 * The hosts that certainly lack it. One that was never heard may have it: the roll call of a plan will tell. An outdated agent is not used,
 * so it does not keep its cluster on an old definition.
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
