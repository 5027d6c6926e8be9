/** Handles calls about clusters, hosts and products. */

import { warnOfNearAgents, warnOfTwinHosts } from "../../../shared/cluster/names.ts";
import { unary } from "../../../shared/grpc/handlers.ts";
import type { FleetHandlers } from "../../../shared/wire/generated/muster/controller/v1/Fleet.ts";
import type { HostInfoInput } from "../../../shared/wire/generated/muster/controller/v1/HostInfo.ts";
import type { OrchestratorApi } from "../../orchestrator/orchestrator-api.ts";
import { needsOf, unknownNeeds } from "../../orders/needs.ts";
import { warnOfRareWindows } from "../../windows/window-rule.ts";
import { type ApiContext, leading, requireFields } from "../context.ts";
import { clusterInfo } from "../messages/cluster-message.ts";
import { hostsView } from "../messages/hosts-message.ts";
import { natsAway } from "../messages/nats-away.ts";
import { productsView } from "../messages/products-message.ts";
import { joiningAdvice, unreachableAdvice } from "../messages/unreachable-hosts.ts";
import { windowsView } from "../messages/windows-message.ts";

export function inventoryCalls({
  orchestrator,
  clock,
  onFault,
}: ApiContext): Pick<
  FleetHandlers,
  "ListClusters" | "ListHosts" | "ListWindows" | "ListProducts" | "Apply" | "RemoveCluster"
> {
  return {
    ListClusters: unary(() => ({ clusters: orchestrator.clusters().map(clusterInfo) }), onFault),
    ListHosts: unary(async ({ facts }) => {
      const hosts = facts
        ? await leading(orchestrator, () => withFacts(orchestrator, hostsView(orchestrator)))
        : hostsView(orchestrator);
      return { hosts, advice: hostsAdvice(orchestrator), collecting: orchestrator.collecting() };
    }, onFault),
    ListWindows: unary(({ cluster, from }) => {
      requireFields({ cluster });
      return windowsView(orchestrator.cluster(cluster).cluster, from, clock.wall());
    }, onFault),
    ListProducts: unary(() => ({ products: productsView(orchestrator) }), onFault),
    RemoveCluster: unary(
      ({ name, who, reason }) =>
        leading(orchestrator, async () => {
          requireFields({ name, who });
          const { debts } = orchestrator.facts(name);
          await orchestrator.removeCluster(name, who, reason);
          return {
            name,
            warnings: debts.map(({ node, what, run }) => `Not restored on ${node}: ${what} (run ${run})`),
          };
        }),
      onFault,
    ),
    Apply: unary(
      ({ file, text, who }) =>
        leading(orchestrator, async () => {
          requireFields({ file, who });
          const { known, changed } = await orchestrator.apply(file, text, who);
          const needs = needsOf(orchestrator.clusters().map(({ cluster }) => cluster));
          const hosts = known.cluster.nodes.map(({ host }) => host);
          const says = [
            ...unknownNeeds(needs, [known.cluster.name]),
            ...warnOfTwinHosts(known.cluster),
            ...warnOfRareWindows(known.cluster, clock.wall()),
            ...warnOfNearAgents(hosts, orchestrator.observations.agents),
          ];
          return { cluster: clusterInfo(known), changed, says };
        }),
      onFault,
    ),
  };
}

async function withFacts(orchestrator: OrchestratorApi, hosts: readonly HostInfoInput[]): Promise<HostInfoInput[]> {
  const present = hosts.flatMap(({ host = "", state }) => (state === "PRESENT" ? [host] : []));
  const facts = await orchestrator.hostFacts(present);
  return hosts.map((host) => ({ ...host, facts: facts.get(host.host ?? "") ?? null }));
}

function hostsAdvice(orchestrator: OrchestratorApi): string[] {
  const away = natsAway(orchestrator);
  if (away !== "") return [away];
  const unreachable = unreachableAdvice(orchestrator);
  return unreachable.length > 0 ? unreachable : joiningAdvice(orchestrator);
}
