/** What a discovery has found, as a wire message with the text of each cluster file. */
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import type { Definitions } from "../../../shared/products/load-products.ts";
import type { DiscoverResponseInput } from "../../../shared/wire/generated/muster/controller/v1/DiscoverResponse.ts";
import { listSupplies, writeClusterFile } from "../../cluster/discovery/cluster-file.ts";
import type { DiscoveredHost, DiscoveredSite } from "../../cluster/discovery/discovered-site.ts";
import type { DiscoveryRequest } from "../../runtime/planning/live-discovery.ts";

/** `name`: for the file, if there is only one. */
export function discoveryView(
  site: DiscoveredSite,
  { product, hosts: named, options }: DiscoveryRequest,
  name: string,
  definitions: Definitions,
): DiscoverResponseInput {
  // For one product, hosts that were named are described even if a cluster declares them.
  const isWanted = (isManaged: boolean): boolean => !isManaged || (product !== "" && named.length > 0);
  const wanted = site.clusters.filter(({ isManaged }) => isWanted(isManaged));
  const declared = site.clusters.flatMap(({ name: known, nodes, isManaged }) =>
    (isWanted(isManaged) ? [] : nodes).map(({ host }): DiscoveredHost => {
      return { host, roles: [], member: null, says: [`it already belongs to cluster ${known}`], unknown: [] };
    }),
  );
  const others = [...declared, ...site.others];
  const hosts = [...wanted.flatMap(({ nodes }) => nodes), ...others];
  return {
    hosts: hosts
      .toSorted((a, b) => a.host.localeCompare(b.host))
      .map(({ host, roles, member, says, unknown }) => ({
        host,
        roles: [...roles],
        member: member ?? "",
        says: says.map(sanitize),
        unknown: unknown.map(sanitize),
      })),
    clusters: site.clusters.map((found) => {
      const isOnly = wanted.length === 1 && wanted[0] === found;
      const cluster = isOnly && name !== "" ? { ...found, name } : found;
      // Unless the cluster lists its members, any host that was not asked may be one.
      const unasked = definitions.get(found.product)?.discovery?.members
        ? []
        : others.filter(({ unknown }) => unknown.length > 0);
      const { text, problems } = writeClusterFile(
        cluster,
        { options, others: product ? others : unasked },
        definitions,
      );
      return {
        name: cluster.name,
        product: cluster.product,
        hosts: [...new Set(cluster.nodes.map(({ host }) => host))],
        needs: [...cluster.needs],
        managed: !isWanted(cluster.isManaged),
        file: text,
        problems: problems.map(sanitize),
        notes: cluster.notes.map(sanitize),
      };
    }),
    unmanaged: site.unmanaged.map(({ host, says }) => ({ host, says: sanitize(says) })),
    supplies: listSupplies(site.clusters).map((supply) => ({ ...supply, hosts: [...supply.hosts] })),
  };
}
