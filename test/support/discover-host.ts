import { readSeenServers } from "../../controller/cluster/discovery/read-seen-servers.ts";
import type { ObservationReader } from "../../controller/cluster/observations/observation-reader.ts";
import type { Cluster, ClusterNode } from "../../shared/cluster/cluster.ts";
import type { Definition } from "../../shared/definition/schema.ts";

/** What a discovery makes of one provisional node. */
export function discoverHost(
  cluster: Cluster,
  definition: Definition,
  node: ClusterNode,
  readObservation: ObservationReader,
) {
  const [first] = readSeenServers({ cluster, definition, readObservation }, node);
  if (!first) throw new Error(`nothing is reported of ${node.name}`);
  const { host, roles, member, says, unknown } = first;
  return { host, roles, member, says, unknown };
}
