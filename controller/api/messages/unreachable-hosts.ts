/** Finds hosts that have never reported, and says what to do: NATS may listen on loopback only, or they have not joined. */

import { warnOfNearAgents } from "../../../shared/cluster/names.ts";
import type { OrchestratorApi } from "../../orchestrator/orchestrator-api.ts";

type Asked = Pick<OrchestratorApi, "busIsLocal" | "clusters" | "observations" | "name">;

/** Declared hosts that cannot reach NATS, without the controller's own. */
export function unreachableHosts(orchestrator: Asked): string[] {
  if (!orchestrator.busIsLocal()) return [];
  return neverSeen(orchestrator).filter((host) => host !== orchestrator.name);
}

function neverSeen(orchestrator: Asked): string[] {
  const { agents } = orchestrator.observations;
  const unseen = new Set<string>();
  for (const { cluster } of orchestrator.clusters())
    for (const { host } of cluster.nodes) if (!agents.has(host)) unseen.add(host);
  return [...unseen].sort();
}

/** Empty if all hosts can reach NATS. */
export function unreachableAdvice(orchestrator: Asked): string[] {
  const hosts = unreachableHosts(orchestrator);
  if (hosts.length === 0) return [];
  return [
    `NATS listens on loopback only: the agents on ${hosts.join(", ")} cannot reach it. In /etc/muster/nats.conf write`,
    `  listen: "0.0.0.0:4222"`,
    "and then restart it: systemctl restart muster-nats",
  ];
}

/** Empty if every declared host has reported at least once. */
export function joiningAdvice(orchestrator: Asked): string[] {
  const [first, ...others] = neverSeen(orchestrator);
  if (first === undefined) return [];
  const hosts = others.length === 0 ? first : `${first} and ${others.length} more`;
  const declared = orchestrator.clusters().flatMap(({ cluster }) => cluster.nodes.map(({ host }) => host));
  return [
    ...warnOfNearAgents(declared, orchestrator.observations.agents),
    `${hosts} never reported. A host that has not joined the fleet yet: muster host add ${first}`,
    "One that has: systemctl status muster-agent there says what it waits for.",
  ];
}
